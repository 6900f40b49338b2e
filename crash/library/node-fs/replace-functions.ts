import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { sep } from "node:path";
import { promisify } from "node:util";
import { msg } from "../../../checkers/translatable.ts";
import { mayWrite, openFlags } from "../disk/open-flags.ts";
import { systemError } from "../disk/system-error.ts";
import { pathOf, transferOf } from "./arguments.ts";
import { callSite, comesFromTools } from "./call-site.ts";
import { SimulatedFileHandle } from "./file-handle.ts";
import { OPERATIONS } from "./operations.ts";
import { NotSimulatedError, perform, performPromised, performSync, type Call } from "./perform.ts";
import { callingProcess, currentIncarnation, noteEscape } from "./scope.ts";

/** Only paths below this folder are simulated. No machine has it, so what bypasses the simulation fails. */
export const ROOT = "/faultline-crash-test";

type AnyFunction = (this: unknown, ...args: readonly unknown[]) => unknown;
type Style = "sync" | "callback" | "promise";

/** Marks a replaced function with the original, in case a second copy of this module replaces it again. */
const ORIGINAL = Symbol.for("faultline.original");

/** memfs numbers its open files downwards from the largest number of 31 bits, which no system reaches. */
const MIN_DESCRIPTOR = 2 ** 30;

/** Not replaced: classes and constants, and functions that call the replaced ones. */
const LEFT_ALONE = /^(_|[A-Z]|create(Read|Write)Stream$|constants$|promises$)/;

/** Functions that return their result directly. */
const AT_ONCE = /Sync$|[wW]atch/;

/** The positions of the arguments that are paths. Default: the first. */
const PATHS: Readonly<Record<string, readonly number[]>> = {
  rename: [0, 1],
  link: [0, 1],
  copyFile: [0, 1],
  cp: [0, 1],
  symlink: [1],
};

/** The functions that change something at a path, with the positions of the paths that change. */
const CHANGES: Readonly<Record<string, readonly number[]>> = {
  ...Object.fromEntries(
    ["appendFile", "chmod", "chown", "lchmod", "lchown", "lutimes", "mkdir", "mkdtemp", "open", "rm", "rmdir"].map(
      first,
    ),
  ),
  ...Object.fromEntries(["truncate", "unlink", "utimes", "writeFile"].map(first)),
  rename: [0, 1],
  link: [1],
  copyFile: [1],
  cp: [1],
  symlink: [1],
};

function first(name: string): [string, readonly number[]] {
  return [name, [0]];
}

/** Functions whose callback also gets the buffers that the program passed. */
const TRANSFERS: ReadonlySet<string> = new Set(["read", "write", "readv", "writev"]);

/** Replaces the functions of `node:fs` and `node:fs/promises` by ones that send calls below {@link ROOT} to the simulated disk. */
export function replaceFunctions(): void {
  for (const [name, style] of namesOf(fs)) replace(fs, name, style);
  for (const [name] of namesOf(fs.promises)) replace(fs.promises, name, "promise");
  for (const name of ["realpath", "realpathSync"] as const) Object.assign(fs[name], { native: fs[name] });
  // Makes the new functions visible to ES modules that have imported the old ones by name.
  syncBuiltinESMExports();
}

function namesOf(module: object): [name: string, style: Style][] {
  return Object.entries(module).flatMap(([name, value]) =>
    typeof value !== "function" || LEFT_ALONE.test(name) ? [] : [[name, AT_ONCE.test(name) ? "sync" : "callback"]],
  );
}

function replace(module: object, name: string, style: Style): void {
  const functions = module as Record<string, AnyFunction & { [ORIGINAL]?: AnyFunction }>;
  const present = functions[name] as AnyFunction & { [ORIGINAL]?: AnyFunction };
  const original = present[ORIGINAL] ?? present;
  const routed = route(name.replace(/Sync$/, ""), original, style);
  const properties = Object.getOwnPropertyDescriptors(original);
  if (name === "exists" && style === "callback") {
    // The callback of exists() gets no error, so `promisify` needs a function of its own for it.
    const value = (path: unknown): Promise<unknown> => new Promise((resolve) => routed(path, resolve));
    Object.assign(properties, { [promisify.custom]: { value } });
  }
  Object.defineProperties(routed, properties);
  Object.defineProperty(routed, ORIGINAL, { value: original });
  functions[name] = routed;
}

function route(name: string, original: AnyFunction, style: Style): AnyFunction {
  const places = PATHS[name] ?? [0];
  // The promises' watch() returns an iterator.
  const isMissing = !(name in OPERATIONS) || (name === "watch" && style === "promise");
  return function (...given) {
    if (isMissing) refuseMissing(name, given);
    const simulated = places.filter((at) => isSimulated(given[at]));
    refuseOutside(name, given);
    if (simulated.length === 0) return original.apply(this, [...given]);
    const incarnation = currentIncarnation();
    if (incarnation === undefined) {
      throw new Error(`fs.${name}() was called for '${String(given[0])}' when no crash test was running`);
    }
    const args = given.map((value, at) => (places.includes(at) ? plain(value) : value));
    if (simulated.length < places.length && name !== "copyFile" && name !== "cp") {
      throw systemError("EXDEV", name, String(args[0]), String(args[1]));
    }
    const call = { incarnation, name, args, caller: incarnation.traced ? callSite() : undefined };
    if (style === "sync") return performSync(call);
    if (style === "promise") return performPromised(call);
    callBack(call, args.pop());
    return undefined;
  };
}

/** A function that is not simulated must not silently find nothing on the real disk. @throws Error */
function refuseMissing(name: string, [path, options]: readonly unknown[]): void {
  const { cwd } = (options ?? {}) as { readonly cwd?: unknown };
  if (isSimulated(path) || isSimulated(cwd)) throw new NotSimulatedError(name);
}

function callBack(call: Call, callback: unknown): void {
  if (typeof callback !== "function") {
    const error = new TypeError('The "cb" argument must be of type function');
    throw Object.assign(error, { code: "ERR_INVALID_ARG_TYPE" });
  }
  const [fd, data, ...range] = call.args;
  // read() may also get its buffer among options, or leave it to Node to create one.
  const read = call.name === "read" ? transferOf(data, ...range) : undefined;
  const args = read === undefined ? call.args : [fd, read.bytes, 0, read.bytes.length, read.position];
  const transferred = TRANSFERS.has(call.name) ? [read?.given ?? data] : [];
  // Call back from a tick of its own: an error thrown there must end the program, and not reject a promise.
  perform({ ...call, args }).then(
    (result) => {
      process.nextTick(callback, ...(call.name === "exists" ? [result] : [null, result, ...transferred]));
    },
    (error: unknown) => {
      process.nextTick(callback, error);
    },
  );
}

/** Whether a path, an open file or a handle belongs to the simulated disk. */
function isSimulated(value: unknown): boolean {
  if (typeof value === "number") return value >= MIN_DESCRIPTOR;
  if (value instanceof SimulatedFileHandle) return true;
  const path = pathOf(value);
  return path !== undefined && (path === ROOT || path.startsWith(ROOT + sep));
}

/** Returns an absolute path, or the number of an open file. */
function plain(value: unknown): unknown {
  if (value instanceof SimulatedFileHandle) return value.fd;
  const path = pathOf(value);
  if (path === undefined) return value;
  // The prefix of a temporary folder may end in a slash.
  return typeof value === "string" && value.endsWith(sep) && path !== sep ? path + sep : path;
}

/**
 * Everything outside the test's folder is read-only for the library. A library that finds damaged data may do anything, such as
 * deleting what a truncated path leads to.
 *
 * @throws Error EROFS
 */
function refuseOutside(name: string, args: readonly unknown[]): void {
  const places = CHANGES[name];
  const incarnation = callingProcess();
  if (places === undefined || incarnation === undefined) return;
  if (name === "open" && !mayWrite(openFlags(args[1]))) return;
  for (const at of places) {
    const path = pathOf(args[at]);
    if (path === undefined || isSimulated(args[at]) || path.startsWith("/dev/") || comesFromTools()) continue;
    noteEscape(incarnation, msg`it tried to change ${path}, which is outside the test's folder`);
    throw systemError("EROFS", /File$|truncate/.test(name) ? "open" : name, path);
  }
}
