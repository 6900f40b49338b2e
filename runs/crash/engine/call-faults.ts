import { DISK_FAULT_TRAITS, type DiskFault, type FaultOutcome } from "../../../sim/fs/disk-fault.ts";
import type { RecordedCall } from "./recording-disk.ts";

/** Calls that may allocate disk space. */
const NEEDS_SPACE = /^(open|pwrite|mkdir|link|rename|flock|ftruncate) /;
/** Excludes directories: a failed sync of a directory has no dirty pages that the kernel could mark clean. */
const OF_FILE = /(\.\w+|MANIFEST-\d+)$/;

/** The faults that have settings, by name. `only` matches the text of the calls to which a variant is limited. */
const VARIANTS = {
  "EIO:before": { fault: { kind: "error", code: "EIO", when: "before" } },
  "EIO:after": { fault: { kind: "error", code: "EIO", when: "after" } },
  "ENOSPC:before": { fault: { kind: "error", code: "ENOSPC", when: "before" }, only: NEEDS_SPACE },
  "sync-failure:stays-dirty": { fault: { kind: "sync-failure", mode: "stays-dirty" } },
  "sync-failure:marked-clean": { fault: { kind: "sync-failure", mode: "marked-clean" }, only: OF_FILE },
  "sync-failure:reported-once": { fault: { kind: "sync-failure", mode: "reported-once" }, only: OF_FILE },
} as const satisfies Readonly<Record<string, Omit<CallFault, "claim">>>;

/** The name of a fault, as printed and as given on the command line. */
export type FaultName = keyof typeof VARIANTS | Exclude<DiskFault["kind"], "error" | "sync-failure" | "bit-rot">;

/** A disk call that a fault was injected into. */
export interface InjectedFault {
  /** The number of the call in the run of the workload, counted from 1. */
  readonly call: number;
  readonly text: string;
  readonly fault: FaultName;
}

/**
 * What the engine must guarantee after a fault:
 *
 * - `reported`: the call fails. The engine must report the error, and must keep every acknowledged write, because it must
 *   not acknowledge a write that needed the failed call.
 * - `harmless`: the call transfers fewer bytes than requested and returns how many. Nothing may fail or get lost.
 * - `silent-loss`: the disk reports data as durable that is not. While the process lives, all reads must be correct. A
 *   power loss may lose what was promised after the faulty call, since the engine had no way to know. What remains must
 *   be a prefix of the writes that includes everything durable before the fault, or the engine must report missing or
 *   damaged data.
 * - `silent-damage`: the fault may also destroy other data, including the records that would reveal the damage. The engine
 *   must still not return wrong data: only the state after a prefix of the writes, or a corruption error.
 */
export type Claim = FaultOutcome;

export interface CallFault {
  readonly fault: DiskFault;
  readonly only?: RegExp;
  readonly claim: Claim;
}

/** The faults that can be injected into a disk call. */
export const CALL_FAULTS: ReadonlyMap<FaultName, CallFault> = new Map(
  (Object.keys(DISK_FAULT_TRAITS) as DiskFault["kind"][]).flatMap(listVariants),
);

function listVariants(kind: DiskFault["kind"]): [FaultName, CallFault][] {
  // explore-rot.ts flips bits, because they rot regardless of what the engine calls.
  if (kind === "bit-rot") return [];
  const claim = DISK_FAULT_TRAITS[kind].outcome;
  if (kind !== "error" && kind !== "sync-failure") return [[kind, { fault: { kind }, claim }]];
  return Object.entries(VARIANTS)
    .filter(([, { fault }]) => fault.kind === kind)
    .map(([name, variant]) => [name as FaultName, { ...variant, claim }]);
}

/** Returns whether a fault with this name exists. */
export function isFaultName(name: string): name is FaultName {
  return (CALL_FAULTS as ReadonlyMap<string, unknown>).has(name);
}

/** Returns the fault with this name. */
export function callFault(name: FaultName): CallFault {
  const known = CALL_FAULTS.get(name);
  if (known === undefined) throw new TypeError(`no fault '${name}'`);
  return known;
}

/** Returns every fault that can be injected into this call. */
export function injectionsOf({ index: call, text, failed }: RecordedCall): InjectedFault[] {
  const name = text.replace(/ .*/, "").replace("fdatasync", "fsync");
  return (
    [...CALL_FAULTS]
      .filter(([, { fault }]) => DISK_FAULT_TRAITS[fault.kind].calls?.some((each) => each === name) ?? true)
      .filter(([, { only }]) => only?.test(text) ?? true)
      // A call that fails anyway has no effect after which an error could be returned.
      .filter(([fault]) => fault !== "EIO:after" || !failed)
      .map(([fault]) => ({ call, text, fault }))
  );
}
