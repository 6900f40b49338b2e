/** Turns what a recorded function was given, and what it has returned, into the fields of a history. */
import { completionOf } from "../../checkers/formats/change-result.ts";
import { ASKING, commonFunction } from "../../checkers/formats/common-names.ts";
import { COUNTING, type HistoryEntry, type HistoryValue } from "../../checkers/history.ts";
import { demand } from "./options.ts";

/** Functions that return their argument with the results filled in. */
const FILLING: ReadonlySet<string> = new Set(["scan", "txn", "send"]);

const WITHOUT_VALUE: ReadonlySet<string> = new Set(["delete", "acquire", "release"]);

/**
 * Returns the completion of an operation that has not thrown.
 *
 * @param leaveOut is called if a change returns what cannot be recorded, such as its `Response`
 */
export function completeWith(
  name: string,
  value: HistoryValue | undefined,
  returned: unknown,
  leaveOut: (error: Error) => void,
): Pick<HistoryEntry, "type" | "value" | "result"> {
  const f = commonFunction(name);
  const copy = (): HistoryValue | undefined => copyValue(`the result of ${name}`, returned);
  const mayBeValue = COUNTING.has(f) ? typeof returned === "number" : !WITHOUT_VALUE.has(f) && returned !== undefined;
  if (ASKING.has(f) || FILLING.has(f) || (value === undefined && mayBeValue))
    return { type: "ok", value: copy() ?? null };
  let answer: HistoryValue | undefined;
  try {
    answer = copy();
  } catch (error) {
    leaveOut(error as Error);
  }
  const { effect = "ok", result } = completionOf(answer === undefined ? {} : { result: answer }, f, value);
  return { type: effect, value, ...(result === undefined ? {} : { result }) };
}

/** Copies a value, which the test may change later. @throws TypeError if JSON would make different values equal */
export function copyValue(name: string, value: unknown): HistoryValue | undefined {
  if (value === undefined) return undefined;
  const json = JSON.stringify(value, (_, part: unknown) => {
    demand(survivesJson(part), name, "converted to plain objects, arrays, strings or finite numbers", part);
    return part;
  });
  return JSON.parse(json) as HistoryValue;
}

function survivesJson(part: unknown): boolean {
  if (typeof part === "number") return Number.isFinite(part);
  if (typeof part !== "object") return part === undefined || typeof part === "string" || typeof part === "boolean";
  if (part === null || Array.isArray(part) || (ArrayBuffer.isView(part) && "length" in part)) return true;
  // An instance without visible fields keeps its state in private ones.
  const isInstance = Object.getPrototypeOf(Object.getPrototypeOf(part) ?? part) !== null;
  return Object.prototype.toString.call(part) === "[object Object]" && (!isInstance || Object.keys(part).length > 0);
}
