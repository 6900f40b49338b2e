/**
 * Node checks the arguments of file calls itself, so that each version refuses what it really does, and in its own
 * words. Its function is called for a file that cannot exist, and the failure of the system call then means that all is
 * well.
 */
import fs from "node:fs";
import process from "node:process";
import { inspect } from "node:util";
import { codeOf, nodeError } from "../../crash/disk/system-error.ts";
import { pathOf } from "../../crash/node-fs/arguments.ts";
import { SimulatedFileHandle } from "../../crash/node-fs/file-handle.ts";
import { OPERATIONS } from "../../crash/node-fs/operations.ts";
import { callOriginal } from "../../crash/node-fs/replace.ts";
import type { Style } from "../../crash/node-fs/sequence.ts";
import { outside } from "./current.ts";
import type { NodeProcess } from "./node-process.ts";
import { warnOnce } from "./warnings.ts";

/** A path and a descriptor that cannot exist: a device has no children, and no process has this many open files. */
const NOWHERE = "/dev/null/nowhere";
const CLOSED = 2 ** 30 - 1;

const DEFAULT_READ_BYTES = 16_384;

const TWO_PATHS = /^(rename|link|symlink|copyFile|cp)$/;
const ONLY_DESCRIPTOR = /^(f[a-z]+|close|readv?|writev?)$/;
const TAKES_DESCRIPTOR = /^(f[a-z]+|close|readv?|writev?|(read|write|append)File|truncate)$/;

/** Node's codes for what it finds without a system call. */
const ABOUT_ARGUMENTS = /^ERR_(?!FS_CP_|FS_EISDIR|SYSTEM_)/;

/** The deprecations that Node has reported, by the kind of call. It does so only once in the real process. */
const deprecations = new Map<string, readonly [message: string, code: string]>();

/** @throws TypeError or RangeError */
export function checkFileArguments(node: NodeProcess, name: string, style: Style, given: readonly unknown[]): void {
  if (!(name in OPERATIONS) || name === "exists" || isPlainTransfer(name, style, given)) return;
  if (style !== "callback" && isPlainUseOfDescriptor(name, given)) return;
  const args = given.map((value, at) =>
    at === 0 || (at === 1 && TWO_PATHS.test(name)) ? harmless(name, value) : value,
  );
  const kind = (): string => `${name} ${typeof args[0]} ${name === "rmdir" && "recursive" in Object(args[1])}`;
  const error = failureOf(
    () => letNodeCheck(name, style, args),
    (message, type, code) => type === "DeprecationWarning" && deprecations.set(kind(), [message, code]),
  );
  const deprecation = deprecations.size === 0 ? undefined : deprecations.get(kind());
  if (deprecation !== undefined) warnOnce(node, ...deprecation);
  if (!(error instanceof Error) || !ABOUT_ARGUMENTS.test(codeOf(error) ?? "")) return;
  Error.captureStackTrace(error, checkFileArguments);
  throw error;
}

/** Calls a function of Node that checks the same as the one that was called, and starts nothing that lasts. */
function letNodeCheck(name: string, style: Style, args: readonly unknown[]): void {
  const hasFunction = args.some((each) => typeof each === "function");
  const hasCallback = style === "callback" && typeof args.at(-1) === "function";
  if (name === "watch" && style === "promise") checkOptionsOfWatch(args[1]);
  if (name === "watch") (callOriginal(fs, name, args) as fs.FSWatcher).close();
  else if (name === "watchFile" || name === "unwatchFile") callOriginal(fs, hasFunction ? "unwatchFile" : name, args);
  else if (Reflect.get(fs, `${name}Sync`) === undefined) {
    throw nodeError("ERR_METHOD_NOT_IMPLEMENTED", `The ${name}() method is not implemented`);
  }
  // A function that lacks its callback throws before it starts anything. Only that of close() is optional.
  else if (style === "callback" && !hasFunction && (name !== "close" || args[1] !== undefined))
    callOriginal(fs, name, args);
  else {
    const passed = asSynchronous(name, style, hasCallback ? args.slice(0, -1) : args);
    // The synchronous function would open the file before it looks at the length.
    if (name === "truncate" && style !== "sync" && passed[0] === NOWHERE)
      callOriginal(fs, "ftruncateSync", [CLOSED, passed[1]]);
    else callOriginal(fs, `${name}Sync`, passed);
  }
}

/** Only the promises' watch() refuses these. */
function checkOptionsOfWatch(options: unknown): void {
  const { persistent = true, recursive = false, signal } = Object(options) as Record<string, unknown>;
  const areSwitches = typeof persistent === "boolean" && typeof recursive === "boolean";
  if (typeof options === "object" && areSwitches && (signal === undefined || signal instanceof AbortSignal)) return;
  throw nodeError("ERR_INVALID_ARG_TYPE", `The "options" argument is invalid. Received ${inspect(options)}`, TypeError);
}

/** Whether a read or write is plainly valid. It then skips Node's check, since databases make thousands of them. */
function isPlainTransfer(
  name: string,
  style: Style,
  [fd, buffer, offset, length, position]: readonly unknown[],
): boolean {
  if ((name !== "read" && name !== "write") || style === "callback" || !ArrayBuffer.isView(buffer)) return false;
  if (!isCount(fd) || !isCount(offset) || !isCount(length) || !isCount(position ?? 0)) return false;
  return offset + length <= buffer.byteLength;
}

/** Like {@link isPlainTransfer}, for the other calls that a log makes for each record. */
function isPlainUseOfDescriptor(name: string, [fd, data, options]: readonly unknown[]): boolean {
  if (!isCount(fd) || options !== undefined) return false;
  if (name === "writeFile" || name === "appendFile") return typeof data === "string" || data instanceof Uint8Array;
  return name === "fsync" || name === "fdatasync";
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && value >= 0 && (value | 0) === value;
}

/** Replaces a valid path or descriptor by one that cannot exist. An invalid value stays, so that Node rejects it. */
function harmless(name: string, value: unknown): unknown {
  if (isCount(value) || value instanceof SimulatedFileHandle) return TAKES_DESCRIPTOR.test(name) ? CLOSED : value;
  if (ONLY_DESCRIPTOR.test(name)) return value;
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
  // The program's own filter must not be asked about a file that it has not named.
  if (name === "cp" && typeof rest[0] === "object") return [target, data, { ...rest[0], filter: () => false }];
  if (style === "sync") return args;
  if (ArrayBuffer.isView(data)) {
    if (name !== "read") return args;
    const isNamed = typeof rest[0] === "object" && rest[0] !== null;
    const { offset, length, position } = isNamed
      ? (rest[0] as Record<string, unknown>)
      : { offset: rest[0], length: rest[1], position: rest[2] };
    return [target, data, { offset: offset ?? 0, length: length ?? undefined, position: position ?? null }];
  }
  const isObject = typeof data === "object" && data !== null;
  if (name === "read" && rest.length === 0 && (isObject || (data ?? null) === null)) {
    const { buffer = new Uint8Array(DEFAULT_READ_BYTES) } = Object(data) as { readonly buffer?: unknown };
    return ArrayBuffer.isView(buffer) ? asSynchronous(name, style, [target, buffer, data]) : [target, buffer];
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
