/**
 * Compiles Python's modules once, because each start of a node would otherwise do so for seconds. The real `__pycache__`
 * folders cannot serve, since a run would depend on what the user has happened to import before.
 */

import { statSync } from "node:fs";
import { relative } from "node:path";
import { contentHash } from "../../../files/content-hash.ts";
import type { HostFolder } from "../../files/host-folders.ts";
import { buildOnce, evictUnused } from "../build-once.ts";
import { OWN_FOLDER } from "../elf/program-files.ts";
import { runPython } from "./python-interpreter.ts";

export const BYTECODE_FOLDER = `${OWN_FOLDER}/bytecode`;
const CACHE_PREFIX = "python-";

/** A module that does not compile is left out, so that the program meets the error only if it imports the module. */
const COMPILE = `
import json, os, py_compile, sys
root, place, output, names = json.load(sys.stdin.buffer)
for name in names:
    source = os.path.join(root, name)
    compiled = os.path.join(output, "%s.%s.pyc" % (name[:-3], sys.implementation.cache_tag))
    if os.access(source, os.R_OK):
        mode = py_compile.PycInvalidationMode.UNCHECKED_HASH
        py_compile.compile(source, compiled, os.path.join(place, name), invalidation_mode=mode, quiet=2)
print("done")`;

/** @param place where the program sees `root`, which has all the sources */
export function compileBytecode(python: string, root: string, place: string, sources: readonly string[]): HostFolder[] {
  if (sources.length === 0) return [];
  const versions = [python, ...sources].map((path) => {
    const { size, ctimeMs } = statSync(path);
    return [path, size, ctimeMs];
  });
  const names = sources.map((source) => relative(root, source));
  const key = contentHash(Buffer.from(JSON.stringify([COMPILE, place, names, versions])));
  const path = buildOnce(CACHE_PREFIX + key, (output) => {
    runPython(python, COMPILE, JSON.stringify([root, place, output, names]));
  });
  // Each edit of a module leaves a folder behind.
  evictUnused(path, CACHE_PREFIX);
  return [{ path, at: BYTECODE_FOLDER + place }];
}
