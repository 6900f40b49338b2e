import { posix } from "node:path";
import { headOf, TextSearch } from "../../runs/copies/text-search.ts";
import { parsePaddedValue } from "../../runs/plans/plan.ts";
import { readFileStart } from "../../sim/fs/read-file-start.ts";
import type { DisksOfRun, OutsideData } from "../../topologies/definition/compiled-program.ts";
import { isReadOnly, type ClientOperation } from "../../topologies/operations/operation.ts";
import { findPath } from "../files/outside-disk.ts";
import type { OutsideRecord, WrittenFile } from "../program.ts";

/** A file that has grown during fewer changes may have done so by chance. */
const MIN_CHANGES = 3;

interface Answers {
  changes: number;
  /** Only those during which no change was under way. */
  reads: number;
}

/** A file outside the disk that has values of clients, or has grown since the first operation of a client. */
interface Suspect {
  readonly folder: string;
  readonly values: ReadonlySet<string>;
  /** Whether changes make it grow, and reads do not. A log of requests grows with both. */
  readonly growsWithChanges: boolean;
  readonly isSynced: boolean;
  /** What the later starts of its node have done with it. Undefined if there were none. */
  readonly later: "read" | "unread" | undefined;
}

/**
 * Finds out whether the servers of a run keep their data outside their disks, where no fault tests it. A path does not tell
 * data from a log, so this goes only by what the servers do. It has no effect on the run.
 */
export class OutsideWatch {
  /** Whether {@link summarize} has found data outside. */
  hasFoundData = false;
  /** The files of each start of each node, the latest last. */
  private readonly starts = new Map<string, OutsideRecord[]>();
  private readonly values = new TextSearch();
  private readonly answers: Answers = { changes: 0, reads: 0 };
  /** How many of those answers came after a file had grown. New files count under their folders. */
  private readonly growth = new Map<string, Answers>();
  /** The size of each file when the first operation after its node's start began. Later files are missing. */
  private readonly firstSizes = new Map<OutsideRecord, ReadonlyMap<WrittenFile, number>>();
  private changesBegun = 0;
  /** The numbers of the changes under way. One that a crash cuts off never ends, so each start of a node empties this. */
  private readonly pending = new Set<number>();

  addStart(node: string, files: OutsideRecord): void {
    this.pending.clear();
    this.starts.set(node, [...(this.starts.get(node) ?? []), files]);
  }

  /** Call this before a server gets the operation of a client, and the returned function when that has ended. */
  watchOperation(operation: ClientOperation): (isOk: boolean) => void {
    const isChange = !isReadOnly(operation);
    const hadChange = this.pending.size > 0;
    const changesBegun = isChange ? ++this.changesBegun : this.changesBegun;
    if (isChange) this.pending.add(changesBegun);
    const before = [...this.starts.values()].map((starts) => this.measure(starts.at(-1) as OutsideRecord));
    return (isOk) => {
      if (isChange) this.pending.delete(changesBegun);
      const overlapsChange = hadChange || this.changesBegun > changesBegun;
      if (!isOk || (!isChange && overlapsChange)) return;
      if (isChange) for (const value of listValues(operation)) this.values.add(headOf(value));
      this.countAnswer(isChange ? "changes" : "reads", new Set(before.flatMap(listGrown)));
    };
  }

  summarize(disks: DisksOfRun): OutsideData {
    const suspects = this.listSuspects();
    let found: ReadonlySet<string> | undefined;
    // Reading the disks takes long, and most runs need not.
    const findOnDisks = (): ReadonlySet<string> => (found ??= this.findValues(disks.readFiles()));
    const data = suspects.filter(({ values, growsWithChanges, later }) => {
      // Values that no disk shows may be compressed or encrypted there. A server that syncs its disk is believed to keep
      // them in that way, until it fetches one of them from outside.
      if (disks.hasSynced) return later === "read" && [...values].some((value) => !findOnDisks().has(value));
      // Values on a disk that is never synced may be only a log, beside encrypted data that grows outside.
      if (growsWithChanges && later === "read") return true;
      const signs = [values.size > 0, later === "read"];
      return signs.every(Boolean) || (signs.some(Boolean) && findOnDisks().size === 0);
    });
    const growing = suspects.filter(
      ({ growsWithChanges, later }) =>
        growsWithChanges && (later === "read" || !disks.hasSynced || findOnDisks().size === 0),
    );
    this.hasFoundData = data.length > 0;
    return {
      dataFolders: listFolders(data),
      growingFolders: listFolders(growing),
      isLostAtRestart: data.some(({ isSynced, later }) => isSynced && later === "unread"),
    };
  }

  private measure(files: OutsideRecord): Measurement {
    const sizes = new Map(files.listWritten().map((file) => [file, file.inode.size]));
    if (!this.firstSizes.has(files)) this.firstSizes.set(files, sizes);
    return { files, sizes };
  }

  private countAnswer(kind: keyof Answers, grown: ReadonlySet<string>): void {
    this.answers[kind]++;
    for (const path of grown) {
      const counts = this.growth.get(path) ?? { changes: 0, reads: 0 };
      this.growth.set(path, { ...counts, [kind]: counts[kind] + 1 });
    }
  }

  private listSuspects(): Suspect[] {
    return [...this.starts.values()].flatMap((starts) =>
      starts.flatMap((files, index) =>
        files.listWritten().flatMap((file) => this.examine(files, file, starts.slice(index + 1)) ?? []),
      ),
    );
  }

  private findValues(files: Iterable<Uint8Array>): Set<string> {
    const found = new Set<string>();
    for (const bytes of files) for (const { text } of this.values.findIn(bytes)) found.add(text);
    return found;
  }

  private examine(files: OutsideRecord, file: WrittenFile, laterStarts: readonly OutsideRecord[]): Suspect | undefined {
    const { inode, openedAs, isSynced } = file;
    const firstSizes = this.firstSizes.get(files);
    if (firstSizes === undefined || this.answers.changes === 0) return undefined;
    const values = this.findValues([readFileStart(files.volume, inode)]);
    const growsWithChanges = [openedAs, posix.dirname(openedAs)].some((each) => this.growsWithChanges(each));
    // A new file alone shows nothing, because a runtime may write a cache of its code at any time.
    const hasGrown = growsWithChanges || inode.size > (firstSizes.get(file) ?? Infinity);
    if (values.size === 0 && !hasGrown) return undefined;
    const path = findPath(file);
    const isRead = laterStarts.some(({ readPaths }) => readPaths.has(path));
    return {
      folder: posix.dirname(path),
      values,
      growsWithChanges,
      isSynced,
      later: laterStarts.length === 0 ? undefined : isRead ? "read" : "unread",
    };
  }

  /** A log that is written on a timer also grows during a few changes, and as often during reads. */
  private growsWithChanges(path: string): boolean {
    const { changes = 0, reads = 0 } = this.growth.get(path) ?? {};
    const share = changes / this.answers.changes;
    return changes >= MIN_CHANGES && share >= 1 / 2 && reads < (share / 2) * this.answers.reads;
  }
}

interface Measurement {
  readonly files: OutsideRecord;
  readonly sizes: ReadonlyMap<WrittenFile, number>;
}

/** Lists the files that have grown since a measurement, and the folders that have got new ones. */
function listGrown({ files, sizes }: Measurement): string[] {
  return files
    .listWritten()
    .filter((file) => file.inode.size > (sizes.get(file) ?? 0))
    .map((file) => (sizes.has(file) ? file.openedAs : posix.dirname(file.openedAs)));
}

/** Leaves out the folders that lie in another, because a store may have one for each key. */
function listFolders(suspects: readonly Suspect[]): string[] {
  const folders = [...new Set(suspects.map(({ folder }) => folder))];
  return folders.filter((folder) => !folders.some((other) => folder.startsWith(`${other}/`)));
}

/** Lists the values of an operation. Numbers and other short values are left out, because any file may have them. */
function listValues(part: unknown): string[] {
  if (typeof part === "string") return parsePaddedValue(part) === undefined ? [] : [part];
  return typeof part === "object" && part !== null ? Object.values(part).flatMap(listValues) : [];
}
