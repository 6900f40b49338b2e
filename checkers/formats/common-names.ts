import { stepName } from "../transactions/micro-operation.ts";
import { plainName, fieldFor, withCommonFields } from "./common-fields.ts";

/** Other names of functions, without hyphens and underscores. */
const FUNCTIONS: ReadonlyMap<string, string> = new Map([
  ["r", "read"],
  ["rd", "read"],
  ["load", "read"],
  ["w", "write"],
  ["wr", "write"],
  ["set", "write"],
  ["store", "write"],
  ["update", "write"],
  ["del", "delete"],
  ["remove", "delete"],
  ["inc", "increment"],
  ["incr", "increment"],
  ["incrby", "increment"],
  ["dec", "decrement"],
  ["decr", "decrement"],
  ["decrby", "decrement"],
  ["lock", "acquire"],
  ["trylock", "acquire"],
  ["tryacquire", "acquire"],
  ["unlock", "release"],
  // Maelstrom checks a broadcast as a set, too.
  ["broadcast", "add"],
  ["offer", "enqueue"],
  ["compareandset", "cas"],
  ["compareandswap", "cas"],
]);

/** Functions that take no value as an argument, so that their value is their result. */
export const ASKING: ReadonlySet<string> = new Set(["read", "get", "dequeue", "pop", "poll", "drain", "generate"]);

/** Functions that do something only under a condition, and return whether it was met. */
export const CONDITIONAL: ReadonlySet<string> = new Set(["cas", "acquire"]);

/** The functions of the models that Porcupine's users write, which are also those of most tables. */
export const KNOWN_FUNCTIONS: ReadonlySet<string> = new Set([
  "read",
  "write",
  "cas",
  "get",
  "put",
  "append",
  "delete",
  "add",
  "increment",
  "decrement",
  "enqueue",
  "dequeue",
  "push",
  "pop",
  "acquire",
  "release",
  "txn",
  "transfer",
  "generate",
]);

/** The names that most histories use. Others take longer to look up. */
const DEFAULT: ReadonlySet<string> = new Set(["txn", "read", "write", "cas", "get", "put", "append", "add"]);

/** Returns the name that the models know a function by. Its namespace stays, because it may tell two objects apart. */
export function commonFunction(name: string): string {
  if (DEFAULT.has(name)) return name;
  // Python prints the constant of an enumeration as Op.WRITE.
  const lower = name
    .trim()
    .replace(/^:+|^[A-Z]\w*\.(?=[A-Z_]+$)/, "")
    .toLowerCase();
  return FUNCTIONS.get(lower.replaceAll(/[-_]/g, "")) ?? lower;
}

/** Returns the name of a process as a client's number, or in lower case if it is the nemesis. */
export function usualProcess(name: string): string | number {
  if (/^\d{1,15}$/.test(name)) return Number(name);
  return /^:?nemesis$/i.test(name) ? "nemesis" : name;
}

/** Other names of what a step of a transaction does. */
const STEPS: ReadonlyMap<string, string> = new Map([
  ["get", "r"],
  ["put", "w"],
  ["set", "w"],
]);

/**
 * Returns the steps of a transaction as [f, key, value], with the common names of their functions, or the value itself
 * if it is none.
 */
export function withUsualSteps(value: unknown): unknown {
  if (!Array.isArray(value) || value.length === 0) return value;
  const first = (value as unknown[])[0];
  // Most transactions need no change.
  if (Array.isArray(first) && first.length === 3 && stepName(first[0]) !== undefined) return value;
  const steps = (value as unknown[]).map(usualStep);
  return steps.includes(undefined) ? value : steps;
}

/** Returns undefined if the data is no step. It may be a map with fields such as f, key and value. */
function usualStep(step: unknown): readonly unknown[] | undefined {
  if (typeof step !== "object" || step === null) return undefined;
  const fields = withCommonFields(step);
  const [f, key, value = null] = Array.isArray(step)
    ? (step as unknown[])
    : [fieldFor(fields, "function") ?? fields["type"], fieldFor(fields, "key"), fieldFor(fields, "value")];
  const given = typeof f === "string" ? plainName(f) : "";
  const name = STEPS.get(given) ?? given;
  return stepName(name) === undefined || key === undefined ? undefined : [name, key, value];
}
