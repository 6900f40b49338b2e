/**
 * What happened to the data of a run. The harms come from its history, by the same checks for every design
 * (`harms.ts`). Only whether a harm is allowed comes from the promises.
 */

import type { Excuse } from "../faults/excuse.ts";
import type { Verdict } from "./verdict.ts";
import type { Finding } from "../scenario.ts";

/**
 * The kinds of harm that data can suffer, the worst first.
 *
 * - `lost-writes`: an acknowledged change is missing when everything is read at the end, and when it is read again.
 * - `diverged-replicas`: two nodes hold different data at the same position, or still answer differently in the end.
 * - `wrong-answers`: a value that nobody wrote or that was taken back, or answers that no order explains.
 * - `failed-reads`: a read failed on a missing or damaged file, or a working node failed it although no fault explains
 *   that. A timeout is no harm to data.
 * - `offline`: a key could not be written for as long as one machine was out, which was five seconds or more.
 * - `stale-reads`: a read missed a change that had been acknowledged, or that another read had returned.
 */
export const HARMS = [
  "lost-writes",
  "diverged-replicas",
  "wrong-answers",
  "failed-reads",
  "offline",
  "stale-reads",
] as const;

/** A kind of damage that a run can show, whatever the design has promised. */
export type Harm = (typeof HARMS)[number];

/**
 * The states in which a run can leave the data, the worst first.
 *
 * - `broken`: a promise was broken. Usually it is one against a harm, but it may be another, such as that of progress.
 * - `allowed`: the data came to harm, and the mode does not promise to prevent that, or not under these faults.
 * - `untested`: no harm showed, but that proves nothing; see {@link UNTESTED_REASONS}.
 * - `safe`: no harm showed, although it could have.
 */
export const DATA_STATES = ["broken", "allowed", "untested", "safe"] as const;

/** Whether the data came to harm, and whether the promises of the design allow that harm. */
export type DataState = (typeof DATA_STATES)[number];

/**
 * The reasons why a run without harm may prove nothing.
 *
 * - `undecided`: the run failed, was excused or not judged, or a check ended without an answer.
 * - `no-reads`: no read followed an acknowledged change of its key, or all reads or all changes of the clients failed.
 * - `no-final-reads`: the data could not be read after the healing, so a loss would not have shown.
 * - `slow-finish`: the workload's `finish` had not come to every key when the run reached its limit.
 * - `silent-node`: a healed node never served again, so nobody knows what it holds.
 * - `no-fault`: faults were planned, and none was injected.
 * - `no-crash`: other faults were injected, but the planned power loss, or loss of a disk, found no running machine.
 */
export const UNTESTED_REASONS = [
  "undecided",
  "no-reads",
  "no-final-reads",
  "silent-node",
  "no-fault",
  "no-crash",
  "slow-finish",
] as const;

/** Why a run without any harm still does not show that the data is safe. */
export type UntestedReason = (typeof UNTESTED_REASONS)[number];

/** Whether an untested run may have come to harm unnoticed. For the other reasons, the run has put nothing at risk. */
export function mayHideHarm(reason: UntestedReason): boolean {
  return ["undecided", "no-final-reads", "slow-finish", "silent-node"].includes(reason);
}

/** One instance of a harm. */
export interface HarmEvidence {
  /** The finding that describes this instance to the user. */
  readonly finding: Finding;
  /** The operation whose answer shows it, by its index. Diverged replicas have none. */
  readonly read: number | undefined;
  /** The change that was lost, missed or taken back. Undefined if the history does not say which, as for a counter. */
  readonly write: number | undefined;
  readonly key: string | undefined;
}

/** A harm that a run showed. */
export interface FoundHarm {
  readonly harm: Harm;
  /** False if at least one instance broke a promise. */
  readonly allowed: boolean;
  /** With `allowed`: faults beyond the fault model excuse this harm, whatever the mode promises within it. */
  readonly beyondModel?: true;
  /** With lost writes: nothing is left of what was written before the faults. */
  readonly all?: true;
  /** A lower bound on the number of lost writes, offline keys or affected answers, depending on the harm. */
  readonly count: number;
  /** True time of the first answer that shows it. */
  readonly since: number;
  /** An instance that broke a promise, if any did; otherwise the clearest. */
  readonly evidence: HarmEvidence;
}

export interface DataOutcome {
  readonly state: DataState;
  /** Those that are not allowed first, then the worst first. */
  readonly harms: readonly FoundHarm[];
  /** Only if the state is `untested`. */
  readonly reason?: UntestedReason;
  /** Set if the state is `safe` only in the sense of the design's own workload, whose judge may allow much. */
  readonly ofWorkload?: true;
}

/** The outcome of a run that was not judged. */
export const UNJUDGED: DataOutcome = { state: "untested", harms: [], reason: "undecided" };

/**
 * Combines the harms of a run with its verdict.
 *
 * @param reason why the absence of harm would prove nothing
 */
export function dataOutcomeOf(verdict: Verdict, found: readonly FoundHarm[], reason?: UntestedReason): DataOutcome {
  const harms = [...found].sort(worstFirst);
  if (verdict === "violated" || harms.some(({ allowed }) => !allowed)) return { state: "broken", harms };
  // A mild harm must not stand for a run in which a loss may have gone unnoticed.
  const isMild = ({ harm }: FoundHarm): boolean =>
    reason !== undefined && (harm === "offline" || (harm === "stale-reads" && mayHideHarm(reason)));
  if (!harms.every(isMild)) return { state: "allowed", harms };
  if (reason !== undefined) return { state: "untested", harms, reason };
  return verdict === "holds" ? { state: "safe", harms } : UNJUDGED;
}

/** Marks a harm that broke no promise if faults beyond the fault model excuse it. */
export function withExcuse(found: FoundHarm, excuse: Excuse): FoundHarm {
  const isOfProgress = found.harm === "failed-reads" || found.harm === "offline";
  const isExcused = excuse === "harm" || (excuse !== "nothing" && isOfProgress);
  return found.allowed && isExcused ? { ...found, beyondModel: true } : found;
}

/** A harm, and whether the mode allows it. */
export type JudgedHarm = Pick<FoundHarm, "harm" | "allowed" | "beyondModel" | "all">;

/** Returns only the fields of a harm by which runs are grouped and counted. */
export function judgedHarmOf({ harm, allowed, beyondModel, all }: JudgedHarm): JudgedHarm {
  return { harm, allowed, ...(beyondModel && { beyondModel }), ...(all && { all }) };
}

/** Orders harms: those that are not allowed first, then the worst first. */
export function worstFirst(a: JudgedHarm, b: JudgedHarm): number {
  return (
    Number(a.allowed) - Number(b.allowed) ||
    HARMS.indexOf(a.harm) - HARMS.indexOf(b.harm) ||
    Number(b.all ?? false) - Number(a.all ?? false) ||
    Number(a.beyondModel ?? false) - Number(b.beyondModel ?? false)
  );
}

/** Returns the harm that gives one run or many their state. There is none if the broken promise is not about data. */
export function mainHarm<Found extends JudgedHarm>({
  state,
  harms,
}: {
  readonly state: DataState;
  readonly harms: readonly Found[];
}): Found | undefined {
  return harms.find(({ allowed }) => allowed === (state !== "broken"));
}
