import type { RandomStream } from "../../../host/random.ts";
import type { Duration } from "../../../host/time.ts";
import type { Kernel } from "../../kernel.ts";
import type { NewFile } from "../inode.ts";
import type { Volume } from "../volume.ts";
import { ClientData } from "./client-data.ts";
import { ClientLocks } from "./client-locks.ts";
import type { DeviceQueue } from "../device-queue.ts";
import { traceDisk } from "../disk-events.ts";
import { Errno } from "../errno.ts";
import type { CachedInode, MountCache } from "./mount-cache.ts";
import type { Caller, RemoteCalls } from "./remote-calls.ts";
import type { Operation, Reply } from "./shared-protocol.ts";
import { Watchers } from "../watchers.ts";
import type { WriteBackOptions } from "../write-back.ts";

export interface ClientOptions {
  /** Largest read or write in one request, in bytes. */
  readonly transferBytes: number;
  /** Unsent bytes of a file at which the client starts sending them. */
  readonly dirtyBytes: number;
  /** The time from the first unsent write until it is sent. */
  readonly flushAfter: WriteBackOptions | "never";
  /** Whether every write is sent and committed before it returns. */
  readonly sync: boolean;
  /** Whether opening a file asks the server for its attributes, and closing it sends unsent writes. */
  readonly closeToOpen: boolean;
  /** Which lookup results are cached. */
  readonly lookupCache: "all" | "positive" | "none";
  readonly leaseTime: Duration | undefined;
}

export interface ClientParts {
  readonly kernel: Kernel;
  readonly host: string;
  readonly boot: number;
  readonly calls: RemoteCalls;
  readonly cache: MountCache;
  /** Access times of the machine's own memory. */
  readonly queue: DeviceQueue;
  readonly random: RandomStream;
  /** The server's state, by which the trace can say which cached answers were stale. */
  readonly volume: Volume;
  readonly onCall: ((host: string, call: Caller["call"], edge: "begins" | "ends", path: string) => void) | undefined;
}

/**
 * The shared disk's client in one machine's operating system, with its caches and write-back. It outlives the processes
 * that use it and is lost when the machine loses power.
 */
export class SharedClient {
  readonly parts: ClientParts;
  readonly options: ClientOptions;
  readonly watchers: Watchers<number>;
  readonly data: ClientData;
  readonly locks: ClientLocks;
  /** Whether the machine has lost power. */
  dead = false;
  private sillyNames = 0;
  private exclusiveCreates = 0;

  constructor(parts: ClientParts, options: ClientOptions) {
    this.parts = parts;
    this.options = options;
    this.watchers = new Watchers(parts.kernel);
    this.data = new ClientData(this);
    this.locks = new ClientLocks(this);
  }

  get cache(): MountCache {
    return this.parts.cache;
  }

  /** Handles a power loss of the machine: unsent writes are lost. */
  end(): void {
    this.dead = true;
    this.parts.calls.end();
    this.locks.end();
  }

  /** Sends an operation to the server and caches the attributes in its reply. @throws Errno with the reply's code */
  async ask(operation: Operation, caller: Caller): Promise<Reply> {
    const reply = await this.parts.calls.ask(operation, caller);
    if (reply.code === "ESTALE" && "inode" in operation) this.forget(operation.inode);
    if (reply.code === "ESTALE" && "directory" in operation) this.forget(operation.directory);
    if (reply.code !== undefined) throw new Errno(reply.code);
    const { attributes, directory, toDirectory } = reply;
    if (attributes !== undefined) this.cache.confirm(attributes, reply.before);
    if (directory !== undefined) this.cache.confirm(directory, reply.directoryBefore);
    if (toDirectory !== undefined) this.cache.confirm(toDirectory, reply.toDirectoryBefore);
    return reply;
  }

  // Attributes and names

  /** Returns cached attributes, or asks the server if they have expired. @throws Errno ESTALE */
  async attributes(inode: number, caller: Caller): Promise<CachedInode> {
    const cached = this.cache.get(inode);
    if (!this.cache.isFresh(cached)) {
      await this.ask({ kind: "getattr", inode }, caller);
      return this.cache.get(inode);
    }
    this.parts.kernel.link(cached.confirmedBy);
    if (this.isStale(cached)) this.trace({ kind: "stale-attributes", path: caller.path, age: this.age(cached) });
    return cached;
  }

  /** Returns the inode of a name in a directory. @throws Errno ENOENT, ENOTDIR, ESTALE */
  async lookup(directory: number, name: string, caller: Caller): Promise<CachedInode> {
    const within = await this.attributes(directory, caller);
    if (within.attributes?.type !== "directory") throw new Errno("ENOTDIR");
    const known = within.names.get(name);
    if (known !== undefined) {
      this.traceStaleLookup(within, name, known, caller);
      if (known === 0) throw new Errno("ENOENT", within.confirmedBy);
      return this.cache.get(known);
    }
    const { attributes } = await this.ask({ kind: "lookup", directory, name }, caller);
    this.rememberName(directory, name, attributes?.inode ?? 0);
    if (attributes === undefined) throw new Errno("ENOENT");
    return this.cache.get(attributes.inode);
  }

  /** Finds or creates a file. @throws Errno EEXIST if `exclusive` and the file exists */
  async create(
    directory: number,
    name: string,
    exclusive: boolean,
    caller: Caller,
    fields?: NewFile,
  ): Promise<CachedInode> {
    const { host, boot } = this.parts;
    const verifier = exclusive ? `${host}#${boot}/${++this.exclusiveCreates}` : undefined;
    const { attributes } = await this.ask(
      { kind: "create", directory, name, verifier, ...(fields && { fields }) },
      caller,
    );
    const inode = attributes?.inode ?? 0;
    // The server stores the verifier in the file's times, so set them afterwards (`nfs3_proc_create` in Linux).
    if (exclusive) await this.ask({ kind: "set-times", inode }, caller);
    return this.cache.get(inode);
  }

  rememberName(directory: number, name: string, inode: number): void {
    const { lookupCache } = this.options;
    if (lookupCache === "none" || (inode === 0 && lookupCache === "positive")) return;
    this.cache.get(directory).names.set(name, inode);
  }

  forgetName(directory: number, name: string): void {
    this.cache.get(directory).names.delete(name);
  }

  async names(directory: number, caller: Caller): Promise<readonly string[]> {
    const cached = await this.attributes(directory, caller);
    if (cached.attributes?.type !== "directory") throw new Errno("ENOTDIR");
    if (cached.listing !== undefined) {
      if (this.isStale(cached)) this.trace({ kind: "stale-listing", path: caller.path, age: this.age(cached) });
      return cached.listing;
    }
    const { names = [] } = await this.ask({ kind: "readdir", directory }, caller);
    this.cache.get(directory).listing = names;
    return names;
  }

  /**
   * Renames a file to a hidden unique name instead of removing or replacing it, so that handles open on this machine
   * keep working.
   */
  async renameSilly(directory: number, name: string, cached: CachedInode, caller: Caller): Promise<void> {
    const inode = cached.inode.toString(16).padStart(16, "0");
    const silly = `.nfs${inode}${(++this.sillyNames).toString(16).padStart(8, "0")}`;
    await this.ask({ kind: "rename", directory, name, toDirectory: directory, toName: silly }, caller);
    this.forgetName(directory, name);
    cached.silly = { directory, name: silly };
  }

  private forget(inode: number): void {
    const cached = this.cache.get(inode);
    this.cache.expire(cached);
    cached.names.clear();
  }

  /** Whether cached attributes differ from the server's. Always false when not tracing. */
  isStale(cached: CachedInode): boolean {
    const { kernel, volume } = this.parts;
    return kernel.tracing && volume.inodes.get(cached.inode)?.change !== cached.attributes?.change;
  }

  private traceStaleLookup(within: CachedInode, name: string, known: number, caller: Caller): void {
    const { kernel, volume } = this.parts;
    kernel.link(within.confirmedBy);
    if (!kernel.tracing) return;
    const directory = volume.inodes.get(within.inode);
    const present = directory?.type === "directory" ? volume.find(directory, name) : undefined;
    if ((present?.number ?? 0) === known) return;
    this.trace({ kind: "stale-lookup", path: caller.path, found: known !== 0, age: this.age(within) });
  }

  /** Time since the server last confirmed the attributes. */
  age(cached: CachedInode): Duration {
    return this.parts.kernel.now - cached.confirmedAt;
  }

  trace(event: Parameters<typeof traceDisk>[2]): void {
    if (this.parts.kernel.tracing) traceDisk(this.parts.kernel, this.parts.host, event);
  }
}
