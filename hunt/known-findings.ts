/** Decides which findings of a run are new to a hunt. */
import { isSameFinding, type FindingIdentity } from "../runs/judge/finding-identity.ts";
import { compareSeverity, gravestFinding, propertiesOf } from "../runs/judge/finding-table.ts";
import type { PlanRunner, SearchedRun } from "./plan-runner.ts";

type JudgedRun = Pick<SearchedRun, "verdict" | "findings" | "identities">;

/** The findings that a hunt goes on past: those that the user has named, and those that it has reported itself. */
export class KnownFindings {
  private readonly named: readonly FindingIdentity[];
  private readonly all: FindingIdentity[];

  constructor(named: readonly FindingIdentity[] = []) {
    this.named = named;
    this.all = [...named];
  }

  /** Adds a finding that the hunt has reported. */
  add(identity: FindingIdentity): void {
    this.all.push(identity);
  }

  /** Whether a run has any finding that the user has named. */
  hasNamed(run: JudgedRun): boolean {
    return metBy(run, this.named).length > 0;
  }

  /** Whether a run has broken a promise, but only in ways that the user has named. */
  hasOnlyNamed(run: JudgedRun): boolean {
    return run.verdict === "violated" && findOther(run, this.named) === undefined;
  }

  /** Returns the gravest finding of a run that is neither known nor a likely effect of a known one in the same run. */
  findNew(run: JudgedRun): FindingIdentity | undefined {
    return findOther(run, this.all);
  }

  /**
   * Returns a runner for shrinking. It hides the findings of each run that meets a known finding which the original run
   * did not meet. Otherwise shrinking could end in a run whose finding is only an effect of the known bug.
   */
  avoidedBy(run: PlanRunner, original: JudgedRun): PlanRunner {
    const allowed = metBy(original, this.all);
    return async (...given) => {
      const tried = await run(...given);
      if (tried === undefined || metBy(tried, this.all).every((known) => allowed.includes(known))) return tried;
      return { ...tried, identities: [] };
    };
  }
}

function findOther(run: JudgedRun, known: readonly FindingIdentity[]): FindingIdentity | undefined {
  const met = metBy(run, known);
  const isOther = (found: FindingIdentity): boolean =>
    !met.some((each) => isSameFinding(found, each) || mayCause(each, found));
  return gravestFinding(findingsOf(run).filter(isOther));
}

function metBy(run: JudgedRun, known: readonly FindingIdentity[]): FindingIdentity[] {
  return known.filter((each) => findingsOf(run).some((found) => isSameFinding(found, each)));
}

/** The findings of an excused run are those of its faults, and not of the design. */
export function findingsOf({ verdict, findings, identities }: JudgedRun): readonly FindingIdentity[] {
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
