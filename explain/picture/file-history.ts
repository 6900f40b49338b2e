import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { Histories } from "../facts/history.ts";

/** The state of a file: created but never synced, synced at least once, or removed. */
export type FileState = "new" | "synced" | "gone";

export interface FileMoment {
  readonly path: string;
  readonly state: FileState;
  /** The index of the trace record at which the file entered this state. */
  readonly since: number;
}

/** The files of one disk over a run, derived from the events that the disk reports. */
export class FileHistory {
  private readonly files = new Histories<FileState>();
  private readonly directories = new Set<string>();

  take({ index, data }: TraceRecord): void {
    const { path, to } = data;
    if (isEvent(data, "disk-wiped", "host-wiped")) return this.wipe(index);
    if (isEvent(data, "disk-crashed", "disk-restored")) {
      return this.crash(index, namesIn(data.namesLost), namesIn(data.namesBack));
    }
    if (typeof path !== "string") return;
    if (isEvent(data, "file-created")) this.set(index, path, "new");
    if (isEvent(data, "file-synced", "range-synced") && this.files.has(path)) this.set(index, path, "synced");
    if (isEvent(data, "file-unlinked")) this.set(index, path, "gone");
    if (isEvent(data, "directory-created")) this.directories.add(path);
    if (typeof to !== "string") return;
    if (isEvent(data, "file-linked")) this.set(index, to, this.latest(path) ?? "new");
    if (isEvent(data, "files-exchanged")) this.exchange(index, path, to);
    if (!isEvent(data, "file-renamed")) return;
    if (this.directories.has(path)) this.moveAll(index, path, to);
    else this.move(index, path, to);
  }

  /** Returns the files that exist at `rank`, and those removed since the record `from`, by path. */
  at(rank: number, from: number): FileMoment[] {
    const found: FileMoment[] = [];
    for (const [path, history] of this.files) {
      const state = history.at(rank);
      if (state === undefined) continue;
      const since = history.since(rank);
      if (state !== "gone" || since >= from) found.push({ path, state, since });
    }
    return found.sort((one, other) => (one.path < other.path ? -1 : 1));
  }

  private latest(path: string): FileState | undefined {
    return this.files.get(path)?.values.at(-1);
  }

  private set(rank: number, path: string, state: FileState): void {
    if (this.latest(path) !== state) this.files.of(path).set(rank, state);
  }

  private move(rank: number, path: string, to: string): void {
    this.set(rank, to, this.latest(path) ?? "new");
    this.set(rank, path, "gone");
  }

  /** Exchanges two files, or two directories with everything in them. */
  private exchange(rank: number, one: string, other: string): void {
    const listMoves = (from: string, to: string) =>
      this.at(rank, Infinity)
        .filter(({ path }) => path === from || path.startsWith(`${from}/`))
        .map(({ path, state }) => ({ path, state, target: to + path.slice(from.length) }));
    const moves = [...listMoves(one, other), ...listMoves(other, one)];
    for (const { path } of moves) if (!moves.some(({ target }) => target === path)) this.set(rank, path, "gone");
    for (const { target, state } of moves) this.set(rank, target, state);
  }

  /** Moves a directory with everything in it. */
  private moveAll(rank: number, path: string, to: string): void {
    this.directories.add(to);
    for (const file of [...this.files.keys()]) {
      if (!file.startsWith(`${path}/`) || this.latest(file) === "gone") continue;
      this.move(rank, file, to + file.slice(path.length));
    }
  }

  /** Applies a power loss. Every file that survives it is durable. */
  private crash(rank: number, lost: readonly string[], back: readonly string[]): void {
    for (const path of lost) this.set(rank, path, "gone");
    for (const path of back) this.set(rank, path, "synced");
    for (const path of this.files.keys()) if (this.latest(path) === "new") this.set(rank, path, "synced");
  }

  private wipe(rank: number): void {
    for (const path of this.files.keys()) this.set(rank, path, "gone");
  }
}

/** Splits a list of paths in a trace. */
function namesIn(list: unknown): string[] {
  return typeof list === "string" ? list.split(" ").filter((path) => path !== "") : [];
}
