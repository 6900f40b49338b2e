/** Options and errors of recorded traces, in English. */
export const tracesEnglish = {
  "help-trace": "a recorded trace, in CSV, JSON, or a format that docs/workloads.md lists:",
  "help-trace-unit":
    "the unit of its times: ns, 100ns, us, ms, s or d; default: that of its format or clock; ms for small times",
  "help-trace-columns": "the names of its columns, such as time=when,key=id,size=length",
  "help-trace-most": "allow up to N operations; default: 100,000",
  "help-trace-speed-up": "replay it N times as fast",
  "help-trace-clients": "replay it with N clients; default: 8",

  "console-trace": "{count:count} operations in {span:duration}",
  "console-trace-untimed":
    "{count:count} operations in {span:duration}, as the trace has no times and 1 ms is assumed per line",

  "trace-example": "docs/workloads.md shows what a trace looks like: time, operation, key, value size",
  "trace-is-plan": "this is a case or a plan, not a trace: run it with faultline replay",
  "error-trace-option": "--{option} is for recorded traces, and {word} is not one",
  "error-columns": "--columns: '{text}' does not name a column",
  "error-columns-example": "write it as time=when,key=id",
  "word-unit": "unit",
  "word-column": "column",
} as const;

/** The same in Simplified Chinese. */
export const tracesChinese: Readonly<Record<keyof typeof tracesEnglish, string>> = {
  "help-trace": "操作 trace：CSV、JSON，或 docs/workloads.md 列出的格式：",
  "help-trace-unit": "其中时间的单位：ns、100ns、us、ms、s 或 d；默认按格式或时间戳的数值判断，较小的数值按 ms 计",
  "help-trace-columns": "各列的名称，例如 time=when,key=id,size=length",
  "help-trace-most": "最多允许 N 个操作；默认 100,000",
  "help-trace-speed-up": "以 N 倍速回放",
  "help-trace-clients": "用 N 个客户端回放；默认 8",

  "console-trace": "{count:count} 个操作，历时 {span:duration}",
  "console-trace-untimed": "{count:count} 个操作，历时 {span:duration}（轨迹没有时间，假定每行间隔 1 毫秒）",

  "trace-example": "docs/workloads.md 说明了格式：时间、操作、键、值的大小",
  "trace-is-plan": "这是一个用例或计划，而不是操作轨迹：请用 faultline replay 运行",
  "error-trace-option": "--{option} 只用于操作 trace，而 {word} 不是",
  "error-columns": "--columns：'{text}' 没有指定列名",
  "error-columns-example": "写法如 time=when,key=id",
  "word-unit": "单位",
  "word-column": "列",
};
