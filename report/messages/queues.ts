/** Anomalies of queues, logs, generators of ids and sequences of writes, in English. */
export const queuesEnglish = {
  "anomaly-lost-from-queue":
    "lost element: {value}, which process {process} had put into queue {key} by {time:duration}, never came out",
  "anomaly-unexpected-in-queue":
    "unexpected element: process {process} at {time:duration} took {value} from queue {key}, where nobody had put it",
  "anomaly-unexpected-in-queue-failed":
    "unexpected element: process {process} at {time:duration} took {value} from queue {key}, where only process {adder} had tried to put it, without success",
  "unknown-queue-unanswered":
    "{lost:count} acknowledged elements never came out, but dequeues without an answer may have taken them.",
  "anomaly-duplicate-id":
    "duplicate id: process {process} got {value} at {time:duration}, which process {other} had got at {since:duration}",

  "anomaly-inconsistent-offsets": "inconsistent offsets: key {key} has both {value} and {other} at offset {offset}",
  "anomaly-duplicate-message":
    "duplicate message: {value} is in the log of key {key} twice, at offsets {offset} and {other}",
  "anomaly-lost-message":
    "lost message: no poll returned {value}, which process {process} had sent to key {key} by {time:duration}, although process {reader} polled a later message at {read:duration}",
  "anomaly-unsent-message":
    "garbage read: process {process} at {time:duration} polled {value} from key {key}, which nobody sent",
  "anomaly-failed-message":
    "aborted read: process {process} at {time:duration} polled {value} from key {key}, which process {sender} had tried to send without success",
  "anomaly-precommitted-read":
    "precommitted read: process {process} at {time:duration} polled {value} from key {key} in the same transaction that sent it",
  "anomaly-nonmonotonic-send":
    "sends out of order: process {process} at {time:duration} sent {value} to key {key}, which got offset {offset}, after {previous} had got offset {previousOffset}",
  "anomaly-nonmonotonic-poll":
    "polls out of order: process {process} at {time:duration} polled {value} at offset {offset} of key {key}, after {previous} at offset {previousOffset}",
  "anomaly-poll-skip":
    "skipped message: process {process} at {time:duration} polled {value} at offset {offset} of key {key} right after {previous} at offset {previousOffset}, without {skipped} at offset {skippedOffset}",
  "unknown-log-unsent":
    "Process {process} at {time:duration} polled {value} from key {key}, which nobody sent in this history. It is garbage, unless it was sent before: record from an empty log.",
  "unknown-log-unanswered":
    "No poll returned {lost:count} acknowledged messages, but polls without an answer may have returned them.",
  "unknown-log-unseen":
    "No poll returned {unseen:count} acknowledged messages at the end of their partitions, so they may be lost. End the history with polls that read every partition to its end.",

  "anomaly-unwritten-comment":
    "unexpected element: process {process} at {time:duration} read {value} from {key}, which no write can have put there by then",
  "anomaly-missing-predecessor":
    "missing predecessor: process {process} at {time:duration} read {value} from {key} without {missing}, which was complete at {known:duration}, before {value} was written",
  "anomaly-missing-in-sequence":
    "missing predecessor: process {process} at {time:duration} found {value} at place {place} of its read, but nothing at place {missing}, which was inserted before",

  "title-missing-predecessor": "missing predecessor",
  "title-duplicate-id": "duplicate id",
  "title-inconsistent-offsets": "inconsistent offsets",
  "title-duplicate": "duplicate message",
  "title-precommitted-read": "precommitted read",
  "title-nonmonotonic-send": "sends out of order",
  "title-int-nonmonotonic-send": "sends out of order within a transaction",
  "title-nonmonotonic-poll": "polls out of order",
  "title-int-nonmonotonic-poll": "polls out of order within a transaction",
  "title-poll-skip": "skipped message",
  "title-int-poll-skip": "skipped message within a transaction",
} as const;

/** The same in Simplified Chinese. */
export const queuesChinese: Readonly<Record<keyof typeof queuesEnglish, string>> = {
  "anomaly-lost-from-queue":
    "元素丢失：进程 {process} 放入队列 {key} 的 {value} 已于 {time:duration} 确认，却始终没有出队",
  "anomaly-unexpected-in-queue":
    "意外的元素：进程 {process} 于 {time:duration} 从队列 {key} 取出从未有人放入的 {value}",
  "anomaly-unexpected-in-queue-failed":
    "意外的元素：进程 {process} 于 {time:duration} 从队列 {key} 取出 {value}，而只有进程 {adder} 尝试放入过它，且已失败",
  "unknown-queue-unanswered": "有 {lost:count} 个已确认的元素始终没有出队，但可能已被结果未知的出队操作取走。",
  "anomaly-duplicate-id":
    "ID 重复：进程 {process} 于 {time:duration} 得到 {value}，而进程 {other} 已于 {since:duration} 得到过它",

  "anomaly-inconsistent-offsets": "offset 不一致：键 {key} 的 offset {offset} 处既有 {value}，又有 {other}",
  "anomaly-duplicate-message": "消息重复：{value} 在键 {key} 的日志中出现两次，offset 分别为 {offset} 和 {other}",
  "anomaly-lost-message":
    "消息丢失：进程 {process} 发送到键 {key} 的 {value} 已于 {time:duration} 确认，却没有任何 poll 返回它，而进程 {reader} 于 {read:duration} 已读到更靠后的消息",
  "anomaly-unsent-message": "读到不存在的消息：进程 {process} 于 {time:duration} 从键 {key} 读到从未有人发送的 {value}",
  "anomaly-failed-message":
    "读到已中止的消息：进程 {process} 于 {time:duration} 从键 {key} 读到 {value}，而进程 {sender} 发送它的操作已失败",
  "anomaly-precommitted-read":
    "读到未提交的消息：进程 {process} 于 {time:duration} 从键 {key} 读到 {value}，而发送它的正是同一事务",
  "anomaly-nonmonotonic-send":
    "发送乱序：进程 {process} 于 {time:duration} 发送到键 {key} 的 {value} 得到 offset {offset}，而此前 {previous} 已得到 offset {previousOffset}",
  "anomaly-nonmonotonic-poll":
    "读取乱序：进程 {process} 于 {time:duration} 读到键 {key} 中 offset {offset} 处的 {value}，而此前已读到 offset {previousOffset} 处的 {previous}",
  "anomaly-poll-skip":
    "跳过消息：进程 {process} 于 {time:duration} 读到键 {key} 中 offset {offset} 处的 {value}，上一条是 offset {previousOffset} 处的 {previous}，漏掉了 offset {skippedOffset} 处的 {skipped}",
  "unknown-log-unsent":
    "进程 {process} 于 {time:duration} 从键 {key} 读到 {value}，而这段历史中无人发送过它。除非它在此之前就已发送，否则就是不存在的消息：请从空日志开始记录。",
  "unknown-log-unanswered": "有 {lost:count} 条已确认的消息没有被任何 poll 返回，但结果未知的 poll 可能返回过它们。",
  "unknown-log-unseen":
    "分区末尾有 {unseen:count} 条已确认的消息没有被任何 poll 返回，可能已经丢失。请在历史的最后用 poll 把每个分区读到末尾。",

  "anomaly-unwritten-comment":
    "意外的元素：进程 {process} 于 {time:duration} 从 {key} 读到 {value}，而此前没有任何可能生效的写入写过它",
  "anomaly-missing-predecessor":
    "缺少先前的写入：进程 {process} 于 {time:duration} 从 {key} 读到 {value}，却没有读到 {missing}，而后者于 {known:duration} 就已完成，早于 {value} 的写入",
  "anomaly-missing-in-sequence":
    "缺少先前的写入：进程 {process} 于 {time:duration} 在读取结果的第 {place} 位读到 {value}，而第 {missing} 位为空，尽管后者更早插入",

  "title-missing-predecessor": "缺少先前的写入",
  "title-duplicate-id": "ID 重复",
  "title-inconsistent-offsets": "offset 不一致",
  "title-duplicate": "消息重复",
  "title-precommitted-read": "读到未提交的消息",
  "title-nonmonotonic-send": "发送乱序",
  "title-int-nonmonotonic-send": "事务内发送乱序",
  "title-nonmonotonic-poll": "读取乱序",
  "title-int-nonmonotonic-poll": "事务内读取乱序",
  "title-poll-skip": "跳过消息",
  "title-int-poll-skip": "事务内跳过消息",
};
