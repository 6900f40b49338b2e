import childProcess from "node:child_process";
import { createRequire, syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import workerThreads from "node:worker_threads";
import { msg, type Translatable } from "../../checkers/translatable.ts";
import { callingProcess, noteEscape, type SimulatedProcess } from "./node-fs/scope.ts";

const WATCHED = Symbol.for("faultline.watched");

type Watched = (() => unknown) & { readonly [WATCHED]?: unknown };

/**
 * Records when a library starts threads or programs. Their calls go to the real file system, where the test's folder is
 * missing.
 */
export function watchEscapes(): void {
  watch(workerThreads, "Worker", msg`it started a worker thread, whose files are not simulated`);
  for (const name of ["exec", "execFile", "execFileSync", "execSync", "fork", "spawn", "spawnSync"]) {
    watch(childProcess, name, msg`it started another program, whose files are not simulated`);
  }
  syncBuiltinESMExports();
}

function watch(module: object, name: string, escape: Translatable): void {
  const functions = module as Record<string, Watched>;
  const present = functions[name] as Watched;
  const original = (present[WATCHED] ?? present) as Watched;
  const note = (): void => {
    noteEscape(callingProcess(), escape);
  };
  functions[name] = new Proxy(original, {
    apply(target, self, args) {
      note();
      return Reflect.apply(target, self, args) as unknown;
    },
    construct(target, args, created) {
      note();
      return Reflect.construct(target, args, created) as object;
    },
    get: (target, key, self) => (key === WATCHED ? target : (Reflect.get(target, key, self) as unknown)),
  });
}

/** Native code of test runners and compilers, which touches no files of a library. */
const TOOLS = /[\\/](@?rollup|@?rolldown|@?esbuild|@?swc|@?lightningcss|fsevents|@?oxc|@?unrs|@?vitest|@?jest)/;

/**
 * Lists reasons why a library's calls may not have reached the simulated disk.
 *
 * @param isMissing whether the library found no folder, or left none of its files there
 */
export function explainEscapes({ escapes }: SimulatedProcess, isMissing: boolean): Translatable[] {
  const loaded = Object.keys(createRequire(join(process.cwd(), "any.js")).cache);
  const native = loaded.filter((file) => file.endsWith(".node") && !TOOLS.test(file));
  if (escapes.size > 0) return [...escapes.values()];
  const copied = msg`it may have copied functions of node:fs before they were replaced: import faultline/crash first`;
  return [
    ...native.map((file) => msg`it may use native code, whose files are not simulated: ${file}`),
    ...(isMissing ? [copied] : []),
  ];
}
