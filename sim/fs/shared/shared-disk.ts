/**
 * A network file system in the manner of NFS. A server (`shared-server.ts`) owns an ordinary virtual disk. Each machine
 * has a client (`shared-client.ts`) whose calls cross the simulated network (`remote-calls.ts`), so they suffer its
 * delays and partitions.
 *
 * A client caches attributes, names and pages (`mount-cache.ts`, `client-data.ts`). It may therefore see old data, or
 * hold a handle of a file that another machine has deleted. These effects are what the shared-disk design is tested
 * against.
 */
import type { FileSystem } from "../../../host/file-system.ts";
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import type { RandomStream } from "../../../host/random.ts";
import type { MountableDisk, PacketCarrier, Wait } from "../../device.ts";
import { EventKind } from "../../event-kind.ts";
import type { IncarnationEnded, Incarnation } from "../../incarnation.ts";
import type { Kernel } from "../../kernel.ts";
import { copyVolume } from "../copy-volume.ts";
import type { CrashReport } from "../power-loss/crash.ts";
import { crashChoices, type CrashChoice } from "../power-loss/crash-choice.ts";
import { cutPower } from "../power-loss/cut-power.ts";
import { DeviceQueue } from "../device-queue.ts";
import { DiskCounters } from "../disk-counters.ts";
import { traceDisk, type DiskEvent } from "../disk-events.ts";
import { FaultRules } from "../fault-rules.ts";
import { writeImage } from "../disk-image.ts";
import { NETWORK, NVME } from "../disk-profile.ts";
import { Media } from "../media.ts";
import { changedNames, filesByPath } from "../path-of.ts";
import { MountCache } from "./mount-cache.ts";
import { RemoteCalls } from "./remote-calls.ts";
import { replaceFiles } from "./replace-files.ts";
import { SharedClient, type ClientParts } from "./shared-client.ts";
import { SharedFileSystem } from "./shared-file-system.ts";
import { SharedServer, type ExportMode } from "./shared-server.ts";
import { StallGate } from "../stall-gate.ts";
import { DEFAULT_WRITE_BACK, volumeOptions, type VirtualDiskOptions } from "../virtual-disk.ts";
import { Volume } from "../volume.ts";
import { WriteBack } from "../write-back.ts";

/** The times of sm-notify(8): it retries after 2 s, then at growing intervals, and gives up after 15 minutes. */
const FIRST_NOTICE_WAIT = 2 * SECOND;
const LONGEST_NOTICE_WAIT = 120 * SECOND;
const NOTICES_FOR = 900 * SECOND;
const NOTICE_BYTES = 100;

/** The mount options of a shared disk's clients. The defaults are those of Linux for NFS. */
export interface MountOptions {
  /** "hard" repeats a request until it is answered; "soft" gives up with EIO. Default: "hard". */
  readonly mode?: "hard" | "soft";
  /**
   * Time until the first retransmission of a request. It doubles with each further one. Default: 200 ms, because Linux
   * mounts NFS over TCP, which retransmits lost segments itself (TCP_RTO_MIN).
   */
  readonly timeout?: Duration;
  /** Maximum time between two transmissions. Default: 120 s (TCP_RTO_MAX). */
  readonly maxTimeout?: Duration;
  /**
   * Number of retransmissions after which a soft mount gives up. Default: 9, which takes 205 s. With TCP, nfs(5) gives
   * up after 180 s (timeo=600, retrans=2).
   */
  readonly retransmissions?: number;
  /**
   * Minimum and maximum time for which cached attributes are used. Default: 3 to 60 s for files, 30 to 60 s for
   * directories.
   */
  readonly fileAttributes?: { readonly min: Duration; readonly max: Duration };
  readonly directoryAttributes?: { readonly min: Duration; readonly max: Duration };
  /** Disables the attribute cache and sends every write immediately. Default: false. */
  readonly noAttributeCache?: boolean;
  /** Sends and commits every write before it returns. Default: false. */
  readonly sync?: boolean;
  /** Whether opening a file checks its attributes with the server, and closing it sends its writes. Default: true. */
  readonly closeToOpen?: boolean;
  /** Which lookup results are cached: all, only those of existing names, or none. Default: "all". */
  readonly lookupCache?: "all" | "positive" | "none";
  /** Largest read or write in one request. Default: 1 MiB. */
  readonly transferBytes?: number;
  /** Unsent bytes of a file at which the client starts sending them. Default: 8 MiB. */
  readonly dirtyBytes?: number;
  /** Minimum and maximum time from the first unsent write until it is sent. Default: 5 to 30 s. */
  readonly flushAfter?: { readonly min: Duration; readonly max: Duration };
}

export interface SharedDiskOptions extends VirtualDiskOptions {
  /** The server's name on the network. Default: "disk". */
  readonly serverHost?: string;
  /** CPU time per request. Default: 20 microseconds. */
  readonly cpuPerRequest?: Duration;
  /** Size of the server's duplicate-request cache. 0 disables it. Default: 1,024. */
  readonly rememberedReplies?: number;
  /**
   * How the server exports the disk; see exports(5). With "sync", it replies to commits and to changes of names or
   * sizes only once they are durable. With "async", it replies immediately and syncs nothing. Default: "sync".
   */
  readonly export?: ExportMode;
  /**
   * Time without contact after which another client can take a client's locks. Default: undefined, which means never.
   */
  readonly leaseTime?: Duration;
  readonly mount?: MountOptions;
}

/**
 * A disk behind a server that many machines mount over the network. Each machine has its own caches, which do not see
 * the changes of other machines. The disk outlives every machine that mounts it.
 */
export class SharedDisk implements MountableDisk {
  readonly name: string;
  readonly kernel: Kernel;
  readonly volume: Volume;
  readonly queue: DeviceQueue;
  readonly counters = new DiskCounters();
  readonly faults: FaultRules;
  readonly media: Media;
  readonly gate: StallGate;
  readonly server: SharedServer;
  /** Called when a node's call begins, and when it has succeeded. Set it before any node mounts the disk. */
  onCall: ClientParts["onCall"];
  private readonly carrier: PacketCarrier;
  private readonly options: SharedDiskOptions;
  private readonly crashRandom: RandomStream;
  private readonly clients = new Map<string, SharedClient>();
  private readonly boots = new Map<string, number>();
  private readonly mounts = new Map<Incarnation, SharedFileSystem>();

  /** @param name must be unique in the simulation, because the disk's random streams are named after it */
  constructor(kernel: Kernel, name: string, carrier: PacketCarrier, options: SharedDiskOptions = {}) {
    this.kernel = kernel;
    this.name = name;
    this.carrier = carrier;
    this.options = options;
    this.queue = new DeviceQueue(kernel, options.profile ?? NETWORK, kernel.random(`disk/${name}/latency`));
    const report = (event: DiskEvent): void => {
      this.report(this.server.host, event);
    };
    this.faults = new FaultRules(kernel, name, report);
    this.media = new Media(() => this.volume, kernel.random(`disk/${name}/media`), report);
    this.gate = new StallGate(kernel);
    this.crashRandom = kernel.random(`disk/${name}/crash`);
    this.volume = writeImage(new Volume(kernel, volumeOptions(options)), options.image);
    const writeBack = options.writeBack ?? DEFAULT_WRITE_BACK;
    const { volume, queue, counters, faults, gate } = this;
    if (writeBack !== "never")
      new WriteBack(kernel, volume, queue, gate, faults, writeBack, kernel.random(`disk/${name}/write-back`));
    this.server = new SharedServer(
      { kernel, disk: name, volume, queue, counters, faults, gate, carrier },
      {
        host: options.serverHost ?? "disk",
        cpuPerRequest: options.cpuPerRequest ?? 20_000,
        rememberedReplies: options.rememberedReplies ?? 1_024,
        export: options.export ?? "sync",
        leaseTime: options.leaseTime,
      },
    );
  }

  mount(incarnation: Incarnation): FileSystem {
    let mount = this.mounts.get(incarnation);
    if (mount === undefined) {
      mount = new SharedFileSystem(this.clientOf(incarnation.host), incarnation);
      this.mounts.set(incarnation, mount);
    }
    return mount;
  }

  /**
   * Ends the process's use of the disk. Unless the machine lost power, its operating system still sends the process's
   * writes.
   */
  ended(incarnation: Incarnation, how: IncarnationEnded): void {
    const mount = this.mounts.get(incarnation);
    this.mounts.delete(incarnation);
    if (mount === undefined) return;
    mount.client.parts.calls.endOf(incarnation);
    if (how !== "power-loss") mount.end();
    else mount.client.watchers.removeOf(incarnation);
  }

  powerLost(host: string): void {
    const client = this.clients.get(host);
    if (client === undefined) return;
    const bytes = client.data.unsentBytes;
    client.end();
    this.clients.delete(host);
    if (bytes > 0) this.report(host, { kind: "write-back-lost", disk: this.name, bytes });
  }

  wiped(): void {
    // Wiping one machine does not affect the disk that it shares with others.
  }

  waits(): Wait[] {
    return [...this.clients.values()].flatMap((client) => client.parts.calls.waits());
  }

  /** Returns the choices that a server crash at this moment would have, for {@link crashServer}. */
  crashChoices(): CrashChoice[] {
    return crashChoices(this.volume);
  }

  /**
   * Cuts the server's power. It loses unsynced data, its locks and its duplicate-request cache. Clients repeat their
   * requests until it is back.
   *
   * @param outcome one number for each of {@link crashChoices}; drawn if omitted
   */
  crashServer(outcome?: readonly number[]): CrashReport {
    const { name, server } = this;
    server.crash();
    const { report, events } = cutPower(this, this.crashRandom, outcome);
    this.report(server.host, { kind: "disk-server-crashed", disk: name });
    for (const event of events) this.report(server.host, event);
    return report;
  }

  /** Removes all files, as if the disk had been replaced. Call it while the server is down. */
  erase(): void {
    replaceFiles(this.volume);
    this.report(this.server.host, { kind: "disk-wiped", disk: this.name });
  }

  /** Takes a snapshot of the device for {@link restore}, without disturbing anything. */
  snapshot(): Volume {
    return copyVolume(this.volume, this.kernel);
  }

  /** Replaces all files by what a power loss leaves of a snapshot. Call it while the server is down. */
  restore(snapshot: Volume): void {
    const { kernel, name, volume, server } = this;
    cutPower({ kernel, name, volume: snapshot }, this.crashRandom, undefined);
    this.report(server.host, { kind: "disk-restored", disk: name, ...changedNames(filesByPath(volume), snapshot) });
    replaceFiles(volume, snapshot);
  }

  restartServer(): void {
    const holders = [...this.clients.values()].filter((client) => client.locks.any);
    this.server.restart(holders.length > 0);
    this.report(this.server.host, { kind: "disk-server-restarted", disk: this.name });
    const until = this.kernel.now + NOTICES_FOR;
    for (const client of holders) this.announceRestart(client, until);
  }

  /** Tells a machine to reclaim its locks, repeating the notice until the machine answers, like sm-notify(8). */
  private announceRestart(client: SharedClient, until: Duration, wait = FIRST_NOTICE_WAIT): void {
    const { kernel, carrier, server } = this;
    const { host } = client.parts;
    let answered = false;
    const arrive = (): void => {
      if (client.dead) return;
      client.locks.reclaimAll();
      carrier.carry(host, server.host, NOTICE_BYTES, () => (answered = true), { name: "SM_NOTIFY", outcome: "ok" });
    };
    carrier.carry(server.host, host, NOTICE_BYTES, arrive, { name: "SM_NOTIFY" });
    const again = (): void => {
      if (answered || client.dead || kernel.now >= until) return;
      this.announceRestart(client, until, Math.min(wait * 2, LONGEST_NOTICE_WAIT));
    };
    kernel.complete(wait, EventKind.DISK_LOCK, undefined, { fire: again });
  }

  /** Stops the server from answering until {@link release}. */
  stall(): void {
    this.gate.stall();
    this.report(this.server.host, { kind: "disk-stalled", disk: this.name });
  }

  release(): void {
    this.gate.release();
    this.report(this.server.host, { kind: "disk-released", disk: this.name });
  }

  slowDown(factor: number): void {
    this.queue.slowDown(factor);
    this.report(this.server.host, { kind: "disk-slowed", disk: this.name, factor });
  }

  setCapacity(bytes: number): void {
    this.volume.capacity = bytes;
    this.report(this.server.host, { kind: "disk-capacity-set", disk: this.name, bytes });
  }

  /** Drops the locks of one host, or of all hosts, without telling the clients. @returns the number of locks dropped */
  loseLocks(host?: string): number {
    const lost = this.server.locks.releaseWhere((owner) => host === undefined || owner.host === host);
    for (const inode of lost) this.report(this.server.host, { kind: "lock-lost", path: `inode ${inode}` });
    return lost.length;
  }

  private clientOf(host: string): SharedClient {
    const known = this.clients.get(host);
    if (known !== undefined) return known;
    const boot = (this.boots.get(host) ?? 0) + 1;
    this.boots.set(host, boot);
    const { kernel, carrier, server, volume, name } = this;
    const mount = this.options.mount ?? {};
    const calls = new RemoteCalls(kernel, carrier, server, host, boot, {
      mode: mount.mode ?? "hard",
      timeout: mount.timeout ?? 200 * MILLISECOND,
      maxTimeout: mount.maxTimeout ?? 120 * SECOND,
      retransmissions: mount.retransmissions ?? 9,
    });
    const timesOf = (given: MountOptions["fileAttributes"], min: Duration): { min: Duration; max: Duration } =>
      mount.noAttributeCache === true ? { min: 0, max: 0 } : (given ?? { min, max: 60 * SECOND });
    const files = timesOf(mount.fileAttributes, 3 * SECOND);
    const directories = timesOf(mount.directoryAttributes, 30 * SECOND);
    const cache = new MountCache(kernel, {
      fileMin: files.min,
      fileMax: files.max,
      directoryMin: directories.min,
      directoryMax: directories.max,
    });
    const client = new SharedClient(
      {
        kernel,
        host,
        boot,
        calls,
        cache,
        onCall: this.onCall,
        queue: new DeviceQueue(kernel, NVME, kernel.random(`disk/${name}/client/${host}/latency`)),
        random: kernel.random(`disk/${name}/client/${host}#${boot}/write-back`),
        volume,
      },
      {
        transferBytes: mount.transferBytes ?? 1024 * 1024,
        dirtyBytes: mount.dirtyBytes ?? 8 * 1024 * 1024,
        flushAfter: mount.flushAfter ?? (this.options.writeBack === "never" ? "never" : DEFAULT_WRITE_BACK),
        sync: mount.sync ?? mount.noAttributeCache ?? false,
        closeToOpen: mount.closeToOpen ?? true,
        lookupCache: mount.lookupCache ?? "all",
        leaseTime: this.options.leaseTime,
      },
    );
    this.clients.set(host, client);
    return client;
  }

  private report(host: string, event: DiskEvent): void {
    if (this.kernel.tracing) traceDisk(this.kernel, host, event);
  }
}
