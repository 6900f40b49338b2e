import type { FaultActivation } from "../faults/fault-report.ts";
import type { Verdict } from "../judge/verdict.ts";
import {
  selectFinding,
  isForeseen,
  type BrokenRule,
  type Expectation,
  type FindingKind,
  type FindingName,
} from "../scenario.ts";
import { addBlamed, type BlamedPromises } from "./blamed-promises.ts";
import { addTested, NOTHING_TESTED, type Tested } from "./tested.ts";
import { compareSeverity, gravestFinding, propertiesOf } from "../judge/finding-table.ts";

/** A finding, as far as it is counted. */
export interface CountedFinding {
  readonly kind: FindingKind;
  readonly name?: FindingName | undefined;
  readonly rule?: BrokenRule | undefined;
  readonly claim?: string | undefined;
}

/** The result of one seed, as far as it is counted. */
export interface CountedRun {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly findings: readonly CountedFinding[];
  /** The promises that its findings concern. */
  readonly blamed?: BlamedPromises | undefined;
  readonly faults: readonly FaultActivation[];
  /** Undefined if the run could not be judged. */
  readonly tested?: Tested | undefined;
  /** Empty if the run ended without one. */
  readonly fingerprint: string;
}

/** How many seeds showed a finding. */
export interface FindingCount {
  readonly kind: FindingKind;
  readonly claim?: string | undefined;
  /** Number of seeds that showed it. */
  readonly seeds: number;
  readonly smallestSeed: number;
  /** The fingerprint of the smallest seed's run. */
  readonly fingerprint: string;
}

/** How many seeds showed a finding of one name. */
export interface NamedCount extends Pick<FindingCount, "claim" | "seeds" | "smallestSeed"> {
  readonly name: FindingName;
  /** Each rule of a workload is counted by itself, with the sentence of the smallest seed. */
  readonly rule?: BrokenRule;
  /** The kinds of the findings that had this name, in alphabetical order. */
  readonly kinds: readonly FindingKind[];
}

type NamedGroup = Pick<NamedCount, "name" | "rule" | "claim" | "kinds">;

/** The sums of a tally. Plain data, independent of the order of the runs. */
export interface Counts {
  readonly seeds: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  /** Crashes of nodes come first, then the other findings from the most frequent to the rarest. */
  readonly findings: readonly FindingCount[];
  /** The same findings, counted by their names. Missing if each is named by its kind; see {@link listNamed}. */
  readonly named?: readonly NamedCount[];
  /** The promises that the findings of these runs concern. Missing without findings. */
  readonly blamed?: BlamedPromises;
  /** In order of class. */
  readonly faults: readonly FaultActivation[];
  /** Missing if no run has recorded what it tested. */
  readonly tested?: Tested;
}

/** Counts the results of many seeds. Their order does not matter, and memory does not grow with their number. */
export class Tally {
  private seeds = 0;
  private readonly verdicts = { holds: 0, violated: 0, excused: 0, unknown: 0, failed: 0 };
  private readonly found = new Map<string, FindingCount>();
  private readonly named = new Map<string, NamedCount>();
  private readonly activations = new Map<string, FaultActivation>();
  private blamed: BlamedPromises | undefined;
  private tested: Tested | undefined;

  add({ seed, verdict, findings, blamed, faults, tested, fingerprint }: CountedRun): void {
    this.seeds++;
    this.verdicts[verdict]++;
    // Findings of an excused run are attributed to its faults, not to the design.
    const certain = verdict === "violated" ? findings : [];
    const ofKinds = new Map(certain.map((finding) => [nameOf(finding), finding])).values();
    for (const { kind, claim } of ofKinds) this.count({ kind, claim, seeds: 1, smallestSeed: seed, fingerprint });
    for (const named of groupByName(certain)) this.countNamed({ ...named, seeds: 1, smallestSeed: seed });
    if (certain.length > 0) this.blame(blamed);
    for (const activation of faults) this.activate(activation);
    this.include(tested);
  }

  /** Adds the counts of another tally, which must cover other seeds. */
  merge(counts: Counts): void {
    this.seeds += counts.seeds;
    for (const verdict of Object.keys(this.verdicts) as Verdict[]) this.verdicts[verdict] += counts.verdicts[verdict];
    for (const finding of counts.findings) this.count(finding);
    for (const named of listNamed(counts)) this.countNamed(named);
    this.blame(counts.blamed);
    for (const activation of counts.faults) this.activate(activation);
    this.include(counts.tested);
  }

  get counts(): Counts {
    // A crash comes first, because the other findings often only follow from it.
    const rank = ({ kind }: FindingCount): number => (propertiesOf(kind).severity === "crash" ? 0 : 1);
    const named = [...this.named].sort(([a], [b]) => compare(a, b)).map(([, each]) => each);
    return {
      seeds: this.seeds,
      verdicts: { ...this.verdicts },
      findings: [...this.found.values()].sort(
        (a, b) =>
          rank(a) - rank(b) || b.seeds - a.seeds || a.smallestSeed - b.smallestSeed || compare(nameOf(a), nameOf(b)),
      ),
      ...(named.some(({ name, rule, kinds }) => rule !== undefined || kinds.some((kind) => kind !== name)) && {
        named,
      }),
      ...(this.blamed && { blamed: this.blamed }),
      faults: [...this.activations.values()].sort((a, b) => compare(a.class, b.class)),
      ...(this.tested === undefined ? {} : { tested: this.tested }),
    };
  }

  private blame(blamed: BlamedPromises | undefined): void {
    if (blamed !== undefined) this.blamed = addBlamed(this.blamed ?? blamed, blamed);
  }

  private include(tested: Tested | undefined): void {
    if (tested !== undefined) this.tested = addTested(this.tested ?? NOTHING_TESTED, tested);
  }

  private count(finding: FindingCount): void {
    const known = this.found.get(nameOf(finding));
    if (known === undefined) {
      this.found.set(nameOf(finding), finding);
      return;
    }
    const smallest = known.smallestSeed <= finding.smallestSeed ? known : finding;
    this.found.set(nameOf(finding), { ...smallest, seeds: known.seeds + finding.seeds });
  }

  private countNamed(named: NamedCount): void {
    const key = keyOfName(named);
    const known = this.named.get(key) ?? { ...named, seeds: 0 };
    this.named.set(key, {
      ...(known.smallestSeed < named.smallestSeed ? known : named),
      kinds: [...new Set([...known.kinds, ...named.kinds])].sort(compare),
      seeds: known.seeds + named.seeds,
      smallestSeed: Math.min(known.smallestSeed, named.smallestSeed),
    });
  }

  private activate(activation: FaultActivation): void {
    const known = this.activations.get(activation.class) ?? { planned: 0, fired: 0 };
    this.activations.set(activation.class, {
      class: activation.class,
      planned: known.planned + activation.planned,
      fired: known.fired + activation.fired,
    });
  }
}

/** Returns each name among the findings of one run once, the gravest first. One lost write often fails several checks. */
export function groupByName(findings: readonly CountedFinding[]): NamedGroup[] {
  const groups = new Map<string, NamedGroup>();
  for (const { kind, name = kind, rule, claim } of findings.toSorted(compareSeverity)) {
    const named = { name, ...(rule && { rule }), claim };
    const key = keyOfName(named);
    groups.set(key, { ...named, kinds: [...(groups.get(key)?.kinds ?? []), kind] });
  }
  return [...groups.values()];
}

/** Returns how many seeds showed the findings of each name: the gravest first, and then the most frequent. */
export function listNamed({ findings, named }: Pick<Counts, "findings" | "named">): NamedCount[] {
  const all =
    named ??
    findings.map(({ kind, claim, seeds, smallestSeed }) => ({ name: kind, kinds: [kind], claim, seeds, smallestSeed }));
  const gravestOf = ({ name, kinds }: NamedCount) =>
    gravestFinding(kinds.map((kind) => ({ kind }))) ?? { kind: name as FindingKind };
  return all.toSorted(
    (a, b) => compareSeverity(gravestOf(a), gravestOf(b)) || b.seeds - a.seeds || a.smallestSeed - b.smallestSeed,
  );
}

/** Whether a run shows a finding that its expectation does not allow, or could not be judged. */
export function isUnexpected(run: Pick<CountedRun, "verdict" | "findings">, expectation: Expectation): boolean {
  if (run.verdict === "failed") return true;
  return run.verdict === "violated" && run.findings.some(({ kind }) => !isForeseen(expectation, kind));
}

/** Chooses the finding to examine first: an unexpected one, else the expected one, else the first in the list. */
export function worstFinding(
  { findings }: Pick<Counts, "findings">,
  expectation: Expectation,
): FindingCount | undefined {
  return selectFinding(findings, expectation);
}

function keyOfName({ name, claim = "", rule }: Omit<NamedGroup, "kinds">): string {
  return `${name} ${claim}${rule === undefined ? "" : ` ${rule.name}`}`;
}

function nameOf({ kind, claim }: Pick<FindingCount, "kind" | "claim">): string {
  return `${kind} ${claim ?? ""}`;
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
