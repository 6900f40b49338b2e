import type { Message } from "../../host/text/message.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { isMessageId } from "../../messages/english.ts";
import { render, type Language } from "../../messages/render.ts";
import { isControlPacket } from "../facts/traffic.ts";

/** What clients append to the label of a value: its size, and filler (runs/plans/plan.ts). */
const PADDING = /\|\d+\|[.…]*$/;

/** Names the message of an event of the network: "AppendEntries 12", "vote refused", "LOOKUP 000012.sst". */
export function messageName(event: TraceRecord["data"], language: Language = "en"): string {
  return render(nameMessageOf(event), language);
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
export function nameMessageOf(event: TraceRecord["data"]): Message {
  const { name, outcome, detail, packet = "data", bytes } = event;
  if (isUntyped(event)) {
    const [, key] = /^\{.*\} (.*)/.exec(String(name)) ?? [];
    const id = `message-untyped${outcome === "refused" ? "-refusal" : outcome === undefined ? "" : "-reply"}`;
    return key === undefined ? { id, params: {} } : { id: `${id}-about`, params: { key } };
  }
  if (name === undefined) {
    const size = bytes === undefined ? "" : ` ${String(bytes)} B`;
    return {
      id: "message-name",
      params: { name: isControlPacket(event) ? String(packet).toUpperCase() : `${String(packet)}${size}` },
    };
  }
  const plain = `message-name-${String(outcome)}`;
  const id = [...(detail === undefined ? [] : [`${plain}-detail`]), plain].find(isMessageId) ?? "message-name";
  return { id, params: { name: String(name), detail: withoutPadding(detail ?? "") } };
}

/** Returns the detail of a reply as people are shown it. */
export function withoutPadding(detail: unknown): string {
  return String(detail).replace(PADDING, "");
}

/** Whether a message has no field for its type. The trace then calls it by the names of its fields, in braces. */
export function isUntyped({ name }: TraceRecord["data"]): boolean {
  return typeof name === "string" && name.startsWith("{");
}
