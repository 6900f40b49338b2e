import type { Kernel } from "../../kernel.ts";
import { traceDisk, type DiskEvent } from "../disk-events.ts";
import { canInject, INJECTED_ERRORS, ONLY_EIO, type DiskFault, type InjectedError } from "../disk-fault.ts";
import type { ActiveFault } from "../fault-rules.ts";
import { Errno } from "../errno.ts";
import { FaultEffects, affects } from "../fault-effects.ts";
import type { AnyInode, DirectoryInode, FileInode } from "../inode.ts";
import { pathOfEntry } from "../path-of.ts";
import type { Attributes, Operation, Reply } from "./shared-protocol.ts";
import type { Slab } from "../slab.ts";
import type { Volume } from "../volume.ts";

/** The operations that may need room. Any operation of NFS can fail with EIO. */
const OPERATION_ERRORS: Partial<Record<Operation["kind"], readonly InjectedError[]>> = {
  create: INJECTED_ERRORS.open,
  mkdir: INJECTED_ERRORS.mkdir,
  rename: INJECTED_ERRORS.rename,
  link: INJECTED_ERRORS.link,
  write: INJECTED_ERRORS.pwrite,
  commit: INJECTED_ERRORS.fsync,
};

/**
 * An operation on names or on a file's content. {@link SharedServer} handles the others: locks, leases, reservations
 * and commits.
 */
export type VolumeOperation = Exclude<
  Operation,
  { kind: "lock" | "unlock" | "renew" | "reserve" | "reservation" | "commit" }
>;

type NameOperation = Extract<VolumeOperation, { kind: "create" | "mkdir" | "remove" | "rmdir" | "rename" | "link" }>;

/**
 * Executes requests on the volume of a shared disk's server. This class traces each change when it happens, so a
 * retransmitted request that changes nothing is not traced again.
 */
export class ServerOperations {
  private readonly kernel: Kernel;
  private readonly volume: Volume;
  private readonly host: string;
  private readonly syncs: boolean;
  private readonly effects: FaultEffects;

  /** @param syncs whether changes of names and sizes, and commits, are made durable before the reply */
  constructor(kernel: Kernel, volume: Volume, host: string, syncs: boolean) {
    this.kernel = kernel;
    this.volume = volume;
    this.host = host;
    this.syncs = syncs;
    this.effects = new FaultEffects(volume, (event) => {
      this.report(event);
    });
  }

  /**
   * Executes an operation.
   *
   * @param path the path by which the caller knows the file
   * @param injection a fault that hits the operation without making it fail
   * @throws Errno
   */
  execute(operation: VolumeOperation, path: string, injection: ActiveFault | undefined): Partial<Reply> {
    const { kernel, volume } = this;
    switch (operation.kind) {
      case "getattr": {
        const inode = this.inode(operation.inode);
        kernel.link(inode.changedBy);
        return { attributes: attributesOf(inode) };
      }
      case "lookup":
        return this.lookup(operation.directory, operation.name);
      case "readdir": {
        const directory = this.directory(operation.directory);
        kernel.link(directory.changedBy);
        return { names: [...directory.entries.keys()].sort(), directory: attributesOf(directory) };
      }
      case "read": {
        const file = this.file(operation.inode);
        const { position } = operation;
        const asked = Math.max(0, Math.min(operation.length, file.size - position));
        const bytes = new Uint8Array(this.effects.moved(injection, path, { kind: "read", position, count: asked }));
        this.effects.rot(injection, file, path, position, bytes.length);
        volume.read(file, bytes, 0, bytes.length, position);
        this.effects.noticeDamage(file, path, bytes, 0, bytes.length, position);
        kernel.link(file.changedBy);
        return { bytes, attributes: attributesOf(file) };
      }
      case "write": {
        const file = this.file(operation.inode);
        const before = file.change;
        const slab = volume.slabs.copy(operation.bytes, 0, operation.bytes.length);
        const { start } = volume.slabs;
        const asked = { kind: "write", position: operation.position, count: operation.bytes.length } as const;
        const length = this.effects.moved(injection, path, asked);
        const fate = this.effects.fateOf(injection, file, path);
        const count = this.keepingCopy(slab, () =>
          volume.write(file, slab, start, length, operation.position, false, fate),
        );
        kernel.fingerprint.mixBytes(operation.bytes);
        if (kernel.observer !== undefined && fate === undefined) {
          const bytes = operation.bytes.subarray(0, count);
          const write = { path, position: operation.position, bytes, change: file.unsynced.end };
          kernel.observer.noteWrite(file, write);
        }
        return { count, before, attributes: attributesOf(file) };
      }
      case "truncate": {
        const file = this.file(operation.inode);
        const { change: before, size } = file;
        const { length } = operation;
        volume.truncate(file, length);
        if (this.syncs) volume.syncFile(file, file.unsynced.end, volume.order);
        if (size !== length) this.report({ kind: "file-truncated", path, length });
        return { before, attributes: attributesOf(file) };
      }
      case "set-times": {
        const file = this.file(operation.inode);
        file.createVerifier = undefined;
        return { attributes: attributesOf(file) };
      }
      case "statfs":
        return { statfs: volume.statfs() };
      default:
        return this.changeNames(operation, path);
    }
  }

  /**
   * Makes durable what was unsynced in a file when the commit request arrived.
   *
   * @param position end of the file's log at that time
   * @param injection see {@link execute}
   * @throws Errno
   */
  commit(number: number, position: number, path: string, injection: ActiveFault | undefined): Partial<Reply> {
    const file = this.file(number);
    const { base } = file.unsynced;
    if (this.syncs && !this.effects.sync(injection, file, path, position)) {
      this.volume.syncFile(file, position, this.volume.order);
      if (base < position) {
        this.report({ kind: "file-synced", path, inode: file.number, size: file.unsynced.durableSize });
        this.kernel.observer?.noteSync(file, base, position);
      }
    }
    return { attributes: attributesOf(file) };
  }

  /** Whether a fault would have any effect on an operation. @param position see {@link commit} */
  isAffectedBy(fault: DiskFault, operation: Operation, position: number): boolean {
    if (fault.kind === "device-lost") return true;
    if (fault.kind === "error") return canInject(fault, OPERATION_ERRORS[operation.kind] ?? ONLY_EIO);
    const inode = "inode" in operation ? this.volume.inodes.get(operation.inode) : undefined;
    if (operation.kind === "commit") {
      const unsynced = inode?.type === "file" && inode.unsynced.base < position;
      return affects(fault, { kind: "sync", unsynced });
    }
    if (inode?.type !== "file" || (operation.kind !== "read" && operation.kind !== "write")) return false;
    const count =
      operation.kind === "write"
        ? operation.bytes.length
        : Math.max(0, Math.min(operation.length, inode.size - operation.position));
    return affects(fault, { kind: operation.kind, file: inode, position: operation.position, count });
  }

  /** @throws Errno ESTALE for an inode without a name, since the server keeps no files open for clients */
  inode(number: number): AnyInode {
    const inode = this.volume.inodes.get(number);
    if (inode === undefined || inode.links === 0) {
      throw new Errno("ESTALE", inode?.changedBy ?? this.volume.removedBy.get(number));
    }
    return inode;
  }

  /** @throws Errno ESTALE, EISDIR */
  file(number: number): FileInode {
    const inode = this.inode(number);
    if (inode.type !== "file") throw new Errno("EISDIR");
    return inode;
  }

  /** @throws Errno ESTALE, ENOTDIR */
  private directory(number: number): DirectoryInode {
    const inode = this.inode(number);
    if (inode.type !== "directory") throw new Errno("ENOTDIR");
    return inode;
  }

  private lookup(number: number, name: string): Partial<Reply> {
    const { kernel, volume } = this;
    const directory = this.directory(number);
    try {
      const inode = volume.lookup(directory, name);
      kernel.link(directory.entries.get(name)?.event ?? 0);
      return { attributes: attributesOf(inode), directory: attributesOf(directory) };
    } catch (thrown) {
      if (!(thrown instanceof Errno) || thrown.code !== "ENOENT") throw thrown;
      // A missing name is a normal reply. The directory's attributes let the client cache that the name does not exist.
      kernel.link(thrown.cause);
      return { directory: attributesOf(directory) };
    }
  }

  private changeNames(operation: NameOperation, given: string): Partial<Reply> {
    const { volume } = this;
    const directory = this.directory(operation.directory);
    const { change: directoryBefore } = directory;
    const path = this.kernel.tracing ? pathOfEntry(directory, operation.name) : "";
    let attributes: Attributes | undefined;
    let more: Partial<Reply> = {};
    switch (operation.kind) {
      case "create":
        attributes = attributesOf(this.create(directory, operation, path));
        break;
      case "mkdir":
        attributes = attributesOf(volume.mkdir(directory, operation.name, operation.mode));
        this.report({ kind: "directory-created", path });
        break;
      case "remove":
        volume.unlink(directory, operation.name);
        this.report({ kind: "file-unlinked", path });
        break;
      case "rmdir":
        volume.rmdir(directory, operation.name);
        this.report({ kind: "directory-removed", path });
        break;
      case "link": {
        const inode = this.inode(operation.inode);
        volume.link(inode, directory, operation.name);
        this.report({ kind: "file-linked", path: given, to: path });
        attributes = attributesOf(inode);
        break;
      }
      case "rename": {
        const toDirectory = this.directory(operation.toDirectory);
        const { change: toDirectoryBefore } = toDirectory;
        const { order } = volume;
        volume.rename(directory, operation.name, toDirectory, operation.toName);
        // If both names belong to the same file, a rename does nothing.
        if (this.kernel.tracing && volume.order !== order) {
          this.report({ kind: "file-renamed", path, to: pathOfEntry(toDirectory, operation.toName) });
        }
        if (this.syncs) volume.syncDirectory(toDirectory, volume.order);
        more = { toDirectory: attributesOf(toDirectory), toDirectoryBefore };
        break;
      }
    }
    if (this.syncs) volume.syncDirectory(directory, volume.order);
    return {
      directory: attributesOf(directory),
      directoryBefore,
      ...(attributes === undefined ? {} : { attributes }),
      ...more,
    };
  }

  /** Finds or creates a file. @throws Errno EEXIST for an exclusive create, unless the same request created the file */
  private create(directory: DirectoryInode, operation: Operation & { kind: "create" }, path: string): AnyInode {
    const { name, verifier, fields } = operation;
    const entry = directory.entries.get(name);
    if (entry === undefined) {
      const file = this.volume.create(directory, name, fields);
      file.createVerifier = verifier;
      this.report({ kind: "file-created", path });
      return file;
    }
    this.kernel.link(entry.event);
    const { inode } = entry;
    const again = inode.type === "file" && inode.createVerifier === verifier;
    if (verifier !== undefined && !again) throw new Errno("EEXIST", entry.event);
    return inode;
  }

  private keepingCopy<T>(slab: Slab, write: () => T): T {
    try {
      return write();
    } catch (thrown) {
      this.volume.slabs.release(slab);
      throw thrown;
    }
  }

  private report(event: DiskEvent): void {
    if (this.kernel.tracing) traceDisk(this.kernel, this.host, event);
  }
}

export function attributesOf(inode: AnyInode): Attributes {
  const size = inode.type === "file" ? inode.size : 0;
  const { number, type, links, modified, change } = inode;
  return { inode: number, type, size, links, modified, change };
}
