/** Records where and when the nodes of a cluster have the clients' values on their disks. It leaves no mark on the run. */
import type { FileInode } from "../../sim/fs/inode.ts";
import type { ByteRange } from "../../sim/fs/page.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { labelsWrittenBy } from "../plans/operation-table.ts";
import type { Plan } from "../plans/plan.ts";
import type { World } from "../world.ts";
import { TextSearch, type FoundText } from "./text-search.ts";

/** A value at one place of a file. The times are true times, and Infinity if the run has ended before. */
export interface Copy {
  readonly label: string;
  readonly node: string;
  readonly file: FileInode;
  readonly range: ByteRange;
  readonly written: number;
  synced: number;
  /** When its bytes were changed or lost, or its file lost its last name. */
  destroyed: number;
}

interface WatchedFile {
  /** The copies that it has now. */
  intact: Copy[];
  /** Each copy is durable once the file is synced up to this position of its log of changes. The oldest come first. */
  readonly unsynced: { readonly copy: Copy; readonly logEnd: number }[];
}

interface WatchedDisk {
  readonly files: Map<FileInode, WatchedFile>;
  volume: Volume;
  changes: number;
}

/** It follows the label in each value; see `paddedValue`. */
const END_OF_LABEL = "|";
const WHOLE_FILE: ByteRange = { from: 0, to: Infinity };

export class CopyWatch {
  /** In the order in which they were written. */
  readonly copies: Copy[] = [];
  private readonly world: World;
  private readonly search: TextSearch;
  private readonly disks = new Map<string, WatchedDisk>();

  constructor(world: World, { clients }: Plan) {
    const labels = clients.flatMap(({ steps }) => steps.flatMap(({ operation }) => labelsWrittenBy(operation)));
    this.world = world;
    this.search = new TextSearch(labels.map((label) => label + END_OF_LABEL));
  }

  /** Call this between any two events. */
  stepped(): void {
    const { world, disks } = this;
    if (world.operations.length === 0 || world.healedAt() !== undefined) return;
    for (const [node, { volume }] of world.cluster.localDisks) {
      const disk = disks.get(node);
      if (disk === undefined) disks.set(node, beginWatch(volume));
      else if (disk.volume !== volume || disk.changes !== volume.changes) this.update(node, disk, volume);
    }
  }

  private update(node: string, disk: WatchedDisk, volume: Volume): void {
    const { now } = this.world.simulation.kernel;
    Object.assign(disk, { volume, changes: volume.changes });
    for (const [file, { intact }] of disk.files) {
      if (file.links > 0 && volume.inodes.get(file.number) === file) continue;
      for (const copy of intact) copy.destroyed = now;
      disk.files.delete(file);
    }
    for (const file of volume.inodes.values()) {
      if (file.type !== "file" || file.links === 0) continue;
      const changed = file.unsynced.takeChangedRange();
      const known = disk.files.get(file);
      const watched = known ?? { intact: [], unsynced: [] };
      if (known === undefined) disk.files.set(file, watched);
      const range = known === undefined ? WHOLE_FILE : changed;
      if (range !== undefined) this.searchAgain(node, file, watched, range);
      const { unsynced } = watched;
      for (; unsynced[0] !== undefined && unsynced[0].logEnd <= file.unsynced.base; unsynced.shift())
        unsynced[0].copy.synced = now;
    }
  }

  /** A log may write its last page again with each record, so a copy that is still at its place stays the same copy. */
  private searchAgain(node: string, file: FileInode, watched: WatchedFile, changed: ByteRange): void {
    const { now } = this.world.simulation.kernel;
    const found = new Map(this.findAround(file, changed).map((each) => [each.position, each]));
    for (const copy of watched.intact) {
      if (copy.range.to <= changed.from || copy.range.from >= changed.to) continue;
      if (found.get(copy.range.from)?.text === copy.label + END_OF_LABEL) found.delete(copy.range.from);
      else copy.destroyed = now;
    }
    watched.intact = watched.intact.filter(({ destroyed }) => destroyed === Infinity);
    for (const { text, position: from, end: to } of found.values()) {
      const label = text.slice(0, -END_OF_LABEL.length);
      const copy = { label, node, file, range: { from, to }, written: now, synced: Infinity, destroyed: Infinity };
      this.copies.push(copy);
      watched.intact.push(copy);
      watched.unsynced.push({ copy, logEnd: file.unsynced.end });
    }
  }

  /** Returns the values that have a byte in a range of a file. */
  private findAround({ unsynced, size }: FileInode, { from, to }: ByteRange): FoundText[] {
    const start = Math.max(0, from - this.search.maxLength);
    const length = Math.min(to + this.search.maxLength, size, unsynced.findEndOfData()) - start;
    if (length <= 0) return [];
    const bytes = new Uint8Array(length);
    unsynced.read(bytes, 0, length, start);
    return this.search
      .findIn(bytes)
      .map(({ text, position, end }) => ({ text, position: start + position, end: start + end }))
      .filter(({ position, end }) => end > from && position < to);
  }
}

/** No value has reached a disk when the first operation begins, so a large disk image need not be searched. */
function beginWatch(volume: Volume): WatchedDisk {
  const files = new Map<FileInode, WatchedFile>();
  for (const file of volume.inodes.values()) {
    if (file.type !== "file") continue;
    file.unsynced.takeChangedRange();
    files.set(file, { intact: [], unsynced: [] });
  }
  return { files, volume, changes: volume.changes };
}
