import type { IndexedRun } from "./indexed-run.ts";
import type { RecordRange, Repeats } from "./sequence.ts";
import type { Transmission } from "./transmissions.ts";

/** A record that is merely shown may share a row with the other end of its message. */
export const Presence = { HIDDEN: 0, SHOWN: 1, OWN_ROW: 2 } as const;

/** The records that a sequence shows. A message is always selected with both of its ends. */
export class EventSelection {
  /** A value of {@link Presence} for each record. */
  readonly presence: Uint8Array;
  readonly repeats: Map<number, Repeats>;
  private readonly run: IndexedRun;

  constructor(run: IndexedRun, original?: EventSelection) {
    this.run = run;
    this.presence = original?.presence.slice() ?? new Uint8Array(run.records.length);
    this.repeats = original?.repeats ?? new Map<number, Repeats>();
  }

  has(record: number): boolean {
    return this.presence[record] !== Presence.HIDDEN;
  }

  list({ first, last }: RecordRange = { first: 0, last: this.presence.length - 1 }): number[] {
    const records: number[] = [];
    for (let record = first; record <= last; record++) if (this.has(record)) records.push(record);
    return records;
  }

  add(record: number | undefined): void {
    if (record === undefined || this.has(record)) return;
    this.presence[record] = Presence.SHOWN;
    const message = this.messageOf(record);
    if (message === undefined) return;
    for (const each of [message.invoked, message.sent, message.ended, message.answered]) this.add(each);
    this.add(this.run.retransmissions.get(message.sent));
    for (const duplicate of this.run.messages.duplicates.get(message.sent) ?? []) this.add(duplicate);
  }

  require(record: number): void {
    this.add(record);
    this.presence[record] = Presence.OWN_ROW;
  }

  /** Adds a record. A request comes with its reply, and a reply with its request. */
  addExchange(record: number): void {
    this.add(record);
    const message = this.messageOf(record);
    if (message !== undefined) this.add((this.run.requestOf(message) ?? this.run.replyTo(message))?.sent);
  }

  /** Adds the story's steps, or the failure of a run without a story. */
  addSteps(): void {
    for (const record of [...this.run.steps.keys(), ...this.run.harms]) this.require(record);
  }

  private messageOf(record: number): Transmission | undefined {
    const { byRecord, firstRequests } = this.run.messages;
    return byRecord[record] ?? firstRequests.get(record);
  }
}
