/** Decides which findings of a run are new to a hunt. */
import { isSameFinding, type FindingIdentity } from "../runs/judge/finding-identity.ts";
import { compareSeverity, gravestFinding, propertiesOf } from "../runs/judge/finding-table.ts";
import type { PlanRunner, SearchedRun } from "../cases/plan-runner.ts";

type JudgedRun = Pick<SearchedRun, "verdict" | "findings" | "identities">;

/** The findings that a hunt goes on past: those that the user has named, and those that it has reported itself. */
export class KnownFindings {
  /** The number of runs that have met any finding that the user has named. */
  runsWithNamed = 0;
  private readonly named: readonly FindingIdentity[];
  /** The number of runs that have met each finding. */
  private readonly runs = new Map<FindingIdentity, number>();

  constructor(named: readonly FindingIdentity[] = []) {
    this.named = named;
    for (const identity of named) this.runs.set(identity, 0);
  }

  /** Adds a finding that one run has met. */
  add(identity: FindingIdentity): void {
    this.runs.set(identity, 1);
  }

  /** Counts a run for each known finding that it has. */
  count(run: JudgedRun): void {
    const met = this.metBy(run);
    for (const known of met) this.runs.set(known, this.runsWith(known) + 1);
    if (met.some((known) => this.named.includes(known))) this.runsWithNamed++;
  }

  /** @param known one of the objects that were given to this instance */
  runsWith(known: FindingIdentity): number {
    return this.runs.get(known) ?? 0;
  }

  /** Returns the gravest finding of a run that is neither known nor a likely effect of a known one in the same run. */
  findNew(run: JudgedRun): FindingIdentity | undefined {
    const met = this.metBy(run);
    const isNew = (found: FindingIdentity): boolean =>
      !met.some((known) => isSameFinding(found, known) || mayCause(known, found));
    return gravestFinding(findingsOf(run).filter(isNew));
  }

  /**
   * Returns a runner for shrinking. It hides the findings of each run that meets a known finding which the original run
   * did not meet. Otherwise shrinking could end in a run whose finding is only an effect of the known bug.
   */
  avoidedBy(run: PlanRunner, original: JudgedRun): PlanRunner {
    const allowed = this.metBy(original);
    return async (...given) => {
      const tried = await run(...given);
      if (tried === undefined || this.metBy(tried).every((known) => allowed.includes(known))) return tried;
      return { ...tried, identities: [] };
    };
  }

  private metBy(run: JudgedRun): FindingIdentity[] {
    const found = findingsOf(run);
    return [...this.runs.keys()].filter((known) => found.some((each) => isSameFinding(each, known)));
  }
}

/** The findings of an excused run are those of its faults, and not of the design. */
function findingsOf({ verdict, findings, identities }: JudgedRun): readonly FindingIdentity[] {
  return verdict === "violated" ? (identities ?? findings) : [];
}

/**
 * One bug often shows as several findings: a lost write also makes a history non-linearizable. A crash accounts only for
 * a lack of progress, because a design must keep its data although a node crashes.
 */
function mayCause(cause: FindingIdentity, effect: FindingIdentity): boolean {
  const { severity, isOnlyReported } = propertiesOf(cause.kind);
  if (isOnlyReported === true) return false;
  if (severity === "crash") return propertiesOf(effect.kind).severity === "progress";
  return compareSeverity(cause, effect) <= 0;
}
