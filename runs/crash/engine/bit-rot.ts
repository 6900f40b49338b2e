import { copyVolume } from "../../../sim/fs/copy-volume.ts";
import { settleEverything } from "../../../sim/fs/power-loss/crash.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import type { Kernel } from "../../../sim/kernel.ts";
import { reportsDamage } from "./judge-fault.ts";
import { problemOf, type EngineProblem } from "./problem.ts";
import type { CrashPoint, WorkloadRecording } from "./record-workload.ts";
import type { Recovered } from "./recovery.ts";
import { DIRECTORY } from "./workload-database.ts";

/** A flipped bit in a file. */
export interface BitFlip {
  readonly path: string;
  readonly position: number;
  /** The index of the bit, from 0 to 7. */
  readonly bit: number;
}

/** Returns a copy of a disk with everything durable and one bit flipped, or undefined if the file has no such byte. */
export function flipBit(original: Volume, { path, position, bit }: BitFlip, kernel: Kernel): Volume | undefined {
  const volume = copyVolume(original, kernel);
  settleEverything(volume);
  const file = volume.resolve(path);
  if (file.type !== "file" || position >= file.size) return undefined;
  const byte = new Uint8Array(1);
  volume.read(file, byte, 0, 1, position);
  byte[0] = (byte[0] as number) ^ (1 << bit);
  file.bytes.write(byte, 0, 1, position);
  return volume;
}

/** Lists the database files with their sizes. */
export function filesOf(volume: Volume): { readonly path: string; readonly size: number }[] {
  const directory = volume.find(volume.root, DIRECTORY.slice(1));
  if (directory?.type !== "directory") return [];
  return [...directory.entries]
    .flatMap(([name, { inode }]) => (inode.type === "file" ? [{ path: `${DIRECTORY}/${name}`, size: inode.size }] : []))
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** Whether `path` is a table on the disk. A table that survives a recovery is in use, so `verify()` has read it. */
export function hasTable(volume: Volume, path: string): boolean {
  return path.endsWith(".sst") && filesOf(volume).some((file) => file.path === path);
}

/** The result of a recovery from a disk with a flipped bit. */
export type RotVerdict =
  | { readonly kind: "right" }
  | { readonly kind: "noticed" }
  | { readonly kind: "wrong"; readonly problem: EngineProblem };

/**
 * Checks a recovery from a disk with a flipped bit: the engine must return correct data or report corruption. A flipped
 * bit in the newest log must not pass for the torn tail that a crash leaves.
 *
 * @param kept whether the file with the bit is still in use after the recovery and a verification
 */
export function judgeRot(
  { content, problem, error }: Recovered,
  { promised }: CrashPoint,
  { ledger }: Pick<WorkloadRecording, "ledger">,
  kept: boolean,
): RotVerdict {
  const wrong = content === undefined ? undefined : ledger.judge(content, promised.acknowledged, promised.begun);
  if (wrong !== undefined) return { kind: "wrong", problem: wrong };
  if (reportsDamage(error)) return { kind: "noticed" };
  if (problem !== undefined) return { kind: "wrong", problem };
  return kept ? { kind: "wrong", problem: problemOf("overlooked") } : { kind: "right" };
}
