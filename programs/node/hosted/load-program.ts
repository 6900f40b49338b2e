import { readFileSync, realpathSync, statSync } from "node:fs";
import { extname, join, resolve } from "node:path";
import { isFile } from "../../../files/real-files.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { listHostFolders, type HostFolder } from "../../files/host-folders.ts";
import { hashHostFolders, HostTree } from "../../files/host-tree.ts";
import type { Program } from "../../program.ts";
import { forgetOwnFiles } from "../loader/file-cache.ts";
import { forgetResolutions, packageFolders, PATH } from "../loader/resolve.ts";
import { thisPlatform, whyUnsupported } from "../supported.ts";
import { nameWebSocketMessage } from "../traffic/web-socket-frames.ts";
import { ProgramCode } from "./program-code.ts";

const SCRIPT = /^\.[cm]?[jt]s$/;
const RUNS_NODE = /^#!.*\bnode\b/;
/** A larger file is a compiled program, which need not be read to find that out. */
const MAX_SCRIPT_BYTES = 32 * 2 ** 20;

interface Manifest {
  readonly name?: string;
  readonly bin?: string | Readonly<Record<string, string>>;
}

/**
 * Returns the script that a user means by a file, by the folder of a package, or by the name of an installed package.
 *
 * @param path `given` as an absolute path
 * @returns undefined if it is no program for Node
 * @throws MessageError for a package without exactly one program
 */
export function findScript(given: string, path: string): string | undefined {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() === true) {
    const isScript = SCRIPT.test(extname(realpathSync(path))) || (found.size < MAX_SCRIPT_BYTES && runsNode(path));
    return isScript ? path : undefined;
  }
  const installed = PATH.test(given) ? [] : packageFolders(process.cwd()).map((folder) => join(folder, given));
  const folder = [path, ...installed].find((each) => isFile(join(each, "package.json")));
  if (folder !== undefined) return binOf(folder);
  if (SCRIPT.test(extname(path))) throw new MessageError(text("node-missing", { path }));
  return undefined;
}

/** @throws MessageError if programs cannot be simulated in this Node */
export function loadNodeProgram(script: string, hostFolders: readonly HostFolder[]): Program {
  const reason = whyUnsupported(thisPlatform());
  if (reason !== undefined) throw new MessageError(text("node-unsupported", { reason }));
  // A test runner that watches files loads a design again after a change.
  forgetOwnFiles();
  forgetResolutions();
  const listed = listHostFolders(hostFolders);
  const code = new ProgramCode(realpathSync(script), new HostTree(listed));
  return {
    path: code.entry,
    hash: code.hash,
    hashFolders: () => hashHostFolders(listed),
    modules: code.ownFiles,
    hasSockets: true,
    // As in a model, tasks switch only where the program awaits something.
    interleaves: false,
    isScript: true,
    patchesNode: true,
    nameMessage: nameWebSocketMessage,
    // Designs of compiled programs need not load the emulation of Node.
    open: async (placement) => (await import("./hosted-world.ts")).openLauncher(code, placement),
  };
}

function binOf(folder: string): string {
  const { name = "", bin = {} } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
  const files = typeof bin === "string" ? [bin] : [...new Set(Object.values(bin))];
  const named = typeof bin === "string" ? undefined : bin[name.replace(/^@.*\//, "")];
  const file = files.length === 1 ? files[0] : named;
  if (file === undefined) throw new MessageError(text("node-no-bin", { path: folder }));
  const path = resolve(folder, file);
  if (!isFile(path)) throw new MessageError(text("wasi-missing", { path }));
  return path;
}

function runsNode(path: string): boolean {
  return extname(path) !== ".wasm" && RUNS_NODE.test(readFileSync(path).toString("latin1", 0, 200));
}
