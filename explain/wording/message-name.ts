import type { Message } from "../../host/text/message.ts";
import { eventField, type Padded, type RunEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { SERVICES } from "../../topologies/definition/placement.ts";
import { isMessageId } from "../../messages/english.ts";
import { render, type Language } from "../../messages/render.ts";

/** What people call a message of the network. */
export interface NamedMessage {
  /** "AppendEntries 12", "vote refused", "LOOKUP 000012.sst". */
  readonly name: string;
  /**
   * Whether the message is also sent in an idle cluster: a heartbeat, a poll, or a packet that opens or closes a
   * connection.
   */
  readonly routine: boolean;
}

/** The packets of TCP itself. A reset is not routine: it is how a node learns that its peer is gone. */
const HANDSHAKE: ReadonlySet<unknown> = new Set(["syn", "syn-ack", "ack", "fin"]);

/** What clients append to the label of a value: its size, and filler (runs/plans/plan.ts). */
const PADDING = /\|\d+\|[.…]*$/;

/** Names the message of a "message-sent", "-held", "-delivered" or "-dropped" record. Each of them has the name. */
export function messageName(record: Pick<TraceRecord, "data">, language: Language = "en"): NamedMessage {
  return { name: render(nameMessageOf(record.data), language), routine: isRoutineMessage(record) };
}

/** Returns whether a record is about a routine message; see {@link NamedMessage.routine}. */
export function isRoutineMessage({ data }: Pick<TraceRecord, "data">): boolean {
  return (
    data.kind.startsWith("message-") &&
    (eventField(data, "routine") === true || HANDSHAKE.has(eventField(data, "packet")))
  );
}

/** Returns whether an event is about a packet that opens or closes a connection. */
export function isHandshake(event: TraceRecord["data"]): boolean {
  return event.kind.startsWith("message-") && HANDSHAKE.has(eventField(event, "packet"));
}

/**
 * Removes the `about*` fields, which repeat a message's name in structured form. People need only the name, and traces
 * of older builds lack these fields.
 */
export function withoutAbout(event: TraceRecord["data"]): TraceRecord["data"] {
  if (!("aboutType" in event && "packet" in event)) return event;
  const { aboutType: _type, aboutKey: _key, aboutFile: _file, aboutGroup: _group, aboutEntries: _, ...rest } = event;
  return rest;
}

/** Returns the name of a network event's message as a `Message`, which can be rendered in any language. */
export function nameMessageOf({ name, outcome, detail, packet = "data", bytes }: TraceRecord["data"]): Message {
  if (name === undefined) {
    const isControl = HANDSHAKE.has(packet) || packet === "rst";
    const size = bytes === undefined ? "" : ` ${String(bytes)} B`;
    return {
      id: "message-name",
      params: { name: isControl ? String(packet).toUpperCase() : `${String(packet)}${size}` },
    };
  }
  const plain = `message-name-${String(outcome)}`;
  const id = [...(detail === undefined ? [] : [`${plain}-detail`]), plain].find(isMessageId) ?? "message-name";
  return { id, params: { name: String(name), detail: String(detail ?? "").replace(PADDING, "") } };
}

/** Whether a machine is one of Faultline's services, which do nothing but answer requests. */
export function isService(host: unknown): boolean {
  return SERVICES.some((service) => service === host);
}

/** Returns the machines that run the design's own code. Only those count as its nodes. */
export function withoutServices(hosts: readonly string[]): string[] {
  return hosts.filter((host) => !isService(host));
}

/** Whether a message only keeps a node's session with the coordinator alive. */
export function isKeepAlive({ aboutType, from, to }: Padded<RunEvent>): boolean {
  return aboutType === "KeepAlive" && (isService(from) || isService(to));
}
