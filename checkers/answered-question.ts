/** Compares the completion of an operation with its invocation. A model must judge the question that was asked. */
import type { HistoryValue } from "./history.ts";
import { identityOf, isList } from "./support/identity.ts";

/** The steps of transactions and logs, by each of their names. */
const STEPS: ReadonlyMap<unknown, string> = new Map([
  ["r", "read"],
  ["read", "read"],
  ["w", "write"],
  ["write", "write"],
  ["append", "append"],
  ["send", "send"],
  ["poll", "poll"],
]);

/** The functions whose value may be a list of steps. */
const WITH_STEPS: ReadonlySet<string> = new Set(["txn", "read", "send", "poll"]);

type Step = readonly HistoryValue[];

/** Returns whether the value of a completion has other steps or keys than the value of its invocation. */
export function answersOther(f: string, input: HistoryValue | undefined, value: HistoryValue): boolean {
  if (!WITH_STEPS.has(f) || typeof input !== "object" || input === null) return false;
  if (!isList(input)) return f === "read" && readsOtherKeys(input, value);
  // A read of [key, null] returns [key, results].
  if (f === "read" && isPair(input) && input[1] === null)
    return isPair(value) && isList(value[1]) && !isSame(input[0], value[0]);
  if (input.length === 0 || !input.every(isStep)) return false;
  if (!isList(value)) return f !== "read" || readsOtherKeys(Object.fromEntries(input.map(asEntry)), value);
  if (value.length !== input.length || !value.every(isStep)) return true;
  if (input.every((asked, at) => answers(asked, value[at] as Step))) return false;
  // A query for several keys may return them in any order.
  const keysOf = (steps: readonly Step[]): string[] => steps.map(([, key]) => JSON.stringify(key)).sort();
  const onlyReads = [...input, ...value].every(([name]) => STEPS.get(name) === "read");
  return !onlyReads || keysOf(input).join() !== keysOf(value).join();
}

/** Returns whether a value is a step of a transaction or of a log. */
export function isStep(step: HistoryValue): step is Step {
  return isList(step) && STEPS.has(step[0]);
}

function isPair(value: HistoryValue): value is Step {
  return isList(value) && value.length === 2;
}

function asEntry([, key]: Step): [string, null] {
  return [String(identityOf(key)), null];
}

function answers([name, key, sent]: Step, [doneName, doneKey, done]: Step): boolean {
  const step = STEPS.get(name);
  if (step !== STEPS.get(doneName)) return false;
  if (step === "poll") return true;
  if (!isSame(key, doneKey)) return false;
  // A send may return [offset, value].
  return step === "read" || isSame(sent, done) || (step === "send" && isList(done) && isSame(sent, done[1]));
}

function isSame(a: HistoryValue | undefined, b: HistoryValue | undefined): boolean {
  return a === b || identityOf(a) === identityOf(b);
}

/** Returns whether a read of {key: null, ...} returned other keys. A key that is left out would not be judged. */
function readsOtherKeys(asked: Readonly<Record<string, HistoryValue>>, value: HistoryValue): boolean {
  const keys = Object.keys(asked);
  if (keys.length === 0 || keys.some((key) => asked[key] !== null)) return false;
  if (typeof value !== "object" || value === null || isList(value)) return false;
  return Object.keys(value).length !== keys.length || keys.some((key) => !Object.hasOwn(value, key));
}
