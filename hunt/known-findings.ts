/** Decides which findings of a run are new to a hunt. */
import { compareNeeds, findRarestNeed, type Need } from "../runs/faults/needs.ts";
import { hasSameTitle, isSameFinding, type FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import { compareSeverity, gravestFinding, propertiesOf } from "../runs/judge/finding-table.ts";
import type { PlanRunner, SearchedRun } from "./plan-runner.ts";

export type JudgedRun = Pick<SearchedRun, "verdict" | "findings" | "identities" | "needs">;

/** A finding that is like a known one, in a run that has met a rarer need than that one has. */
export interface Doubt {
  readonly found: FindingIdentity;
  /** The need of the known finding. */
  readonly known: Need;
}

/** The findings that a hunt goes on past: those that the user has named, and those that it has reported itself. */
export class KnownFindings {
  private readonly named: readonly FindingIdentity[];
  private all: readonly FindingIdentity[];
  /** Those that this hunt has seen. */
  private readonly seen = new Set<FindingIdentity>();
  /** For a finding of a run, what experiments have made of it. That need takes the place of all that the run has met. */
  private readonly examined = new WeakMap<FindingIdentity, FindingIdentity>();
  /** For each kind of doubt, the first run in which it may be examined again, and the runs that were left out before. */
  private readonly delays = new Map<string, { readonly until: number; readonly runs: number }>();

  constructor(named: readonly FindingIdentity[] = []) {
    this.named = named;
    this.all = named;
  }

  /**
   * Adds a finding that the hunt has reported.
   *
   * @param found the finding as its run lists it
   */
  add(identity: FindingIdentity, found: FindingIdentity = identity): void {
    this.all = [...this.all, identity];
    this.seen.add(identity);
    this.examined.set(found, identity);
  }

  /** Forgets a finding that the hunt no longer reports. */
  remove(identity: FindingIdentity): void {
    this.all = this.all.filter((each) => each !== identity);
    this.seen.delete(identity);
  }

  /** Whether a run has any finding that the user has named. */
  hasNamed(run: JudgedRun): boolean {
    return this.named.some((known) => this.isCountedFor(run, known));
  }

  /** Whether a run has broken a promise, but only in ways that the user has named. */
  hasOnlyNamed(run: JudgedRun): boolean {
    return run.verdict === "violated" && this.findOther(run, this.named) === undefined;
  }

  /** Whether a run has a finding. If several that differ only in their needs may account for it, the rarest need counts. */
  isCountedFor(run: JudgedRun, wanted: FindingIdentity): boolean {
    return findingsOf(run).some(
      (found) =>
        this.accountsFor(wanted, found, run) &&
        (wanted.needs === undefined || wanted.needs === findRarestNeed(this.listNeedsFor(found, run))),
    );
  }

  /** Returns the gravest finding of a run that is neither known nor a likely effect of a known one in the same run. */
  findNew(run: JudgedRun): FindingIdentity | undefined {
    return this.findOther(run, this.all);
  }

  /** Returns a rule of the workload that a run breaks, and that is not known. */
  findNewRule(run: JudgedRun): FindingIdentity | undefined {
    return findingsOf(run).find(
      (found) => found.rule !== undefined && !this.all.some((known) => this.accountsFor(known, found, run)),
    );
  }

  /**
   * Returns the gravest finding of a run if only experiments can tell whether it is known, and if they are due.
   *
   * @param number the position of the run in its hunt
   */
  findDoubt(run: JudgedRun, number: number): Doubt | undefined {
    const found = gravestFinding(findingsOf(run));
    if (found === undefined || number < (this.delays.get(nameDoubt(run, found))?.until ?? 0)) return undefined;
    const accounting = this.all.filter((known) => this.accountsFor(known, found, run));
    if (accounting.length === 0 || accounting.some(({ needs }) => needs === undefined)) return undefined;
    const known = findRarestNeed(this.listNeedsFor(found, run));
    if (coversAllNeeds(found, known)) return undefined;
    return compareNeeds(findRarestNeed(run.needs ?? []), known) > 0 ? { found, known } : undefined;
  }

  /** Notes that experiments have shown nothing new. The delay doubles, so that a frequent finding costs few of them. */
  dismiss({ found }: Doubt, run: JudgedRun, number: number): void {
    const name = nameDoubt(run, found);
    const runs = 2 * (this.delays.get(name)?.runs ?? 1);
    this.delays.set(name, { until: number + runs, runs });
  }

  /** Returns the named findings with a need that a run has, and that the hunt has not seen before. */
  listFirstSeen(run: JudgedRun): FindingIdentity[] {
    return this.named.filter(
      (known) => known.needs !== undefined && !this.seen.has(known) && this.isCountedFor(run, known),
    );
  }

  noteSeen(run: JudgedRun): void {
    for (const known of this.listFirstSeen(run)) this.seen.add(known);
  }

  /** Lists the needs of the findings that the hunt has seen. A named flaw that has been repaired thus changes no run. */
  listSeenNeeds(): Need[] {
    return [...this.seen].flatMap(({ needs }) => needs ?? []);
  }

  /**
   * Returns a runner for shrinking. It hides the findings of each run that meets a known finding which the original run
   * did not meet. Otherwise shrinking could end in a run whose finding is only an effect of the known bug. If a known
   * finding differs from the kept one only in its need, each run must also meet the need of the kept one.
   */
  avoidedBy(run: PlanRunner, original: JudgedRun, kept?: FindingIdentity): PlanRunner {
    const listAlike = (some: JudgedRun): FindingIdentity[] =>
      this.all.filter((known) => findingsOf(some).some((found) => isAlike(found, known)));
    const allowed = listAlike(original);
    const { needs = "no-fault" } = kept ?? {};
    const keepsNeed = kept && this.all.some((known) => isAlike(kept, known) && isMilder(known, needs));
    return async (...given) => {
      const tried = await run(...given);
      if (tried === undefined) return undefined;
      const hasLostNeed = keepsNeed === true && tried.needs?.includes(needs) !== true;
      const isAllowed = !hasLostNeed && listAlike(tried).every((known) => allowed.includes(known));
      return isAllowed ? tried : { ...tried, identities: [] };
    };
  }

  private findOther(run: JudgedRun, known: readonly FindingIdentity[]): FindingIdentity | undefined {
    const findings = findingsOf(run);
    const met = known.filter((each) => findings.some((found) => this.accountsFor(each, found, run)));
    const isOther = (found: FindingIdentity): boolean =>
      !met.some((each) => isAlike(found, each) || mayCause(each, found));
    return gravestFinding(findings.filter(isOther));
  }

  /** Lists the needs of the known findings that may account for a finding of a run. */
  private listNeedsFor(found: FindingIdentity, run: JudgedRun): Need[] {
    return this.all.flatMap((known) => (this.accountsFor(known, found, run) ? (known.needs ?? []) : []));
  }

  private accountsFor(known: FindingIdentity, found: FindingIdentity, run: JudgedRun): boolean {
    const examined = this.examined.get(found);
    const isReported = examined?.needs !== undefined && this.all.includes(examined);
    return isAlike(found, known) && isMetBy(known, isReported ? [examined.needs] : run.needs);
  }
}

/** Whether two findings are the same, apart from their needs. A case without a need is known by its kind alone. */
function isAlike(found: FindingIdentity, known: FindingIdentity): boolean {
  return isSameFinding(found, known) || (known.needs !== undefined && hasSameTitle(found, known));
}

/**
 * Whether a finding with some need is the same flaw whatever other runs need for it. A crash, an invariant or a rule names
 * its place in the code. If that place fails without any fault, faults are only further ways to reach it.
 */
export function coversAllNeeds({ detail }: FindingIdentity, need: Need): boolean {
  return detail !== undefined && need === "no-fault";
}

function isMilder({ needs }: FindingIdentity, than: Need): boolean {
  return needs !== undefined && compareNeeds(needs, than) < 0;
}

/**
 * Whether a run with some needs has what a known finding needs. A milder run never has, even if the known finding may need
 * less: nothing shows that the two have the same cause, and production meets the milder one more often.
 */
function isMetBy({ needs, mayNeedLess }: FindingIdentity, met: readonly Need[] | undefined): boolean {
  if (needs === undefined || met === undefined) return true;
  // Each fault of a disk may end a process, as a kill does.
  const isMetByRarer = mayNeedLess === true || compareNeeds(needs, "kill-or-network") <= 0;
  return isMetByRarer ? compareNeeds(findRarestNeed(met), needs) >= 0 : met.includes(needs);
}

function nameDoubt({ needs = [] }: JudgedRun, { kind, claim, detail }: FindingIdentity): string {
  return JSON.stringify([kind, claim, detail, findRarestNeed(needs)]);
}

/** The findings of an excused run are those of its faults, and not of the design. */
export function findingsOf({ verdict, findings, identities }: JudgedRun): readonly FindingIdentity[] {
  return verdict === "violated" ? (identities ?? findings) : [];
}

/**
 * One bug often shows as several findings: a lost write also makes a history non-linearizable. A crash accounts only for
 * a lack of progress, because a design must keep its data although a node crashes. Users want to know
 * of each rule of their own that is broken.
 */
function mayCause(cause: FindingIdentity, effect: FindingIdentity): boolean {
  if (effect.rule !== undefined) return false;
  const { severity, isOnlyReported } = propertiesOf(cause.kind);
  if (isOnlyReported === true) return false;
  if (severity === "crash") return propertiesOf(effect.kind).severity === "progress";
  return compareSeverity(cause, effect) <= 0;
}
