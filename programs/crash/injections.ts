/** Decides which faults can be injected into each file call, such as a short write, chooses the calls to try, and injects the fault. */
import { PAGE_BYTES } from "../../sim/fs/page.ts";
import { NamedStream } from "../../sim/random.ts";
import type { FaultName } from "./case-code.ts";
import type { DiskCall, InjectedFault } from "./disk/disk-call.ts";
import type { RecordedCall } from "./recording.ts";

/** A fault, and the recorded call that it is to hit. */
export interface FaultSite {
  readonly target: RecordedCall;
  readonly name: FaultName;
}

/**
 * A full disk has room again after it has refused this many calls, so that a library that keeps trying comes to an end.
 */
const MAX_REFUSALS = 1_000;

const FULL: InjectedFault = { error: "ENOSPC" };

/** Returns the faults that can hit a call. */
export function faultsOf(call: DiskCall, posix: boolean): FaultName[] {
  switch (call.kind) {
    case "write": {
      const full = onFullDisk(call, posix);
      if (full === undefined) return ["io-error"];
      if (bytesThatFit(call, posix) === 0) return ["io-error", "full-disk"];
      return ["io-error", "full-disk", ...("error" in full ? ["short-write" as const] : []), "partial-write"];
    }
    case "create":
    case "mkdir":
    case "link":
    case "symlink":
    case "rename":
    case "sync":
    case "close":
      return ["io-error", "full-disk"];
    case "unlink":
    case "rmdir":
    case "truncate":
    case "chmod":
    case "open":
    case "read":
    case "list":
      return ["io-error"];
  }
}

/**
 * Returns how much of a write still fits on a disk that is nearly full. ext4 fills whole blocks; POSIX permits any
 * part.
 */
function bytesThatFit({ position, bytes }: DiskCall & { readonly kind: "write" }, posix: boolean): number {
  if (posix) return Math.floor(bytes / 2);
  const lastBlock = Math.floor((position + bytes - 1) / PAGE_BYTES) * PAGE_BYTES;
  return Math.max(0, lastBlock - position);
}

/**
 * Returns what a full disk does to a call. ext4 needs no room to overwrite a file's blocks; POSIX permits any failure.
 */
function onFullDisk(call: DiskCall, posix: boolean): InjectedFault | undefined {
  if (call.kind === "write" && !posix && call.allocated > 0) {
    return call.allocated < call.bytes ? { most: call.allocated } : undefined;
  }
  return call.kind === "write" || call.kind === "create" || call.kind === "mkdir" ? FULL : undefined;
}

/**
 * Returns a function that makes one call fail, and each later one that needs more room if the disk is full. It counts
 * only calls of the target's kind, so that it hits even if a run makes other calls in another order.
 */
export function createInjector(
  calls: readonly RecordedCall[],
  { target, name }: FaultSite,
  posix: boolean,
): (call: DiskCall) => InjectedFault | undefined {
  const { kind } = target.call;
  let callsToSkip = calls.slice(0, calls.indexOf(target)).filter(({ call }) => call.kind === kind).length;
  let hasFired = false;
  let refusals = name === "full-disk" || name === "short-write" ? MAX_REFUSALS : 0;
  return (call) => {
    if (hasFired) {
      const injection = refusals > 0 ? onFullDisk(call, posix) : undefined;
      if (injection !== undefined) refusals--;
      return injection;
    }
    if (call.kind !== kind) return undefined;
    if (callsToSkip > 0) {
      callsToSkip--;
      return undefined;
    }
    hasFired = true;
    if (name === "io-error") return { error: "EIO" };
    if (name === "full-disk" || call.kind !== "write") return onFullDisk(call, posix) ?? FULL;
    return { most: bytesThatFit(call, posix) };
  };
}

/**
 * Chooses which calls to hit, in the order of the calls. Each fault hits each kind of call at each call site,
 * whatever the budget. A call site is the whole stack, because one helper may write both the log and the snapshot.
 */
export function sampleFaultSites(
  calls: readonly RecordedCall[],
  posix: boolean,
  budget: number,
): { sites: FaultSite[]; all: number } {
  const all = calls.flatMap((target) => faultsOf(target.call, posix).map((name) => ({ target, name })));
  const stackOf = ({ target: { call, callers }, name }: FaultSite): string =>
    `${name} ${call.kind} ${callers().join()}`;
  // Calls of streams do not have the library on the stack, so also group calls by file name, ignoring the parts of the
  // name that contain digits.
  const fileOf = (site: FaultSite): string =>
    `${stackOf(site)} ${site.target.call.path.replaceAll(/[\w-]*\d[\w-]*/g, "#")}`;
  const chosen = new Set(firstOfEach(all, stackOf));
  const random = new NamedStream("crash-test/aims");
  const shuffled = all.map((site) => ({ site, rank: random.uint32() })).sort((a, b) => a.rank - b.rank);
  // Also prefer the last call of each site: the first save has no old data to destroy, and no later save repairs the
  // damage of the last save.
  const preferred = [...firstOfEach(all.toReversed(), stackOf), ...firstOfEach(all.toReversed(), fileOf)];
  const limit = Math.max(budget, chosen.size * 2);
  for (const site of [...preferred, ...shuffled.map((each) => each.site)]) if (chosen.size < limit) chosen.add(site);
  return { sites: all.filter((site) => chosen.has(site)), all: all.length };
}

function firstOfEach(sites: readonly FaultSite[], keyOf: (site: FaultSite) => string): FaultSite[] {
  const first = new Map<string, FaultSite>();
  for (const site of sites) {
    const key = keyOf(site);
    if (!first.has(key)) first.set(key, site);
  }
  return [...first.values()];
}
