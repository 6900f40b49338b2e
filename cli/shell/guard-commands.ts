/** Keeps the commands that are printed from downloading a package. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { withoutDownload } from "../../explain/replay-command.ts";
import { foldersUp } from "../../files/folders-up.ts";
import type { Terminal } from "../../terminal/terminal.ts";

/** Returns the same terminal for text that is read elsewhere, where Faultline may not be installed. */
export function guardCommands(out: Terminal): Terminal {
  // Inherit from it rather than copy it, because its width may change.
  return Object.assign(Object.create(out) as Terminal, { write: (text: string) => out.write(withoutDownload(text)) });
}

/** Does the same, unless npx finds Faultline from a folder, and so downloads nothing. */
export function guardCommandsIn(folder: string, out: Terminal): Terminal {
  const isInstalled = foldersUp(resolve(folder)).some((each) => existsSync(join(each, "node_modules/.bin/faultline")));
  return isInstalled ? out : guardCommands(out);
}
