import type { TraceEvent } from "../../host/trace.ts";
import type { Message } from "../../checkers/message.ts";
import { isMessageId } from "../messages/english.ts";

/** Converts the fields of a trace event to parameters of a template. Booleans become words. */
export function paramsOf(event: TraceEvent): Message["params"] {
  const params: Record<string, string | number> = {};
  for (const [name, value] of Object.entries(event)) {
    if (typeof value === "string" || typeof value === "number") params[name] = value;
    else if (typeof value === "boolean") params[name] = String(value);
  }
  return params;
}

/** Converts a trace event to a message. If there is no template for it, the message shows its kind and fields. */
export function messageOf(event: TraceEvent): Message {
  const params = paramsOf(event);
  const { kind } = event;
  // The shared disk's operator calls a step an action.
  if (kind === "operator-step" && params["action"] !== undefined) {
    return { id: "event-operator-step", params: { ...params, step: params["action"] } };
  }
  // A call on a disk that failed. Failed operations of nodes have their own templates.
  if (event["injected"] !== undefined && kind.endsWith("-failed") && !isMessageId(`trace-${kind}`)) {
    return { id: "trace-call-failed", params: { ...params, call: kind.slice(0, -"-failed".length) } };
  }
  if (isMessageId(`event-${kind}`)) return { id: `event-${kind}`, params };
  // Without a number, a node ignored the message; with one, the network lost it.
  if (kind === "message-dropped" && event["number"] === undefined) return { id: "trace-message-ignored", params };
  if (isMessageId(`trace-${kind}`)) return { id: `trace-${kind}`, params };
  const { kind: id = kind, ...rest } = params;
  return { id: String(id), params: rest };
}
