/**
 * Node checks the arguments of file calls itself, so that each version refuses what it really does, and in its own words.
 * Its function is called for a file that cannot exist, and the failure of the system call then means that all is well.
 */
import fs from "node:fs";
import process from "node:process";
import { codeOf } from "../../../crash/library/disk/system-error.ts";
import { pathOf, transferOf } from "../../../crash/library/node-fs/arguments.ts";
import { SimulatedFileHandle } from "../../../crash/library/node-fs/file-handle.ts";
import { OPERATIONS } from "../../../crash/library/node-fs/operations.ts";
import { originalOf, type AnyFunction } from "../../../crash/library/node-fs/replace.ts";
import type { Style } from "../../../crash/library/node-fs/sequence.ts";
import { outside } from "./current.ts";
import type { NodeProcess } from "./node-process.ts";
import { warnOnce } from "./warnings.ts";

/** Nothing can lie below a device, and no process has this many open files. */
const NOWHERE = "/dev/null/nowhere";
const CLOSED = 2 ** 30 - 1;

const TWO_PATHS = /^(rename|link|symlink|copyFile|cp)$/;

/** The deprecations that Node has reported, by the kind of call. It does so only once in the real process. */
const deprecations = new Map<string, readonly [message: string, code: string]>();

/** @throws TypeError or RangeError */
export function checkFileArguments(node: NodeProcess, name: string, style: Style, given: readonly unknown[]): void {
  const hasCallback = typeof given.at(-1) === "function";
  // With valid arguments, watchFile would begin to poll.
  const isHarmless = name === "watchFile" ? !given.some((each) => typeof each === "function") : name !== "exists";
  if (!(name in OPERATIONS) || !isHarmless || isPlainTransfer(name, style, given)) return;
  const args = given.map((value, at) => (at === 0 || (at === 1 && TWO_PATHS.test(name)) ? harmless(value) : value));
  // A function that lacks its callback throws before it starts anything. Only that of close() is optional.
  const isAtOnce =
    /watch/.test(name) || (style === "callback" && !hasCallback && (name !== "close" || args[1] !== undefined));
  const real = Reflect.get(fs, isAtOnce ? name : `${name}Sync`) as AnyFunction | undefined;
  if (real === undefined) return;
  const checked = isAtOnce
    ? args
    : asSynchronous(name, style, style === "callback" && hasCallback ? args.slice(0, -1) : args);
  const kind = (): string =>
    `${name} ${typeof args[0]} ${Object.keys(name === "rmdir" ? (Object(args[1]) as object) : {}).includes("recursive")}`;
  const error = failureOf(
    () => originalOf(real)(...checked),
    (message, type, code) => type === "DeprecationWarning" && deprecations.set(kind(), [message, code]),
  );
  const deprecation = deprecations.size === 0 ? undefined : deprecations.get(kind());
  if (deprecation !== undefined) warnOnce(node, ...deprecation);
  if (!(error instanceof TypeError || error instanceof RangeError) || codeOf(error)?.startsWith("ERR_") !== true)
    return;
  Error.captureStackTrace(error, checkFileArguments);
  throw error;
}

/** Databases make these calls by the thousand. */
function isPlainTransfer(
  name: string,
  style: Style,
  [fd, buffer, offset, length, position]: readonly unknown[],
): boolean {
  if ((name !== "read" && name !== "write") || style === "callback" || !ArrayBuffer.isView(buffer)) return false;
  if (!isCount(fd) || !isCount(offset) || !isCount(length) || !isCount(position ?? 0)) return false;
  return offset + length <= buffer.byteLength;
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && value >= 0 && (value | 0) === value;
}

/** Replaces whatever Node would accept as a file. What it refuses stays. */
function harmless(value: unknown): unknown {
  if (isCount(value) || value instanceof SimulatedFileHandle) return CLOSED;
  const isBytes = ArrayBuffer.isView(value);
  if (isBytes && !(value instanceof Uint8Array)) return value;
  const path = pathOf(value);
  if (path !== undefined) return path.includes("\0") ? value : NOWHERE;
  // Node takes anything with the fields of a URL for one.
  return Reflect.get(Object(value) as object, "protocol") === "file:" ? NOWHERE : value;
}

/** Converts what only the asynchronous functions accept. */
function asSynchronous(name: string, style: Style, args: readonly unknown[]): readonly unknown[] {
  const [target, data, ...rest] = args;
  if (style === "sync" || ArrayBuffer.isView(data)) return args;
  const isObject = typeof data === "object" && data !== null;
  if (name === "read" && rest.length === 0 && (isObject || (data ?? null) === null)) {
    return [
      target,
      Reflect.get(Object(data) as object, "buffer") === undefined
        ? transferOf({}).given
        : Reflect.get(data as object, "buffer"),
      data ?? {},
    ];
  }
  const isStream = style === "promise" && isObject && (Symbol.asyncIterator in data || Symbol.iterator in data);
  return isStream && /^(write|append)File$/.test(name) ? [target, "", ...rest] : args;
}

/** Returns what a call of Node throws. It makes no stack for that, which would take most of the time. */
function failureOf(call: () => unknown, warned: (message: string, type: unknown, code: string) => unknown): unknown {
  const { stackTraceLimit } = Error;
  const emitWarning: unknown = Reflect.get(process, "emitWarning");
  Error.stackTraceLimit = 0;
  Reflect.set(process, "emitWarning", warned);
  try {
    outside(call);
    return undefined;
  } catch (error) {
    return error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    Reflect.set(process, "emitWarning", emitWarning);
  }
}
