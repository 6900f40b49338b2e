/** Checks that what a workload makes is JSON data, which plans can hold and the network can carry. */
import type { Arguments } from "../../topologies/operations/custom-operation.ts";
import { previewValue } from "../../topologies/operations/preview-value.ts";

/** A handler gets the arguments beside the first two, and the third is no ordinary field. */
const RESERVED_NAMES = ["op", "key", "__proto__"];
/** Anything deeper is taken for an object that contains itself. */
const MAX_DEPTH = 100;

export function copyData<Data>(data: Data): Data {
  return typeof data === "object" && data !== null ? (JSON.parse(JSON.stringify(data)) as Data) : data;
}

/** Returns words for the first part of a value that JSON would change; undefined if there is none. */
export function findNonJson(value: unknown, depth = 0): string | undefined {
  if (value === null || typeof value === "string" || typeof value === "boolean") return undefined;
  if (typeof value === "number") return Number.isFinite(value) ? undefined : String(value);
  if (typeof value !== "object") return value === undefined ? "undefined" : `a ${typeof value}`;
  if (depth > MAX_DEPTH) return "an object that contains itself";
  const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (tag !== "Array" && tag !== "Object") return `a ${tag}`;
  // JSON leaves out a field that is undefined, and reading it gives undefined again.
  const parts = tag === "Array" ? [...(value as unknown[])] : Object.values(value).filter((part) => part !== undefined);
  for (const part of parts) {
    const found = findNonJson(part, depth + 1);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** @throws TypeError if the arguments of the operation `op` cannot be sent */
export function copyArguments(op: string, given: unknown): Arguments {
  if (typeof given !== "object" || given === null || Array.isArray(given))
    throw new TypeError(`the arguments of '${op}' must be an object, such as { item: 1 }, not ${previewValue(given)}`);
  const reserved = RESERVED_NAMES.find((name) => Object.hasOwn(given, name));
  if (reserved !== undefined) throw new TypeError(`an argument of '${op}' cannot be called '${reserved}'; rename it`);
  const found = findNonJson(given);
  if (found !== undefined) throw new TypeError(`the arguments of '${op}' must be JSON data, but have ${found}`);
  return copyData(given) as Arguments;
}
