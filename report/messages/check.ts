/** Messages of `faultline check`, except the checkers' findings, in English. */
export const checkEnglish = {
  "check-valid": "valid",
  "check-invalid": "invalid",
  "check-unknown": "unknown",
  "check-unusable": "unusable",

  "check-operations": "{count:count} operations",
  "check-operation": "1 operation",
  "check-clients": "{count:count} clients",
  "check-client": "1 client",
  "check-keys": "{count:count} keys",
  "check-key": "1 key",

  "error-init-deep": "--init: {reason}",
  "check-line": "line {line}",
  "check-process": "process {process} is {name}",
  "check-bound": "The history has {size:count} {what}; the checker can judge at most {bound:count}.",
  "check-harm": "{harm}: {what}; see op {op} (process {process}, {operation}, line {line})",
  "check-possibly-lost":
    'acknowledged writes that the last read of their key lacks: {count:count}. They are lost unless that read lagged; to tell, mark the final reads with "final": true',
  "check-failed-reads": "reads that ended with an error: {count:count}",
  "check-more": "… {count:count} more",
  "check-broken-models": "violated consistency models: {names}",
  "check-ignored": "skipped entries that are not operations of clients: {count:count}",
  "check-skipped": "skipped entries of functions named by --skip: {count:count}",
  "check-ignored-results": "results of changes that were not judged: {count:count}",
  "help-check-results": "whether what changes return, such as the value before a put, is judged",
  "anomaly-impossible-result":
    "with the results of {functions}, no order of the operations explains op {op} (process {process}, {f} at {time:duration}), which returned {result:value}",
  "unknown-results":
    "The history is valid without the results of {functions}, and undecided with them. Allow more --steps, or add --results ignore.",
  "anomaly-scan-range":
    "op {op} (process {process}, scan at {time:duration}) returned the key {key}, although it was to begin at {from}",
  "anomaly-scan-duplicate": "op {op} (process {process}, scan at {time:duration}) returned the key {key} twice",
  "anomaly-scan-order":
    "op {op} (process {process}, scan at {time:duration}) returned the key {key} after {previous}, against the order of their bytes in UTF-8",
  "anomaly-scan-limit":
    "op {op} (process {process}, scan at {time:duration}) returned more keys ({count}) than its limit of {limit}",
  "check-scans":
    "scans were judged key by key, so one may combine values that never existed together; to require a snapshot, record each scan as a txn and use --model multi-register",
  "check-left-out":
    "line {line}: this operation has another form than Jepsen's logger writes, so it was left out and not judged (such lines: {count:count})",
  "anomaly-wrong-final-count":
    "the final read of process {process} at {time:duration} returned {found}, but the adds sum up to {sum}",
  "anomaly-wrong-final-count-open":
    "the final read of process {process} at {time:duration} returned {found}, but the acknowledged adds sum up to {sum}, and no choice among those with an unknown outcome ({open:count}) makes up the difference",
  "unknown-no-final-read":
    "Nothing could be judged: other reads may be stale, and no read that is marked with :final? true completed as ok. Maelstrom keeps the mark only in history.edn.",
  "replay-history": "history: {command}",
  "replay-history-stricter": "this checks all reads for linearizability, which {topology} does not promise",
  "check-uninvoked": "completions without an invocation: {count:count}; they count as invoked before all others",
  "check-assumed-columns": "no line names the columns, which were taken for: {names}",
  "check-possible-key":
    "all operations were checked as those of one object; if the field '{name}' tells objects apart, call it key",
  "check-out-of-order":
    "line {line}: the time of a process goes backwards, so the order of the lines counts; in joined files, give each client its own process",
  "check-ordered-by-time":
    "line {line}: the time or index goes backwards, as in joined files; operations are ordered by it",
  "check-ordered-by-index":
    "line {line}: the time goes backwards, but the index ascends, so the order of the lines counts",
  "check-each-alone":
    "Each file has one client and was checked alone. If the clients used the same data, join their files: cat FILE... | faultline check - --model {model}",
  "check-no-evidence": "Nothing could be judged: no operation completed as ok.",
  "check-no-evidence-of": "Nothing could be judged: no {functions:either} completed as ok.",
  "check-found-nothing": "Nothing could be judged: every {f} came back empty.",
  "check-too-few": "Nothing could be judged: only one {f} completed as ok, and there is nothing to compare it with.",
  "check-few-ok": "only {count:count} of the operations completed as ok",
  "check-too-large":
    "The check needs more than {memory:count} MiB of memory, after reading {read:count} operations. Allow more with --memory, or check only some of the keys or a shorter time span.",
} as const;

/** The same in Simplified Chinese. */
export const checkChinese: Readonly<Record<keyof typeof checkEnglish, string>> = {
  "check-valid": "通过",
  "check-invalid": "不通过",
  "check-unknown": "未知",
  "check-unusable": "无法检查",

  "check-operations": "{count:count} 个操作",
  "check-operation": "1 个操作",
  "check-clients": "{count:count} 个客户端",
  "check-client": "1 个客户端",
  "check-keys": "{count:count} 个键",
  "check-key": "1 个键",

  "error-init-deep": "--init：{reason}",
  "check-line": "第 {line} 行",
  "check-process": "进程 {process} 即 {name}",
  "check-bound": "该历史有 {size:count} 个 {what}；检查器最多能判定 {bound:count} 个。",
  "check-harm": "{harm}：{what}；见操作 {op}（进程 {process}，{operation}，第 {line} 行）",
  "check-possibly-lost":
    '有 {count:count} 次已确认的写入未出现在该键的最后一次读取中。除非那次读取只是落后，否则它们已经丢失；要区分两者，请给最终读取加上 "final": true',
  "check-failed-reads": "有 {count:count} 次读取以错误结束",
  "check-more": "……另有 {count:count} 处",
  "check-broken-models": "违反的一致性模型：{names}",
  "check-ignored": "已跳过 {count:count} 条不属于客户端操作的记录",
  "check-skipped": "已跳过 --skip 指定函数的 {count:count} 条记录",
  "check-ignored-results": "有 {count:count} 个写操作的返回值未参与判定",
  "help-check-results": "是否判定写操作的返回值（如 put 返回的旧值）",
  "anomaly-impossible-result":
    "计入 {functions} 的返回值后，任何顺序都无法解释操作 {op}（进程 {process}，{f}，{time:duration}）返回的 {result:value}",
  "unknown-results": "不计 {functions} 的返回值时检查通过，计入后未能判定。可增大 --steps，或加上 --results ignore。",
  "anomaly-scan-range": "操作 {op}（进程 {process}，scan，{time:duration}）应从 {from} 开始，却返回了键 {key}",
  "anomaly-scan-duplicate": "操作 {op}（进程 {process}，scan，{time:duration}）两次返回了键 {key}",
  "anomaly-scan-order":
    "操作 {op}（进程 {process}，scan，{time:duration}）在 {previous} 之后返回了键 {key}，不符合 UTF-8 的字节顺序",
  "anomaly-scan-limit": "操作 {op}（进程 {process}，scan，{time:duration}）返回了 {count} 个键，超过了上限 {limit}",
  "check-scans":
    "scan 是逐键判定的，因此其结果可能由从未同时存在的值组成；若要求快照，请把每次 scan 记录为 txn，并使用 --model multi-register",
  "check-left-out":
    "第 {line} 行：该操作的写法与 Jepsen 日志记录器的不同，因此被略过，未经判定（这样的行共 {count:count} 行）",
  "anomaly-wrong-final-count": "进程 {process} 于 {time:duration} 的最终读返回 {found}，而所有 add 之和为 {sum}",
  "anomaly-wrong-final-count-open":
    "进程 {process} 于 {time:duration} 的最终读返回 {found}，而已确认的 add 之和为 {sum}；{open:count} 个结果未知的 add 无论如何取舍都凑不出差额",
  "unknown-no-final-read":
    "无法判定：普通读允许读到旧值，而没有任何带 :final? true 标记的读以 ok 完成。Maelstrom 只在 history.edn 中保留该标记。",
  "replay-history": "检查历史：{command}",
  "replay-history-stricter": "该命令要求所有读都满足线性一致性，而 {topology} 并不保证这一点",
  "check-uninvoked": "有 {count:count} 条完成记录没有对应的发起记录；视为在其他操作之前发起",
  "check-assumed-columns": "没有任何一行写明列名；各列依次视为：{names}",
  "check-possible-key": "所有操作都按同一个对象检查；如果字段 '{name}' 用来区分不同的对象，请将它命名为 key",
  "check-out-of-order":
    "第 {line} 行：同一进程的时间倒退，因此以行的先后顺序为准；若由多个文件拼接而成，请为每个客户端使用不同的进程号",
  "check-ordered-by-time": "第 {line} 行：时间或序号倒退，像是由多个文件拼接而成；操作按其排序",
  "check-ordered-by-index": "第 {line} 行：时间倒退，但序号递增，因此以行的先后顺序为准",
  "check-each-alone":
    "每个文件只有一个客户端，且都是单独检查的。如果这些客户端访问的是同一份数据，请合并它们的文件：cat FILE... | faultline check - --model {model}",
  "check-no-evidence": "无法判定：没有任何操作以 ok 完成。",
  "check-no-evidence-of": "无法判定：没有任何 {functions:either} 以 ok 完成。",
  "check-found-nothing": "无法判定：所有 {f} 的结果都为空。",
  "check-too-few": "无法判定：只有一个 {f} 以 ok 完成，没有可比较的对象。",
  "check-few-ok": "只有 {count:count} 个操作以 ok 完成",
  "check-too-large":
    "检查所需内存超过 {memory:count} MiB（此时已读入 {read:count} 个操作）。可用 --memory 放宽限制，或只检查一部分键或一段时间。",
};
