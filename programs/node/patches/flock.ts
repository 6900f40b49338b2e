/**
 * Node cannot lock a file, so our engine lets the program flock(1) lock a descriptor that it inherits
 * (host/nodejs/node-file-lock.ts). This is the only child process that is simulated.
 */
import childProcess from "node:child_process";
import { EventEmitter } from "node:events";
import { isDeepStrictEqual } from "node:util";
import { MIN_DESCRIPTOR, type OpenFile } from "../../crash/disk/descriptors.ts";
import type { NodeProcess } from "../process/node-process.ts";
import type { Patches } from "./patches.ts";

type Spawn = [command: unknown, parameters?: unknown, options?: { readonly stdio?: readonly unknown[] }];

/** An exclusive lock on descriptor 3, without waiting. */
const PARAMETERS = ["-n", "-x", "3"];

/**
 * The open files that have taken a lock, by their descriptors. A machine has one process, and the kernel releases its
 * locks when it ends. So no lock outlives a kill or a power loss.
 */
const holders = new WeakMap<NodeProcess, Map<number, OpenFile>>();

/** Install this after the patch that refuses `spawn`: every command except `flock` falls through to it. */
export function patchFlock(patches: Patches): void {
  patches.replace(childProcess, "spawn", (node, args: Spawn, refuse) => {
    const [command, parameters, options] = args;
    const fd = options?.stdio?.[3];
    const isLocking = command === "flock" && isDeepStrictEqual(parameters, PARAMETERS);
    if (!isLocking || typeof fd !== "number" || fd < MIN_DESCRIPTOR) return refuse(...args);
    const status = tryLock(node, fd) ? 0 : 1;
    const child = new EventEmitter();
    node.background(() => {
      child.emit("exit", status, null);
      child.emit("close", status, null);
    });
    return child;
  });
}

/** As flock(2) says, a lock belongs to an open file, and excludes other opens of that file in the same process too. */
function tryLock(node: NodeProcess, fd: number): boolean {
  const { files } = node.files.disk;
  const file = files.get(fd, "flock");
  const held = holders.get(node) ?? new Map<number, OpenFile>();
  holders.set(node, held);
  for (const [number, other] of held) {
    if (other !== file && other.inode === file.inode && files.isOpen(number, other)) return false;
  }
  held.set(fd, file);
  return true;
}
