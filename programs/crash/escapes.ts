import childProcess, { ChildProcess } from "node:child_process";
import { createRequire, syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { inspect } from "node:util";
import workerThreads, { MessagePort, Worker } from "node:worker_threads";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import { ROOT } from "./disk/root.ts";
import { systemError } from "./disk/system-error.ts";
import { comesFromTools, isCalledByNode } from "./node-fs/call-site.ts";
import { ORIGINAL, replace, type AnyFunction } from "./node-fs/replace.ts";
import { callingProcess, noteEscape } from "./node-fs/scope.ts";
import { shortenSourcePath } from "./short-paths.ts";

const THREAD = msg`it started a worker thread, whose files are not simulated`;
const PROGRAM = msg`it started another program, whose files are not simulated`;
const MESSAGE = msg`it sent the test's folder to another thread or program, whose files are not simulated`;

/**
 * Records when a library starts a thread or a child process, and whether it passes on the path of the test's folder. Such code escapes the
 * simulation: a worker thread that writes a snapshot uses the real file system, where the test's folder does not exist.
 */
export function watchEscapes(): void {
  const RealWorker = (Worker as { [ORIGINAL]?: typeof Worker })[ORIGINAL] ?? Worker;
  const watched = new Proxy(RealWorker, {
    construct(target, args, created) {
      noteStart(THREAD, args);
      return Reflect.construct(target, args, created) as object;
    },
    get: (target, key, self) => (key === ORIGINAL ? target : (Reflect.get(target, key, self) as unknown)),
  });
  Object.assign(workerThreads, { Worker: watched });
  for (const name of ["execFileSync", "execSync", "spawnSync"]) replace(childProcess, name, startsProgram);
  // The asynchronous functions of node:child_process all start their programs through this method.
  replace(ChildProcess.prototype, "spawn", startsProgram);
  // Watch messages too, because a thread pool may have been started before the test.
  for (const { prototype } of [Worker, MessagePort]) replace(prototype, "postMessage", sends);
  syncBuiltinESMExports();
}

function startsProgram(original: AnyFunction): AnyFunction {
  return function (...args) {
    noteStart(PROGRAM, args);
    const result = original.apply(this, [...args]);
    if (this instanceof ChildProcess) {
      if (typeof this.send === "function") replace(this, "send", sends);
      if (this.stdin) for (const name of ["write", "end"]) replace(this.stdin, name, sends);
    }
    return result;
  };
}

function sends(original: AnyFunction): AnyFunction {
  return function send(...args) {
    const simulatedProcess = callingProcess();
    // Node and test runners send paths too, to print them or to resolve modules.
    if (simulatedProcess !== undefined && namesFolder(args[0]) && !isCalledByNode(send) && !comesFromTools()) {
      noteEscape(simulatedProcess, MESSAGE, true);
    }
    return original.apply(this, [...args]);
  };
}

function noteStart(text: Translatable, args: readonly unknown[]): void {
  const simulatedProcess = callingProcess();
  // A simulated machine refuses threads and programs itself.
  if (simulatedProcess === undefined || simulatedProcess.machine !== undefined) return;
  noteEscape(simulatedProcess, text, simulatedProcess.cwd !== undefined || namesFolder([args, process.env]));
  // The child cannot inherit a simulated working directory. It would run in the real one and might change real files.
  if (simulatedProcess.cwd !== undefined) throw systemError("ENOENT", "spawn", simulatedProcess.cwd);
}

function namesFolder(value: unknown): boolean {
  if (Buffer.isBuffer(value)) return value.includes(ROOT);
  return inspect(value, { depth: 6, maxStringLength: null, breakLength: Infinity }).includes(ROOT);
}

/** Native code of test runners and compilers, which touches no files of a library. */
const TOOLS = /[\\/](@?rollup|@?rolldown|@?esbuild|@?swc|@?lightningcss|fsevents|@?oxc|@?unrs|@?vitest|@?jest)/;

/** Lists the native code in this process. The test cannot see whether a library uses it for its files. */
export function nativeCode(): Translatable[] {
  const loaded = Object.keys(createRequire(join(process.cwd(), "any.js")).cache);
  const files = loaded.filter((file) => file.endsWith(".node") && !TOOLS.test(file)).map(shortenSourcePath);
  // Importing node:sqlite in order to watch it would print a warning in some versions.
  const { moduleLoadList = [] } = process as { readonly moduleLoadList?: readonly string[] };
  if (moduleLoadList.includes("NativeModule sqlite")) files.unshift("node:sqlite");
  return files.map((file) => msg`it may use native code, whose files are not simulated: ${file}`);
}
