/** Finds the files that users' modules read while they load, such as the configuration of a model. */
import { constants } from "node:fs";
import { resolve, sep } from "node:path";
import { isWithin } from "../programs/files/resolve-path.ts";
import { nodeBinding } from "../programs/node/patches/patches.ts";
import { callersOf, ownerOfSite } from "./call-sites.ts";
import { pathOfScript } from "./code-owner.ts";
import { replaceMethod, type AnyMethod } from "./guard/replace-method.ts";

/** The native functions through which all of `node:fs` opens files. Each takes a path and flags. */
const OPENING = ["open", "openFileHandle", "readFileUtf8"];
const FOR_WRITING = constants.O_WRONLY | constants.O_RDWR;
/** These describe the machine, which may differ between the parts of one test. */
const OF_MACHINE = ["/proc", "/sys", "/dev"];
/** Enough frames to get through Node's own functions to their caller. */
const FRAMES = 10;

/** By the path of the script that has read them. */
const readFiles = new Map<string, Set<string>>();

/** Records the files that are read until `load` has ended. @param module gets those whose reader is unknown, as for a stream */
export async function recordReads<Loaded>(module: string, load: () => Promise<Loaded>): Promise<Loaded> {
  function open(original: AnyMethod, self: unknown, args: unknown[]): unknown {
    const [path, flags] = args;
    const isNamed = typeof path === "string" || Buffer.isBuffer(path);
    if (isNamed && (Number(flags) & FOR_WRITING) === 0)
      noteRead(resolve(String(path)), callersOf(open, FRAMES), module);
    return original.apply(self, args);
  }
  let isLoading = true;
  const undo = OPENING.map((name) => replaceMethod(nodeBinding("fs"), name, open, () => isLoading));
  try {
    return await load();
  } finally {
    isLoading = false;
    for (const each of undo) each();
  }
}

/** Lists the paths that these scripts have tried to read while {@link recordReads} was watching. */
export function listReadFiles(scripts: readonly string[]): string[] {
  return [...new Set(scripts.flatMap((script) => [...(readFiles.get(script) ?? [])]))].sort();
}

function noteRead(path: string, callers: readonly NodeJS.CallSite[], module: string): void {
  const caller = callers.find((site) => ownerOfSite(site) !== "node" || isOfLoader(site));
  const owner = caller === undefined ? "package" : ownerOfSite(caller);
  // Packages also read their own files, and look at the system on which they run.
  const isOfProject = isWithin(path, process.cwd()) && !path.includes(`${sep}node_modules${sep}`);
  if (owner !== "user" && !(owner === "package" && isOfProject)) return;
  if (OF_MACHINE.some((folder) => isWithin(path, folder))) return;
  const reader = caller === undefined ? module : pathOfScript(caller.getFileName() ?? "");
  readFiles.set(reader, (readFiles.get(reader) ?? new Set<string>()).add(path));
}

function isOfLoader(site: NodeJS.CallSite): boolean {
  return site.getFileName()?.startsWith("node:internal/modules/") === true;
}
