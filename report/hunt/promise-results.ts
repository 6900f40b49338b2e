/** Says for each promise of a design what the runs of a hunt have shown. */
import type { IdAfter } from "../../messages/english.ts";
import type { Counts } from "../../runs/results/tally.ts";
import { NOTHING_TESTED } from "../../runs/results/tested.ts";
import type { FindingKind } from "../../runs/scenario.ts";

/** The promises of a design, and what every design must do without promising it. */
type PromiseName = IdAfter<"hunt-promise-">;

type Candidates = readonly [PromiseName, ...PromiseName[]];

const OF_LOSS: Candidates = ["durable", "loss-bounded"];

/** The promises whose checks in runs/judge/ report each kind of finding. */
const BROKEN_BY: Readonly<Record<FindingKind, Candidates>> = {
  "node-crashed": ["no-crash"],
  "handler-panicked": ["no-crash"],
  "assertion-broken": ["assertions"],
  "invariant-broken": ["invariants"],
  "step-refused-when-calm": ["actions"],
  "lost-write": OF_LOSS,
  "lost-element": OF_LOSS,
  "lost-transfer": OF_LOSS,
  "resurrected-value": OF_LOSS,
  "workload-loss": ["workload"],
  "workload-violated": ["workload"],
  divergence: ["converges"],
  "no-convergence": ["converges"],
  "foreign-value": ["values-written"],
  "dirty-read": ["no-dirty-reads"],
  "partial-read": ["reads-whole"],
  "mixed-read": ["reads-whole"],
  "table-vanished": ["reads-answered"],
  "table-missing": ["reads-answered"],
  "table-stale": ["reads-answered"],
  "read-refused": ["reads-answered"],
  "stale-read": ["staleness-bounded", "fresh-as-asked"],
  "stale-version": ["version-current"],
  "unflushed-read": ["acknowledged-readable"],
  "session-broken": ["session-reads"],
  nonlinearizable: ["linearizable"],
  "wrong-total": ["linearizable"],
  "transaction-anomaly": ["linearizable"],
  "answered-by-former-primary": ["answered-by-primary"],
  "sound-data-given-up": ["sound-data-kept"],
  "message-not-understood": ["messages-understood"],
  "no-recovery": ["progress"],
  "no-progress": ["progress"],
  "unserved-when-calm": ["serves-when-calm"],
  "answer-overdue": ["answers-in-time"],
  "not-cleaned-up": ["cleans-up"],
};

/** A promise is "suspect" if a finding has broken either it or another one. */
const STATES = ["broken", "suspect", "kept", "untested"] as const;

export interface PromiseResult {
  readonly name: string;
  readonly state: (typeof STATES)[number];
  /** The number of runs that judged it; 0 for what a design need not promise. */
  readonly runs: number;
}

/** Lists the promises, the broken ones first. */
export function listPromiseResults({ findings, tested = NOTHING_TESTED }: Counts): PromiseResult[] {
  const judged = new Map<string, number>();
  for (const { property, status, runs } of tested.promises)
    judged.set(property, Math.max(judged.get(property) ?? 0, status === "judged" ? runs : 0));
  // The report of another build may have other kinds of findings.
  const blamed = findings
    .filter(({ kind }) => Object.hasOwn(BROKEN_BY, kind))
    .map(({ kind }): string[] => {
      const declared = BROKEN_BY[kind].filter((name) => judged.has(name));
      return declared.length > 0 ? declared : [BROKEN_BY[kind][0]];
    });
  const results = [...new Set([...judged.keys(), ...blamed.flat()])].map((name): PromiseResult => {
    const runs = judged.get(name) ?? 0;
    const own = blamed.filter((names) => names.includes(name));
    if (own.length === 0) return { name, runs, state: runs > 0 ? "kept" : "untested" };
    return { name, runs, state: own.some(({ length }) => length === 1) ? "broken" : "suspect" };
  });
  return results.sort((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state));
}
