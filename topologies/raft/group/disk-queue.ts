import type { MonotonicTime } from "../../../host/time.ts";
import type { HardState } from "../core/core-settings.ts";
import type { Message } from "../core/messages.ts";
import type { Ready, SnapshotInstall } from "../core/ready.ts";
import type { Storage } from "./storage.ts";

/** What the disk queue needs from its driver. */
export interface DiskQueueOwner {
  readonly storage: Storage;
  now(): MonotonicTime;
  /**
   * Replaces the log and the data with a received snapshot, and stores the given hard state or keeps the current one.
   */
  install(snapshot: SnapshotInstall, hardState: HardState | undefined): Promise<void>;
  /** Called when all batches up to `number` are durable, so that the messages that depend on them can be sent. */
  durable(number: number, messages: readonly Message[]): void;
  failed(error: unknown): void;
}

/**
 * Makes batches of effects durable in order. Batches that arrive during a write share the next write and sync (group
 * commit).
 */
export class DiskQueue {
  protected readonly owner: DiskQueueOwner;
  private waiting: Ready[] = [];
  private busySince_: MonotonicTime | undefined;
  private ended = false;
  private running: Promise<void> = Promise.resolve();

  constructor(owner: DiskQueueOwner) {
    this.owner = owner;
  }

  /** When the disk started the current write, or undefined if it is idle. */
  get busySince(): MonotonicTime | undefined {
    return this.busySince_;
  }

  add(ready: Ready): void {
    this.waiting.push(ready);
    if (this.busySince_ === undefined && !this.ended) this.running = this.run();
  }

  /** Starts no further writes. Resolves when the current one has finished. */
  async end(): Promise<void> {
    this.ended = true;
    await this.running;
  }

  private async run(): Promise<void> {
    try {
      while (this.waiting.length > 0) {
        this.busySince_ = this.owner.now();
        const group = this.waiting;
        this.waiting = [];
        await this.store(group);
        const last = group.at(-1) as Ready;
        this.owner.durable(
          last.number,
          group.length === 1 ? last.afterDurable : group.flatMap(({ afterDurable }) => afterDurable),
        );
      }
      this.busySince_ = undefined;
    } catch (error) {
      // `busySince` stays set, because the waiting batches will never become durable.
      this.owner.failed(error);
    }
  }

  private async store(group: readonly Ready[]): Promise<void> {
    const { owner } = this;
    const { storage } = owner;
    let hardState: HardState | undefined;
    let syncs = false;
    for (const ready of group) {
      if (ready.install !== undefined) {
        await owner.install(ready.install, ready.hardState ?? hardState);
        hardState = undefined;
      } else if (ready.hardState !== undefined && ready.mustSync) ({ hardState } = ready);
      if (ready.truncateAfter !== undefined) await storage.log.truncateAfter(ready.truncateAfter);
      if (ready.entries.length === 0) continue;
      syncs = true;
      await storage.append(ready.entries);
    }
    await this.makeDurable(hardState, syncs);
  }

  /**
   * Syncs the hard state and the entries before any message promises them and before the leader counts its own copy.
   */
  protected async makeDurable(hardState: HardState | undefined, entries: boolean): Promise<void> {
    const { storage } = this.owner;
    if (hardState !== undefined && this.hasChanged(hardState)) await storage.keep(hardState);
    if (entries) await storage.sync();
  }

  /**
   * Reports whether the term or vote changed. The commit index alone is not worth a write, since the leader sends it
   * again.
   */
  private hasChanged({ term, vote }: HardState): boolean {
    const kept = this.owner.storage.kept;
    return kept.term !== term || kept.vote !== vote;
  }
}
