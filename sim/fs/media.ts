import type { RandomStream } from "../../host/random.ts";
import type { DiskEvent } from "./disk-events.ts";
import type { Damage } from "./durable-image.ts";
import { FaultEffects } from "./fault-effects.ts";
import type { FileInode } from "./inode.ts";
import { pathOfInode } from "./path-of.ts";
import type { Volume } from "./volume.ts";

export interface FoundDamage {
  /** One of the file's paths. */
  readonly path: string;
  readonly damage: Damage;
}

/** The bit to damage. Omitted parts are drawn at random. */
export interface RotPlace {
  readonly path?: string;
  /** Position in the file. */
  readonly position?: number;
  /** 0 to 7. */
  readonly bit?: number;
}

/** Causes, lists and repairs damage to the data stored on a disk. */
export class Media {
  private readonly volume: () => Volume;
  private readonly random: RandomStream;
  private readonly emit: (event: DiskEvent) => void;

  /** @param volume returns the disk's current volume, since wiping the disk replaces it */
  constructor(volume: () => Volume, random: RandomStream, emit: (event: DiskEvent) => void) {
    this.volume = volume;
    this.random = random;
    this.emit = emit;
  }

  /**
   * Flips one bit of a file on the disk.
   *
   * @returns the damage; undefined if the disk has no such byte
   * @throws Errno if the path does not exist
   */
  rot(place: RotPlace = {}): FoundDamage | undefined {
    const volume = this.volume();
    const file = place.path === undefined ? this.drawFile(volume) : volume.resolve(place.path);
    if (file?.type !== "file") return undefined;
    const { durable } = file.unsynced;
    const position = place.position ?? (durable.size === 0 ? 0 : this.random.below(durable.size));
    if (position >= durable.size) return undefined;
    const path = place.path ?? pathOfInode(volume, file);
    const bit = place.bit ?? this.random.below(8);
    return { path, damage: new FaultEffects(volume, this.emit).rotAt(file, path, position, bit) };
  }

  /** Returns the remaining damage of all files. */
  damages(): FoundDamage[] {
    const volume = this.volume();
    return this.files(volume).flatMap((file) =>
      file.unsynced.durable.damage.map((damage) => ({ path: pathOfInode(volume, file), damage })),
    );
  }

  /** Restores the correct bytes. @returns false if the range was overwritten or deleted in the meantime */
  repair({ path, damage }: FoundDamage): boolean {
    const file = this.volume().inodes.get(damage.inode);
    if (file?.type !== "file" || !file.unsynced.durable.repair(damage)) return false;
    this.emit({ kind: "damage-repaired", path, position: damage.position, damage: damage.kind });
    return true;
  }

  /** Draws a file in proportion to its size, so that every byte on the disk is equally likely to be damaged. */
  private drawFile(volume: Volume): FileInode | undefined {
    const files = this.files(volume);
    const total = files.reduce((sum, file) => sum + file.unsynced.durableSize, 0);
    if (total === 0) return undefined;
    let left = this.random.below(total);
    return files.find((file) => (left -= file.unsynced.durableSize) < 0);
  }

  private files(volume: Volume): FileInode[] {
    return [...volume.inodes.values()].filter((inode): inode is FileInode => inode.type === "file");
  }
}
