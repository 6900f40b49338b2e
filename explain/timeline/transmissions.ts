import { MILLISECOND } from "../../host/time.ts";
import { eventField, isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { isControlPacket } from "../facts/traffic.ts";

/** A message that waits or travels for longer has a second row, so that the delay can be seen. */
export const MAX_PROMPT_DELIVERY = 20 * MILLISECOND;

/** The way of one message through the network. Its numbers are indexes of trace records. */
export interface Transmission {
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  /** The arrival or the loss; undefined if the run ended before. */
  ended: number | undefined;
  fate: "delivered" | "lost" | "under-way";
  /** The beginning of the client's operation whose first request this is. */
  invoked: number | undefined;
  /** The end of the client's operation that this reply completes. */
  answered: number | undefined;
}

export interface Transmissions {
  /** In the order of their sending. A message that the network duplicated has one for each arrival. */
  readonly all: readonly Transmission[];
  readonly byRecord: readonly (Transmission | undefined)[];
  /** The further arrivals of each duplicated message, by the record of its sending. */
  readonly duplicates: ReadonlyMap<number, readonly number[]>;
  /** Maps the beginning of each operation of a client to its end, and the end to the beginning. */
  readonly otherEnds: ReadonlyMap<number, number>;
  /**
   * The first request of each operation, by the operation's beginning. `byRecord` has it only if the client sent it
   * promptly and tried no other machine before, because only then can the beginning stand for the sending.
   */
  readonly firstRequests: ReadonlyMap<number, Transmission>;
}

/** Whether an event is about one of the two packets that must arrive before a caller can send its request. */
export function isOpeningPacket(data: TraceRecord["data"]): boolean {
  const packet = eventField(data, "packet");
  return packet === "syn" || packet === "syn-ack";
}

/** Pairs each message with its arrival or loss, and with the operation of a client that it begins or ends. */
export function findTransmissions(records: readonly TraceRecord[]): Transmissions {
  const all: Transmission[] = [];
  const byRecord = new Array<Transmission | undefined>(records.length).fill(undefined);
  const duplicates = new Map<number, number[]>();
  const byPacket = new Map<number, Transmission>();
  for (const { index, data } of records) {
    if (!isEvent(data, "message-sent", "message-held", "message-delivered", "message-dropped")) continue;
    // A design may trace an event of the same kind, which has no packet.
    if (typeof data.number !== "number" || eventField(data, "packet") === undefined) continue;
    let message = byPacket.get(data.number);
    if (data.kind === "message-sent") {
      message = beginTransmission(data.from, data.to, index);
      byPacket.set(data.number, message);
      all.push(message);
    } else if (message !== undefined && data.kind !== "message-held") {
      if (message.ended !== undefined) {
        message = beginTransmission(message.from, message.to, message.sent);
        duplicates.set(message.sent, [...(duplicates.get(message.sent) ?? []), index]);
        all.push(message);
      }
      message.ended = index;
      message.fate = data.kind === "message-delivered" ? "delivered" : "lost";
    }
    byRecord[index] = message;
  }
  all.sort((one, other) => one.sent - other.sent);
  return { all, byRecord, duplicates, ...linkOperations(records, byRecord) };
}

function beginTransmission(from: string, to: string, sent: number): Transmission {
  return { from, to, sent, ended: undefined, fate: "under-way", invoked: undefined, answered: undefined };
}

function linkOperations(
  records: readonly TraceRecord[],
  byRecord: (Transmission | undefined)[],
): Pick<Transmissions, "otherEnds" | "firstRequests"> {
  const firstRequests = new Map<number, Transmission>();
  const otherEnds = new Map<number, number>();
  const open = new Map<string, number>();
  const unsent = new Map<string, { readonly invoked: TraceRecord; readonly tried: Set<string> }>();
  let arrival: TraceRecord | undefined;
  for (const record of records) {
    const { index, host, data } = record;
    const message = byRecord[index];
    if (isEvent(data, "client-invoked")) {
      open.set(`${host} ${data.process}`, index);
      unsent.set(host, { invoked: record, tried: new Set() });
    } else if (isEvent(data, "client-answered", "client-refused")) {
      const invoked = open.get(`${host} ${data.process}`);
      if (invoked !== undefined) otherEnds.set(index, invoked).set(invoked, index);
      unsent.delete(host);
      const reply = arrival?.event === record.event ? byRecord[arrival.index] : undefined;
      if (reply?.to !== host || reply.answered !== undefined) continue;
      reply.answered = index;
      byRecord[index] = reply;
    } else if (message?.sent === index) {
      const operation = unsent.get(host);
      if (operation === undefined) continue;
      const { invoked, tried } = operation;
      if (!isControlPacket(data) || isOpeningPacket(data)) tried.add(message.to);
      if (!isRequestOf(invoked, record)) continue;
      unsent.delete(host);
      message.invoked = invoked.index;
      firstRequests.set(invoked.index, message);
      if (tried.size === 1 && record.time - invoked.time <= MAX_PROMPT_DELIVERY) byRecord[invoked.index] = message;
    } else if (data.kind === "message-delivered" && !isControlPacket(data)) arrival = record;
  }
  return { otherEnds, firstRequests };
}

/** A client may first ask for a session or for the map of shards, which is not the request of its operation. */
function isRequestOf(invoked: TraceRecord, { data }: TraceRecord): boolean {
  const key = eventField(data, "aboutKey");
  if (key !== undefined) return key === eventField(invoked.data, "key");
  return eventField(data, "aboutType") === eventField(invoked.data, "op");
}
