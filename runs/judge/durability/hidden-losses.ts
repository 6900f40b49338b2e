/**
 * The checks of durability look only at the final reads, so they miss a change that was lost and then overwritten. Such
 * a loss shows only as an outdated answer, and the history alone cannot tell it from the answer of a node that lags. The
 * finding therefore keeps its kind, and names the promises that it puts in doubt.
 */
import type { Operation } from "../../../checkers/history.ts";
import { Origins } from "../../../checkers/origins.ts";
import { registerFlaws } from "../../../checkers/register-flaws.ts";
import { isAnswer, registersOf } from "../../../checkers/registers.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import type { Finding, PromiseName } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { epochsBegun, keptPromises } from "../consistency/views.ts";
import { itemAt, required } from "../../../checkers/support/lookup.ts";

/** The promises that a lost change would break, because later reads miss it. */
export const BROKEN_BY_LOSS: ReadonlySet<PromiseName | undefined> = new Set([
  "linearizable",
  "isolation",
  "session-reads",
  "fresh-as-asked",
  "staleness-bounded",
  "version-current",
  "acknowledged-readable",
  "reads-whole",
]);

const OF_DURABILITY: ReadonlySet<PromiseName> = new Set(["durable", "loss-bounded", "no-dirty-reads"]);

/** A change that a read has missed. */
interface MissedChange {
  readonly read: Operation;
  readonly change: Operation;
  /** Whether any read has returned it. */
  readonly wasRead: boolean;
  /** Whether a later read shows that the store still had it. */
  readonly hasSurvived: boolean;
}

/**
 * Adds to the findings the promises that a hidden loss may have broken.
 *
 * @param promises those that bind the design under the faults of the run
 * @param registers the register history of all operations
 */
export function withDoubts(
  findings: readonly Finding[],
  promises: readonly ModePromise[],
  evidence: Evidence,
  registers: readonly Operation[],
): Finding[] {
  // Only the value of a register is overwritten. The final reads of the other workloads show each change.
  const mayBeLoss = ({ promise, operation }: Finding): boolean =>
    BROKEN_BY_LOSS.has(promise) && itemAt(evidence.operations, operation)?.workload === "register";
  const atRisk = promises.filter(({ property }) => OF_DURABILITY.has(property));
  if (atRisk.length === 0 || !findings.some(mayBeLoss)) return [...findings];
  // The search for an order stops at the first flaw of a key, so the later flaws count although they have no finding.
  const missed = [...registersOf(registers)].flatMap(([key, register]) => listMissedChanges(key, register));
  const vanished = missed.filter(({ hasSurvived }) => !hasSurvived);
  const covering = atRisk.filter((promise) => coversAny(promise, vanished, evidence));
  const staleReads = new Set(missed.map(({ read }) => read.index));
  return findings.map((finding) => {
    if (!mayBeLoss(finding)) return finding;
    const { related = [] } = finding;
    const operation = required(finding.operation, "the operation of a finding about a register");
    // Without a stale read, as when a compare-and-set finds an old value, it is unknown which change is missing.
    const isExplained = [operation, ...related].some((index) => staleReads.has(index));
    const doubts = (isExplained ? covering : atRisk).map(({ property }) => property);
    return doubts.length === 0 ? finding : { ...finding, doubts };
  });
}

export function listMissedChanges(key: string, register: readonly Operation[]): MissedChange[] {
  const flaws = registerFlaws(key, register);
  if (flaws.length === 0) return [];
  const origins = new Origins(register);
  const sightings = register.filter(isAnswer).flatMap((read) => {
    const seen = origins.of(read)?.change;
    return seen === undefined ? [] : { start: read.start, seen };
  });
  const everSeen = new Set(sightings.map(({ seen }) => seen));
  return flaws.flatMap(({ read, missed }) => {
    if (missed === undefined) return [];
    const { change } = missed;
    // The read may also have missed newer changes, which have rightly replaced this one.
    const wasMissed = (seen: Operation): boolean =>
      seen === change || (seen.start > change.start && seen.end < read.start);
    const hasSurvived = sightings.some(({ start, seen }) => start > read.end && wasMissed(seen));
    return { read, change, wasRead: everSeen.has(change), hasSurvived };
  });
}

/** Whether a promise would be broken if one of these changes was lost. */
function coversAny(promise: ModePromise, missed: readonly MissedChange[], evidence: Evidence): boolean {
  const { operations, observed, injections } = evidence;
  if (promise.property === "no-dirty-reads") return missed.some(({ wasRead }) => wasRead);
  const covered =
    promise.property === "durable" ? keptPromises(operations, epochsBegun(observed), promise, injections) : operations;
  return missed.some(({ change }) => covered[change.index]?.outcome === "ok");
}
