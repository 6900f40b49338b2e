import { statSync } from "node:fs";
import { MessageError, text } from "../../terminal/usage-error.ts";
import type { HostFolder } from "../files/host-folders.ts";
import { ELF_MAGIC, readRange } from "../linux/elf/image.ts";
import { loadLinuxProgram } from "../linux/load-program.ts";
import { findScript, loadNodeProgram } from "../node/hosted/load-program.ts";
import type { Program } from "../program.ts";
import { loadWasiProgram } from "../wasi/load-program.ts";
import { toRealPath } from "./folder-options.ts";

/** Loads a file with the runtime that can run it. @throws MessageError that says why no runtime can */
export function loadProgram(file: string | URL, hostFolders: readonly HostFolder[]): Program {
  const path = toRealPath(file);
  const script = findScript(String(file), path);
  if (script !== undefined) return loadNodeProgram(script, hostFolders);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new MessageError(text("wasi-missing", { path }));
  if (readRange(path, 0, ELF_MAGIC.length).toString("latin1") === ELF_MAGIC) return loadLinuxProgram(path, hostFolders);
  return loadWasiProgram(path, hostFolders);
}
