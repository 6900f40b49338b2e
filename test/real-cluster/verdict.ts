import type { CheckResult } from "../../checkers/index.ts";

/** What a run of a real cluster has shown. */
export interface Evidence {
  /** Processes that died of SIGKILL while operations were under way. */
  readonly kills: number;
  readonly acknowledged: number;
  /** Acknowledged writes that the last read did not find. */
  readonly lost: number;
  /** Whether the history is strictly serializable. */
  readonly verdict: CheckResult["verdict"];
  readonly anomalies: readonly string[];
}

/** The leader, a follower, and all three. */
const MIN_KILLS = 5;
const MIN_ACKNOWLEDGED = 300;

export function verdictOn({ kills, acknowledged, lost, verdict }: Evidence): "held" | "violated" | "too little tested" {
  if (lost > 0 || verdict === "invalid") return "violated";
  return verdict === "valid" && kills >= MIN_KILLS && acknowledged >= MIN_ACKNOWLEDGED ? "held" : "too little tested";
}
