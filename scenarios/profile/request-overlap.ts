/** Tells from a run with a slow disk whether a server works on several things at once. Only then can it have races. */

import type { SystemCallEntry } from "../../host/system-call-log.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { Step } from "../../runs/faults/trigger.ts";
import { MILLISECOND, type Duration } from "../kit.ts";

/** With this factor, a sync takes several times as long as {@link CLEAR_LEAD}. */
export const DISK_SLOWDOWN = 500;
/** The network and the adapter may swap two requests that are closer together than this. */
const CLEAR_LEAD: Duration = 2 * MILLISECOND;
const INPUT_CALLS: ReadonlySet<string> = new Set(["accept", "accept4", "read", "readv", "recvfrom", "recvmsg"]);

export class OverlapWatch {
  private hasSynced = false;
  private hasSeenSystemCalls = false;
  private hasWorkedDuringSync = false;
  private readonly syncingNodes = new Set<string>();

  /** Other calls than syncs show nothing, because one thread writes several pages of a mapped file at once. */
  noteStep(step: Step, node: string): void {
    if (!("call" in step)) return;
    if (step.edge === "begins" && this.syncingNodes.has(node)) this.hasWorkedDuringSync = true;
    if (step.call !== "fsync") return;
    this.hasSynced = true;
    if (step.edge === "begins") this.syncingNodes.add(node);
    else this.syncingNodes.delete(node);
  }

  /** Threads that queue for one lock answer in order. Only their system calls show that each has taken its request. */
  noteSystemCall(node: string, { kind, name }: SystemCallEntry): void {
    this.hasSeenSystemCalls = true;
    if (kind === "end" && INPUT_CALLS.has(name) && this.syncingNodes.has(node)) this.hasWorkedDuringSync = true;
  }

  /**
   * Whether a node took input or began a disk call during a sync, or answered a request ahead of an earlier one. Returns
   * undefined if the run cannot rule that out: no request waited for a sync, or the program makes no system calls.
   */
  judge(operations: readonly RecordedOperation[]): boolean | undefined {
    if (this.hasWorkedDuringSync) return true;
    const answered = operations.filter(({ outcome }) => outcome === "ok");
    if (answered.some((one) => answered.some((other) => overtakes(one, other)))) return true;
    return this.hasSynced && this.hasSeenSystemCalls ? false : undefined;
  }
}

function overtakes(later: RecordedOperation, earlier: RecordedOperation): boolean {
  const isWithin = later.invoked > earlier.invoked + CLEAR_LEAD && later.completed < earlier.completed - CLEAR_LEAD;
  return isWithin && later.node === earlier.node;
}
