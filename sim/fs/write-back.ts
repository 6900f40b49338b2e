import type { RandomStream } from "../../host/random.ts";
import { shortLived } from "../../host/short-lived.ts";
import type { Duration } from "../../host/time.ts";
import { EventKind } from "../event-kind.ts";
import type { Kernel } from "../kernel.ts";
import { filesInOrder } from "./power-loss/crash-choice.ts";
import type { FaultRules } from "./fault-rules.ts";
import type { DeviceQueue } from "./device-queue.ts";
import type { StallGate } from "./stall-gate.ts";
import type { Volume } from "./volume.ts";

export interface WriteBackOptions {
  /** Minimum and maximum time from the first change until it is written. */
  readonly min: Duration;
  readonly max: Duration;
}

/**
 * Writes old changes to the disk in the background, like the flusher threads of Linux. It schedules an event only while
 * something is dirty, so that an idle simulation ends. It skips files at random, so that a crash soon afterwards finds
 * only some of them on the disk.
 */
export class WriteBack {
  private readonly kernel: Kernel;
  private readonly volume: Volume;
  private readonly queue: DeviceQueue;
  private readonly gate: StallGate;
  private readonly faults: FaultRules;
  private readonly options: WriteBackOptions;
  private readonly random: RandomStream;
  private pending = false;

  constructor(
    kernel: Kernel,
    volume: Volume,
    queue: DeviceQueue,
    gate: StallGate,
    faults: FaultRules,
    options: WriteBackOptions,
    random: RandomStream,
  ) {
    this.kernel = kernel;
    this.volume = volume;
    this.queue = queue;
    this.gate = gate;
    this.faults = faults;
    this.options = options;
    this.random = random;
    volume.onDirty = shortLived(() => {
      this.arm();
    });
    // Nothing can be written to a lost device, so dirty data waits until the device is back.
    faults.onRestored = shortLived(() => {
      if (volume.dirtyFiles.size > 0 || volume.dirtyDirectories.size > 0) this.arm();
    });
  }

  private arm(): void {
    if (this.pending) return;
    this.pending = true;
    const { min, max } = this.options;
    this.kernel.complete(this.random.between(min, max), EventKind.DISK_WRITE_BACK, undefined, {
      fire: () => {
        this.awake();
      },
    });
  }

  private awake(): void {
    if (this.gate.stalled) {
      const again = (): void => {
        this.awake();
      };
      this.gate.park({ fire: again }, EventKind.DISK_WRITE_BACK, undefined, "write-back");
      return;
    }
    this.pending = false;
    if (!this.faults.deviceLost) this.run();
  }

  private run(): void {
    const { volume, random } = this;
    for (const file of filesInOrder(volume)) {
      if (random.chance(1, 4)) continue;
      const bytes = file.unsynced.dirtyBytes;
      if (bytes > 0) this.queue.write(bytes);
      this.kernel.fingerprint.mix(file.number);
      volume.settleFile(file, file.unsynced.end);
    }
    if (volume.options.crashModel === "ordered") {
      // A journal commits all operations together.
      for (const directory of [...volume.dirtyDirectories]) volume.settleDirectory(directory, volume.order);
    } else {
      for (const directory of [...volume.dirtyDirectories].sort((a, b) => a.number - b.number)) {
        if (random.chance(1, 4)) continue;
        this.kernel.fingerprint.mix(directory.number);
        volume.settleDirectory(directory, volume.order);
      }
    }
    if (volume.dirtyFiles.size > 0 || volume.dirtyDirectories.size > 0) this.arm();
  }
}
