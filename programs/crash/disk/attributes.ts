/** Keeps the owner, times and permissions of simulated files, and decides which unsynced chmod calls a power loss undoes. */
import { crashChoices } from "../../../sim/fs/power-loss/crash-choice.ts";
import type { AnyInode } from "../../../sim/fs/inode.ts";
import type { Volume } from "../../../sim/fs/volume.ts";

/** What Node tells of a file beyond what its inode has. */
export interface Attributes {
  readonly uid: number;
  readonly gid: number;
  /** Milliseconds since the Unix epoch. */
  readonly changed: number;
  readonly born: number;
  /** The unsynced chmod calls, oldest first: the previous mode, and the call's order among directory changes. */
  readonly unsyncedModes: readonly { readonly before: number; readonly order: number }[];
}

const USER = process.geteuid?.() ?? 0;
const GROUP = process.getegid?.() ?? 0;

/** The bits of one user's permissions. */
export const Access = { READ: 4, WRITE: 2, ENTER: 1 } as const;

/** Returns the permissions that a new file or folder gets. */
export function masked(mode: number): number {
  // oxlint-disable-next-line typescript/no-deprecated -- Node has no other way to ask, and a library may have changed it.
  return mode & ~process.umask() & 0o7777;
}

export function attributesOf({ attributes, modified }: AnyInode): Attributes {
  const born = modified / 1_000;
  return (attributes as Attributes | undefined) ?? { uid: USER, gid: GROUP, changed: born, born, unsyncedModes: [] };
}

export function setAttributes(inode: AnyInode, changes: Partial<Attributes>): void {
  inode.attributes = { ...attributesOf(inode), ...changes };
}

/**
 * Whether the user who runs the test, and owns all files, has these permissions. Root needs none, except to run a file.
 */
export function permits(inode: AnyInode, access: number): boolean {
  const { mode } = inode;
  if (USER !== 0) return ((mode >> 6) & access) === access;
  return inode.type === "directory" || (access & Access.ENTER) === 0 || (mode & 0o111) !== 0;
}

/** Makes the modes of these inodes durable. */
export function settleModes(inodes: Iterable<AnyInode>): void {
  for (const inode of inodes) {
    if (attributesOf(inode).unsyncedModes.length > 0) setAttributes(inode, { unsyncedModes: [] });
  }
}

/**
 * Returns the mode of each inode after a power loss. An unsynced chmod is lost, unless ext4's journal has kept a later
 * directory change. The case in which every chmod survives is already covered by killing the process.
 */
export function modesAfterPowerLoss(volume: Volume, state: readonly number[]): ReadonlyMap<AnyInode, number> {
  let kept: number | undefined;
  const lastKept = (): number => {
    const [first] = crashChoices(volume);
    return first?.kind === "journal" ? (first.orders[(state[0] ?? 0) - 1] ?? -1) : -1;
  };
  return new Map(
    [...volume.inodes.values()].map((inode) => {
      const { unsyncedModes } = attributesOf(inode);
      return [inode, unsyncedModes.find(({ order }) => order > (kept ??= lastKept()))?.before ?? inode.mode];
    }),
  );
}
