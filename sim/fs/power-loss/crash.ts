import { applyToPage, TRUNCATION, type DataEntry } from "../data-entry.ts";
import {
  filesInOrder,
  isJournaled,
  pageFate,
  sizesOf,
  touchedPages,
  findEndOfListedPages,
  type CrashChoice,
  type PageFate,
  type SizeAfterCrash,
  type Sizes,
} from "./crash-choice.ts";
import type { DirectoryInode, DirectoryOperation, FileInode } from "../inode.ts";
import { PAGE_BYTES, pagesOf } from "../page.ts";
import { rebuildFromDurable } from "./rebuild.ts";
import type { Volume, VolumeOptions } from "../volume.ts";

/** Counts of what a crash kept and lost. */
export interface CrashReport {
  readonly directoryOperationsKept: number;
  readonly directoryOperationsLost: number;
  /** Pages that kept every write. */
  readonly pagesKept: number;
  /** Pages that lost at least part of a write. */
  readonly pagesLost: number;
  readonly pagesTorn: number;
  /** Files that had a name before the crash, and have none now. */
  readonly filesLost: number;
}

/** The part of each file's log that must have reached the disk because later metadata did. */
type Floors = Map<FileInode, number>;

interface Tally {
  kept: number;
  lost: number;
  torn: number;
}

/**
 * Cuts the power: applies the outcome to the durable image and makes the live image equal to it.
 *
 * @param choices the current result of {@link crashChoices}
 * @param outcome one number for each choice
 */
export function applyCrash(volume: Volume, choices: readonly CrashChoice[], outcome: readonly number[]): CrashReport {
  volume.assertDirtyListed();
  const { crashModel } = volume.options;
  if (crashModel === "none") settleEverything(volume);
  const operations = [...volume.dirtyDirectories].reduce((sum, directory) => sum + directory.unsynced.length, 0);
  const files = filesInOrder(volume);
  const floors: Floors = new Map();
  let kept = 0;
  const keep = (directory: DirectoryInode, operation: DirectoryOperation): void => {
    kept++;
    if (crashModel === "ordered" && operation.flushed >= 0 && operation.inode.type === "file") {
      const { base } = operation.inode.unsynced;
      floors.set(operation.inode, Math.max(floors.get(operation.inode) ?? 0, operation.flushed - base));
    }
    replayDirectoryOperation(directory, operation);
  };
  const sizes = new Map<FileInode, number>();
  const fates = new Map<FileInode, Map<number, PageFate>>();
  choices.forEach((choice, index) => {
    const option = outcome[index] ?? 0;
    if (option < 0 || option >= choice.options) {
      throw new RangeError(`outcome ${index} of a crash must be below ${choice.options}, got ${option}`);
    }
    switch (choice.kind) {
      case "directory-operation":
        if (option === 1) keep(choice.directory, choice.operation);
        return;
      case "journal":
        for (const { directory, operation } of choice.operations) {
          if (isJournaled(choice, operation, option)) keep(directory, operation);
        }
        return;
      case "size":
        sizes.set(choice.file, option);
        return;
      case "page": {
        let pages = fates.get(choice.file);
        if (pages === undefined) fates.set(choice.file, (pages = new Map<number, PageFate>()));
        pages.set(choice.page, pageFate(choice, option));
      }
    }
  });
  const tally: Tally = { kept: 0, lost: 0, torn: 0 };
  for (const file of files) {
    const size = sizeAfterCrash(sizesOf(file), sizes.get(file) ?? 0, floors.get(file) ?? 0);
    crashFile(volume, file, size, fates.get(file) ?? new Map<number, PageFate>(), floors.get(file) ?? 0, tally);
  }
  const filesLost = rebuildFromDurable(volume);
  return {
    directoryOperationsKept: kept,
    directoryOperationsLost: operations - kept,
    pagesKept: tally.kept,
    pagesLost: tally.lost,
    pagesTorn: tally.torn,
    filesLost,
  };
}

/** Makes everything durable, as a clean unmount does. */
export function settleEverything(volume: Volume): void {
  for (const file of filesInOrder(volume)) volume.settleFile(file, file.unsynced.end);
  for (const directory of [...volume.dirtyDirectories]) volume.settleDirectory(directory, volume.order);
}

/** Changes only the durable names: rebuilding the volume corrects the reference counts. */
function replayDirectoryOperation(directory: DirectoryInode, operation: DirectoryOperation): void {
  const { durable } = directory;
  if (operation.from !== undefined) durable.delete(operation.from);
  if (operation.kind === "unlink") durable.delete(operation.name);
  else durable.set(operation.name, operation.inode);
}

/** Decodes an option of a file's size choice. @param floor entries that an ordered file system has certainly written */
export function sizeAfterCrash({ sizes, latest }: Sizes, option: number, floor: number): SizeAfterCrash {
  const chosen = sizes[option] as SizeAfterCrash;
  if (chosen.entries > floor) return chosen;
  return sizes.findLast(({ entries }, at) => at <= latest && entries <= floor) as SizeAfterCrash;
}

function crashFile(
  volume: Volume,
  file: FileInode,
  chosen: SizeAfterCrash,
  fates: ReadonlyMap<number, PageFate>,
  floor: number,
  tally: Tally,
): void {
  const { unsynced } = file;
  const contents: [page: number, content: Uint8Array][] = [];
  for (const [page, touching] of touchedPages(file)) {
    const fate = fates.get(page) ?? { version: 0, torn: 0, garbage: false };
    const { content, version, torn } = pageAfterCrash(volume.options, file, page, touching, fate, chosen, floor);
    contents.push([page, content]);
    healWritten(file, page, touching.slice(0, torn ? version + 1 : version));
    if (torn) tally.torn++;
    else if (version === touching.length) tally.kept++;
    else tally.lost++;
  }
  for (const [page, content] of contents) {
    const from = page * PAGE_BYTES;
    const length = Math.min(PAGE_BYTES, chosen.size - from);
    if (length > 0) file.bytes.write(content, 0, length, from);
  }
  file.bytes.truncate(chosen.size);
  file.change++;
  file.changedBy = volume.kernel.event;
  volume.releaseEntries(unsynced.reset(chosen.size));
  // A sparse end that comes back takes no space, or it could fill the disk.
  const hole = { from: Math.max(file.endPage, findEndOfListedPages(file)), to: pagesOf(chosen.size) };
  if (hole.from < hole.to) file.holes = [...file.holes, hole];
  file.size = chosen.size;
}

/** Removes damage records for overwritten ranges. */
function healWritten(file: FileInode, page: number, applied: readonly number[]): void {
  const { durable, entries } = file.unsynced;
  if (!durable.damaged) return;
  for (const at of applied) {
    const { position, length, fate } = entries[at] as DataEntry;
    const from = Math.max(position, page * PAGE_BYTES);
    const to = length === TRUNCATION ? Infinity : Math.min(position + length, (page + 1) * PAGE_BYTES);
    if (fate === undefined && from < to) durable.heal(from, to - from);
  }
}

/** Returns a page's content after a crash, before the file is truncated to its size. */
export function pageAfterCrash(
  { crashModel, sectorBytes }: Pick<VolumeOptions, "crashModel" | "sectorBytes">,
  file: FileInode,
  page: number,
  touching: readonly number[],
  fate: PageFate,
  chosen: SizeAfterCrash,
  floor: number,
): { readonly content: Uint8Array; readonly version: number; readonly torn: boolean } {
  const { unsynced } = file;
  const { version, torn, garbage } = possibleFate(crashModel, file, page, touching, fate, chosen, floor);
  const content = unsynced.durablePage(page);
  if (garbage) fillWithGarbage(content, file.number, page);
  for (const at of touching.slice(0, version)) applyToPage(unsynced.entries[at] as DataEntry, page, content);
  if (torn !== 0)
    tearPage(content, unsynced.entries[touching[version] as number] as DataEntry, page, torn, sectorBytes);
  return { content, version, torn: torn !== 0 };
}

/** Returns the nearest fate of a page that the crash model permits. Equal results mean equal contents. */
export function possibleFate(
  crashModel: VolumeOptions["crashModel"],
  file: FileInode,
  page: number,
  touching: readonly number[],
  fate: PageFate,
  chosen: SizeAfterCrash,
  floor: number,
): PageFate {
  const { min, max } =
    crashModel === "ordered"
      ? orderedVersions(file, page, touching, chosen.entries, floor)
      : { min: 0, max: touching.length };
  const version = Math.max(min, Math.min(fate.version, max));
  const tears = version === fate.version && version < max;
  return { version, torn: tears ? fate.torn : 0, garbage: fate.garbage && version === 0 };
}

/**
 * Returns the minimum and maximum number of a page's touching entries that ext4 has written when a crash leaves the
 * file with the size that `entries` of its log led to.
 *
 * - ext4 writes data before the size only for newly allocated blocks (`ext4_jbd2_inode_add_write` of
 *   `mpage_map_and_submit_extent`). Existing blocks are written at any time: the size may reach the disk first, and
 *   expose the zeros behind the old end.
 * - A truncation frees blocks, which is metadata. If it is lost, the blocks keep their old content, whatever was
 *   written since: later writes went to other blocks. Only the block that contains the new end stays the file's and
 *   takes later writes.
 */
function orderedVersions(
  file: FileInode,
  page: number,
  touching: readonly number[],
  entries: number,
  floor: number,
): { readonly min: number; readonly max: number } {
  const { durableSize, entries: log } = file.unsynced;
  let min = 0;
  let max = touching.length;
  let isNew = page >= pagesOf(durableSize);
  touching.forEach((at, index) => {
    const { length, position } = log[at] as DataEntry;
    const cuts = length === TRUNCATION;
    const freesPage = cuts && page >= pagesOf(position);
    if (freesPage) isNew = true;
    if (at < floor || (at < entries && (cuts || isNew))) min = index + 1;
    else if (freesPage && max === touching.length) max = index;
  });
  return { min, max };
}

/** Applies an entry only to the sectors in `mask`. */
function tearPage(content: Uint8Array, entry: DataEntry, page: number, mask: number, sectorBytes: number): void {
  const next = content.slice();
  applyToPage(entry, page, next);
  for (let sector = 0; sector * sectorBytes < PAGE_BYTES; sector++) {
    if ((mask & (1 << sector)) === 0) continue;
    content.set(next.subarray(sector * sectorBytes, (sector + 1) * sectorBytes), sector * sectorBytes);
  }
}

/** Fills a block with garbage, as if left by a deleted file: the same bytes in every run. */
function fillWithGarbage(content: Uint8Array, inode: number, page: number): void {
  let state = (Math.imul(inode, 0x9e3779b1) ^ Math.imul(page + 1, 0x85ebca6b)) | 1;
  for (let index = 0; index < content.length; index++) {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    content[index] = state;
  }
}
