import { partitionPoint } from "../../host/partition-point.ts";
import { isEvent, eventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { isRoutineMessage } from "../facts/traffic.ts";
import type { MessageScene } from "./scene.ts";

/** A message is drawn for at most this many beats before it arrives, or delayed messages would fill the picture. */
const MAX_FLIGHT = 12;

/** A message on its way, from one moment or beat to another. */
interface Flight extends Omit<MessageScene, "progress"> {
  readonly start: number;
  readonly end: number;
}

/** What decides which messages are drawn. */
interface Airspace {
  readonly isInFocus: (host: string, moment: number) => boolean;
  readonly isCut: (from: string, to: string, moment: number) => boolean;
  /** Returns the last moment at which a link was cut or repaired. */
  readonly lastChange: (moment: number) => number;
}

/** The messages of a film. */
export class Flights {
  /** The flights, sorted by `end`. Their `start` and `end` are beats. */
  private readonly flights: Flight[] = [];
  /** The sent messages by number. A message is kept after it arrives, because the network may deliver it twice. */
  private readonly sent = new Map<unknown, { readonly sent: TraceRecord; isHeld: boolean }>();
  /** The messages that are still in transit at the end of the recording, by number. */
  private readonly pending = new Map<unknown, Omit<MessageScene, "progress">>();
  private readonly airspace: Airspace;

  constructor(airspace: Airspace) {
    this.airspace = airspace;
  }

  /** Processes a record. If the record ends a flight, returns that flight with `start` and `end` as moments. */
  take(record: TraceRecord): Flight | undefined {
    const { index, data } = record;
    if (!isEvent(data, "message-sent", "message-held", "message-delivered", "message-dropped")) return undefined;
    const { isInFocus, isCut, lastChange } = this.airspace;
    const [from, to] = [String(eventField(data, "from")), String(data.to)];
    if (data.kind === "message-sent") {
      const isShown = from !== to && !isRoutineMessage(record) && isInFocus(from, index) && isInFocus(to, index);
      if (!isShown) return undefined;
      this.sent.set(data.number, { sent: record, isHeld: false });
      this.pending.set(data.number, { sent: record, from, to, dropped: false });
      return undefined;
    }
    this.pending.delete(data.number);
    const message = this.sent.get(data.number);
    if (message === undefined) return undefined;
    const { sent, isHeld } = message;
    // A message that a partition delays is drawn twice: once as stopped, and again from when the link is repaired.
    if (data.kind === "message-delivered") {
      const start = isHeld ? Math.max(sent.index, lastChange(index)) : sent.index;
      return { sent, from, to, dropped: false, start, end: index };
    }
    if (isHeld || (data.kind === "message-held" && !isCut(from, to, index))) return undefined;
    message.isHeld = data.kind === "message-held";
    return { sent, from, to, dropped: true, start: sent.index, end: index };
  }

  /** Whether a record sends a message that is in focus. The record must have been passed to {@link take}. */
  begins(record: TraceRecord): boolean {
    return this.sent.get(eventField(record.data, "number"))?.sent === record;
  }

  /** Adds a flight that {@link take} returned, and converts its moments to beats. */
  add(flight: Flight, beatOf: (moment: number) => number): void {
    const { flights } = this;
    const first = beatOf(flight.start);
    // A partition drops a message in the step that sends it, which would leave no time to see it.
    const end = flight.dropped ? first + 1.5 : Math.max(beatOf(flight.end), first + 1);
    const place = partitionPoint(flights, (other) => other.end <= end);
    flights.splice(place, 0, { ...flight, start: Math.max(first, end - MAX_FLIGHT), end });
  }

  at(beat: number, moment: number): MessageScene[] {
    const endedBy = (limit: number): number => partitionPoint(this.flights, ({ end }) => end <= limit);
    const pending = [...this.pending.values()].filter(({ sent }) => sent.index <= moment);
    return this.flights
      .slice(endedBy(beat), endedBy(beat + MAX_FLIGHT))
      .filter(({ start }) => start <= beat)
      .map(({ start, end, ...message }) => ({ ...message, progress: (beat - start) / (end - start) }))
      .concat(pending.map((message) => ({ ...message, progress: 0.5 })));
  }
}
