/** Decides from the state of a cluster what a step shows, and whether that is a harm. No rule here knows a design. */

import {
  hasOldList,
  keptValues,
  sharedDiskIn,
  successorIn,
  type Frame,
  type NodeFrame,
  type Observation,
  type RequestFrame,
  type Snapshot,
} from "./frame.ts";

/** What an observation needs beyond the snapshot of its step. */
export interface StepContext extends Pick<Frame, "confirmed"> {
  /** The snapshots of the earlier steps. */
  readonly earlier: readonly Snapshot[];
  /** Whether the step's request began in this step. */
  readonly isNewRequest: boolean;
}

export function observeFiles(now: Snapshot, context: StepContext): Observation {
  const { request, nodes } = now;
  const [primary, replica] = nodes as readonly [NodeFrame, NodeFrame];
  const disk = sharedDiskIn(now);
  const isDangling = replica.list?.some(({ isMissing }) => isMissing) === true;
  if (request?.kind === "read" && request.outcome !== "waiting") {
    if (request.outcome !== "ok") return { note: isDangling ? "read-deleted" : "read-withheld", harm: "failed-reads" };
    if (isOutdated(request, context))
      return { note: hasOldList(now, replica) ? "read-old-list" : "read-unchecked", harm: "stale-reads" };
  }
  if (disk === undefined) {
    const isRewritten = context.earlier.some(({ nodes: before }) => before[1]?.value !== replica.value);
    const isCompacted = now.disks.some(({ tables }) => tables.some(({ state }) => state !== "live"));
    return { note: isRewritten && replica.value === context.confirmed && !isCompacted ? "write-arrived" : "own-files" };
  }
  if (isDangling) return { note: "list-dangling" };
  const leased = disk.tables.filter(({ state }) => state === "leased").map(({ table }) => table);
  if (replica.list?.some(({ table }) => leased.includes(table)) === true) return { note: "leased" };
  if (hasOldList(now, replica)) return { note: "list-old" };
  const first = context.earlier[0]?.nodes[0] ?? primary;
  return { note: hasOldList(now, first) ? "list-current" : "shared-files" };
}

export function observeFailover(now: Snapshot, context: StepContext): Observation {
  const { request } = now;
  if (request === undefined || !context.isNewRequest) return observeTakeover(now, context);
  return request.kind === "write" ? observeWrite(now, request) : observeRead(now, request, context);
}

function observeTakeover(now: Snapshot, { confirmed }: StepContext): Observation {
  const kept = keptValues(now);
  if (kept.length === 0) return { note: "only-disk-gone", harm: "lost-all" };
  if (!kept.includes(confirmed)) return { note: "only-copy-gone", harm: "lost-writes" };
  const successor = successorIn(now);
  if (successor === undefined) return { note: "no-successor" };
  if (now.nodes.some(({ isFenced }) => isFenced)) return { note: "fenced" };
  if (successor.role !== "leader") return { note: "promoted" };
  if (now.request?.outcome !== "ok") return { note: "elected" };
  return { note: now.request.node === successor.host ? "elected-and-written" : "elected-and-relayed" };
}

function observeWrite(now: Snapshot, { outcome, value }: RequestFrame): Observation {
  const isShared = sharedDiskIn(now) !== undefined;
  const hasSuccessor = successorIn(now) !== undefined;
  if (outcome === "waiting") return { note: isShared ? "write-waits-for-disk" : "write-waits" };
  if (outcome !== "ok") return { note: hasSuccessor ? "write-not-rerouted" : "no-primary", harm: "offline" };
  if (isShared) return { note: hasSuccessor ? "write-rerouted" : "write-shared" };
  if (hasSuccessor) return { note: "write-rerouted" };
  const isCopied = keptValues(now).filter((each) => each === value).length > 1;
  return { note: isCopied ? "write-copied" : "write-alone" };
}

function observeRead(now: Snapshot, request: RequestFrame, context: StepContext): Observation {
  const successor = successorIn(now);
  const asked = now.nodes.findIndex(({ host }) => host === request.node);
  const isDiskBack = now.disks.every(({ isDestroyed }) => !isDestroyed);
  if (isDiskBack && keptValues(now).length === 0) return { note: "disk-empty", harm: "lost-all" };
  if (request.outcome !== "ok") {
    if (successor === undefined) return { note: "no-primary" };
    if (now.nodes[asked]?.isFenced) return { note: "read-fenced" };
    return { note: request.code === "unconfirmed" ? "read-index" : "read-withheld" };
  }
  if (isOutdated(request, context)) {
    const isKept = ((successor ?? now.nodes[0])?.value ?? 0) >= context.confirmed;
    if (!isKept) return { note: "write-missing", harm: "lost-writes" };
    return { note: now.disks[asked]?.writes.length === 0 ? "read-empty" : "read-unchecked", harm: "stale-reads" };
  }
  const wasBehind = context.earlier.every(({ nodes }) => nodes[asked]?.value !== request.value);
  if (wasBehind) return { note: "caught-up" };
  const hasOpenWrite = context.earlier.some(({ request: each }) => (each?.value ?? 0) > context.confirmed);
  return { note: hasOpenWrite ? "read-last-confirmed" : "read-current" };
}

function isOutdated({ value = 0 }: RequestFrame, { confirmed }: StepContext): boolean {
  return value < confirmed;
}
