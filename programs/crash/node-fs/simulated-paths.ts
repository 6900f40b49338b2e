import fs from "node:fs";
import { isAbsolute, relative, resolve } from "node:path";
import { isWithin } from "../../files/resolve-path.ts";
import { MIN_DESCRIPTOR } from "../disk/descriptors.ts";
import { ROOT, TEMPORARY } from "../disk/root.ts";
import { pathOf } from "./arguments.ts";
import { comesFromTools } from "./call-site.ts";
import { SimulatedFileHandle } from "./file-handle.ts";
import { originalOf } from "./replace.ts";
import { callingProcess } from "./scope.ts";

/** Returns the absolute path that a value names, or undefined if it is no path. */
export function absolute(value: unknown): string | undefined {
  const path = pathOf(value);
  // Only the disk can resolve "..", because the name before it may be a symbolic link.
  if (path === undefined || isAbsolute(path)) return path;
  return path === "" ? undefined : `${callingProcess()?.cwd ?? process.cwd()}/${path}`;
}

/**
 * Returns the simulated path or descriptor for an argument; undefined if the argument refers to the real disk.
 *
 * @param suffix what the call appends to the path, as mkdtemp() does
 */
export function onSimulatedDisk(value: unknown, suffix = ""): string | number | undefined {
  if (typeof value === "number") return value >= MIN_DESCRIPTOR ? value : undefined;
  if (value instanceof SimulatedFileHandle) return value.fd;
  const path = absolute(value);
  if (path === undefined) return undefined;
  const plain = resolve(path + suffix);
  if (isOwn(plain)) return isOwn(path) ? path : resolve(path);
  return isNewTemporary(plain) ? path : undefined;
}

function isOwn(path: string): boolean {
  return callingProcess()?.machine?.owns(path) ?? isWithin(path, ROOT);
}

/** Whether a path is in an entry of the temporary folder that the real disk lacks. Such entries are simulated. */
function isNewTemporary(path: string): boolean {
  const simulatedProcess = callingProcess();
  if (simulatedProcess === undefined || path === TEMPORARY || !isWithin(path, TEMPORARY)) return false;
  const [name = ""] = relative(TEMPORARY, path).split("/");
  if (originalOf(fs.existsSync)(`${TEMPORARY}/${name}`)) return false;
  return simulatedProcess.machine !== undefined || !comesFromTools();
}
