import { dirname } from "node:path";

/** Packages that only forward calls to Node. */
const WRAPPERS =
  /[\\/]node_modules[\\/](graceful-fs|universalify|stubborn-fs|stubborn-utils|fs-extra[\\/]lib[\\/]fs|pify|@npmcli[\\/]fs)[\\/]/;

/** A place in a program. */
const PLACE = /([^\s()][^()]*):(\d+):(\d+)\)?$/;

const INSTALLED = /[\\/]node_modules[\\/]/;
const TOOLS = /[\\/]node_modules[\\/](@?jest|@?vitest|vite|@babel|@swc|esbuild|tsx|ts-node|ts-jest)\b/;

const OWN_FOLDER = dirname(placeOf(new Error("for its stack").stack?.split("\n")[1] ?? "")?.[1] ?? "/?");

/** Returns `FILE:LINE` of the library that makes a call; undefined if only Node and this package are on the stack. */
export function callSite(): string | undefined {
  const places = placesOnStack();
  return places.find((place) => !WRAPPERS.test(place)) ?? places[0];
}

/** Whether a test runner or a compiler makes the current call, for example to fill its cache. */
export function comesFromTools(): boolean {
  const places = placesOnStack();
  // The test runner also called the test itself, so look only at the calls below the test.
  const own = places.findIndex((place) => !INSTALLED.test(place));
  return places.slice(0, own === -1 ? places.length : own).some((place) => TOOLS.test(place));
}

function placesOnStack(): string[] {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 30;
  const { stack = "" } = new Error("for its stack");
  Error.stackTraceLimit = stackTraceLimit;
  return stack.split("\n").flatMap((line) => {
    const [, file = "node:", number = ""] = placeOf(line) ?? [];
    return file.startsWith("node:") || file.startsWith(OWN_FOLDER) ? [] : [`${file}:${number}`];
  });
}

function placeOf(line: string): readonly string[] | null {
  return PLACE.exec(
    line
      .trim()
      .replace(/^at (async )?/, "")
      .replace("file://", ""),
  );
}
