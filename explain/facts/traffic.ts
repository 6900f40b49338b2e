/** Tells routine traffic and Faultline's own services from what a design does. */
import { eventField, type Padded, type RunEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { SERVICES } from "../../topologies/definition/placement.ts";

/** The packets of TCP itself. A reset is not routine: it is how a node learns that its peer is gone. */
const HANDSHAKE: ReadonlySet<unknown> = new Set(["syn", "syn-ack", "ack", "fin"]);

/** Returns whether a record is about a routine message: a heartbeat, a poll, or a packet that opens or closes a connection. */
export function isRoutineMessage({ data }: Pick<TraceRecord, "data">): boolean {
  return isHandshake(data) || (data.kind.startsWith("message-") && eventField(data, "routine") === true);
}

/** Whether a record is about a probe that keeps an idle connection alive, or about the answer to one. */
export function isProbe({ data }: Pick<TraceRecord, "data">): boolean {
  return isRoutineMessage({ data }) && eventField(data, "packet") === "raw";
}

/** Returns whether an event is about a packet that opens or closes a connection. */
export function isHandshake(event: TraceRecord["data"]): boolean {
  return event.kind.startsWith("message-") && HANDSHAKE.has(eventField(event, "packet"));
}

/** Whether an event is about a packet of TCP itself, which carries nothing that a node said. */
export function isControlPacket(event: TraceRecord["data"]): boolean {
  return isHandshake(event) || eventField(event, "packet") === "rst";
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
