import { basename, dirname, join, relative } from "node:path";
import { foldersUp } from "../../files/folders-up.ts";
import { isFile } from "../../files/real-files.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";

/**
 * The examples keep their servers in a folder `installed`, which the `install.sh` beside it fills. Any other `install.sh` may
 * have nothing to do with the missing path.
 *
 * @throws MessageError if the missing path belongs to such a folder
 */
export function suggestInstallScript(path: string): void {
  const installed = foldersUp(path).find((folder) => basename(folder) === "installed");
  if (installed === undefined) return;
  const script = join(dirname(installed), "install.sh");
  if (isFile(script)) throw new MessageError(text("server-not-installed", { path, script: relative(".", script) }));
}
