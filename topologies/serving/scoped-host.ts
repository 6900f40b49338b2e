import type { FileHandle, FileLock, FileStat, FileSystem, FileSystemStat, Watcher } from "../../host/file-system.ts";
import type { Host, Recorder, Statement, Task } from "../../host/host.ts";
import type {
  Connection,
  DatagramSocket,
  Endpoint,
  Listener,
  Network,
  RequestHandler,
  RequestOptions,
  Service,
} from "../../host/network.ts";
import type { RandomStream } from "../../host/random.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { joinPath } from "../../engine/index.ts";
import { ForwardingHost } from "./forwarding-host.ts";

/** The number of ports in one scope. The next scope's ports follow. */
const PORTS = 8;

/** Says which group, or which part of a design, an event comes from. */
export type ScopeLabel = Readonly<{ group?: number; part?: string }>;

/** Separates one program on a machine from the others that share it. */
export interface Scope {
  /** The program's directory, directly below the root of each mount. It must exist. */
  readonly directory: string;
  /** Selects the program's ports. Number 0 uses them unchanged. */
  readonly number: number;
  /** Fields added to each of the program's trace events. */
  readonly label: ScopeLabel;
}

/**
 * A host for one of several programs on the same machine. Each program has a directory, ports and random streams of its
 * own; clock, processors, disk and network are shared. This lets the code of a Raft node run unchanged as one of many
 * on a machine.
 */
export class ScopedHost extends ForwardingHost {
  private readonly scope: Scope;
  private readonly network: Network;

  constructor(host: Host, scope: Scope) {
    super(host);
    this.scope = scope;
    this.network = new ScopedNetwork(host.net, scope.number * PORTS);
  }

  override get net(): Network {
    return this.network;
  }

  override get recorder(): Recorder | undefined {
    const { recorder } = this.host;
    if (recorder === undefined) return undefined;
    const { label, directory } = this.scope;
    return {
      trace: (event, content) => recorder.trace({ ...event, ...label }, content),
      decided: (decision, outcome, reasons) => recorder.decided(decision, outcome, { ...reasons, ...label }),
      stored: (event, key, value) => recorder.stored({ ...event, ...label }, key, value),
      show: (exhibit) => recorder.show({ ...exhibit, ...label, directory: `/${directory}${exhibit.directory}` }),
    };
  }

  override random(purpose: string): RandomStream {
    return this.host.random(`${this.scope.directory}/${purpose}`);
  }

  override fs(mount: string): FileSystem {
    return new ScopedFileSystem(this.host.fs(mount), `/${this.scope.directory}`);
  }

  override spawn(name: string, run: () => Promise<void>): Task {
    return this.host.spawn(`${this.scope.directory}: ${name}`, run);
  }

  override witness(statement: Statement, root = "", group?: number): void {
    const { directory, label } = this.scope;
    this.host.witness?.(statement, `/${directory}${root}`, label.group ?? group);
  }

  override trace(event: TraceEvent): void {
    this.host.trace({ ...event, ...this.scope.label });
  }
}

/** Presents one directory of a mount as a whole file system. */
class ScopedFileSystem implements FileSystem {
  private readonly fs: FileSystem;
  private readonly root: string;

  constructor(fs: FileSystem, root: string) {
    this.fs = fs;
    this.root = root;
  }

  open(path: string, flags: number): Promise<FileHandle> {
    return this.fs.open(this.at(path), flags);
  }

  rename(from: string, to: string): Promise<void> {
    return this.fs.rename(this.at(from), this.at(to));
  }

  link(existing: string, created: string): Promise<void> {
    return this.fs.link(this.at(existing), this.at(created));
  }

  unlink(path: string): Promise<void> {
    return this.fs.unlink(this.at(path));
  }

  readdir(path: string): Promise<string[]> {
    return this.fs.readdir(this.at(path));
  }

  mkdir(path: string): Promise<void> {
    return this.fs.mkdir(this.at(path));
  }

  rmdir(path: string): Promise<void> {
    return this.fs.rmdir(this.at(path));
  }

  stat(path: string): Promise<FileStat> {
    return this.fs.stat(this.at(path));
  }

  statfs(): Promise<FileSystemStat> {
    return this.fs.statfs();
  }

  syncDirectory(path: string): Promise<void> {
    return this.fs.syncDirectory(this.at(path));
  }

  watch(path: string, listener: Parameters<FileSystem["watch"]>[1]): Watcher {
    return this.fs.watch(this.at(path), listener);
  }

  lock(path: string): Promise<FileLock> {
    return this.fs.lock(this.at(path));
  }

  private at(path: string): string {
    return path === "/" ? this.root : joinPath(this.root, path.slice(1));
  }
}

/** Shifts every port by a fixed number. */
class ScopedNetwork implements Network {
  private readonly net: Network;
  private readonly shift: number;

  constructor(net: Network, shift: number) {
    this.net = net;
    this.shift = shift;
  }

  get hostName(): string {
    return this.net.hostName;
  }

  bind(port: number): DatagramSocket {
    return this.net.bind(port + this.shift);
  }

  listen(port: number): Listener {
    return this.net.listen(port + this.shift);
  }

  connect(to: Endpoint): Promise<Connection> {
    return this.net.connect(this.at(to));
  }

  serve(port: number, handler: RequestHandler): Service {
    return this.net.serve(port + this.shift, handler);
  }

  request(to: Endpoint, request: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    return this.net.request(this.at(to), request, options);
  }

  private at({ host, port }: Endpoint): Endpoint {
    return { host, port: port + this.shift };
  }
}
