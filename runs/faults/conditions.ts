import type { SharedDisk } from "../../sim/fs/shared/shared-disk.ts";
import type { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import type { Machine } from "../../sim/machine.ts";

export type AnyDisk = VirtualDisk | SharedDisk;

/** The properties of disks and clocks that faults change while they last. */
export class Conditions {
  /** How many times slower a disk is than its profile. */
  readonly slowness = new HeldProperty<AnyDisk, number>(
    () => 1,
    (disk, factor) => disk.slowDown(factor),
  );
  readonly capacity = new HeldProperty<AnyDisk, number>(
    (disk) => disk.volume.capacity,
    (disk, bytes) => disk.setCapacity(bytes),
  );
  readonly stalled = new HeldProperty<AnyDisk, boolean>(
    (disk) => disk.gate.stalled,
    (disk, stalled) => {
      if (stalled) disk.stall();
      else disk.release();
    },
  );
  /** How much too fast a machine's clocks run, in parts per million. */
  readonly drift = new HeldProperty<Machine, number>(
    () => 0,
    ({ clock }, ppm) => clock.setDrift(ppm),
  );
}

interface Held<Value> {
  /** The original value. */
  readonly base: Value;
  readonly holds: readonly { readonly value: Value }[];
}

/**
 * A property that several faults can change at once, on many targets. The latest change applies, as with links. The
 * property returns to its own value when all changes have ended, in any order.
 */
export class HeldProperty<Target, Value> {
  private readonly held = new Map<Target, Held<Value>>();
  private readonly read: (target: Target) => Value;
  private readonly write: (target: Target, value: Value) => void;

  constructor(read: (target: Target) => Value, write: (target: Target, value: Value) => void) {
    this.read = read;
    this.write = write;
  }

  /** Sets the property of a target until the returned function is called. */
  hold(target: Target, value: Value): () => void {
    const { base, holds } = this.held.get(target) ?? { base: this.read(target), holds: [] };
    const hold = { value };
    this.held.set(target, { base, holds: [...holds, hold] });
    this.write(target, value);
    return () => this.release(target, hold);
  }

  private release(target: Target, hold: { readonly value: Value }): void {
    const held = this.held.get(target);
    if (held === undefined || !held.holds.includes(hold)) return;
    const holds = held.holds.filter((each) => each !== hold);
    const [latest] = holds.slice(-1);
    if (latest === undefined) this.held.delete(target);
    else this.held.set(target, { ...held, holds });
    this.write(target, (latest ?? { value: held.base }).value);
  }
}
