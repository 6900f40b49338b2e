/** The stories of findings: steps, causes, remedies and titles. */
export const storyEnglish = {
  "story-none": "",
  "story-list": "{first:nested}, {rest:nested}",
  "story-event": "{host}: {event:nested}",
  "story-event-in-group": "{host} (group {group}): {event:nested}",
  "story-host": "{host}",
  "story-host-in-group": "{host} (group {group})",
  "story-stored": "{replica:nested} stores {key} = {value:value} (was {before:value})",
  "story-deleted": "{replica:nested} deletes {key} (was {before:value})",
  "story-cleared": "{replica:nested} drops {key}, which it no longer owns",
  "story-stored-after": "{host} stores {key} = {value:value}, from an entry after {reached}",
  "story-restarts": "{replica:nested} has restarted: {fields:nested}",
  "story-field-grew": "{field} + {added}",
  "story-has-no-role": "{host} has no role",
  "story-copied": "{replica:nested} gets {key} = {value:value} with a copy of the data (had {before:value})",
  "story-recovered": "{replica:nested} opens its data again and has {key} = {value:value} (had {before:value})",
  "story-without": "{event:nested}, without {key} = {value:value}",
  "story-resumes":
    "{host} is back with {key} = {value:value} in its data, but thinks that it has applied only entry {entry}",
  "story-differ": "at the end, {host} has {key} = {value:value} and {other} has {otherValue:value}",
  "story-differ-at-entry": "at entry {entry}, {host} has {key} = {value:value}, where {other} had {otherValue:value}",
  "story-changes": "{replica:nested}{reason:nested}: {fields:nested}",
  "story-after-message": ", on {name:nested} from {from}",
  "story-field-set": "{field} = {after}",
  "story-field-changed": "{field} {before} → {after}",
  "story-times": "{event:nested} ({count:count} times)",
  "story-asks": "{host} sends {name:nested} to {to} {count:count} times, and is answered: {answer:nested}",
  "story-asks-in-vain": "{host} sends {name:nested} to {to} {count:count} times, and gets no answer",
  "story-with-states": "{finding:nested}. {states:nested}",
  "story-state": "{host}: {state}",
  "story-is-down": "{host} is down",
  "story-has-failed": "{host} has given up",
  "story-role": "{host} is {role:word}",
  "story-role-in-term": "{host} is {role:word} (term {number}, log to {last}, voters {voters:list})",
  "story-role-in-epoch": "{host} is {role:word} (epoch {number})",

  "story-why": "Why",
  "story-seen": "Seen",
  "story-dig":
    "The run shows no single cause. With the same arguments, faultline shrink removes what is not needed, and faultline cause finds the moment that decided it.",
  "story-why-never-stored": "The change of {key} was reported as done, but no node ever stored it.",
  "story-why-never-applied":
    "{writer} acknowledged the change of {key} before any node had applied it, and {successor} took over without it.",
  "story-why-not-committed":
    "{writer} acknowledged the change of {key} as entry {entry} when only entry {commit} was committed. No node had applied it when the read began, so reading from the leader would not have helped.",
  "story-why-acknowledged-early":
    "{writer} acknowledged {key} = {value:value} {early:duration} before any node had stored it, and the read began in between.",
  "story-why-not-applied":
    "{writer} acknowledged {key} = {value:value} {early:duration} before any node had applied it, so reading from another node would not have helped.",
  "story-why-copy-early":
    "Group {other} got its copy of {key} ({old:value}) before group {group} stored {value:value}, and that change never followed the range to its new owner.",
  "story-why-copy-old":
    "Group {group} already had {key} = {value:value}, but the copy that it gave to group {other}, the new owner, had the older {old:value}.",
  "story-why-copy-overwrote":
    "Group {other}, the new owner, had already received {key} = {value:value} when an older part of the copy overwrote it with {old:value}.",
  "story-why-old-owner":
    "{key} had moved to group {group}, which has {value:value}, but {host} still answered for group {other}, its former owner.",
  "story-why-other-group": "{key} = {value:value} was stored in group {group}, but {host} answered from group {other}.",
  "story-why-left-behind":
    "Only {holders} had {key} = {value:value} when {successor} took over without it, so the change was lost.",
  "story-why-all-lost":
    "{writer} had stored {key} = {value:value}, but no node had it any more when {successor} took over.",
  "story-why-deposed-writer":
    "{writer} still took {key} = {value:value} after {successor} had replaced it, so the change never reached the new leader.",
  "story-why-undone-recovered":
    "{loser} had {key} = {value:value}, but not durably: when it opened its data again, it was back at {old:value}.",
  "story-why-undone-copied":
    "{loser} had {key} = {value:value}, but replaced its data with a copy that has {old:value}.",
  "story-why-undone-computed":
    "{loser} had {key} = {value:value}, and overwrote it with {old:value}, which was computed from an older value.",
  "story-why-undone-restored": "{loser} had {key} = {value:value}, and then stored the older {old:value} again.",
  "story-why-older-state":
    "{host} already had {key} = {value:value} when the read began, but answered from an older state.",
  "story-why-former-leader":
    "{host} answered from its own data as if it still led, but {successor} had taken over and stored {key} = {value:value}.",
  "story-why-lagged":
    "{host} answered without {key} = {value:value}, which only {holders} had when the read began. It reached {host} {lag:duration} after {writer}.",
  "story-why-never-arrived":
    "{key} = {value:value} reached only {holders}. It never got to {host}, and nothing made up for that.",
  "story-why-table-skipped":
    "{host} did not find a table that it needed, and answered without it instead of reporting an error.",
  "story-why-old-epoch":
    "{host} still read the files of an earlier primary, while {writer} had stored {key} = {value:value} in those of a new epoch.",
  "story-why-cached":
    "{host} looked at the primary's files through its cache, which did not show {key} = {value:value} yet.",
  "story-why-not-looked":
    "{host} answered from what it had loaded earlier. It had not looked at the primary's files since {key} = {value:value} was stored, {age:duration} before the read.",
  "story-why-only-in-log":
    "{host} had looked at the primary's files, but {key} = {value:value} was only in the primary's memory and WAL, in no table yet.",
  "story-why-older-files":
    "{key} = {value:value} was in a table on the shared disk, but {host} answered from an older version.",
  "story-why-file-deleted": "{host} still needed {file}, which {deleter} had begun to delete {gap:duration} earlier.",
  "story-why-file-dropped":
    "{host} still needed {file}, which {deleter} had dropped from the database {gap:duration} earlier.",
  "story-why-torn":
    "The read took {key} from before a change of several keys and {other} from after it, so it is no snapshot of one moment.",
  "story-why-twice": "One change of {key} was carried out twice: {host} applied it again, which gave {value:value}.",
  "story-why-refused-but-stored":
    "The client was told that its change of {key} had failed ({code}), but {host} stored it all the same.",
  "story-why-shown-early": "{host} showed a change of {key} that had not been acknowledged. {why:nested}",
  "story-why-not-there": "{host} answered without {key} = {value:value}, which only {holders} had when the read began.",
  "story-unsure": "{event:nested} (outcome unknown: {code})",
  "story-why-changed-meanwhile":
    "The transaction of {client} had read {key} = {shown:value}, and another one could change that to {value:value} before it ended.",
  "story-why-not-undone": "{why:nested} But {keepers} kept it instead of undoing it.",
  "story-why-position-behind-data":
    "The data of {host} and the position up to which it had applied its log did not survive together. It had {key} = {value:value} already, but went on after entry {entry}.",
  "story-why-reordered": "{host} and {other} applied the same two changes of {key} in opposite order.",
  "story-why-state": "It broke in this step of {replica:nested}{reason:nested}: {fields:nested}.",
  "story-why-restart": "It broke as soon as {host} had restarted, with the state that it loaded from its disk.",
  "story-why-event": "It broke in this step of {event:nested}.",
  "story-why-no-leader": "No node becomes the leader: {loop:nested}.",
  "story-why-two-leaders": "{leaders} lead at the same time until the end of the run.",
  "story-why-copy-missing":
    "Group {group} had {key} = {value:value}, but group {other} became the owner without ever getting that part of the copy.",
  "story-why-half-stored": "A change of several keys took effect on {other}, but never on {key}.",
  "story-why-other-order":
    "{holders} showed {key} = {value:value} at an earlier entry than {host}, so they applied the same changes in different orders.",
  "story-why-never-sent":
    "{writer} stored {key} = {value:value} but never sent it to {host}, and nothing made up for that later.",
  "story-why-loop": "The cluster is stuck in a loop: {loop:nested}.",

  "story-remedy": "Remedy",
  "story-remedy-holds": "The same plan holds on {topology}.",
  "story-remedy-mode": "That is {topology}.",
  "story-remedy-fails": "That is {topology}, but this plan does not hold there either.",
  "story-remedy-keep-tables":
    "Let replicas lease the tables that they read, and delete a table only when no lease covers it.",
  "story-remedy-read-the-log":
    "Let replicas read the manifest and the primary's WAL past their caches before they answer.",
  "story-remedy-all-mitigations": "No single mitigation is enough: use all of them together.",
  "story-remedy-without-switch": "Do without the change that the name of this mode adds to its base.",
  "story-remedy-number-entries":
    "Give each entry a position, so that a replica notices a gap and asks for what it has missed.",
  "story-remedy-promote-most-advanced": "Ask the replicas how far they are, and promote the one with the longest log.",
  "story-remedy-wait-then-show": "Wait for the replicas first, and only then let readers see a write.",
  "story-remedy-read-from-primary":
    "Show a write only once the replicas have it. They still apply it at different times, so read from the primary or within a session.",
  "story-remedy-commit-and-confirm":
    "Acknowledge a write only when it is committed, and answer a read only after a majority has confirmed the leader.",
  "story-remedy-confirm-leader": "Answer a read only after a majority has confirmed the leader.",
  "story-remedy-routes-and-confirm":
    "Find a key's shard by its range, and answer a read only after a majority has confirmed the shard's leader.",

  "story-title-illustration": "What this scenario shows",
  "story-title-table-vanished": "A replica read a file that the primary had deleted",
  "story-title-table-missing": "A read needed a file that is missing",
  "story-title-table-stale": "A file was deleted while a replica had it open",
  "story-title-read-refused": "A read failed with an error",
  "story-title-foreign-value": "A read returned a value that nobody wrote",
  "story-title-stale-read": "A read returned a value that was too old",
  "story-title-nonlinearizable": "A read returned an outdated value",
  "story-title-no-order": "Operations returned results that fit no single order",
  "story-title-wrong-total": "The balances did not add up",
  "story-title-transaction-anomaly": "A transaction missed a change that it had to see",
  "story-title-stale-version": "A replica answered from outdated files",
  "story-title-unflushed-read": "A replica did not see an acknowledged write",
  "story-title-partial-read": "A scan left keys out without an error",
  "story-title-mixed-read": "A scan returned a state that never existed",
  "story-title-lost-write": "An acknowledged write was lost",
  "story-title-dirty-read": "A client read a write that was later undone",
  "story-title-resurrected-value": "A deleted value came back",
  "story-title-lost-element": "An element that was added to a set was lost",
  "story-title-lost-transfer": "An acknowledged transfer was lost",
  "story-title-session-broken": "A client read older data than it had already seen",
  "story-title-answered-by-former-primary": "A former primary still answered",
  "story-title-divergence": "Two replicas ended up with different data",
  "story-title-no-convergence": "The replicas never caught up with each other",
  "story-title-node-crashed": "A node crashed",
  "story-title-invariant-broken": "The nodes broke the rule “{invariant}”",
  "story-title-no-recovery": "The cluster did not recover after the faults had ended",
  "story-title-no-progress": "The clients never finished",
  "story-title-unserved-when-calm": "An operation failed although nothing was wrong",
  "story-title-step-refused-when-calm": "An operator's step failed although nothing was wrong",
  "story-title-answer-overdue": "A client waited too long for an answer",
  "story-title-sound-data-given-up": "A node gave up data that nothing had damaged",
  "story-title-not-cleaned-up": "Remains of finished work were never cleaned up",
  "story-title-message-not-understood": "A node could not read a message of its own cluster",
  "story-title-twice": "A change was carried out twice",
  "story-title-refused-but-stored": "A change that had failed took effect",
  "story-title-torn": "A read saw half of a change",
  "story-title-changed-meanwhile": "Transactions overlapped in a way that no order explains",
} as const;

export const storyChinese: Readonly<Record<keyof typeof storyEnglish, string>> = {
  "story-none": "",
  "story-list": "{first:nested}，{rest:nested}",
  "story-event": "{host}：{event:nested}",
  "story-event-in-group": "{host}（分组 {group}）：{event:nested}",
  "story-host": "{host}",
  "story-host-in-group": "{host}（分组 {group}）",
  "story-stored": "{replica:nested} 写入 {key} = {value:value}（原值：{before:value}）",
  "story-deleted": "{replica:nested} 删除 {key}（原值：{before:value}）",
  "story-cleared": "{replica:nested} 不再负责 {key}，将其清除",
  "story-stored-after": "{host} 写入 {key} = {value:value}，它来自第 {reached} 条之后的日志",
  "story-restarts": "{replica:nested} 重启完毕：{fields:nested}",
  "story-field-grew": "{field} + {added}",
  "story-has-no-role": "{host} 没有角色",
  "story-copied": "{replica:nested} 通过全量同步得到 {key} = {value:value}（原值：{before:value}）",
  "story-recovered": "{replica:nested} 重新打开数据，{key} = {value:value}（原值：{before:value}）",
  "story-without": "{event:nested}，但没有 {key} = {value:value}",
  "story-resumes": "{host} 重启后数据里已有 {key} = {value:value}，记录的应用位点却停在第 {entry} 条",
  "story-differ": "结束时 {host} 上 {key} = {value:value}，{other} 上却是 {otherValue:value}",
  "story-differ-at-entry": "复制位点同为 {entry}，{host} 上 {key} = {value:value}，{other} 上却是 {otherValue:value}",
  "story-changes": "{replica:nested}{reason:nested}：{fields:nested}",
  "story-after-message": " 收到 {from} 的 {name:nested} 后",
  "story-field-set": "{field} = {after}",
  "story-field-changed": "{field} {before} → {after}",
  "story-times": "{event:nested}（共 {count:count} 次）",
  "story-asks": "{host} 向 {to} 发送 {name:nested} 共 {count:count} 次，得到的响应是 {answer:nested}",
  "story-asks-in-vain": "{host} 向 {to} 发送 {name:nested} 共 {count:count} 次，始终没有响应",
  "story-with-states": "{finding:nested}。{states:nested}",
  "story-state": "{host}：{state}",
  "story-is-down": "{host} 已停机",
  "story-has-failed": "{host} 已因错误停止服务",
  "story-role": "{host} 是 {role:word}",
  "story-role-in-term": "{host} 是 {role:word}（任期 {number}，日志到 {last}，投票成员 {voters:list}）",
  "story-role-in-epoch": "{host} 是 {role:word}（epoch {number}）",

  "story-why": "原因",
  "story-seen": "现象",
  "story-dig":
    "这次运行看不出唯一的原因。用同样的参数，faultline shrink 可以去掉无关的步骤，faultline cause 可以定位根因时刻。",
  "story-why-never-stored": "客户端收到了 {key} 写入成功的响应，但没有任何节点真正写入。",
  "story-why-never-applied":
    "{writer} 在任何节点应用之前就确认了对 {key} 的变更，随后接任的 {successor} 没有这条变更。",
  "story-why-not-committed":
    "{writer} 确认对 {key} 的变更（第 {entry} 条）时，只提交到了第 {commit} 条。读开始时还没有节点应用它，所以改从 Leader 读也没有用。",
  "story-why-acknowledged-early":
    "{writer} 确认 {key} = {value:value} 之后 {early:duration} 才有节点存入它，而读请求正好在这期间开始。",
  "story-why-not-applied":
    "{writer} 确认 {key} = {value:value} 之后 {early:duration} 才有节点应用它，所以换一个节点读也没有用。",
  "story-why-copy-early":
    "分组 {other} 先复制了 {key}（{old:value}），分组 {group} 之后才写入 {value:value}，这条变更没有迁到目标分组。",
  "story-why-copy-old":
    "分组 {group} 已经有 {key} = {value:value}，迁给目标分组 {other} 的数据里却是更旧的 {old:value}。",
  "story-why-copy-overwrote":
    "目标分组 {other} 已经收到 {key} = {value:value}，却被迁移中更旧的一批数据覆盖成 {old:value}。",
  "story-why-old-owner": "{key} 已迁到分组 {group}（值为 {value:value}），{host} 却仍用源分组 {other} 的数据响应。",
  "story-why-other-group": "{key} = {value:value} 在分组 {group}，{host} 读的却是分组 {other}。",
  "story-why-left-behind": "{successor} 接任时没有 {key} = {value:value}，只有 {holders} 有，这条变更因此丢失。",
  "story-why-all-lost": "{writer} 写入过 {key} = {value:value}，但 {successor} 接任时已经没有节点保存着它。",
  "story-why-deposed-writer":
    "{writer} 被 {successor} 取代之后仍接受了 {key} = {value:value}，新的 Leader 从未得到这条变更。",
  "story-why-undone-recovered":
    "{loser} 原本已有 {key} = {value:value}，但没有落盘：重新打开数据后退回了 {old:value}。",
  "story-why-undone-copied": "{loser} 原本已有 {key} = {value:value}，全量同步却把它覆盖成了 {old:value}。",
  "story-why-undone-computed": "{loser} 原本已有 {key} = {value:value}，却被按更旧的值算出的 {old:value} 覆盖。",
  "story-why-undone-restored": "{loser} 原本已有 {key} = {value:value}，之后却又写回了更旧的 {old:value}。",
  "story-why-older-state": "读请求到达时 {host} 已有 {key} = {value:value}，返回的却是更早的状态。",
  "story-why-former-leader":
    "{host} 以为自己仍是 Leader，直接返回了本地数据；其实 {successor} 已经接任，并写入了 {key} = {value:value}。",
  "story-why-lagged":
    "读开始时只有 {holders} 有 {key} = {value:value}，{host} 没等它到达就返回了结果。这条写入在 {host} 上比在 {writer} 上晚 {lag:duration}。",
  "story-why-never-arrived": "{key} = {value:value} 只到达了 {holders}，始终没有到达 {host}，事后也没有补上。",
  "story-why-table-skipped": "{host} 找不到所需的 SSTable，却没有报错，跳过它返回了结果。",
  "story-why-old-epoch":
    "{host} 还在读前任主节点的文件，而 {writer} 已把 {key} = {value:value} 写进了新 epoch 的文件。",
  "story-why-cached": "{host} 通过本机缓存读主节点的文件，缓存里还没有 {key} = {value:value}。",
  "story-why-not-looked":
    "{host} 返回的是早先加载的数据。{key} = {value:value} 在读之前 {age:duration} 就已写入，此后它没有再查看主节点的文件。",
  "story-why-only-in-log":
    "{host} 查看过主节点的文件，但 {key} = {value:value} 当时只在主节点的内存和 WAL 里，还没有写入 SSTable。",
  "story-why-older-files": "{key} = {value:value} 已在共享磁盘的 SSTable 里，{host} 读的却是旧版本。",
  "story-why-file-deleted": "{host} 还需要 {file}，而 {deleter} 在 {gap:duration} 之前已开始删除它。",
  "story-why-file-dropped": "{host} 还需要 {file}，而 {deleter} 在 {gap:duration} 之前已把它移出数据库。",
  "story-why-torn": "一次写入同时修改了多个 key：这次读到的 {key} 是修改前的，{other} 却是修改后的，不属于同一个快照。",
  "story-why-twice": "对 {key} 的同一条变更执行了两次：{host} 再次应用，得到 {value:value}。",
  "story-why-refused-but-stored": "客户端得知对 {key} 的变更已失败（{code}），{host} 却照样写入了它。",
  "story-why-shown-early": "对 {key} 的变更尚未确认，{host} 就让它可见了。{why:nested}",
  "story-why-not-there": "读请求发出时只有 {holders} 有 {key} = {value:value}，{host} 还没收到就返回了结果。",
  "story-unsure": "{event:nested}（结果未知：{code}）",
  "story-why-changed-meanwhile":
    "{client} 的事务读到 {key} = {shown:value}，在它结束之前，另一个事务却能把它改成 {value:value}。",
  "story-why-not-undone": "{why:nested}但 {keepers} 没有撤销它，一直保留着。",
  "story-why-position-behind-data":
    "{host} 的数据和已应用位置没有一起保存下来：它已经有 {key} = {value:value}，却从第 {entry} 条之后继续应用。",
  "story-why-reordered": "{host} 和 {other} 以相反的顺序应用了对 {key} 的同两条变更。",
  "story-why-state": "问题出在 {replica:nested}{reason:nested} 的这一步：{fields:nested}。",
  "story-why-restart": "{host} 重启后一从磁盘加载状态就出了问题。",
  "story-why-event": "问题出在这一步：{event:nested}。",
  "story-why-no-leader": "始终选不出 Leader：{loop:nested}。",
  "story-why-two-leaders": "{leaders} 直到运行结束都同时是主节点。",
  "story-why-copy-missing": "分组 {group} 有 {key} = {value:value}，分组 {other} 却没收到这部分数据就接管了它。",
  "story-why-half-stored": "一次写入同时修改了多个 key：{other} 生效了，{key} 却始终没有。",
  "story-why-other-order": "{holders} 上 {key} = {value:value} 出现的位置早于 {host}：同样的变更，应用顺序不同。",
  "story-why-never-sent": "{writer} 写入了 {key} = {value:value}，却从未发给 {host}，事后也没有补上。",
  "story-why-loop": "集群陷入了循环：{loop:nested}。",

  "story-remedy": "修复办法",
  "story-remedy-holds": "换成 {topology}，同一计划没有违例。",
  "story-remedy-mode": "{topology} 就是这样做的。",
  "story-remedy-fails": "{topology} 就是这样做的，不过这个计划在它上面也没有通过。",
  "story-remedy-keep-tables": "从节点为正在读的 SSTable 申请租约，租约释放后才能删除文件。",
  "story-remedy-read-the-log": "从节点处理读请求前，绕过缓存读取 Manifest 和主节点的 WAL。",
  "story-remedy-all-mitigations": "只加一项防护措施不够，必须全部启用。",
  "story-remedy-without-switch": "撤销此模式对基础模式所做的改动。",
  "story-remedy-number-entries": "给每条日志编号，从节点就能发现缺口并补齐。",
  "story-remedy-promote-most-advanced": "先询问各从节点的进度，提升日志最长的那一个。",
  "story-remedy-wait-then-show": "等从节点确认后，再让写入可见。",
  "story-remedy-read-from-primary":
    "从节点确认后才让写入可见。各节点应用的时刻仍有先后，所以要从主节点读，或在会话内读。",
  "story-remedy-commit-and-confirm": "写入提交后才返回成功；处理读请求前，先向多数派确认 Leader 身份。",
  "story-remedy-confirm-leader": "处理读请求前，先向多数派确认 Leader 身份。",
  "story-remedy-routes-and-confirm": "按键范围路由到分片；处理读请求前，先向多数派确认该分片的 Leader 身份。",

  "story-title-illustration": "这个场景展示了什么",
  "story-title-table-vanished": "从节点要读的文件已被主节点删除",
  "story-title-table-missing": "要读的文件不存在",
  "story-title-table-stale": "从节点已打开的文件被删除",
  "story-title-read-refused": "读请求返回错误",
  "story-title-foreign-value": "读到了从未写入的值",
  "story-title-stale-read": "读滞后超出上限",
  "story-title-nonlinearizable": "读到了旧值",
  "story-title-no-order": "不存在能解释这些结果的执行顺序",
  "story-title-wrong-total": "余额之和对不上",
  "story-title-transaction-anomaly": "事务漏掉了必须看到的变更",
  "story-title-stale-version": "从节点读的是过时的文件",
  "story-title-unflushed-read": "从节点读不到已确认的写入",
  "story-title-partial-read": "扫描漏掉了键，却没有报错",
  "story-title-mixed-read": "扫描返回了从未存在过的状态",
  "story-title-lost-write": "已确认的写入丢失了",
  "story-title-dirty-read": "客户端读到了后来被撤销的写入",
  "story-title-resurrected-value": "已删除的值又回来了",
  "story-title-lost-element": "已加入集合的元素丢失了",
  "story-title-lost-transfer": "已确认的转账丢失了",
  "story-title-session-broken": "客户端读到了比之前更旧的数据",
  "story-title-answered-by-former-primary": "旧主节点仍在响应请求",
  "story-title-divergence": "两个节点的数据不一致",
  "story-title-no-convergence": "各节点的数据始终没有追平",
  "story-title-node-crashed": "节点崩溃了",
  "story-title-invariant-broken": "节点违反了不变量“{invariant}”",
  "story-title-no-recovery": "故障结束后集群没有恢复",
  "story-title-no-progress": "客户端的请求始终没有完成",
  "story-title-unserved-when-calm": "没有任何故障，操作却失败了",
  "story-title-step-refused-when-calm": "没有任何故障，运维步骤却失败了",
  "story-title-answer-overdue": "客户端迟迟等不到响应",
  "story-title-sound-data-given-up": "节点丢弃了并未损坏的数据",
  "story-title-not-cleaned-up": "任务结束后，残留数据始终没有清理",
  "story-title-message-not-understood": "节点无法解析本集群的消息",
  "story-title-twice": "一条变更执行了两次",
  "story-title-refused-but-stored": "已失败的变更却生效了",
  "story-title-torn": "只读到了一次写入的一半",
  "story-title-changed-meanwhile": "并发事务无法串行化",
};
