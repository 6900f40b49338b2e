/** Finds out what a finding needs, by running its plan with milder faults. */
import type { Ext4Rerun } from "../explain/story/story.ts";
import { compareNeeds, findRarestNeed, NEEDS, type FindingNeed, type Need } from "../runs/faults/needs.ts";
import { isSameFinding, type FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import { removeNeed } from "../runs/plans/plan-needs.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { drawVariant } from "../runs/plans/variants.ts";
import { isSlowProgram } from "../runs/program-run.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { findingsOf } from "./known-findings.ts";
import type { PlanRunner, SearchedRun } from "./plan-runner.ts";

/** A run, and the one of its findings that is examined. */
export interface Sighting {
  readonly plan: Plan;
  readonly run: SearchedRun;
  readonly identity: FindingIdentity;
}

/** The mildest run that was found to have a finding. */
export interface Examined extends Sighting {
  readonly need: FindingNeed;
}

export interface Examiner {
  readonly design: Topology;
  /** Its results must list their `needs`. */
  readonly run: PlanRunner;
}

/** How many other salts an experiment and its control get. One run of a slow program can take seconds. */
const SALTS = { usual: 3, slow: 1 };
/**
 * The salts with which the finding must always recur, and never without the need, to differ from a known finding. Chance
 * alone then gives that result in at most one of 500 examinations. Most of them end after a run or two.
 */
const SALTS_OF_PROOF = 4;

/** Takes one need after another out of a run, the rarest first, as long as the finding recurs. */
export async function examineNeed(first: Sighting, examiner: Examiner): Promise<Examined> {
  const salts = isSlowProgram(examiner.design) ? SALTS.slow : SALTS.usual;
  let sighting = first;
  for (let needs = rarestNeedOf(first); needs !== "no-fault"; needs = rarestNeedOf(sighting)) {
    const milder = await tryWithout(needs, sighting, listSalts(0, salts), examiner);
    if (milder === undefined) {
      const isShown = await recursOften(sighting, listSalts(1, salts), examiner);
      return { ...sighting, need: { needs, ...(!isShown && { mayNeedLess: true }) } };
    }
    sighting = milder;
  }
  return { ...sighting, need: { needs: "no-fault" } };
}

/**
 * Examines a finding for which a known one may account. Mistaking it for another one would list one flaw twice, or fail a
 * hunt for a known flaw, so this asks for more evidence than {@link examineNeed}.
 *
 * @param known the need of the known finding
 * @returns undefined unless the finding is shown to need more
 */
export async function proveRarerNeed(first: Sighting, known: Need, examiner: Examiner): Promise<Examined | undefined> {
  const needs = rarestNeedOf(first);
  if (compareNeeds(needs, known) <= 0) return undefined;
  for (const salt of listSalts(0, SALTS_OF_PROOF)) {
    const control =
      salt === 0 ? first : await findAgain(first.identity, varyAsWithout(needs, first.plan, salt), examiner);
    if (control === undefined) return undefined;
    const milder = await tryWithout(needs, control, [0], examiner);
    if (milder !== undefined) return proveRarerNeed(milder, known, examiner);
  }
  return { ...first, need: { needs } };
}

/**
 * The reruns of a story vary chance only from the power loss on, so they may meet a finding on ext4 where the experiments
 * have missed it. Strict POSIX is then only an upper bound of its need.
 */
export function reviseNeed(need: FindingNeed, ext4: Ext4Rerun | undefined): FindingNeed {
  return need.needs === "strict-posix" && ext4?.recurs === true ? { ...need, mayNeedLess: true } : need;
}

function rarestNeedOf({ run }: Sighting): Need {
  return findRarestNeed(run.needs ?? []);
}

function listSalts(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, place) => first + place);
}

/** Returns the first run that has the finding without a need. */
async function tryWithout(
  need: Need,
  { plan, identity }: Sighting,
  salts: readonly number[],
  examiner: Examiner,
): Promise<Sighting | undefined> {
  // A fault that was idle may hit once the run has changed, so rarer needs are taken out too.
  const removed = NEEDS.slice(NEEDS.indexOf(need)).toReversed();
  const milder = removed.reduce((rest, each) => removeNeed(rest, examiner.design, each), plan);
  for (const salt of salts) {
    const sighting = await findAgain(identity, addSalt(milder, salt), examiner);
    if (sighting !== undefined) return sighting;
  }
  return undefined;
}

/** The control of an experiment: whether the unchanged plan has the finding with at least half of some other salts. */
async function recursOften(
  { plan, identity }: Sighting,
  salts: readonly number[],
  examiner: Examiner,
): Promise<boolean> {
  let wanted = Math.ceil(salts.length / 2);
  for (const [place, salt] of salts.entries()) {
    if (wanted === 0 || wanted > salts.length - place) break;
    if ((await findAgain(identity, addSalt(plan, salt), examiner)) !== undefined) wanted--;
  }
  return wanted === 0;
}

/**
 * A kill takes the place of a rarer fault, so only chance differs without it. Without a delay, however, all later steps move.
 * A race that the delay has lined up would then seem to need it, unless the control moves these steps too.
 */
function varyAsWithout(need: Need, plan: Plan, salt: number): Plan {
  return need === "kill-or-network" ? drawVariant(plan, salt) : addSalt(plan, salt);
}

function addSalt(plan: Plan, added: number): Plan {
  return added === 0 ? plan : { ...plan, salt: (plan.salt ?? 0) + added };
}

/** Runs a variant of the plan that had a finding, and returns undefined unless it has that finding too. */
export async function findAgain(
  wanted: FindingIdentity,
  plan: Plan,
  examiner: Examiner,
): Promise<Sighting | undefined> {
  const run = await examiner.run(plan, undefined, { isRepetition: true });
  const identity = run && findingsOf(run).find((found) => isSameFinding(found, wanted));
  return run && identity && { plan, run, identity };
}
