/** Chooses the templates that may describe a trace event. */
import type { Message } from "../../host/text/message.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { formatTime, shortened } from "../../messages/format.ts";
import { printable } from "../../messages/printable.ts";
import { NOTHING } from "../../runs/describe-stored.ts";
import { asDeclared, type EventOf } from "../../runs/events.ts";
import { describePlace } from "../../topologies/definition/assertion.ts";
import { isRead, shownOperation } from "../contents/shown-operations.ts";
import { isUntyped, nameMessageOf } from "./message-name.ts";

type Params = Message["params"];

const WAITS = ["threads-at", "threads", "thread-at", "thread", "promise", "loop"];

/**
 * Returns the messages that may describe an event, best first. The caller must check that the parameters fit, because a
 * user's event may have the same kind as a built-in event.
 */
export function candidatesFor(event: TraceEvent, params: Params): readonly Message[] {
  const { kind } = event;
  const plain = toMessages(params, `event-${kind}`, `trace-${kind}`);
  if (kind.startsWith("client-")) return [...operationMessages(event, params), ...plain];
  if (kind.startsWith("message-") && event["packet"] !== undefined) return describePacket(event, params);
  if (event["injected"] !== undefined && kind.endsWith("-failed")) return describeFailedCall(event, params, plain);
  return [...listSpecialMessages(event, params), ...plain];
}

/** Returns the candidates of the kinds whose template depends on their fields, or is not named after them. */
function listSpecialMessages(traced: TraceEvent, params: Params): Message[] {
  const among = (...ids: string[]): Message[] => toMessages(params, ...ids);
  const event = asDeclared(traced);
  switch (event.kind) {
    case "fault-began":
    case "fault-ended":
      return describeFault(event, params);
    case "disk-lost-name":
      return traced["olderIsBack"] === undefined ? [] : among("event-disk-lost-to-older");
    case "disk-lost-bytes":
      return traced["sizeAfter"] === undefined ? [] : [describeLostBytes(event, params)];
    case "directory-synced":
      // Paths begin at the top of the disk, so a reader would take "/" for the root directory of the program.
      return event.path === "/" ? among("event-data-directory-synced") : [];
    case "file-written":
      return among("event-file-written-short");
    case "file-truncated":
      return event.length > Number(event.formerSize) ? among("event-file-extended") : [];
    case "key-stored": {
      const id = event.value === NOTHING ? "trace-key-deleted" : "trace-key-stored";
      return among(`${id}-for`, id);
    }
    case "program-exited":
      return among(
        "event-program-exited",

        "event-program-terminated",
        "event-program-finished",
      );
    case "program-ended":
      return among(...["panicked", "ended", "killed", "trapped"].map((how) => `event-program-${how}`));
    case "program-hangs":
      return among("event-program-not-listening", "event-program-not-answering");
    case "program-waits":
      return among(...WAITS.map((what) => `event-program-waits-${what}`));
    case "handler-panicked":
      return event.part === "handler"
        ? []
        : among(`event-part-failed-${event.part}${event.frames === "" ? "" : "-at"}`);
    case "program-assertion-broken":
      return [describeAssertion(event, params)];
    case "message-dropped":
      // Without a `packet` field, the event means that a node ignored the message, not that the network lost it.
      return among("trace-message-ignored");
    case "operator-step":
      // The shared disk's operator calls a step an action.
      return traced["action"] === undefined
        ? []
        : toMessages({ ...params, step: String(traced["action"]) }, "event-operator-step");
    default:
      return [];
  }
}

function toMessages(params: Params, ...ids: readonly string[]): Message[] {
  return ids.map((id) => ({ id, params }));
}

function describePacket(event: TraceEvent, params: Params): Message[] {
  const { kind, outcome, detail } = event;
  const name = nameMessageOf(event);
  // In Chinese, "sends a read refused" would say that the sending was refused, so replies have their own sentences.
  const isRefusal = outcome === "refused" && detail !== undefined && event["name"] !== undefined && !isUntyped(event);
  const forms = outcome === undefined ? [""] : [...(isRefusal ? ["-refusal"] : []), "-reply", ""];
  return toMessages({ ...params, ...name.params, message: name.id }, ...forms.map((form) => `trace-${kind}${form}`));
}

function describeFault(event: EventOf<"fault-began" | "fault-ended">, params: Params): Message[] {
  const { kind, fault, program, clockStepNs: step } = event;
  // A plan lists an operator's steps among its faults, but they must not be described as failures.
  if (fault === "operator") return toMessages(params, `trace-operator-${kind}`);
  if (program !== undefined) return toMessages(params, `event-${fault}-${kind === "fault-began" ? "begins" : "ends"}`);
  if (kind === "fault-ended") return [];
  if (fault === "upgrade" || fault === "rollback" || fault === "graceful-stop")
    return toMessages(params, `event-${fault}-begins`);
  // Readers take the bare name for a fault of the network.
  if (fault === "short-transfer") return toMessages(params, "event-disk-fault-began");
  if (typeof step !== "number") return toMessages(params, "event-clock-drifts");
  const id = step < 0 ? "event-clock-set-back" : "event-clock-set-forward";
  return toMessages({ ...params, amount: formatTime(Math.abs(step)) }, id);
}

function describeAssertion(broken: EventOf<"program-assertion-broken">, params: Params): Message {
  const id = broken.details === "" ? "event-assertion-broken" : "event-assertion-broken-details";
  return { id, params: { ...params, place: describePlace({ ...broken, line: broken.lineNumber }) } };
}

/** Describes a call on a disk that failed. Failed operations of nodes have their own templates. */
function describeFailedCall({ kind, code, path, applied }: TraceEvent, params: Params, plain: Message[]): Message[] {
  // A compiled program's call succeeds after this error, because the runtime then opens the directory as such.
  if (kind === "open-failed" && code === "EISDIR")
    return [...toMessages(params, path === "/" ? "event-open-data-directory" : "event-open-directory"), ...plain];
  const id = applied === true ? "trace-call-failed-applied" : "trace-call-failed";
  const call = { id, params: { ...params, call: kind.slice(0, -"-failed".length) } };
  return kind === "close-failed" ? [call] : [...plain, call];
}

/** Says whether a power loss has left a file empty, shorter, or with other bytes. */
function describeLostBytes(loss: EventOf<"disk-lost-bytes">, params: Params): Message {
  const { bytes, size, sizeAfter, zeroed, ranges } = loss;
  const changed = bytes - Math.max(0, size - sizeAfter);
  if (changed === 0) return { id: sizeAfter === 0 ? "event-disk-left-empty" : "event-disk-left-shorter", params };
  const id = sizeAfter < size ? "event-disk-left-shorter-and-changed" : "event-disk-left-changed";
  const how = zeroed === changed ? "event-disk-bytes-zeroed" : "event-disk-bytes-garbled";
  return { id, params: { ...params, changed, how, offset: Number.parseInt(ranges) } };
}

/** Describes what a client asked for or was told, with the value and the node where the event has them. */
function operationMessages(event: TraceEvent, fields: Params): Message[] {
  const { kind, op, value, outcome } = event;
  if (op === "custom") return customMessages(event, fields);
  const { compact, hasResult = false } = shownOperation(op);
  // Transactions and scans can be very long.
  const shown = value === undefined ? {} : { value: shortened(compactText(String(value), compact)) };
  const params = { ...fields, ...shown };
  const among = (...ids: string[]): Message[] => ids.map((id) => ({ id: `event-client-${id}`, params }));
  // The value of such an operation already contains its keys.
  if (value !== undefined && compact !== undefined)
    return among(kind === "client-invoked" ? "asks" : hasResult ? "told" : "did");
  if (kind === "client-invoked") return among(op === "write" ? "writes" : "invoked-with");
  if (kind === "client-refused") return outcome === "unknown" && !isRead(op) ? among("unsure") : among("refused-by");
  if (kind !== "client-answered") return [];
  if (!hasResult) return among(op === "write" ? "wrote" : "changed-with", "changed");
  return ["found", "got"].map((id) => ({ id: `event-client-${id}`, params: { value: "nothing", ...params } }));
}

/** Describes a call of a user's workload. Its name is never translated, because its meaning is not known. */
function customMessages({ kind, call, value, outcome }: TraceEvent, fields: Params): Message[] {
  if (call === undefined) return [];
  const params = {
    ...fields,
    call: printable(String(call)),
    ...(value !== undefined && { value: printable(String(value)) }),
  };
  const refusals = outcome === "unknown" ? ["unsure"] : ["refused-by", "refused"];
  const forms = kind === "client-invoked" ? ["invoked"] : kind === "client-answered" ? ["returned", "done"] : refusals;
  return forms.map((form) => ({ id: `event-call-${form}`, params }));
}

/** Converts the JSON of an operation on several keys to a short text: "3: a0 → a1", "a0=7 a1=13", "l0=[1 2], l1+5". */
function compactText(text: string, compact: ((value: never) => string) | undefined): string {
  try {
    return compact?.(JSON.parse(text) as never) ?? text;
  } catch {
    // A user's design may trace an event of the same kind.
    return text;
  }
}
