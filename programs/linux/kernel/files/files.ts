import { posix } from "node:path";
import { FIRST_TICKET, PREOPENED } from "../../../process/calls.ts";
import type { OpenFiles, Place, Stat } from "../../../process/open-files.ts";
import { fail, refuse } from "../../abi/errors.ts";
import { DEVICE, type FileStatus } from "../../abi/file-status.ts";
import { O } from "../../abi/flags.ts";
import { has, int } from "../../abi/words.ts";
import type { Description } from "../../descriptors/description.ts";
import { TreeFile } from "../../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel.ts";
import { tolerate, waitUninterruptibly, type Task } from "../task.ts";
import { toOpenArguments } from "./open-flags.ts";
import { isSystemPath, openSystemFile } from "./system-files.ts";

export const CURRENT_DIRECTORY = -100;

/**
 * The paths of a machine. Most lead into the tree of ../../../process/file-tree.ts, which has the disk, /tmp and the
 * adapter's files. The others are those of system-files.ts, and the names of Unix sockets.
 */
export class Files {
  /** The simulated disks store no permissions, so these are kept by path. They are not enforced. */
  readonly permissions: Map<string, number>;
  readonly opened = new Set<TreeFile>();
  private readonly kernel: LinuxKernel;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
    this.permissions = new Map(kernel.launch.permissions);
  }

  /** Calls a method of OpenFiles in the simulator. Other threads run in the meantime. */
  *call<Method extends keyof OpenFiles>(
    method: Method,
    ...args: Parameters<OpenFiles[Method]>
  ): Task<Awaited<ReturnType<OpenFiles[Method]>>> {
    const { guest, thread } = this.kernel;
    const ticket = FIRST_TICKET + thread.id;
    guest.orderFileCall(ticket, { kind: "file", method, args });
    yield* waitUninterruptibly(() => guest.isReady(ticket, true));
    return guest.takeResult(ticket) as Awaited<ReturnType<OpenFiles[Method]>>;
  }

  /** Reads a path that may be relative to an open directory. It keeps a final slash, which only a directory may have. */
  readPath(directory: number, at: number): string {
    const { kernel } = this;
    const name = kernel.memory.readText(at);
    if (name === "") fail("ENOENT");
    const isInCwd = name.startsWith("/") || int(directory) === CURRENT_DIRECTORY;
    const path = posix.resolve(
      isInCwd ? kernel.process.cwd : (kernel.process.descriptors.findAny(directory).path ?? fail("ENOTDIR")),
      name,
    );
    return name.endsWith("/") ? posix.join(path, "/") : path;
  }

  isOnDisk(path: string): boolean {
    return !this.isSystem(path) && `${path}/`.startsWith(posix.join(this.kernel.launch.mountPoint, "/"));
  }

  /** Returns the place of a path that is about to be changed. */
  placeOf(path: string): Place {
    if (this.isSystem(path)) fail("EROFS");
    return { fd: PREOPENED.ROOT, path: path.slice(1) || "." };
  }

  *open(path: string, given: number, permissions = 0o666): Task<Description> {
    const flags = has(given, O.PATH) ? given & (O.PATH | O.DIRECTORY | O.NOFOLLOW) : given;
    if (has(flags, O.TMPFILE)) refuse("EOPNOTSUPP", "O_TMPFILE");
    if (this.kernel.unixSockets.has(path)) fail("ENXIO");
    // The adapter's files come first, so that it can give a node its own /etc/hosts.
    const inTree = this.isSystem(path)
      ? undefined
      : yield* tolerate("ENOENT", this.openInTree(path, flags, permissions));
    return inTree ?? openSystemFile(this.kernel, path, flags) ?? fail("ENOENT");
  }

  *stat(path: string): Task<FileStatus> {
    if (this.kernel.unixSockets.has(path)) return { type: "socket", permissions: this.permissions.get(path) ?? 0o755 };
    const stat = this.isSystem(path) ? undefined : yield* tolerate("ENOENT", this.call("stat", this.placeOf(path)));
    if (stat !== undefined) return this.describe(path, stat);
    return yield* (openSystemFile(this.kernel, path, O.PATH) ?? fail("ENOENT")).stat();
  }

  describe(path: string, { type, ...fields }: Stat): FileStatus {
    const isDirectory = type === "directory";
    const permissions = this.permissions.get(posix.resolve(path)) ?? (isDirectory ? 0o755 : 0o644);
    return { ...fields, type: isDirectory ? "directory" : "file", device: DEVICE.tree, permissions };
  }

  setPermissions(path: string, mode: number): void {
    this.permissions.set(posix.resolve(path), mode & 0o7777);
    this.keepPermissions(path, mode);
  }

  /** Call this before a call that may create the path, because the node may crash between its effect and its return. */
  preparePermissions(path: string, mode: number): void {
    if (!this.permissions.has(posix.resolve(path))) this.keepPermissions(path, mode);
  }

  *rename(source: string, destination: string): Task {
    const { permissions, opened, kernel } = this;
    const [from, to] = [posix.resolve(source), posix.resolve(destination)];
    const move = (path: string): string => (`${path}/`.startsWith(`${from}/`) ? to + path.slice(from.length) : path);
    for (const [path, mode] of permissions) if (move(path) !== path) this.preparePermissions(move(path), mode);
    yield* this.call("rename", this.placeOf(source), this.placeOf(destination));
    for (const file of opened) file.path = move(file.path);
    for (const process of kernel.processes.all) process.cwd = move(process.cwd);
    for (const [path, mode] of [...permissions].filter(([each]) => move(each) !== each)) {
      permissions.delete(path);
      this.setPermissions(move(path), mode);
    }
  }

  /** Passes permissions on to the next start. They are never withdrawn, because a power loss may undo a removal. */
  private keepPermissions(path: string, mode: number): void {
    if (this.isOnDisk(path))
      this.kernel.guest.orders.push({ kind: "permissions", path: posix.resolve(path), mode: mode & 0o7777 });
  }

  private isSystem(path: string): boolean {
    return isSystemPath(this.kernel, path);
  }

  private *openInTree(path: string, flags: number, permissions: number): Task<TreeFile> {
    const { kernel } = this;
    if (has(flags, O.DIRECTORY) && has(flags, O.ACCMODE))
      fail((yield* this.stat(path)).type === "directory" ? "EISDIR" : "ENOTDIR");
    const mode = permissions & ~kernel.process.umask;
    if (has(flags, O.CREAT)) this.preparePermissions(path, mode);
    const handle = yield* this.call("open", this.placeOf(path), ...toOpenArguments(flags));
    if (has(flags, O.CREAT) && (has(flags, O.EXCL) || !this.permissions.has(path))) this.setPermissions(path, mode);
    return new TreeFile(kernel, handle, posix.resolve(path), flags);
  }
}
