import type { TraceRecord } from "../../../sim/trace.ts";
import { type EpochOrigin, lastKept } from "../../../topologies/checks/epoch-origin.ts";
import type { SyncMode } from "../../../topologies/clients/client-interface.ts";
import { epochOf, placeOf } from "../../../topologies/operations/position.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import { asDeclared } from "../../events.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Evidence } from "../evidence.ts";

/**
 * These functions select the operations that a promise covers. A read that it does not cover is left out; a change
 * stays, with an unknown outcome, since other operations may have seen it.
 */

/** Keeps all changes, and the reads that a condition holds for. */
export function withReads(
  operations: readonly RecordedOperation[],
  isCovered: (read: RecordedOperation) => boolean,
): RecordedOperation[] {
  return operations.filter((operation) => !operation.readOnly || isCovered(operation));
}

/** Returns the bounds that reads asked for, in nanoseconds, without duplicates. */
export function boundsAsked(operations: readonly RecordedOperation[]): number[] {
  const bounds = operations.flatMap(({ fresh }) => (typeof fresh === "number" ? [fresh] : []));
  return [...new Set(bounds)].sort((a, b) => a - b);
}

/**
 * Splits a history by epoch. A change acknowledged in an earlier epoch may be there or not, as the tail of that epoch
 * may have been lost; one acknowledged in a later epoch cannot be there. An answer without a position belongs to no
 * epoch.
 */
export function epochsOf(operations: readonly RecordedOperation[]): RecordedOperation[][] {
  const epochs = new Set(operations.flatMap(({ position }) => (position === undefined ? [] : [epochOf(position)])));
  return [...epochs]
    .sort((a, b) => a - b)
    .map((epoch) =>
      operations.flatMap((operation) => {
        const { outcome, position } = operation;
        if (outcome !== "ok") return [operation];
        const own = position === undefined ? -1 : epochOf(position);
        if (own === epoch) return [operation];
        return own < epoch && !operation.readOnly ? [uncertain(operation)] : [];
      }),
    );
}

/** Reads from the trace which epochs primaries began, and where. */
export function epochsBegun(observed: readonly TraceRecord[]): Map<number, EpochOrigin> {
  const began = new Map<number, EpochOrigin>();
  for (const { data } of observed) {
    const event = asDeclared(data);
    // A primary traces these when it begins an epoch, or goes on with it.
    if (event.kind !== "epoch-began" && event.kind !== "became-primary") continue;
    const { epoch, after, follows } = event;
    if (typeof epoch !== "number" || typeof after !== "number") continue;
    began.set(epoch, { start: after, follows: typeof follows === "number" ? follows : undefined });
  }
  return began;
}

const LEVELS: Readonly<Record<SyncMode, number>> = { async: 0, semi: 1, full: 2 };

/**
 * Gives changes that a promise of durability does not cover an unknown outcome, so that their loss is no violation.
 * These are changes that asked for a weaker acknowledgement, and those that a later epoch does not continue.
 */
export function keptPromises(
  operations: readonly RecordedOperation[],
  began: ReadonlyMap<number, EpochOrigin>,
  { except, sync }: Pick<Extract<ModePromise, { property: "durable" }>, "except" | "sync">,
  injections: Evidence["injections"] = [],
): RecordedOperation[] {
  const lastAnswer = operations.findLast(({ position }) => position !== undefined)?.position;
  // If the only node that knew an epoch loses its disk, the primary of an earlier epoch goes on, and no later one begins.
  const isInErasedEpoch = ({ position, node = "", invoked }: RecordedOperation): boolean =>
    position !== undefined &&
    epochOf(position) > epochOf(lastAnswer ?? position) &&
    injections.some(({ kind, hosts, from }) => kind === "wipe" && hosts.includes(node) && from > invoked);
  return operations.map((operation) => {
    if (operation.outcome !== "ok" || operation.readOnly) return operation;
    if (sync !== undefined && asksForLess(operation, sync)) return uncertain(operation);
    if (except !== "unreplicated-tail") return operation;
    return isInTail(operation, began) || isInErasedEpoch(operation) ? uncertain(operation) : operation;
  });
}

/** Whether a change waits for fewer replicas than a promise requires. */
export function asksForLess({ sync }: RecordedOperation, required: SyncMode): boolean {
  return sync !== undefined && LEVELS[sync] < LEVELS[required];
}

function isInTail({ position }: RecordedOperation, began: ReadonlyMap<number, EpochOrigin>): boolean {
  if (position === undefined) return false;
  const [epoch, place] = [epochOf(position), placeOf(position)];
  return [...began.keys()].some((later) => later > epoch && lastKept(began, epoch, later) < place);
}

/** Returns an operation as if its client had never learnt its outcome. */
export function uncertain(operation: RecordedOperation): RecordedOperation {
  return { ...operation, outcome: "info", completed: Infinity, end: Infinity };
}
