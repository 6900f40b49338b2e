/** Finds a Python and its folders. Only the interpreter knows them, behind a shim of pyenv or in a virtual environment. */

import { spawnSync } from "node:child_process";
import { lstatSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { findOnPath, isFile, isFolder } from "../../../files/real-files.ts";
import { foldersUp } from "../../../files/folders-up.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { readRange } from "../elf/image.ts";

export interface PythonInterpreter {
  readonly executable: string;
  /** The folder of the installation, also for a virtual environment. */
  readonly prefix: string;
  readonly standardLibrary: string;
  /** The folders of installed packages, in the order in which Python searches them. */
  readonly sites: readonly string[];
  /** The folders of the projects that were installed with `pip install -e`. */
  readonly projects: readonly string[];
  readonly isVirtual: boolean;
}

const SHEBANG = /^#!\s*(?:\S*\/env\s+)?((?:\S*\/)?python[\d.]*)(?:\s|$)/;
/** pip and uv begin a command in this way if the path of its Python is long, or has a space. */
const SHELL_SHEBANG = /^#!\/bin\/sh\n'{3}exec' (["']?)(\/.*\/python[\d.]*)\1 /;
const MAX_SHEBANG_BYTES = 4096;
const ROOT = 0;

/** Python 3.8 was the first that can keep its bytecode in a folder of its own. */
const DESCRIBE = `
import json, os, site, sys
if sys.version_info < (3, 8): sys.exit("this is Python %d.%d" % sys.version_info[:2])
real = os.path.realpath
library = real(os.path.dirname(os.__file__))
known = [real(path) for path in site.getsitepackages() + [site.getusersitepackages()]]
searched = [real(path) for path in sys.path if os.path.isdir(path)]
finders = [module for name, module in sys.modules.items() if name.startswith("__editable__")]
mapped = [os.path.dirname(path) for finder in finders for path in getattr(finder, "MAPPING", {}).values()]
print(json.dumps({
    "executable": real(sys.executable),
    "prefix": real(sys.base_prefix),
    "standardLibrary": library,
    "sites": [path for path in dict.fromkeys(searched) if path in known],
    "projects": [path for path in searched if path not in known + [library, library + "/lib-dynload"]] + mapped,
    "isVirtual": sys.prefix != sys.base_prefix,
}))`;

/** Returns the path or name of the Python that the first line of a script names. */
export function readPythonShebang(script: string): string | undefined {
  const start = readRange(script, 0, MAX_SHEBANG_BYTES).toString();
  return SHEBANG.exec(start)?.[1] ?? SHELL_SHEBANG.exec(start)?.[2];
}

/** @throws MessageError if there is none */
export function findPythonFor(script: string): string {
  const name = readPythonShebang(script) ?? "python3";
  const active = process.env["VIRTUAL_ENV"] ?? "";
  const environments = [active, ...listEnvironments(script)].filter((folder) => folder !== "");
  const candidates = name.includes("/") ? [name] : environments.map((folder) => join(folder, "bin", name));
  const found = candidates.find(isFile) ?? findOnPath(name) ?? (name === "python" ? findOnPath("python3") : undefined);
  if (found === undefined) throw new MessageError(text("linux-no-interpreter", { name }));
  return found;
}

/** Anybody can create /tmp/.venv, and its Python would run outside the seal. So the owner must be one whom we trust anyway. */
function listEnvironments(script: string): string[] {
  const trusted = [ROOT, process.getuid?.(), statSync(script).uid];
  const nearby = foldersUp(dirname(script)).flatMap((folder) => [join(folder, ".venv"), join(folder, "venv")]);
  return nearby.filter((folder) => isFolder(folder) && trusted.includes(lstatSync(folder).uid));
}

/** @throws MessageError */
export function describePython(command: string): PythonInterpreter {
  return JSON.parse(runPython(command, DESCRIBE)) as PythonInterpreter;
}

/** Runs our own code on the real machine, and returns its last line. @throws MessageError */
export function runPython(command: string, code: string, input = ""): string {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("PYTHON"));
  // The order of a constant set in bytecode depends on the seed.
  const env = { ...Object.fromEntries(inherited), PYTHONHASHSEED: "0" };
  // A file such as json.py in the working directory must not replace a module that our code imports.
  const args = ["-B", "-W", "ignore", "-c", `import sys; del sys.path[0]\n${code}`];
  const { error, status, stdout, stderr } = spawnSync(command, args, { env, input, encoding: "utf8" });
  if (status === 0 && stdout !== "") return stdout.trim().split("\n").at(-1) as string;
  const reason = error?.message ?? /^(?!Traceback)\S.*/m.exec(stderr)?.[0] ?? `status ${status}`;
  throw new MessageError(text("linux-no-python", { path: command, reason }));
}
