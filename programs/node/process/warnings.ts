import process from "node:process";
import { inspect } from "node:util";
import { nodeError } from "../../crash/disk/system-error.ts";
import type { NodeProcess } from "./node-process.ts";

interface WarningOptions {
  readonly type?: unknown;
  readonly code?: unknown;
  readonly detail?: unknown;
}

const warned = new WeakMap<NodeProcess, Set<string>>();

/** Does what `process.emitWarning` does with its arguments. */
export function warn(node: NodeProcess, args: readonly unknown[]): void {
  const warning = warningOf(args);
  if (warning.name === "DeprecationWarning" && node.process.noDeprecation === true) return;
  show(node, warning);
  process.nextTick(() => {
    if (warning.name === "DeprecationWarning" && node.process.throwDeprecation) throw warning;
    node.process.emit("warning", warning);
  });
}

/** Says once in each process that something is deprecated. */
export function warnOnce(node: NodeProcess, message: string, code: string): void {
  const codes = warned.get(node) ?? new Set();
  if (!codes.has(code)) warn(node, [message, "DeprecationWarning", code]);
  warned.set(node, codes.add(code));
}

/**
 * Passes on a warning of Node's own code. Node says only once in the real process that something is deprecated or
 * experimental. A program that heard it would act differently in its first run, so only the account of the run shows
 * it.
 */
export function warnForNode(node: NodeProcess, args: readonly unknown[]): void {
  const warning = warningOf(args);
  if (/^(Deprecation|Experimental)Warning$/.test(warning.name)) show(node, warning);
  else warn(node, [warning]);
}

function show({ world, name }: NodeProcess, { message }: Error): void {
  world.journal.show("note", name, `warning: ${message}`);
}

function warningOf([warning, second, third]: readonly unknown[]): Error {
  const isOptions = typeof second === "object" && second !== null && !Array.isArray(second);
  const given: WarningOptions = isOptions ? second : { type: second, code: third };
  // A function in place of the type or the code is Node's argument `ctor`, which only shortens the stack.
  const [type, code] = [given.type, given.code].map((each) => (typeof each === "function" ? undefined : each));
  for (const [name, value] of Object.entries({
    type,
    code,
    warning: warning instanceof Error ? "" : (warning ?? null),
  })) {
    if (value === undefined || typeof value === "string") continue;
    const message = `The "${name}" argument must be of type string. Received ${inspect(value)}`;
    throw nodeError("ERR_INVALID_ARG_TYPE", message, TypeError);
  }
  if (warning instanceof Error) return warning;
  return Object.assign(
    new Error(warning as string),
    { name: type === undefined || type === "" ? "Warning" : type },
    code === undefined ? {} : { code },
    typeof given.detail === "string" ? { detail: given.detail } : {},
  );
}
