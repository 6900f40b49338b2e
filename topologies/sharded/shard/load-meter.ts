import type { TokenLoads } from "../coordinator/balancer.ts";

/** The most tokens counted between two looks. Requests for further tokens are not counted. */
const MAX_TOKENS = 1_024;

/** Counts the requests for each token of a group. */
export class LoadMeter {
  private counts = new Map<string, number>();

  note(token: string): void {
    const { counts } = this;
    const count = counts.get(token);
    if (count !== undefined || counts.size < MAX_TOKENS) counts.set(token, (count ?? 0) + 1);
  }

  /** Returns the counts since the last call, most requested first, and resets them. */
  take(): TokenLoads {
    const loads = [...this.counts].sort(([, a], [, b]) => b - a);
    this.counts = new Map();
    return loads;
  }
}
