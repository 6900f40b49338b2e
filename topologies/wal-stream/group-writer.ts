import { Condition } from "../../engine/index.ts";
import type { LogEntry } from "../replication/position.ts";
import type { ReplicatedLog } from "../replication/replicated-log.ts";

/** What a role does after its entries were written. */
interface Role {
  /** Called when a group of entries is durable. */
  readonly written: (entries: readonly LogEntry[]) => void;
  /** Called when the log fails. Nothing more is written then. */
  readonly failed: (error: unknown) => void;
}

/** Writes the entries of a role to the log. Those that arrive during a write share the next sync. */
export class GroupWriter {
  private readonly log: ReplicatedLog;
  private readonly role: Role;
  private readonly idle = new Condition();
  private queue: LogEntry[] = [];
  private writing = false;
  private over = false;

  constructor(log: ReplicatedLog, role: Role) {
    this.log = log;
    this.role = role;
  }

  get isWriting(): boolean {
    return this.writing;
  }

  add(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.queue.push(entry);
    if (!this.writing && this.queue.length > 0) void this.write();
  }

  /** Drops the entries that are not being written yet. */
  end(): void {
    this.over = true;
    this.queue = [];
  }

  /** Resolves when nothing is being written. */
  async settled(): Promise<void> {
    while (this.writing) await this.idle.wait();
  }

  private async write(): Promise<void> {
    this.writing = true;
    try {
      while (this.queue.length > 0 && !this.over) {
        const group = this.queue;
        this.queue = [];
        await this.log.append(group);
        // Without this sync, a power loss could remove entries that were already sent or acknowledged.
        await this.log.sync();
        this.role.written(group);
      }
    } catch (error) {
      this.role.failed(error);
    }
    this.writing = false;
    this.idle.notify();
  }
}
