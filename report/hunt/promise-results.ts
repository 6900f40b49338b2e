/** Says for each promise of a design what the runs of a hunt have shown. */
import type { Counts } from "../../runs/results/tally.ts";
import { NOTHING_TESTED } from "../../runs/results/tested.ts";

/** A promise is "suspect" if the findings may have broken it, but the report does not prove that. */
const STATES = ["broken", "suspect", "kept", "untested"] as const;

export interface PromiseResult {
  readonly name: string;
  readonly state: (typeof STATES)[number];
  /** The number of runs that judged it; 0 for what a design need not promise. */
  readonly runs: number;
  /** Only the promise of isolation has it. */
  readonly level?: string;
}

/** Lists the promises, the broken ones first. */
export function listPromiseResults({ blamed, tested = NOTHING_TESTED }: Counts): PromiseResult[] {
  const judged = new Map<string, number>();
  for (const { property, status, runs } of tested.promises)
    judged.set(property, Math.max(judged.get(property) ?? 0, status === "judged" ? runs : 0));
  const { broken = [], doubted = [] } = blamed ?? {};
  const results = [...new Set([...judged.keys(), ...broken])].map((name): PromiseResult => {
    const runs = judged.get(name) ?? 0;
    if (broken.includes(name)) return { name, runs, state: "broken" };
    if (runs === 0) return { name, runs, state: "untested" };
    return { name, runs, state: doubted.includes(name) ? "suspect" : "kept" };
  });
  const withLevel = (result: PromiseResult): PromiseResult => {
    const levels = new Set(
      tested.promises.flatMap(({ property, level = [] }) => (property === result.name ? level : [])),
    );
    return levels.size === 0 ? result : { ...result, level: [...levels].join(", ") };
  };
  return results.map(withLevel).sort((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state));
}
