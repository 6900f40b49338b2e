import { resolve } from "node:path";
import { systemError } from "../disk/system-error.ts";
import { replace } from "./replace.ts";
import { callingProcess } from "./scope.ts";
import { onSimulatedDisk } from "./simulated-paths.ts";

/** Makes `process.cwd`, `process.chdir` and `process.exit` apply to the calling simulated process. */
export function replaceProcess(): void {
  replace(process, "cwd", (original) => () => callingProcess()?.cwd ?? original.call(process));
  replace(process, "chdir", (original) => (folder) => {
    const simulatedProcess = callingProcess();
    if (simulatedProcess === undefined) return original.call(process, folder);
    const path = onSimulatedDisk(folder);
    if (typeof path === "string") {
      if (!simulatedProcess.disk.stat(path, "chdir").isDirectory()) throw systemError("ENOTDIR", "chdir", path);
      simulatedProcess.cwd = simulatedProcess.disk.realpath(path);
      return undefined;
    }
    original.call(process, typeof folder === "string" ? resolve(folder) : folder);
    simulatedProcess.cwd = undefined;
    return undefined;
  });
  replaceExit();
}

/** Turns `process.exit` in the library into a failure. A real exit would end the test run, perhaps with code 0. */
export function replaceExit(): void {
  replace(process, "exit", (original) => (...args) => {
    const simulatedProcess = callingProcess();
    if (simulatedProcess === undefined) return original.apply(process, [...args]);
    const error = new Error(`process.exit(${args.map(String).join()}) was called`);
    simulatedProcess.fail(error);
    throw error;
  });
}
