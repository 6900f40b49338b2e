import type { Stats } from "node:fs";
import { Errno } from "../../../sim/fs/errno.ts";
import type { AnyInode } from "../../../sim/fs/inode.ts";
import { checkName } from "../../../sim/fs/path.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import { inodeAt, isDots, isWithin, targetOf, type ResolvedPath } from "../../files/resolve-path.ts";
import { Access, attributesOf, masked, permits, setAttributes } from "./attributes.ts";
import { Descriptors } from "./descriptors.ts";
import { ROOT } from "./root.ts";
import { statsOf } from "./stats.ts";
import { stamp, SystemCalls } from "./system-calls.ts";
import { isSimulatedError, systemCall } from "./system-error.ts";

/** A file or folder: its path, or its number if it is open. */
export type Target = string | number;

const withLinks = new WeakSet<object>();

/** The simulated disk of the library under test. Each method is one system call, takes absolute paths, and fails as on Linux. */
export class SimulatedDisk extends SystemCalls {
  readonly files: Descriptors = new Descriptors(this);
  /**
   * How many other calls may run during an asynchronous call. Later calls thus overtake a sync that is not awaited, and
   * the sync of a directory overtakes such a rename.
   */
  readonly turns: { readonly sync: number; readonly rename: number } = { sync: 12, rename: 3 };

  /** Whether a symbolic link has ever been made on its volume. */
  get hasLinks(): boolean {
    return withLinks.has(this.volume);
  }

  // Queries

  /** @param syscall "lstat" does not follow a symbolic link at the end of the path */
  stat(target: Target, syscall: string, bigint = false): Stats {
    return this.on(target, syscall, ({ inode, path }) => statsOf(inode, this.deviceOf(path), bigint));
  }

  /** Like {@link stat}, but returns undefined if the path leads nowhere. */
  find(path: string, syscall: "stat" | "lstat" = "stat"): Stats | undefined {
    try {
      return this.stat(path, syscall);
    } catch (error) {
      // A process that has ended must not go on as if its files were missing.
      if (!isSimulatedError(error)) throw error;
      return undefined;
    }
  }

  access(target: string, access: number): void {
    this.on(target, "access", ({ inode }) => {
      if (!permits(inode, access)) throw new Errno("EACCES");
    });
  }

  statfs(target: string): ReturnType<Volume["statfs"]> {
    return this.on(target, "statfs", ({ inode }) => this.volumeOf(inode).statfs());
  }

  realpath(target: string): string {
    return this.on(target, "realpath", ({ path }) => path);
  }

  readlink(target: string): string {
    return this.on(target, "readlink", ({ inode }) => {
      const leadsTo = targetOf(inode);
      if (leadsTo === undefined) throw new Errno("EINVAL");
      return leadsTo;
    });
  }

  /** Lists a folder, sorted by name as libuv does. */
  list(target: string, syscall = "scandir"): (readonly [name: string, inode: AnyInode])[] {
    return this.on(target, syscall, ({ inode, path }) => {
      if (inode.type === "file") throw new Errno("ENOTDIR");
      if (!permits(inode, Access.READ)) throw new Errno("EACCES");
      return this.perform({ kind: "list", path }, () =>
        [...inode.entries].map(([name, entry]) => [name, entry.inode] as const).sort(([a], [b]) => (a < b ? -1 : 1)),
      );
    });
  }

  // Attributes

  chmod(target: Target, syscall: string, wanted: number): void {
    this.on(target, syscall, ({ inode, path }) => {
      const before = inode.mode;
      const { unsyncedModes } = attributesOf(inode);
      const mode = wanted & 0o7777;
      if (mode === before) return;
      this.perform({ kind: "chmod", path, mode }, () => {
        const change = { before, order: this.volumeOf(inode).order };
        inode.mode = mode;
        setAttributes(inode, { changed: Date.now(), unsyncedModes: [...unsyncedModes, change] });
      });
    });
  }

  /** -1 leaves the user or the group as it is. */
  chown(target: Target, syscall: string, uid: number, gid: number): void {
    this.on(target, syscall, ({ inode }) => {
      setAttributes(inode, { ...(uid === -1 ? {} : { uid }), ...(gid === -1 ? {} : { gid }) });
    });
  }

  /** Times are milliseconds since the Unix epoch. */
  utimes(target: Target, syscall: string, accessed: number, modified: number): void {
    this.on(target, syscall, ({ inode }) => {
      setAttributes(inode, { changed: Date.now() });
      inode.modified = modified * 1_000;
      inode.accessed = accessed * 1_000;
    });
  }

  // Names

  rename(from: string, to: string): void {
    systemCall("rename", [from, to], () => {
      const source = this.resolve(from, false);
      const target = this.resolve(to, false);
      if (this.deviceOf(source.path) !== this.deviceOf(target.path)) throw new Errno("EXDEV");
      if (isDots(source.name) || isDots(target.name)) throw new Errno("EBUSY");
      if (source.inode !== undefined) checkName(target.name);
      const inode = inodeAt(source);
      if (target.wantsFolder && inode.type === "file") throw new Errno("ENOTDIR");
      if (inode === target.inode) return;
      this.mayChange(source, target);
      this.perform({ kind: "rename", path: source.path, to: target.path }, () => {
        this.volumeOf(inode).rename(source.directory, source.name, target.directory, target.name);
        stamp(source.directory, target.directory);
      });
    });
  }

  link(existing: string, created: string): void {
    systemCall("link", [existing, created], () => {
      const source = this.resolve(existing, existing.endsWith("/"));
      const inode = inodeAt(source);
      const target = this.newPlace(created, false);
      if (this.deviceOf(source.path) !== this.deviceOf(target.path)) throw new Errno("EXDEV");
      if (inode.type === "directory") throw new Errno("EPERM");
      this.perform({ kind: "link", path: source.path, to: target.path }, () => {
        this.volumeOf(inode).link(inode, target.directory, target.name);
        stamp(target.directory);
      });
    });
  }

  /** @param leadsTo the content of the link, which need not be the path of a file */
  symlink(leadsTo: string, created: string): void {
    systemCall("symlink", [leadsTo, created], () => {
      if (leadsTo === "") throw new Errno("ENOENT");
      const { directory, name, path } = this.newPlace(created, false);
      this.perform({ kind: "symlink", path: leadsTo, to: path }, () => {
        const link = this.volumeOf(directory).create(directory, name, { mode: 0o777, target: leadsTo });
        withLinks.add(this.volume);
        stamp(link, directory);
      });
    });
  }

  unlink(removed: string): void {
    systemCall("unlink", [removed], () => {
      const place = this.resolve(removed, false);
      const { type } = inodeAt(place);
      this.mayChange(place);
      if (type === "directory") throw new Errno("EISDIR");
      this.perform({ kind: "unlink", path: place.path }, () => {
        this.volumeOf(place.directory).unlink(place.directory, place.name);
        stamp(place.directory);
      });
    });
  }

  mkdir(created: string, mode = 0o777, syscall = "mkdir"): void {
    systemCall(syscall, [created], () => {
      const { directory, name, path } = this.newPlace(created, true);
      this.perform({ kind: "mkdir", path }, () => {
        const folder = this.volumeOf(directory).mkdir(directory, name, masked(mode));
        stamp(folder, directory);
      });
    });
  }

  rmdir(removed: string): void {
    systemCall("rmdir", [removed], () => {
      const place = this.resolve(removed, false);
      if (isDots(place.name)) throw new Errno(place.name === "." ? "EINVAL" : "ENOTEMPTY");
      const inode = inodeAt(place);
      this.mayChange(place);
      if (inode.type === "file") throw new Errno("ENOTDIR");
      if (inode.entries.size > 0) throw new Errno("ENOTEMPTY");
      this.perform({ kind: "rmdir", path: place.path }, () => {
        this.volumeOf(place.directory).rmdir(place.directory, place.name);
        stamp(place.directory);
      });
    });
  }

  /** The temporary folder is a file system of its own, as on many machines. */
  protected deviceOf(path: string): number {
    return isWithin(path, ROOT) ? 1 : 2;
  }

  /**
   * Resolves an existing path or descriptor, and runs `action` on it. Calls such as lstat, lchown and readlink do not
   * follow a symbolic link at the end of the path.
   */
  protected on<T>(target: Target, syscall: string, action: (found: { inode: AnyInode; path: string }) => T): T {
    if (typeof target === "number") return systemCall(syscall, [], () => action(this.files.get(target, syscall)));
    return systemCall(syscall, [target], () => {
      const follow = target.endsWith("/") || !(syscall.startsWith("l") || syscall === "readlink");
      const place = this.resolve(target, follow);
      return action({ inode: inodeAt(place), path: place.path });
    });
  }

  /** Returns the place for a name that must not exist yet. */
  private newPlace(path: string, isFolder: boolean): ResolvedPath {
    const place = this.resolve(path, false);
    checkName(place.name);
    if (place.inode !== undefined) throw new Errno("EEXIST");
    if (place.wantsFolder && !isFolder) throw new Errno("ENOENT");
    this.mayChange(place);
    return place;
  }

  private mayChange(...places: readonly ResolvedPath[]): void {
    if (!places.every(({ directory }) => permits(directory, Access.WRITE))) throw new Errno("EACCES");
  }
}
