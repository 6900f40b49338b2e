/**
 * Words that mean the same to users: those of the page, of other tools, and Faultline's own names. An error suggests
 * only those of a group that are valid in its place, in this order. No synonym is ever accepted as input.
 */
export const SYNONYMS: readonly (readonly string[])[] = [
  // Needs, fields of systems, and figures.
  ["rpo", "lostTime", "lost", "data-loss", "loss"],
  ["rto", "writesBackWithin", "recovery", "recovery-time", "outage"],
  ["downtime", "minutesAYear", "availability", "uptime"],
  ["cost", "budget", "price"],
  ["throughput", "rate", "qps", "tps", "ops"],
  ["latency", "writeP99", "readP99", "write-latency", "read-latency"],
  ["readAge", "staleness", "freshness"],
  ["machines", "count", "nodes", "servers"],
  ["copies", "replicas", "replication-factor"],
  ["linearizable", "strong"],
  ["any", "eventual"],
  // Commands.
  ["run", "test", "simulate"],
  ["hunt", "fuzz", "search"],
  ["shrink", "minimize", "reduce"],
  ["why", "explain"],
  ["ui", "serve"],
  // Options, fields of suites, and their values.
  ["seeds", "runs", "iterations"],
  ["workers", "jobs", "threads", "parallel"],
  ["time", "duration", "timeout"],
  ["design", "designs", "mode", "modes"],
  ["reporter", "format"],
  ["junit", "xml"],
  ["zh-CN", "zh", "cn", "chinese", "中文"],
  ["en", "en-US", "english"],
];
