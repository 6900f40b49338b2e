/** Finds the source line that made a file call, so that a failure's message can point to the line in the library. */
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

/** Packages that only forward calls to Node. */
const WRAPPERS =
  /[\\/]node_modules[\\/](graceful-fs|universalify|stubborn-fs|stubborn-utils|fs-extra[\\/]lib[\\/]fs|pify|@npmcli[\\/]fs)[\\/]/;

/** `at NAME (FILE:LINE:COLUMN)` or `at FILE:LINE:COLUMN`. The file may have spaces and parentheses. */
const FRAME = /^\s*at (?:async )?(?:.*? \((?=.*\)$))?(.+):(\d+):\d+\)?$/;

const INSTALLED = /[\\/]node_modules[\\/]/;
const TOOLS = /[\\/]node_modules[\\/](@?jest|@?vitest|vite|@babel|@swc|esbuild|tsx|ts-node|ts-jest)\b/;

const OWN_FOLDER = dirname(placeOf(new Error("for its stack").stack?.split("\n")[1] ?? "")?.file ?? "/?");

/**
 * Returns `FILE:LINE` of the lines that made a call, innermost first. Source maps make this slow, so it is done on
 * demand.
 */
export type Callers = () => readonly string[];

export const UNKNOWN_CALLERS: Callers = () => [];

/**
 * Captures the stack of the current call.
 *
 * @param otherwise the fallback if only Node and this package are on the stack
 */
export function callersNow(otherwise = UNKNOWN_CALLERS): Callers {
  const trace = stackNow();
  let found: readonly string[] | undefined;
  const find = (): readonly string[] => {
    const places = placesOf(trace);
    const own = places.filter((place) => !WRAPPERS.test(place));
    return own.length > 0 ? own : places.length > 0 ? places : otherwise();
  };
  return () => (found ??= find());
}

/** Whether a test runner or a compiler makes the current call, for example to fill its cache. */
export function comesFromTools(): boolean {
  const places = placesOf(stackNow());
  // The test runner is also on the stack as the test's caller, so stop at the innermost frame of the user's code.
  const own = places.findIndex((place) => !INSTALLED.test(place));
  return places.slice(0, own === -1 ? places.length : own).some((place) => TOOLS.test(place));
}

/** Whether the given function, which is running now, was called by Node's own code. */
export function isCalledByNode(running: (...args: never[]) => unknown): boolean {
  const trace: { stack?: string } = {};
  Error.captureStackTrace(trace, running);
  return placeOf(trace.stack?.split("\n")[1] ?? "")?.file.startsWith("node:") === true;
}

function stackNow(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 30;
  const trace = new Error("for its stack");
  Error.stackTraceLimit = stackTraceLimit;
  return trace;
}

/** Returns `FILE:LINE` for each line of a stack, apart from those of Node and of this package. */
export function placesOf({ stack = "" }: Pick<Error, "stack">): string[] {
  return stack.split("\n").flatMap((frame) => {
    const { file = "node:", line = "" } = placeOf(frame) ?? {};
    return file.startsWith("node:") || file.startsWith(OWN_FOLDER) ? [] : [`${file}:${line}`];
  });
}

function placeOf(frame: string): { readonly file: string; readonly line: string } | undefined {
  const [, file, line = ""] = FRAME.exec(frame) ?? [];
  if (file === undefined) return undefined;
  try {
    // The stack of an ES module has URLs, in which a space is "%20".
    return { file: file.startsWith("file:") ? fileURLToPath(file) : file, line };
  } catch {
    return { file, line };
  }
}
