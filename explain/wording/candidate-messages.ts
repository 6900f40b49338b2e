/** Chooses the templates that may describe a trace event. */
import type { Message } from "../../host/text/message.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { formatTime, shortened } from "../../messages/format.ts";
import { printable } from "../../messages/printable.ts";
import { NOTHING } from "../../runs/describe-stored.ts";
import type { EventOf } from "../../runs/events.ts";
import { describePlace } from "../../topologies/definition/assertion.ts";
import { isRead, shownOperation } from "../contents/shown-operations.ts";
import { nameMessageOf } from "./message-name.ts";

type Params = Message["params"];

/**
 * Returns the candidates for an event, best first, or undefined to leave the event to the next rule.
 *
 * @param plain the messages that are named after the event's kind
 */
type Rule = (params: Params, plain: readonly Message[], event: TraceEvent) => readonly Message[] | undefined;

/** The rules for families of kinds, by the beginning of the kind. They precede those for single kinds. */
const BY_PREFIX: readonly (readonly [string, Rule])[] = [
  ["client-", (params, plain, { kind }) => [...operationMessages(kind, params), ...plain]],
  ["message-", describePacket],
  ["fault-", describeSpecialFault],
];

/** The kinds whose template depends on their fields, or is not named after them. */
const BY_KIND: ReadonlyMap<string, Rule> = new Map(
  Object.entries<Rule>({
    "fault-began": describeFaultBeginning,
    "disk-lost-name": (params) =>
      "olderIsBack" in params ? toMessages(params, "event-disk-lost-to-older") : undefined,
    // The traces of earlier releases do not say what was left of the file.
    "disk-lost-bytes": (params, _, event) =>
      "sizeAfter" in params ? [describeLostBytes(event as EventOf<"disk-lost-bytes">, params)] : undefined,
    // Paths begin at the top of the disk, so a reader would take "/" for the root directory of the program.
    "directory-synced": (params) =>
      params["path"] === "/" ? toMessages(params, "event-data-directory-synced") : undefined,
    "file-written": (params, plain) => [...toMessages(params, "event-file-written-short"), ...plain],
    // A compiled program's call succeeds after this error, because the runtime then opens the directory as such.
    "open-failed": (params, plain) => {
      if (params["code"] !== "EISDIR") return undefined;
      const id = params["path"] === "/" ? "event-open-data-directory" : "event-open-directory";
      return [...toMessages(params, id), ...plain];
    },
    "file-truncated": (params) =>
      Number(params["length"]) > Number(params["formerSize"]) ? toMessages(params, "event-file-extended") : undefined,
    "key-stored": (params) => {
      const id = params["value"] === NOTHING ? "trace-key-deleted" : "trace-key-stored";
      return toMessages(params, `${id}-for`, id);
    },
    "program-exited": (params, plain) => [
      ...plain,
      ...toMessages(params, "event-program-terminated", "event-program-finished"),
    ],
    "program-ended": (params) =>
      ["panicked", "ended", "killed", "trapped"].map((how) => ({ id: `event-program-${how}`, params })),
    "program-hangs": (params) => toMessages(params, "event-program-not-listening", "event-program-not-answering"),
    "program-waits": (params) =>
      ["threads-at", "threads", "thread-at", "thread", "promise", "loop"].map((what) => ({
        id: `event-program-waits-${what}`,
        params,
      })),
    "handler-panicked": (params, plain) => {
      if (params["part"] === "handler") return undefined;
      const id = `event-part-failed-${params["part"]}`;
      return [...toMessages(params, params["frames"] === "" ? id : `${id}-at`), ...plain];
    },
    "program-assertion-broken": (params, _, event) => [
      describeAssertion(event as EventOf<"program-assertion-broken">, params),
    ],
    // Without a `packet` field, the event means that a node ignored the message, not that the network lost it.
    "message-dropped": (params) => toMessages(params, "trace-message-ignored"),
    // The shared disk's operator calls a step an action.
    "operator-step": (params) =>
      params["action"] === undefined
        ? undefined
        : toMessages({ ...params, step: params["action"] }, "event-operator-step"),
  }),
);

/**
 * Returns the messages that may describe an event, best first. The caller must check that the parameters fit, because a
 * user's event may have the same kind as a built-in event.
 */
export function candidatesFor(event: TraceEvent, params: Params): readonly Message[] {
  const { kind } = event;
  const plain = toMessages(params, `event-${kind}`, `trace-${kind}`);
  const [, ofFamily] = BY_PREFIX.find(([prefix]) => kind.startsWith(prefix)) ?? [];
  return (
    ofFamily?.(params, plain, event) ??
    BY_KIND.get(kind)?.(params, plain, event) ??
    describeFailedCall(params, plain, event) ??
    plain
  );
}

function toMessages(params: Params, ...ids: readonly string[]): Message[] {
  return ids.map((id) => ({ id, params }));
}

function describePacket(params: Params, _plain: readonly Message[], event: TraceEvent): Message[] | undefined {
  if (!("packet" in params)) return undefined;
  const name = nameMessageOf(event);
  // In Chinese, "sends a read refused" would say that the sending was refused, so replies have their own sentences.
  const refusal = name.id === "message-name-refused-detail" ? ["-refusal"] : [];
  const forms = "outcome" in params ? [...refusal, "-reply", ""] : [""];
  const named = { ...params, ...name.params, message: name.id };
  return forms.map((form) => ({ id: `trace-${event.kind}${form}`, params: named }));
}

/** Describes an operator's step, or a fault of one program on a machine. */
function describeSpecialFault(params: Params, plain: readonly Message[], { kind }: TraceEvent): Message[] | undefined {
  // A plan lists an operator's steps among its faults, but they must not be described as failures.
  if (params["fault"] === "operator") return [{ id: `trace-operator-${kind}`, params }, ...plain];
  if (!("program" in params)) return undefined;
  return [{ id: `event-${params["fault"]}-${kind === "fault-began" ? "begins" : "ends"}`, params }, ...plain];
}

function describeFaultBeginning(params: Params, plain: readonly Message[]): Message[] {
  const { fault, clockStepNs: step } = params;
  if (fault === "upgrade" || fault === "rollback" || fault === "graceful-stop")
    return [{ id: `event-${fault}-begins`, params }];
  // Readers take the bare name for a fault of the network.
  if (fault === "short-transfer") return [{ id: "event-disk-fault-began", params }];
  if (typeof step !== "number") return [{ id: "event-clock-drifts", params }, ...plain];
  const id = step < 0 ? "event-clock-set-back" : "event-clock-set-forward";
  return [{ id, params: { ...params, amount: formatTime(Math.abs(step)) } }];
}

function describeAssertion(broken: EventOf<"program-assertion-broken">, params: Params): Message {
  const id = broken.details === "" ? "event-assertion-broken" : "event-assertion-broken-details";
  return { id, params: { ...params, place: describePlace({ ...broken, line: broken.lineNumber }) } };
}

/** Describes a call on a disk that failed. Failed operations of nodes have their own templates. */
function describeFailedCall(params: Params, plain: readonly Message[], { kind }: TraceEvent): Message[] | undefined {
  if (!("injected" in params && kind.endsWith("-failed"))) return undefined;
  const id = params["applied"] === "true" ? "trace-call-failed-applied" : "trace-call-failed";
  const call = { id, params: { ...params, call: kind.slice(0, -"-failed".length) } };
  return [...plain.filter(({ id }) => id !== "event-close-failed"), call];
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
function operationMessages(kind: string, fields: Params): Message[] {
  const { op, value, outcome } = fields;
  if (op === "custom") return customMessages(kind, fields);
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
function customMessages(kind: string, fields: Params): Message[] {
  const { call, value, outcome } = fields;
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
