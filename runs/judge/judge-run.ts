/** Judges a simulated run. The simulation goes on for that if a loss must be confirmed, or an operation tried once more. */
import type { Message } from "../../host/text/message.ts";
import type { AssertionsOfRun } from "../../topologies/definition/assertion.ts";
import type { ProgramRun } from "../../topologies/definition/compiled-program.ts";
import { toleratesCrashes } from "../../topologies/definition/fault-model.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { readAgain } from "../clients/read-again.ts";
import { findStuckOperation } from "../clients/stuck-operations.ts";
import { excusesStall } from "../faults/excuse.ts";
import { countUpgrades } from "../faults/upgrade-count.ts";
import { countAssertions, testedBy, type JudgedRun } from "../results/collect-tested.ts";
import { conclusionOf } from "../results/gaps.ts";
import type { RunPlanOptions, RunReport } from "../run.ts";
import type { Finding } from "../scenario.ts";
import type { SimulatedRun } from "../simulate-plan.ts";
import { judgeWithEarlierPart } from "./before-excuse.ts";
import { collectEvidence } from "./collect-evidence.ts";
import { dataOutcomeOf } from "./data-outcome.ts";
import { hasLaterValues } from "./durability/still-missing.ts";
import { missesCrash, REASON_OF_GAP } from "./durability/untested-data.ts";
import { describeUnreadAssertions } from "./errors/assertions.ts";
import type { Evidence } from "./evidence.ts";
import type { RunJudgement } from "./judge.ts";
import { withNamedClients } from "./naming/client-names.ts";

/** Returns the fields that the judgement changes in the report of an unjudged run. */
export async function judgeRun(
  run: SimulatedRun,
  program: ProgramRun | undefined,
  options: RunPlanOptions,
): Promise<Partial<RunReport>> {
  const { topology, plan, faults, sentKinds, world } = run;
  // These counts are taken first, because the simulation may go on after the end of the run.
  const counts = countObservations(run, program);
  const { outside, assertions } = counts;
  const collected = collectEvidence(run, options.budget);
  options.onEvidence?.(collected);
  const { known, judgement, openLosses } = await judgeAndConfirmLosses(run, collected, options);
  const { operations } = known;
  const search = hasRecovered(judgement, known) ? await findStuckOperation(world, options) : {};
  // A program that has met one of our limits meanwhile is not to blame, but has not passed the check either.
  const stopped = program?.stopped;
  const { stuck, interrupted, failure }: typeof search = stopped === undefined ? search : {};
  if (failure !== undefined) return { verdict: "failed", failure };
  const last = stuck === undefined ? judgement : judgeWithEarlierPart({ ...known, stuck });
  const { promises, blindSpot, stall } = last;
  const isOurLoss = outside?.isLostAtRestart === true && last.findings.length > 0;
  const { findings, harms } = isOurLoss ? { findings: [], harms: [] } : last;
  const undecided = [
    ...(isOurLoss ? [{ id: "unknown-lost-outside-disk", params: { folders: outside.dataFolders.join(", ") } }] : []),
    ...last.undecided,
    ...(interrupted === undefined ? [] : [{ id: "unknown-repetition-interrupted", params: { ...interrupted } }]),
    ...(stopped === undefined ? [] : [{ id: "unknown-program-stopped", params: { ...stopped } }]),
    ...openLosses,
    ...describeUnreadAssertions(assertions),
  ];
  const verdict = findings.length > 0 ? "violated" : undecided.length > 0 ? "unknown" : "holds";
  const tested = testedBy({
    ...counts,
    topology,
    plan,
    promises,
    findings,
    operations,
    faults,
    sentKinds,
    applications: program?.applications,
    hasFewUnknownOutcomes: program?.judgeUnknownOutcomes?.(),
    seesValues: options.followUps && run.copies.length > 0,
    assertions: countAssertions(assertions?.outcomes ?? [], findings),
  });
  const namedHarms = harms.map(({ evidence, ...harm }) => {
    const [finding = evidence.finding] = withNamedClients([evidence.finding], operations, plan);
    return { ...harm, evidence: { ...evidence, finding } };
  });
  const [gap] = conclusionOf({ verdict, faults, tested }).gaps;
  const untestedReason =
    blindSpot ?? (gap && REASON_OF_GAP[gap.kind]) ?? (missesCrash(faults) ? "no-crash" : undefined);
  const data = dataOutcomeOf(verdict, namedHarms, verdict === "holds" ? untestedReason : stall);
  return { verdict, findings: withNamedClients(findings, operations, plan), undecided, data, tested, operations };
}

type Observations = Pick<JudgedRun, "outside" | "hasStored" | "builds" | "observations" | "storage"> & {
  readonly assertions: AssertionsOfRun | undefined;
};

function countObservations(run: SimulatedRun, program: ProgramRun | undefined): Observations {
  const { topology, faults, world, storage } = run;
  const outside = toleratesCrashes(topology.faultModel) ? program?.outside?.summarize(storage) : undefined;
  return {
    outside,
    hasStored: storage.hasStored(world.simulation.network) && (outside?.dataFolders ?? []).length === 0,
    assertions: program?.summarizeAssertions?.(),
    builds: realProgramOf(topology)?.upgrade && countUpgrades(faults, world.cleanups),
    observations: run.invariants.observations(),
    storage: storage.countByNode(),
  };
}

/** Judges the history. If a write seems to be lost, it reads the key again, because a lagging node may have answered. */
async function judgeAndConfirmLosses(
  { plan, world }: SimulatedRun,
  collected: Evidence,
  options: RunPlanOptions,
): Promise<{ readonly known: Evidence; readonly judgement: RunJudgement; readonly openLosses: Message[] }> {
  const first = judgeWithEarlierPart(collected);
  const mayLackWrites =
    (first.findings.length > 0 || plan.healing?.confirmsAllowedHarm !== false) &&
    first.harms.some(({ harm }) => harm === "lost-writes" || harm === "wrong-answers");
  if (!mayLackWrites) return { known: collected, judgement: first, openLosses: [] };
  const { operations, ambiguous } = await readAgain(world, collected, options);
  const known = { ...collected, operations };
  const judgement = hasLaterValues(operations) ? judgeWithEarlierPart(known) : first;
  return { known, judgement, openLosses: describeOpenLosses(ambiguous, first.findings) };
}

/** Whether the cluster had to work again after a healing, and nothing has shown otherwise. */
function hasRecovered({ findings, undecided }: RunJudgement, { healing, excuse }: Evidence): boolean {
  return findings.length === 0 && undecided.length === 0 && healing !== undefined && !excusesStall(excuse);
}

/** Says which losses the repeated reads have neither confirmed nor ruled out, if the design promises to prevent them. */
function describeOpenLosses(ambiguous: readonly RecordedOperation[], findings: readonly Finding[]): Message[] {
  const losses = findings.filter(({ kind }) => kind === "lost-write" || kind === "resurrected-value");
  return ambiguous
    .filter(({ index }) => losses.some(({ operation }) => operation === index))
    .map(({ key = "" }) => ({ id: "unknown-overwritten", params: { key } }));
}
