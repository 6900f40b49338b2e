/**
 * A local disk with a POSIX file system. A call takes effect in memory (`volume.ts`, `inode.ts`) and takes the time of
 * a device (`device-queue.ts`). It becomes durable only through a sync or the background write-back (`write-back.ts`).
 * At a power loss, `crash.ts` decides which of the other changes survive, whole or torn.
 *
 * Nodes reach the disk through `local-file-system.ts`. `fault-rules.ts` injects errors.
 */
import type { DiskImageEntry } from "../../host/disk-image.ts";
import type { FileSystem, Watcher, WatchEvent } from "../../host/file-system.ts";
import { SECOND } from "../../host/time.ts";
import type { RandomStream } from "../../host/random.ts";
import type { MountableDisk, Wait } from "../device.ts";
import type { IncarnationEnded, Incarnation } from "../incarnation.ts";
import type { Kernel } from "../kernel.ts";
import type { MachineClock } from "../machine-clock.ts";
import { copyVolume } from "./copy-volume.ts";
import type { CrashReport } from "./power-loss/crash.ts";
import { crashChoices, type CrashChoice } from "./power-loss/crash-choice.ts";
import { cutPower } from "./power-loss/cut-power.ts";
import type { Spared } from "./power-loss/sparing.ts";
import { chooseOutcome, type KeptPart } from "./power-loss/kept-part.ts";
import { DeviceQueue } from "./device-queue.ts";
import { DiskCounters } from "./disk-counters.ts";
import { traceDisk, type DiskEvent } from "./disk-events.ts";
import type { DiskCall } from "./disk-fault.ts";
import { FaultRules } from "./fault-rules.ts";
import { writeImage } from "./disk-image.ts";
import { NVME, type DiskProfile } from "./disk-profile.ts";
import type { DirectoryInode } from "./inode.ts";
import { LocalFileSystem } from "./local-file-system.ts";
import { LockTable } from "./lock-table.ts";
import type { FileLock } from "../../host/file-system.ts";
import { shortLived } from "../../host/short-lived.ts";
import { Media } from "./media.ts";
import { changedNames, filesByPath } from "./path-of.ts";
import type { SlabPool } from "./slab.ts";
import { StallGate } from "./stall-gate.ts";
import { findPageCuts } from "./transfer-cuts.ts";
import { Volume, type CrashModel, type VolumeOptions } from "./volume.ts";
import { Watchers } from "./watchers.ts";
import { WriteBack, type WriteBackOptions } from "./write-back.ts";

export interface VirtualDiskOptions {
  /** Default: {@link NVME}. */
  readonly profile?: DiskProfile;
  /** Default: "strict". */
  readonly crashModel?: CrashModel;
  /** Bytes that the device writes atomically. Default: 512. */
  readonly sectorBytes?: 512 | 4096;
  /** Bytes. Default: 256 GiB. */
  readonly capacity?: number;
  /** Memory for the page cache, in bytes. Default: 1 GiB. */
  readonly cacheBytes?: number;
  /** Bytes. Default: 1 GiB. */
  readonly maxFileBytes?: number;
  /** Default: 5 to 30 s, like the flusher threads of Linux. */
  readonly writeBack?: WriteBackOptions | "never";
  /** Holds unsynced data. Disks whose volumes are copied from each other must share one pool. Default: a new pool. */
  readonly slabs?: SlabPool;
  /** What the disk has at the start, and again after it was wiped. Default: nothing. */
  readonly image?: readonly DiskImageEntry[] | undefined;
  /** What power losses and failed syncs keep of this disk. Default: nothing for certain. */
  readonly spared?: readonly Spared[] | undefined;
}

const GIBIBYTE = 1024 ** 3;

/** Returns the volume's options, with defaults for those not given. */
export function volumeOptions(options: VirtualDiskOptions): VolumeOptions {
  return {
    crashModel: options.crashModel ?? "strict",
    sectorBytes: options.sectorBytes ?? 512,
    capacity: options.capacity ?? 256 * GIBIBYTE,
    cacheBytes: options.cacheBytes ?? GIBIBYTE,
    maxFileBytes: options.maxFileBytes ?? GIBIBYTE,
  };
}

export const DEFAULT_WRITE_BACK: WriteBackOptions = { min: 5 * SECOND, max: 30 * SECOND };

/**
 * A disk inside a machine. It survives restarts of the machine's node; after a power loss, it still has all synced
 * data.
 */
export class VirtualDisk implements MountableDisk {
  readonly name: string;
  readonly kernel: Kernel;
  readonly queue: DeviceQueue;
  readonly counters = new DiskCounters();
  readonly faults: FaultRules;
  readonly media: Media;
  readonly gate: StallGate;
  readonly locks = new LockTable<FileLock>();
  volume: Volume;
  /** Called when a node's call begins, and when it has taken effect. */
  onCall: ((host: string, call: DiskCall, edge: "begins" | "ends", path: string) => void) | undefined;
  /**
   * Takes the place of `onCall` for calls that are not scheduled. If it returns a function, the caller must do nothing
   * more, and call that function to end its process.
   */
  onUnscheduledCall:
    | ((host: string, call: DiskCall, edge: "begins" | "ends", path: string) => (() => void) | undefined)
    | undefined;
  /** Called after a write of which a fault has let only a part take effect. Its result is like that of the one above. */
  onCutWrite: ((host: string) => (() => void) | undefined) | undefined;
  private readonly options: VirtualDiskOptions;
  private readonly crashRandom: RandomStream;
  private readonly killRandom: RandomStream;
  private readonly cutRandom: RandomStream;
  private readonly writeBackRandom: RandomStream;
  private readonly watchers: Watchers<DirectoryInode>;
  /** The clock that dates files. A disk that several machines mount has the true time, like a file server. */
  private clock: MachineClock | undefined;
  private readonly mounts = new Map<Incarnation, LocalFileSystem>();
  private readonly hosts = new Set<string>();

  /** @param name must be unique in the simulation, because the disk's random streams are named after it */
  constructor(kernel: Kernel, name: string, options: VirtualDiskOptions = {}) {
    this.kernel = kernel;
    this.name = name;
    this.options = options;
    const report = (event: DiskEvent): void => {
      this.report(event);
    };
    this.queue = new DeviceQueue(kernel, options.profile ?? NVME, kernel.random(`disk/${name}/latency`));
    this.faults = new FaultRules(kernel, name, report);
    this.media = new Media(() => this.volume, kernel.random(`disk/${name}/media`), report);
    this.gate = new StallGate(kernel);
    this.watchers = new Watchers(kernel);
    this.crashRandom = kernel.random(`disk/${name}/crash`);
    this.killRandom = kernel.random(`disk/${name}/kill`);
    this.cutRandom = kernel.random(`disk/${name}/cut-write`);
    this.writeBackRandom = kernel.random(`disk/${name}/write-back`);
    this.volume = this.format();
  }

  mount(incarnation: Incarnation, clock?: MachineClock): FileSystem {
    let mount = this.mounts.get(incarnation);
    if (mount === undefined) {
      mount = new LocalFileSystem(this, incarnation);
      this.mounts.set(incarnation, mount);
      this.hosts.add(incarnation.host);
      this.clock = this.hosts.size === 1 ? clock : undefined;
    }
    return mount;
  }

  ended(incarnation: Incarnation, _how: IncarnationEnded): void {
    this.gate.abandon(incarnation);
    this.watchers.removeOf(incarnation);
    this.mounts.get(incarnation)?.end();
    this.mounts.delete(incarnation);
    this.volume.cache.noteExit();
  }

  powerLost(host: string, keeps?: KeptPart): void {
    if (!this.hosts.has(host)) return;
    this.crash(keeps && chooseOutcome(this.crashChoices(), keeps, this.volume.options.sectorBytes));
  }

  wiped(host: string): void {
    if (!this.hosts.has(host)) return;
    this.volume = this.format();
    if (this.kernel.tracing) traceDisk(this.kernel, host, { kind: "disk-wiped", disk: this.name });
  }

  waits(): Wait[] {
    return this.gate.waits();
  }

  /** Returns the choices that a power loss at this moment would have, for {@link crash}. */
  crashChoices(): CrashChoice[] {
    return crashChoices(this.volume);
  }

  /**
   * Cuts the disk's power. No incarnation may have the disk mounted; `Machine.powerLoss()` ensures this.
   *
   * @param outcome one number for each of {@link crashChoices}; drawn if omitted
   */
  crash(outcome?: readonly number[]): CrashReport {
    const { report, events } = cutPower(this, this.crashRandom, outcome);
    for (const event of events) for (const host of this.hosts) traceDisk(this.kernel, host, event);
    return report;
  }

  /** Takes a snapshot of the device for {@link restore}, without disturbing anything. */
  snapshot(): Volume {
    return copyVolume(this.volume, this.kernel);
  }

  /**
   * Replaces the content by a snapshot, which is used up. Of what was not synced when it was taken, it has what a power
   * loss would have left. No incarnation may have the disk mounted.
   */
  restore(snapshot: Volume): void {
    snapshot.capacity = this.volume.capacity;
    this.report({ kind: "disk-restored", disk: this.name, ...changedNames(filesByPath(this.volume), snapshot) });
    this.volume = this.attach(snapshot);
    this.crash();
  }

  /** Delays all calls until {@link release}. */
  stall(): void {
    this.gate.stall();
    this.report({ kind: "disk-stalled", disk: this.name });
  }

  release(): void {
    this.gate.release();
    this.report({ kind: "disk-released", disk: this.name });
  }

  /** Makes the device `factor` times slower than its profile; 1 restores the normal speed. */
  slowDown(factor: number): void {
    this.queue.slowDown(factor);
    this.report({ kind: "disk-slowed", disk: this.name, factor });
  }

  /** Sets the disk's capacity. If it is below the space in use, nothing more can be written. */
  setCapacity(bytes: number): void {
    this.volume.capacity = bytes;
    this.report({ kind: "disk-capacity-set", disk: this.name, bytes });
  }

  /** Draws whether an operation takes effect although its caller died while it was in progress. */
  completesWithoutCaller(caller: Incarnation): boolean {
    return !caller.dropsPendingCalls && this.killRandom.chance(1, 2);
  }

  /**
   * Draws how many bytes of a write stay in the page cache when its process is killed in the middle of it. Linux copies
   * one page after the other, and stops between two of them if the process has been killed.
   */
  keptOfWrite(position: number, length: number): number {
    const { first, step, count } = findPageCuts(position, length);
    if (count === 0 || this.cutRandom.chance(1, 2)) return length;
    return first + this.cutRandom.below(count) * step;
  }

  get watched(): boolean {
    return this.watchers.any;
  }

  addWatcher(incarnation: Incarnation, directory: DirectoryInode, listener: (event: WatchEvent) => void): Watcher {
    return this.watchers.add(incarnation, directory, listener);
  }

  announceChange(directory: DirectoryInode, name: string): void {
    this.watchers.announce(directory, { type: "change", name });
  }

  private format(): Volume {
    const { kernel, options } = this;
    return this.attach(writeImage(new Volume(kernel, volumeOptions(options), options.slabs), options.image));
  }

  private attach(volume: Volume): Volume {
    volume.spared = this.options.spared ?? [];
    volume.readClock = shortLived(() => this.clock?.wall());
    volume.onChange = shortLived((directory, name, type) => {
      this.watchers.announce(directory, { type, name });
    });
    const { writeBack = DEFAULT_WRITE_BACK } = this.options;
    if (writeBack !== "never")
      new WriteBack(this.kernel, volume, this.queue, this.gate, this.faults, writeBack, this.writeBackRandom);
    return volume;
  }

  private report(event: DiskEvent): void {
    if (!this.kernel.tracing) return;
    for (const host of this.hosts) traceDisk(this.kernel, host, event);
  }
}
