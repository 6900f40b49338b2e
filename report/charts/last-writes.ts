/** Records what became of the writes that clients sent just before a hazard took the primary away. */

import * as v from "valibot";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { natural } from "../../runs/plans/basic-schemas.ts";
import type { InjectionReport } from "../../runs/faults/fault-report.ts";
import { findLostWrites } from "../../runs/judge/durability/healed-cluster.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { RunReport } from "../../runs/run.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { TIMERS } from "../../scenarios/hazards/column.ts";

/** The hazards in which the primary is lost. Their last fault hits it, and the earlier ones take its replicas. */
export const PRIMARY_HAZARDS = HAZARDS.filter(({ reads }) => reads === "primary");

/** How long before the loss of the primary the record begins. The first replica drops out within this time. */
export const RECORDED_SPAN: Duration = 250 * MILLISECOND;

/**
 * - `kept`: acknowledged, and returned by a read at the end of the run.
 * - `lost`: acknowledged, and missing at the end.
 * - `waiting`: not acknowledged when the primary was lost.
 * - `refused`: answered with an error before the primary was lost.
 * - `unchecked`: acknowledged, but overwritten or not read at the end, so that a loss would not have shown.
 */
export const WRITE_FATES = ["kept", "lost", "waiting", "refused", "unchecked"] as const;

export type WriteFate = (typeof WRITE_FATES)[number];

/** Nanoseconds before the loss of the primary, the earliest first. */
const times = v.array(natural);

export const lastWritesSchema = v.strictObject({
  seed: natural,
  /** When the faults hit that took the replicas away. */
  faults: times,
  /** When the writes of each fate were sent. */
  sent: v.strictObject({ kept: times, lost: times, waiting: times, refused: times, unchecked: times }),
  /** The acknowledged writes that the whole run lost; null if the run could not tell. */
  lost: v.nullable(v.union([natural, v.literal("all")])),
  /** Set if the design lost only writes that it had acknowledged after waiting in vain for its replicas. */
  needsSecondFailure: v.exactOptional(v.literal(true)),
  /** Whether writes worked again while the primary was away. */
  resumed: v.picklist(["automatically", "by-operator", "partly", "no"]),
});

export type LastWrites = v.InferOutput<typeof lastWritesSchema>;

/** Returns undefined for other scenarios, and for a run that was not measured or did not lose its primary. */
export function recordLastWrites(scenario: string, seed: number, run: RunReport): LastWrites | undefined {
  if (!PRIMARY_HAZARDS.some(({ column }) => column.name === scenario) || run.metrics.length === 0) return undefined;
  const injections = run.faults.map(({ injection }) => injection);
  const loss = injections.pop();
  if (loss === undefined) return undefined;
  const writes = run.operations.filter(({ by, readOnly }) => by === "client" && !readOnly);
  const fateOf = judgeWrites(run, loss);
  const sent: LastWrites["sent"] = { kept: [], lost: [], waiting: [], refused: [], unchecked: [] };
  for (const write of writes) {
    const before = loss.from - write.invoked;
    if (before > 0 && before <= RECORDED_SPAN) sent[fateOf(write)].push(before);
  }
  // If the first fault found no replica, the second one cut the primary off from nobody.
  const earlier = run.faults[0]?.planned.on.role === "replica" && injections[0] !== undefined ? injections : [];
  return {
    seed,
    faults: earlier.flatMap((injection) =>
      injection && injection.from <= loss.from ? [loss.from - injection.from] : [],
    ),
    sent,
    lost: countLost(run),
    ...(countLost(run) !== 0 && needsSecondFailure(run, loss) && { needsSecondFailure: true }),
    resumed: judgeResumption(run, writes, loss),
  };
}

/**
 * Chooses the run that stands for an entry. One with a loss comes first, so that a lucky seed cannot hide a loss, and
 * among those one whose loss needed no second failure.
 */
export function chooseLastWrites(...runs: (LastWrites | undefined)[]): LastWrites | undefined {
  return runs.filter((run) => run !== undefined).sort((a, b) => rankLoss(b) - rankLoss(a) || a.seed - b.seed)[0];
}

function rankLoss(run: LastWrites): number {
  if (!hasLoss(run)) return 0;
  return run.needsSecondFailure === true ? 1 : 2;
}

export function hasLoss({ lost }: LastWrites): boolean {
  return lost !== null && lost !== 0;
}

function isFinalRead({ by, op, outcome }: RecordedOperation): boolean {
  return by === "verifier" && op === "read" && outcome === "ok";
}

function countLost({ data, operations }: RunReport): LastWrites["lost"] {
  const found = data.harms.find(({ harm }) => harm === "lost-writes");
  if (found !== undefined) return found.all ? "all" : found.count;
  // The judge looks for no loss among replicas that disagree at the end.
  const hasDiverged = data.harms.some(({ harm }) => harm === "diverged-replicas");
  return data.state === "untested" || hasDiverged || !operations.some(isFinalRead) ? null : 0;
}

/**
 * Whether the primary acknowledged no write for a while after its last replica had failed, and all lost writes came
 * after that while. A design that does not wait for replicas loses its last writes in any failover.
 */
function needsSecondFailure(run: RunReport, loss: InjectionReport): boolean {
  const alone = Math.max(
    ...run.faults.map(({ injection }) => (injection && injection.from < loss.from ? injection.from : -Infinity)),
  );
  const lost = findLostWrites(run.operations, run.healedAt);
  const firstAlone = run.operations
    .filter(({ readOnly, outcome, invoked }) => !readOnly && outcome === "ok" && invoked > alone)
    .reduce((first, { completed }) => Math.min(first, completed), Infinity);
  if (alone === -Infinity || lost.length === 0 || firstAlone - alone < TIMERS.shortest) return false;
  return lost.every(({ completed }) => completed >= firstAlone);
}

function judgeWrites(run: RunReport, loss: InjectionReport): (write: RecordedOperation) => WriteFate {
  const lost = countLost(run);
  const missing = lost === null || lost === 0 ? [] : findLostWrites(run.operations, run.healedAt);
  const finalReads = run.operations.filter(isFinalRead);
  return ({ index, key, value, outcome, returned }) => {
    if (missing.some((write) => write.index === index)) return "lost";
    if (returned === undefined || returned.time > loss.from) return "waiting";
    if (outcome !== "ok") return "refused";
    const reads = finalReads.filter((read) => read.key === key);
    // A database whose disk was destroyed may answer no read at all.
    if (lost === "all" && reads.length === 0) return "lost";
    return reads.some((read) => read.value === value) ? "kept" : "unchecked";
  };
}

function judgeResumption(
  { data, metrics }: RunReport,
  writes: readonly RecordedOperation[],
  { from, to }: InjectionReport,
): LastWrites["resumed"] {
  if (!writes.some(({ outcome, invoked, completed }) => outcome === "ok" && invoked > from && completed < to))
    return "no";
  if (data.harms.some(({ harm }) => harm === "offline")) return "partly";
  const hasOperatorActed = metrics.some(({ name, values }) => name === "operator-steps" && values.max > 0);
  return hasOperatorActed ? "by-operator" : "automatically";
}
