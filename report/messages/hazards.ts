/** Texts of the table of hazards, in English. The names of rows must be short, so that the table fits into 80 columns. */
export const hazardsEnglish = {
  "hazard-name-compaction": "compaction race",
  "hazard-name-manifest": "stale manifest",
  "hazard-name-partition": "partition",
  "hazard-name-crash": "crash",
  "hazard-summary-compaction": "Compactions replace tables while slow replicas read them.",
  "hazard-summary-manifest": "A replica works from a list of files that the primary has replaced.",
  "hazard-summary-partition":
    "The network cuts off a replica, then the primary. Clients reach the primary again after it has been replaced.",
  "hazard-summary-crash":
    "The replicas crash one after the other, then the primary loses power. The replicas return first.",

  "hazard-group-single": "Single node",
  "hazard-group-shared-disk": "Shared disk",
  "hazard-group-wal-async": "WAL streaming, asynchronous",
  "hazard-group-wal-semi": "WAL streaming, semi-synchronous",
  "hazard-group-raft": "Raft",
  "hazard-group-sharded": "Sharded cluster",
  "hazard-row-as-written": "as proposed",
  "hazard-row-single": "no replica",
  "hazard-row-shared-disk:careful": "all safeguards",
  "hazard-row-wal-stream:async": "all safeguards",
  "hazard-row-wal-stream:semi": "all safeguards",
  "hazard-row-wal-stream:semi:supervised": "auto failover",
  "hazard-row-raft:read-index": "with ReadIndex",
  "hazard-row-raft:lease": "with leases",
  "hazard-row-sharded:read-index": "with ReadIndex",

  "hazard-figure-write-under-load": "write|latency",
  "hazard-figure-writes-back": "writes|resume",
  "hazard-figure-highest-rate": "peak|ops/s",
  "hazard-figures":
    "As proposed: the evaluated design document, to the letter. Figures, where measured: median at {rate:count} ops/s; time without writes after losing the primary.",

  "hazard-in-runs": "in {showing:count} of {runs:count} runs",
  "hazard-in-one-run": "in the only run",
  "hazard-in-case": "in a saved case",
  "hazard-legend-safe": "no harm in {runs:count} runs",
  "hazard-legend-safe-once": "no harm in one run",
  "hazard-legend-allowed": "harm that the mode allows",
  "hazard-legend-broken": "harm that it promised to prevent",
  "hazard-legend-untested": "the runs prove nothing",
  "hazard-recorded":
    "Where this report has no runs of a hazard, the table shows runs that were recorded with Faultline.",

  "help-replay-cell": "the worst run of a cell in the table of faultline start, such as D5",
  "error-no-cell": "the table has no cell {address}; its cells are A1 to {last}",
} as const;

/** The same in Simplified Chinese. */
export const hazardsChinese: Readonly<Record<keyof typeof hazardsEnglish, string>> = {
  "hazard-name-compaction": "Compaction 竞争",
  "hazard-name-manifest": "Manifest 过期",
  "hazard-name-partition": "网络分区",
  "hazard-name-crash": "宕机",
  "hazard-summary-compaction": "较慢的从节点还在读取 SSTable，Compaction 已将其替换。",
  "hazard-summary-manifest": "从节点所用的文件清单已被主节点替换。",
  "hazard-summary-partition": "网络先隔离一个从节点，再隔离主节点；主节点被取代之后，客户端又能访问它。",
  "hazard-summary-crash": "从节点相继宕机，随后主节点掉电；从节点先恢复。",

  "hazard-group-single": "单节点",
  "hazard-group-shared-disk": "共享磁盘",
  "hazard-group-wal-async": "WAL 流复制，异步",
  "hazard-group-wal-semi": "WAL 流复制，半同步",
  "hazard-group-raft": "Raft",
  "hazard-group-sharded": "分片集群",
  "hazard-row-as-written": "按原文实现",
  "hazard-row-single": "没有副本",
  "hazard-row-shared-disk:careful": "补齐措施",
  "hazard-row-wal-stream:async": "补齐措施",
  "hazard-row-wal-stream:semi": "补齐措施",
  "hazard-row-wal-stream:semi:supervised": "自动切换",
  "hazard-row-raft:read-index": "ReadIndex 读",
  "hazard-row-raft:lease": "租约读",
  "hazard-row-sharded:read-index": "ReadIndex 读",

  "hazard-figure-write-under-load": "写入|延迟",
  "hazard-figure-writes-back": "恢复|写入",
  "hazard-figure-highest-rate": "峰值|ops/s",
  "hazard-figures":
    "延迟是 {rate:count} ops/s 负载下的中位数；恢复写入的时间从主节点故障算起。“按原文实现”完全照被评估的设计文档实现。没有数字的行未测性能。",

  "hazard-in-runs": "{runs:count} 次运行中有 {showing:count} 次",
  "hazard-in-one-run": "仅运行了一次",
  "hazard-in-case": "见于保存的用例",
  "hazard-legend-safe": "{runs:count} 次运行均无损害",
  "hazard-legend-safe-once": "一次运行，没有损害",
  "hazard-legend-allowed": "该模式允许的损害",
  "hazard-legend-broken": "该模式保证不会发生的损害",
  "hazard-legend-untested": "这些运行不能说明问题",
  "hazard-recorded": "本报告没有运行过的格子，显示的是随 Faultline 一起记录的运行结果。",

  "help-replay-cell": "faultline start 的表格中某一格最坏的一次运行，例如 D5",
  "error-no-cell": "表格中没有 {address} 这一格；有效范围是 A1 至 {last}",
};
