import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { ContentIndex } from "../contents/content-index.ts";
import type { PlainName } from "../story/story.ts";
import { bookkeepingOf } from "./bookkeeping.ts";
import { arrivalBehind, type CausalTrace } from "../facts/cause-chain.ts";
import type { StoryRecord } from "../facts/events.ts";
import { findOutages, findPrimaries, type Lifetime } from "../facts/lifetimes.ts";
import { isControlPacket, isService } from "../facts/traffic.ts";
import type { SequenceSource } from "./sequence.ts";
import { findRowOfStep } from "../story/steps/step-row.ts";
import { findTransmissions, type Transmission, type Transmissions } from "./transmissions.ts";

/** A recording with the relations between its records that selections of rows need. */
export class IndexedRun {
  readonly source: SequenceSource;
  readonly records: readonly TraceRecord[];
  readonly contents: ContentIndex;
  readonly messages: Transmissions;
  readonly lifetimes: readonly Lifetime[];
  readonly clients: ReadonlySet<string>;
  /** Whether the nodes run a server that is reached through an adapter or its client program. */
  readonly hasAdapter: boolean;
  readonly isBookkeeping: (record: TraceRecord) => boolean;
  /** The numbers of the story's steps, counted from 1, by record. */
  readonly steps = new Map<number, number[]>();
  /** The records in which the harm or the failure shows. */
  readonly harms = new Set<number>();
  /** For the sending of a lost message, the first retransmission that arrived. */
  readonly retransmissions = new Map<number, number>();
  private readonly trace: CausalTrace;
  private readonly requests = new Map<number, Transmission>();
  private readonly replies = new Map<number, Transmission>();

  constructor(source: SequenceSource) {
    this.source = source;
    this.records = source.records;
    this.contents = new ContentIndex(source.records, source.contents);
    this.messages = findTransmissions(source.records);
    this.lifetimes = [...findOutages(source.records), ...findPrimaries(source)];
    this.clients = new Set(source.machines.clients);
    this.hasAdapter = source.records.some(
      ({ host, data }) => isEvent(data, "server-asked") || (isEvent(data, "program-started") && this.clients.has(host)),
    );
    this.isBookkeeping = bookkeepingOf(source.records, this.contents);
    const { offsets, causes } = source.causes;
    this.trace = {
      records: source.records as readonly StoryRecord[],
      causesOf: (event) => causes.subarray(offsets[event] ?? 0, offsets[event + 1] ?? 0),
    };
    for (const [at, step] of (source.story?.steps ?? []).entries()) {
      const record = findRowOfStep(step, this.records);
      if (this.records[record] === undefined) continue;
      this.steps.set(record, [...(this.steps.get(record) ?? []), at + 1]);
      if (step.wrong) this.harms.add(record);
    }
    if (source.failure !== undefined && source.failure in this.records) this.harms.add(source.failure);
    for (const message of this.messages.all) this.readContentOf(message);
    for (const message of this.messages.all) this.inferRequestOf(message);
  }

  at(record: number): TraceRecord {
    return this.records[record] as TraceRecord;
  }

  /** Returns the message of a record of the network. */
  packetAt(record: number): Transmission | undefined {
    const message = this.messages.byRecord[record];
    return message?.invoked === record || message?.answered === record ? undefined : message;
  }

  /** Returns the message to which a machine reacted with this record. */
  triggerOf(record: number): Transmission | undefined {
    const arrival = arrivalBehind(this.trace, this.at(record));
    return arrival && this.packetAt(arrival.index);
  }

  requestOf(reply: Transmission): Transmission | undefined {
    return this.requests.get(this.originalOf(reply).sent);
  }

  replyTo(request: Transmission): Transmission | undefined {
    return this.replies.get(this.originalOf(request).sent);
  }

  /** Returns the request that a service answers in this record. The row of the answer shows that request too. */
  serviceRequestAt(record: number): Transmission | undefined {
    const reply = this.packetAt(record);
    return reply !== undefined && isService(reply.from) ? this.requestOf(reply) : undefined;
  }

  plainName(of: PlainName["of"], real: string): string {
    return this.source.story?.names?.find((name) => name.of === of && name.real === real)?.plain ?? real;
  }

  /** Where a story has plain names, the engine's "000006.sst" is "6.sst", as in its pictures. */
  withPlainFiles(text: string): string {
    const { story, hasUnrelatedLogs: isOwnDesign = false } = this.source;
    return isOwnDesign || (story?.names ?? []).length === 0 ? text : text.replaceAll(/\b0+(?=\d+\.sst\b)/g, "");
  }

  realName(of: PlainName["of"], plain: string): string {
    const sought = plain.toLowerCase();
    const names = this.source.story?.names ?? [];
    return names.find((name) => name.of === of && name.plain.toLowerCase() === sought)?.real ?? plain;
  }

  /** Returns the first transmission of a message that TCP sent again. */
  originalOf(message: Transmission): Transmission {
    return this.packetAt(this.contents.of(message.sent)?.repeats ?? message.sent) ?? message;
  }

  private readContentOf(message: Transmission): void {
    const original = this.originalOf(message);
    if (original !== message) {
      const isNeeded =
        original.fate !== "delivered" && message.fate === "delivered" && !this.retransmissions.has(original.sent);
      if (isNeeded) this.retransmissions.set(original.sent, message.sent);
      return;
    }
    const answers = this.contents.of(message.sent)?.answers;
    const request = answers === undefined ? undefined : this.packetAt(answers);
    if (request !== undefined) this.pair(request, message);
  }

  /** Where the recording does not name a request, the first reaction that goes back to a sender counts as the reply. */
  private inferRequestOf(reply: Transmission): void {
    const request = this.triggerOf(reply.sent);
    if (request?.from !== reply.to || this.clients.has(reply.from) || this.originalOf(reply) !== reply) return;
    if (isControlPacket(this.at(reply.sent).data) || "outcome" in this.at(request.sent).data) return;
    const isPaired = (message: Transmission): boolean =>
      (this.requestOf(message) ?? this.replyTo(message)) !== undefined;
    if (!isPaired(request) && !isPaired(reply)) this.pair(request, reply);
  }

  private pair(request: Transmission, reply: Transmission): void {
    if (this.replyTo(request) !== undefined) return;
    const original = this.originalOf(request);
    this.requests.set(reply.sent, original);
    this.replies.set(original.sent, reply);
  }
}
