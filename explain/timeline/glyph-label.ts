import { asDeclared, eventField, type EventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { faultName, render, say, wordFor, type Language } from "../../messages/render.ts";
import { messageName } from "../wording/message-name.ts";
import { messageOf } from "../wording/record-message.ts";

/**
 * Returns a short label for the bar that a record begins, such as a key, a number or the name of a fault, or "".
 *
 * @param end the record that ends the bar, which for an operation has the value that its client was told
 */
export function glyphLabel(begin: TraceRecord, language: Language, end = begin): string {
  const { host, data } = begin;
  const field = (name: EventField): string => {
    const value = data[name];
    return value === undefined ? "" : String(value);
  };
  switch (asDeclared(data).kind) {
    case "client-invoked":
      return render(messageOf(end.data.kind === "client-answered" ? end.data : data), language);
    case "message-sent":
    case "message-held":
    case "message-delayed":
    case "message-repeated":
    case "message-dropped":
      return "packet" in data ? messageName(begin, language).name : "";
    case "fault-began":
      return `${labelFault(data, language)} · ${host}`;
    case "flush-started":
      return `→ ${field("file")}`;
    case "compaction-started":
      return `${field("inputs")} → L${field("outputLevel")}`;
    case "write-stall":
      return wordFor("word", field("reason"), language);
    case "became-primary":
      return `primary ${field("epoch")}`;
    case "became-leader":
      return `leader ${field("term")}`;
    default:
      return "";
  }
}

/** Names the fault that an event begins, with the program that it strikes. */
export function labelFault(data: TraceRecord["data"], language: Language): string {
  return nameFault(String(eventField(data, "fault")), eventField(data, "program"), language);
}

/** @param program the name of the one program that the fault strikes, if there is one */
export function nameFault(fault: string, program: unknown, language: Language): string {
  const isOfProgram = (fault === "kill-process" || fault === "pause-process") && typeof program === "string";
  return isOfProgram ? say(language, `lane-label-${fault}`, { program }) : faultName(fault, language);
}
