import { isTransaction } from "../transactions/micro-operation.ts";
import { answerIn } from "./reported-outcome.ts";
import { isMap, nameOrNumber, fieldFor, type Fields } from "./common-fields.ts";
import { ASKING, withUsualSteps } from "./common-names.ts";

/** The key and the value of an entry, not yet validated. */
interface CallValues {
  readonly key: unknown;
  /** For an invocation, the arguments. For an ok completion, the arguments with the results filled in. */
  readonly value: unknown;
}

/** Functions that need no argument besides a key. */
const WITHOUT_ARGUMENT: ReadonlySet<string> = new Set([...ASKING, "delete", "acquire", "release"]);

/** Returns the key and the value of an entry, which may be in other fields than `key` and `value`. */
export function callValuesOf(entry: Fields, type: unknown, f: string | undefined): CallValues {
  const { key, value } = entry;
  if (f === undefined || f === "txn") {
    const steps = withUsualSteps(value ?? fieldFor(entry, "argument") ?? value);
    const results = type === "ok" ? fieldFor(entry, "answer") : undefined;
    return { key, value: Array.isArray(results) ? withResults(steps, results) : steps };
  }
  // A boolean is a flag, not a key: ignore `lock: true`.
  const named = key ?? nameOrNumber(fieldFor(entry, "key"));
  // The completion of a read may repeat the arguments, which must not be taken for the result.
  if (type === "ok" && ASKING.has(f)) return keyWithin(named, foundIn(entry));
  const isNull = value === null;
  if (value !== undefined && (!isNull || (named ?? null) !== null)) {
    return keyWithin(named, f === "cas" ? pairIn(entry, f, value) : value);
  }
  // The value of a read may be null, and its key an argument.
  const passed = argumentsIn(entry, f, named);
  return isNull ? { key: passed.key, value } : passed;
}

/**
 * Returns the result of a read. Synonyms of `value`, such as `data`, are used only if the entry has no field `value`.
 */
function foundIn(entry: Fields): unknown {
  const { value } = entry;
  return value ?? answerIn(entry) ?? (value === undefined ? fieldFor(entry, "value") : null) ?? null;
}

/** Returns a value, or both values of a compare-and-set, which may be in fields of their own. */
function pairIn(entry: Fields, f: string, value: unknown): unknown {
  if (typeof value === "object" && value !== null) return value;
  const from = fieldFor(entry, "from");
  const to = fieldFor(entry, "to");
  if (f === "transfer" && from !== undefined) return { from, to, amount: value };
  if (f === "cas" && from !== undefined) return [from, to ?? value ?? null];
  // Where a table has columns arg1 and arg2, a write uses only the first one.
  return value ?? to ?? (WITHOUT_ARGUMENT.has(f) ? undefined : from);
}

/** Returns the key and the value among the arguments of a call, which may be a list or a map. */
function argumentsIn(entry: Fields, f: string, key: unknown): CallValues {
  const listed = fieldFor(entry, "arguments");
  if (Array.isArray(listed)) {
    const needed = f === "cas" ? 2 : WITHOUT_ARGUMENT.has(f) ? 0 : 1;
    const beginsWithKey = (key ?? null) === null && listed.length === needed + 1;
    const values = beginsWithKey ? listed.slice(1) : listed;
    return { key: beginsWithKey ? listed[0] : key, value: values.length > 1 ? values : (values[0] ?? null) };
  }
  const argument = listed ?? fieldFor(entry, "argument");
  const value = fieldFor(entry, "value");
  if ((value ?? null) !== null || !isMap(argument)) return keyWithin(key, pairIn(entry, f, value ?? argument));
  const inner = callValuesOf(argument, "invoke", f);
  return { key: key ?? inner.key, value: inner.value };
}

/** Takes the key out of a value {key, value}, as recorders write it that log the arguments of a call. */
function keyWithin(key: unknown, value: unknown): CallValues {
  if ((key ?? null) !== null || typeof value !== "object" || value === null || Array.isArray(value)) {
    return { key, value };
  }
  const fields = new Map(Object.entries(value).map(([name, content]) => [name.toLowerCase(), content as unknown]));
  const known = (fields.has("key") ? 1 : 0) + (fields.has("value") ? 1 : 0);
  if (!fields.has("key") || fields.size !== known) return { key, value };
  return { key: fields.get("key"), value: fields.get("value") };
}

type Step = readonly unknown[];

/** Merges the results of a transaction's reads into its steps, for recorders that list the results separately. */
function withResults(steps: unknown, results: readonly unknown[]): unknown {
  const same = withUsualSteps(results);
  if (isTransaction(same) || !isTransaction(steps)) return same;
  const all = steps as readonly Step[];
  const reads = all.filter(isRead);
  // The steps already contain the results.
  if (reads.some(([, , found]) => (found ?? null) !== null)) return steps;
  const each = results.length === all.length ? results.filter((_, at) => isRead(all[at] as Step)) : results;
  // The result of a single read may be a list itself.
  const found = each.length === reads.length ? each : [results];
  if (found.length !== reads.length) return results;
  let read = 0;
  return all.map((step) => (isRead(step) ? [step[0], step[1], found[read++] ?? null] : step));
}

function isRead([f]: Step): boolean {
  return f === "r" || f === "read";
}
