/** No type checker protects a design in JavaScript, and a client would take a wrong reply for lost data. */
import { withOrigin, type ErrorOrigin } from "../../host/error-origin.ts";
import { similarNames } from "../../host/similar-names.ts";
import { answerRuleOf, type ClientOperation, type DataValue, type ValueRule } from "../operations/operation.ts";
import { previewValue } from "../operations/preview-value.ts";
import type { ClientReply } from "../serving/protocol.ts";

const SHAPES = "return { ok: true, value }, failed(code, message), uncertain(code, message) or notPrimary()";

const SYNONYMS_OF_VALUE = ["v", "result", "data", "found", "body", "payload"];

type ReplyFields = Readonly<Partial<Record<"ok" | "value" | "position" | "outcome" | "code" | "message", unknown>>>;

/** Whether a client can decode a reply as it is. */
export function isCompleteReply(reply: unknown): boolean {
  const { ok, value, position, outcome, code, message } = (reply ?? {}) as ReplyFields;
  if (ok === true) return value !== undefined && position !== undefined && !(value instanceof Promise);
  const isRefusal = ok === false && (outcome === "failed" || outcome === "unknown");
  return isRefusal && typeof code === "string" && typeof message === "string";
}

/**
 * Gives a handler's reply its defaults.
 *
 * @throws TypeError that names the operation, the reply, and what is allowed
 */
export function completeReply(operation: ClientOperation, reply: unknown, handler: ErrorOrigin): ClientReply {
  const problem = findProblem(answerRuleOf(operation), reply);
  if (problem !== undefined) {
    const shown = reply === undefined ? "missing" : previewValue(reply);
    throw withOrigin(new TypeError(`the answer to '${operation.op}' is ${shown}; ${problem}`), handler);
  }
  const { ok, value = null, position = null } = reply as ReplyFields;
  return ok === false
    ? (reply as ClientReply)
    : { ok: true, value: value as DataValue, position: position as number | null };
}

function findProblem(rule: ValueRule | undefined, reply: unknown): string | undefined {
  if (typeof reply !== "object" || reply === null || Array.isArray(reply)) return SHAPES;
  const { ok, value = null, position = null, outcome } = reply as ReplyFields;
  if (ok === false) {
    if (isCompleteReply(reply)) return undefined;
    const isRefusal = outcome === "failed" || outcome === "unknown";
    return isRefusal ? "failed(code, message) and uncertain(code, message) take two strings" : SHAPES;
  }
  if (!ok || ok instanceof Promise) return `'ok' must be true or false: ${SHAPES}`;
  if (position !== null && typeof position !== "number") return "'position' must be a number";
  const misnamed = rule === undefined || "value" in reply ? undefined : findMisnamedValue(reply, rule);
  if (misnamed !== undefined) return `'${misnamed}' is unknown, and 'value' is missing`;
  if (value === null || (isPlain(value) && (rule?.fits(value) ?? true))) return undefined;
  return `'value' must be ${rule?.expected ?? "null or left out"}`;
}

/** The answer for a missing key needs no value, and may have further fields, such as a version or the node's name. */
function findMisnamedValue(reply: object, { fits }: ValueRule): string | undefined {
  return Object.keys(reply)
    .filter((field) => SYNONYMS_OF_VALUE.includes(field) || similarNames(field, ["value"]).length > 0)
    .find((field) => fits(Reflect.get(reply, field)));
}

function isPlain(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return !["function", "bigint", "symbol"].includes(typeof value);
  const isContainer = Array.isArray(value) || Object.prototype.toString.call(value) === "[object Object]";
  return isContainer && Object.values(value).every(isPlain);
}
