import Module, { createRequire } from "node:module";
import { dirname, isAbsolute, resolve } from "node:path";
import { isWithin } from "../../files/resolve-path.ts";
import { ROOT } from "../disk/root.ts";
import { replace } from "./replace.ts";
import { callingOrLatestProcess, type SimulatedProcess } from "./scope.ts";

/** The modules that require() has loaded from the simulated disk, and the process that loaded them. */
const required = new Map<string, SimulatedProcess | undefined>();

/** Lets require() load files from the simulated disk, anew in each process. Node's own lookup is native code, which cannot see them. */
export function replaceRequire(): void {
  const { cache } = createRequire(`${ROOT}/any.js`);
  const forgetOthers = (): void => {
    for (const [path, simulatedProcess] of required) {
      if (simulatedProcess === callingOrLatestProcess()) continue;
      required.delete(path);
      Reflect.deleteProperty(cache, path);
    }
  };
  replace(Module, "_load", (original) => (...args) => {
    forgetOthers();
    return original.apply(Module, [...args]);
  });
  replace(Module, "_resolveFilename", (original) => (...args) => {
    const [request, parent] = args as [string, { readonly filename?: string | null }?];
    const isPath = request.startsWith(".") || isAbsolute(request);
    const path = isPath ? resolve(dirname(parent?.filename ?? "."), request) : "";
    const disk = isWithin(path, ROOT) ? callingOrLatestProcess()?.disk : undefined;
    const found = ["", ".js", ".json", "/index.js"].map((end) => path + end).find((each) => disk?.find(each)?.isFile());
    if (found === undefined) return original.apply(Module, [...args]);
    required.set(found, callingOrLatestProcess());
    return found;
  });
}
