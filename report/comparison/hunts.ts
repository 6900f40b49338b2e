import { struckKinds } from "../describe-tested.ts";
import { render, type Language } from "../messages/render.ts";
import type { SuiteReport, SuiteReportEntry } from "../suite-report.ts";
import { consistencyOf, type Consistency } from "./compare.ts";

type Violation = NonNullable<Consistency["broken"]>;

/** What the runs with faults of a whole report say about a mode: a verdict and a seed, but no figures. */
export interface Hunt {
  readonly runs: number;
  /** The number of kinds of faults that struck. */
  readonly kinds: number;
  /** Whether it kept its promises in every scenario. If it did not, and nothing is broken, it is undecided. */
  readonly held: boolean;
  /** Its most frequent violation, and where it showed. */
  readonly broken: (Violation & { readonly entry: SuiteReportEntry }) | undefined;
}

/** Returns the verdict on each mode that has runs in the report. */
export function huntsOf({ entries }: Pick<SuiteReport, "entries">): ReadonlyMap<string, Hunt> {
  const run = entries.filter(({ counts }) => counts.seeds > 0);
  const topologies = [...new Set(run.map(({ topology }) => topology))];
  return new Map(topologies.map((id) => [id, huntOf(run.filter(({ topology }) => topology === id))]));
}

function huntOf(entries: readonly SuiteReportEntry[]): Hunt {
  const judged = entries.map((entry) => ({ entry, ...consistencyOf(entry) }));
  const violations = judged.flatMap(({ entry, broken }) => (broken === undefined ? [] : [{ ...broken, entry }]));
  // A saved case always fails, so its share says nothing.
  const weight = ({ entry, share }: (typeof violations)[number]): number => (entry.case === null ? share : 0);
  return {
    runs: entries.reduce((sum, { counts }) => sum + counts.seeds, 0),
    kinds: struckKinds(entries).length,
    held: judged.every(({ held }) => held),
    broken: violations.sort((one, other) => weight(other) - weight(one))[0],
  };
}

/** Says which promise a mode broke, and in what share of the seeds. */
export function brokenText({ title, share }: Violation, language: Language): string {
  const params = { title: render(title, language), share: Math.max(1, Math.round(share * 100)) };
  return render({ id: "compare-broken", params }, language);
}
