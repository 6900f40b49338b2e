import { msg, type Translatable } from "../../../host/text/translatable.ts";
import { describeOutcome } from "../../../runs/crash/states/describe-outcome.ts";
import { crashChoices } from "../../../sim/fs/power-loss/crash-choice.ts";
import type { FileInode } from "../../../sim/fs/inode.ts";
import { pathOfInode } from "../../../sim/fs/path-of.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import type { Piece } from "../crash-test-error.ts";
import { modesAfterPowerLoss } from "../disk/attributes.ts";
import { contentOf, nameOf } from "../folder-content.ts";

/** The unsynced changes that a power loss undid, and those that had reached the disk, one line each. */
export interface Remains {
  readonly lost: readonly Piece[];
  readonly kept: readonly Piece[];
}

/**
 * Compares a disk before and after a power loss, and lists which unsynced changes were lost and which were kept.
 * Example of a lost change: "data.json: 0 of 120 bytes long".
 *
 * @param state the outcome of the power loss
 */
export function remainsOf(before: Volume, after: Volume, state: readonly number[]): Remains {
  const lost: Piece[] = [];
  const kept: Piece[] = [];
  for (const file of before.dirtyFiles) {
    const left = after.inodes.get(file.number);
    const difference = left?.type === "file" ? differenceOf(before, file, after, left) : undefined;
    if (difference !== undefined) lost.push(msg`${nameOf(pathOfInode(before, file))}: ${difference}`);
  }
  for (const [inode, mode] of modesAfterPowerLoss(before, state)) {
    if (mode === inode.mode) continue;
    lost.push(msg`${nameOf(pathOfInode(before, inode))}: ${msg`still has the mode ${mode.toString(8)}`}`);
  }
  crashChoices(before).forEach((choice, at) => {
    // What became of the data depends on several choices together, so it was compared above.
    if (choice.kind === "size" || choice.kind === "page") return;
    for (const line of describeOutcome(before, [choice], [state[at] ?? 0])) {
      (line.id.startsWith("crash-kept") ? kept : lost).push(line);
    }
  });
  return { lost, kept };
}

function differenceOf(before: Volume, file: FileInode, after: Volume, left: FileInode): Translatable | undefined {
  if (left.size !== file.size) return msg`${left.size} of ${file.size} bytes long`;
  const [written, found] = [contentOf(before, file), contentOf(after, left)];
  const differs = (byte: number, at: number): boolean => byte !== found[at];
  const first = written.findIndex(differs);
  if (first === -1) return undefined;
  return msg`bytes ${first} to ${written.findLastIndex(differs)} are not what was written`;
}
