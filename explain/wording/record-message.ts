import { isDecision, type Decision, type TraceEvent } from "../../host/trace.ts";
import type { Message } from "../../host/text/message.ts";
import { formatTime, shortened } from "../../messages/format.ts";
import { english, isMessageId } from "../../messages/english.ts";
import { printable } from "../../messages/printable.ts";
import { candidatesFor } from "./candidate-messages.ts";
import { withoutAbout } from "./message-name.ts";

/** The id of the message for an event that has no template, such as one of a user's design. */
export const AS_TRACED = "trace-as-traced";

/**
 * Converts a trace event to a message for people. Without a template that fits, it shows its kind and fields.
 *
 * @param omitsReasons leaves out the reasons for a decision of a built-in design that its template does not mention
 */
export function messageOf(event: TraceEvent, omitsReasons = false): Message {
  if (isDecision(event)) {
    const { message, reasons, isGeneric } = describeDecision(event);
    if (reasons === "" || (omitsReasons && !isGeneric)) return message;
    return { id: "decided-with-reasons", params: { ...message.params, decided: message.id, reasons } };
  }
  const fitting = candidatesFor(event, paramsOf(withoutAbout(event))).find(isComplete);
  return fitting ?? { id: AS_TRACED, params: { text: asTraced(event) } };
}

/** Whether a message has a template, and all the parameters that this shows. */
export function isComplete({ id, params }: Message): boolean {
  return isMessageId(id) && shownParams(id).every(({ name }) => name in params);
}

/** Returns the sentence of a node's decision, and the reasons that it does not mention. A user's design gets a generic one. */
export function describeDecision(event: Decision): { message: Message; reasons: string; isGeneric: boolean } {
  const { kind: _kind, group: _group, decision, outcome, ...reasons } = event;
  const params = paramsOf({ ...event, decision: printable(decision), outcome: printable(outcome) });
  const own = `decided-${decision}-${outcome}`;
  const id = isComplete({ id: own, params }) ? own : "decided-as-traced";
  const named = shownParams(id).map(({ name }) => name);
  const rest = Object.entries(reasons).flatMap(([name, value]) => {
    if (value === undefined || value === "" || named.includes(name)) return [];
    if (/.Ns$/.test(name) && typeof value === "number") return `${name.slice(0, -2)}=${signedDuration(value)}`;
    return `${name}=${fieldText(typeof value === "string" ? shortened(value) : value)}`;
  });
  return { message: { id, params }, reasons: printable(rest.join(", ")), isGeneric: id !== own };
}

function signedDuration(nanoseconds: number): string {
  if (!Number.isFinite(nanoseconds)) return String(nanoseconds);
  return nanoseconds < 0 ? `-${formatTime(-nanoseconds)}` : formatTime(nanoseconds);
}

/** Returns the parameters that a template shows, each with the name of its format or "". */
export function shownParams(id: string): { readonly name: string; readonly format: string }[] {
  const template = isMessageId(id) ? english[id] : "";
  return [...template.matchAll(/\{(\w+):?(\w*)\}/g)].map(([, name = "", format = ""]) => ({ name, format }));
}

/** The fields whose text a user's program chooses, and which could therefore contain commands for a terminal. */
const PROGRAM_TEXTS: ReadonlySet<string> = new Set(["line", "panic", "path", "former", "program"]);

/** Converts the fields of a trace event to parameters of a template. Booleans become words. */
function paramsOf(event: TraceEvent): Message["params"] {
  const params: Record<string, string | number> = {};
  for (const [name, value] of Object.entries(event)) {
    if (typeof value === "string" && PROGRAM_TEXTS.has(name)) params[name] = printable(value);
    else if (typeof value === "string" || typeof value === "number") params[name] = value;
    else if (typeof value === "boolean") params[name] = String(value);
  }
  return params;
}

function asTraced({ kind, ...fields }: TraceEvent): string {
  const pairs = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${fieldText(value)}`],
  );
  return printable([kind, ...pairs].join(" "));
}

/** A design in plain JavaScript can trace any value. */
export function fieldText(value: unknown): string {
  if (typeof value === "string") return /^[^\s"]+$/.test(value) ? value : JSON.stringify(value);
  try {
    return typeof value === "number" || typeof value === "bigint" ? String(value) : JSON.stringify(value);
  } catch {
    return "…";
  }
}
