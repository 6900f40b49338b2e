import { isOfKind } from "../../host/message-name.ts";
import type { Duration } from "../../host/time.ts";
import type { DiskCall } from "../../sim/fs/disk-fault.ts";
import type { FaultSubject } from "./fault.ts";

/** A host sends a message to another one, or a message from another one arrives at its machine. */
export interface MessageStep {
  /**
   * The kind of the message: its name without numbers, such as "InstallSnapshot", or "add: ok" for a reply. "*" stands
   * for every kind.
   */
  readonly message: string;
  readonly edge: "sent" | "delivered";
}

/** A call on a node's own disk begins, or has taken effect. */
export interface CallStep {
  readonly call: DiskCall;
  readonly edge: "begins" | "ends";
  /** A part of the file's path, such as "MANIFEST" or ".log". Default any file. */
  readonly file?: string;
  /** The whole path. Unlike `file`, it can select a directory without the files in it. Default any path. */
  readonly path?: string;
}

/** A program traces an event. */
export interface EventStep {
  readonly event: string;
  /** Fields that the event must have. Default none. */
  readonly with?: Readonly<Record<string, unknown>>;
}

/**
 * Something that a host does. A step that was taken has the whole path as its `file`, and all fields of its event in
 * `with`.
 */
export type Step = MessageStep | CallStep | EventStep;

/**
 * An application or a client program sends data on a connection that it has opened. Each write counts, so this needs no
 * knowledge of the protocol. No trace has this event.
 */
export const REQUEST_SENT: EventStep = { event: "request-sent" };

export const ANY_MESSAGE = "*";

/** A short transfer has cut a write to a node's own disk. The process has not seen its count yet. */
export const WRITE_CUT: EventStep = { event: "write-cut" };

/**
 * Selects the steps that mark the short moments in which a cluster changes its state, also those that no survey has seen.
 * Two steps are of the same kind if they differ only in numbers.
 */
export interface UnusualSteps {
  /** The host has taken no step of the same kind for this long. */
  readonly quiet: Duration;
  /** All hosts together have taken at most this many steps of the kind in the run. Default: no limit. */
  readonly maxCount?: number;
  /** Only one in this many kinds counts, so that a fault can pass the first unusual steps and meet a later one. Default 1. */
  readonly oneIn?: number;
  /** Chooses those kinds. Default 0. */
  readonly salt?: number;
}

/** Lets a fault wait for a step. */
export interface Trigger {
  readonly step: Step;
  /** The fault waits for the n-th such step, counted from 1. */
  readonly nth: number;
  /**
   * Steps count only once any host has taken this one. That tells the sync of a compaction from the syncs of writes, for
   * example. Default: all steps count.
   */
  readonly after?: Step;
  /** Lets only unusual steps count. Default: all steps count. */
  readonly unusual?: UnusualSteps;
  /** The time between the step and the fault. Default 0: before anything else happens to the host. */
  readonly delay?: Duration;
  /** The hosts whose steps count. Default those that the fault is addressed to. */
  readonly by?: FaultSubject;
  /** Whether the fault is injected only into the host that took the step. Default false. */
  readonly there?: boolean;
  /** With `there`, for a message that is sent: the fault is injected into its receiver instead. Default false. */
  readonly atReceiver?: boolean;
}

/** Returns a name that a step has in common with every step that it can match. */
export function sortOf(step: Step): string {
  if ("message" in step) return step.edge;
  return "call" in step ? step.call : step.event;
}

/** Whether a call replaces or removes a file, as snapshots and compactions do. */
export function isCleanup({ call }: CallStep): boolean {
  return call === "rename" || call === "unlink";
}

/** Whether a step that was taken is one that a fault waits for. */
export function isAwaited(taken: Step, awaited: Step): boolean {
  if ("message" in awaited) {
    if (!("message" in taken) || taken.edge !== awaited.edge) return false;
    return awaited.message === ANY_MESSAGE || isOfKind(taken.message, awaited.message);
  }
  if ("call" in awaited) {
    const isSame = "call" in taken && taken.call === awaited.call && taken.edge === awaited.edge;
    if (!isSame || (awaited.path !== undefined && awaited.path !== taken.file)) return false;
    return (taken.file ?? "").includes(awaited.file ?? "");
  }
  if (!("event" in taken) || taken.event !== awaited.event) return false;
  return Object.entries(awaited.with ?? {}).every(([field, value]) => taken.with?.[field] === value);
}
