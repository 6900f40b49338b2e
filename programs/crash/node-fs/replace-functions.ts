import fs, { constants } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { msg } from "../../../host/text/translatable.ts";
import { mayWrite, openFlags } from "../disk/open-flags.ts";
import { nodeError, systemError } from "../disk/system-error.ts";
import { optionsOf, transferOf } from "./arguments.ts";
import { callersNow, comesFromTools, UNKNOWN_CALLERS } from "./call-site.ts";
import { SimulatedFileHandle } from "./file-handle.ts";
import { OPERATIONS } from "./operations.ts";
import { perform, performPromised, performSync, type Call } from "./perform.ts";
import { replace, type AnyFunction } from "./replace.ts";
import { replaceImport } from "./replace-import.ts";
import { callingOrLatestProcess, callingProcess, noteEscape, outsideOfProcesses } from "./scope.ts";
import type { Style } from "./sequence.ts";
import { absolute, onSimulatedDisk } from "./simulated-paths.ts";
import { changesOf } from "./watchers.ts";

/** Not routed: classes and constants, and functions that call the replaced ones. */
const LEFT_ALONE = /^(_|[A-Z]|create(Read|Write)Stream$|constants$|promises$)/;

/** Functions that return their result directly. */
const AT_ONCE = /Sync$|[wW]atch|^openAsBlob$/;

/** The positions of the arguments that are paths. Default: the first. */
const PATHS: Readonly<Record<string, readonly number[]>> = {
  rename: [0, 1],
  link: [0, 1],
  copyFile: [0, 1],
  cp: [0, 1],
  symlink: [1],
};

/** Functions whose callback also gets the buffers that the program passed. */
const TRANSFERS: ReadonlySet<string> = new Set(["read", "write", "readv", "writev"]);

/** The functions that follow a symbolic link at the end of their first path. */
const FOLLOWS = /^(access|exists|stat|open|opendir|readdir|realpath|(read|write|append|copy)File|truncate)$/;

/** A path with more symbolic links than this is taken for a loop, as in Linux. */
const MAX_LINKS = 40;

const CHANGES_FIRST =
  /^(appendFile|l?chmod|l?chown|l?utimes|mkdir|mkdtemp\w*|open|readFile|rm|rmdir|truncate|unlink|writeFile|rename)$/;
const CHANGES_SECOND = /^(rename|link|symlink|copyFile|cp)$/;

/** Devices that store nothing. */
const HARMLESS = /^\/dev\/(null|zero|full|u?random|tty|std(in|out|err)|fd\/[012])$/;

/** Wraps the functions of `node:fs` and `node:fs/promises`, so that simulated paths go to the simulated disk. */
export function replaceFunctions(): void {
  for (const name of namesOf(fs)) {
    const style = AT_ONCE.test(name) ? "sync" : "callback";
    // The callback of exists() gets no error, so `promisify` needs a function of its own for it.
    const promised = (path: string): Promise<boolean> =>
      new Promise((resolve) => (Reflect.get(fs, name) as AnyFunction)(path, resolve));
    const properties = name === "exists" ? { [promisify.custom]: { value: promised } } : {};
    replace(fs, name, (original) => route(name.replace(/Sync$/, ""), original, style), properties);
  }
  for (const name of namesOf(fs.promises)) {
    replace(fs.promises, name, (original) =>
      name === "watch" ? routeWatch(original) : route(name, original, "promise"),
    );
  }
  replace(fs.realpath, "native", (original) => route("realpath", original, "callback"));
  replace(fs.realpathSync, "native", (original) => route("realpath", original, "sync"));
  for (const name of ["createReadStream", "createWriteStream"] as const) {
    // Node accepts only its own class of handles.
    replace(fs, name, (original) => (path, options) => {
      const { fd } = (options ?? {}) as { readonly fd?: unknown };
      return fd instanceof SimulatedFileHandle ? fd[name](options as object) : original(path, options);
    });
  }
  // Makes the new functions visible to ES modules that have imported the old ones by name.
  syncBuiltinESMExports();
}

function namesOf(module: object): string[] {
  return Object.keys(module).filter(
    (name) => !LEFT_ALONE.test(name) && typeof Reflect.get(module, name) === "function",
  );
}

function route(name: string, original: AnyFunction, style: Style): AnyFunction {
  const isMissing = !(name in OPERATIONS);
  return function (...given) {
    if (isMissing) refuseMissing(name, given);
    const check = (): void => callingProcess()?.machine?.checkArguments(name, style, given);
    // Node throws synchronously for invalid arguments, even if there is a callback. Only `fs.promises` rejects.
    if (style !== "promise") check();
    let call: Call | undefined;
    try {
      if (style === "promise") check();
      call = isMissing ? undefined : callOf(name, style, throughLinks(name, given));
    } catch (error) {
      if (style === "promise") return Promise.reject(error);
      const callback = given.at(-1);
      if (style === "sync" || typeof callback !== "function") throw error;
      process.nextTick(callback, error);
      return undefined;
    }
    if (call === undefined) return original.apply(this, [...given]);
    if (style === "sync") return performSync(call);
    if (style === "promise") return performPromised(call);
    callBack(call);
    return undefined;
  };
}

/** The promises' watch() returns an iterator. */
function routeWatch(original: AnyFunction): AnyFunction {
  return (path, options = {}) => {
    if (callingProcess()?.machine === undefined && onSimulatedDisk(path) === undefined) return original(path, options);
    return changesOf(() => {
      callingProcess()?.machine?.checkArguments("watch", "promise", [path, options]);
      return fs.watch(path as string, options as object);
    }, options);
  };
}

/** Returns the call for the simulated disk; undefined if it is for the real one. @throws Error if it is for neither */
function callOf(name: string, style: Style, given: readonly unknown[]): Call | undefined {
  refuseOutside(name, given);
  const places = PATHS[name] ?? [0];
  const simulated = places.map((at) => onSimulatedDisk(given[at], suffixOf(name)));
  if (simulated.every((each) => each === undefined)) return realCallOf(name, style, given);
  const simulatedProcess = callingOrLatestProcess();
  if (simulatedProcess === undefined) {
    throw new Error(`fs.${name}() was called for '${String(given[0])}' when no crash test was running`);
  }
  const args = given.map((value, at) =>
    places.includes(at) ? (simulated[places.indexOf(at)] ?? absolute(value)) : value,
  );
  if (simulated.includes(undefined) && name !== "copyFile" && name !== "cp") {
    throw systemError("EXDEV", name, String(args[0]), String(args[1]));
  }
  const isModule = simulated.some((path) => String(path).endsWith(".mjs"));
  if (isModule && simulatedProcess.machine === undefined) outsideOfProcesses(replaceImport);
  return { simulatedProcess, name, style, args, callers: simulatedProcess.traced ? callersNow() : UNKNOWN_CALLERS };
}

/**
 * Returns a call by which a simulated machine reads a real file. The run must stay deterministic, so it may depend
 * neither on the real disk's timing nor on /dev/random.
 */
function realCallOf(name: string, style: Style, [target, ...rest]: readonly unknown[]): Call | undefined {
  const simulatedProcess = callingProcess();
  if (simulatedProcess?.machine === undefined) return undefined;
  const path = absolute(target) ?? "";
  if (name === "openAsBlob") simulatedProcess.machine.refuse(`called fs.${name}() for ${path}`);
  if (/^\/dev\/u?random$/.test(path))
    simulatedProcess.machine.refuse(`read ${path}`, "which would not repeat: use crypto.randomBytes()");
  // Node would look for a relative path in the real working directory.
  // The real disk also lacks the folder that a path such as "/data/.." leads through.
  const args = [path === "" ? target : simulatedProcess.machine.owns(path) ? resolve(path) : path, ...rest];
  return { simulatedProcess, name, style, args, callers: UNKNOWN_CALLERS, isReal: true };
}

/** A function that is not simulated must not silently find nothing on the real disk. @throws Error */
function refuseMissing(name: string, [paths, options]: readonly unknown[]): void {
  const { cwd } = (options ?? {}) as { readonly cwd?: unknown };
  if ([paths, cwd].flat().every((path) => onSimulatedDisk(path) === undefined)) return;
  callingProcess()?.machine?.refuse(`called fs.${name}()`, "which is not simulated: list files with fs.readdir()");
  noteEscape(callingOrLatestProcess(), msg`it called fs.${name}(), which is not simulated`);
  const error = new Error(`fs.${name}() is not simulated in a crash test; use another function, or ask for it`);
  throw Object.assign(error, { name: "NotSimulatedError" });
}

function callBack(call: Call): void {
  const last = call.args.at(-1);
  const hasCallback = typeof last === "function";
  if (!hasCallback && call.name !== "close") {
    throw nodeError("ERR_INVALID_ARG_TYPE", 'The "cb" argument must be of type function', TypeError);
  }
  const callback = hasCallback ? last : throwError;
  const passed = hasCallback ? call.args.slice(0, -1) : call.args;
  const [fd, data, ...range] = passed;
  // read() may also get its buffer among options, or leave it to Node to create one.
  const read = call.name === "read" ? transferOf(data, ...range) : undefined;
  const args = read === undefined ? passed : [fd, read.bytes, 0, read.bytes.length, read.position];
  const transferred = TRANSFERS.has(call.name) ? [read?.given ?? data] : [];
  // Call back from a tick of its own: an error thrown there must end the program, and not reject a promise.
  perform({ ...call, args }).then(
    (result) => {
      const results = result === undefined ? [] : [result, ...transferred];
      process.nextTick(callback, ...(call.name === "exists" ? results : [null, ...results]));
    },
    (error: unknown) => {
      process.nextTick(callback, error, ...(transferred.length > 0 ? [0, ...transferred] : []));
    },
  );
}

function throwError(error: Error | null): void {
  if (error !== null) throw error;
}

/**
 * A symbolic link on the disk of a simulated machine may point to a real file, such as a file of the project.
 *
 * @returns the arguments of the call, with a path through such a link replaced by the real file's path
 */
function throughLinks(name: string, args: readonly unknown[]): readonly unknown[] {
  const simulatedProcess = callingProcess();
  if (simulatedProcess?.machine === undefined || !simulatedProcess.disk.hasLinks || !FOLLOWS.test(name)) return args;
  const { disk } = simulatedProcess;
  let path = absolute(args[0]);
  if (path === undefined || onSimulatedDisk(path) === undefined) return args;
  for (let links = 0; links < MAX_LINKS && disk.find(path) === undefined; links++) {
    let link: string = path;
    while (disk.find(link, "lstat") === undefined && link !== dirname(link)) link = dirname(link);
    if (disk.find(link, "lstat")?.isSymbolicLink() !== true) break;
    path = join(resolve(disk.realpath(dirname(link)), disk.readlink(link)), path.slice(link.length));
    if (onSimulatedDisk(path) === undefined) return [path, ...args.slice(1)];
  }
  return args;
}

/**
 * Everything outside the simulated disk is read-only for the library. A library that finds damaged data may do
 * anything, such as deleting what a truncated path leads to.
 *
 * @throws Error EROFS
 */
function refuseOutside(name: string, args: readonly unknown[]): void {
  const simulatedProcess = callingProcess();
  if (simulatedProcess === undefined) return;
  if (name === "open" && onlyReads(args[1])) return;
  if (name === "readFile" && onlyReads(optionsOf(args[1]).flag)) return;
  const changed = [...(CHANGES_FIRST.test(name) ? [args[0]] : []), ...(CHANGES_SECOND.test(name) ? [args[1]] : [])];
  for (const value of changed) {
    const given = absolute(value);
    if (given === undefined || onSimulatedDisk(value, suffixOf(name)) !== undefined) continue;
    const path = resolve(given);
    // Allow mkdir of an existing real folder: libraries call it for each parent of their folder, and it changes
    // nothing.
    if (HARMLESS.test(path) || (name === "mkdir" && fs.existsSync(path))) continue;
    simulatedProcess.machine?.refuse(`tried to change ${path}`);
    if (comesFromTools()) continue;
    noteEscape(simulatedProcess, msg`it tried to change ${path}, which is outside the test's folder`);
    throw systemError("EROFS", /File$|truncate/.test(name) ? "open" : name, path);
  }
}

/**
 * Returns what a function appends to its path: `mkdtemp` adds six random characters, which its template writes as X.
 */
function suffixOf(name: string): string {
  return name.startsWith("mkdtemp") ? "XXXXXX" : "";
}

function onlyReads(given: unknown): boolean {
  const flags = openFlags(given);
  return !mayWrite(flags) && (flags & (constants.O_CREAT | constants.O_TRUNC)) === 0;
}
