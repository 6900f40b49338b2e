import { UNFINISHED } from "../../engine/checkpoint.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import { MILLISECOND } from "../../host/time.ts";
import { trace } from "./events.ts";
import type { NodeContext } from "./node-context.ts";

/** How often to check whether the deletion may begin, and the pause before it is tried again. */
const PERIOD = 250 * MILLISECOND;
const DIRECTORY_PATTERN = /^[0-9]{6,}$/;

/**
 * Deletes the databases of the epochs before `own`, and retries until that succeeds. The primary of `own` runs this,
 * and keeps the tables that it needs through its own hard links. The files of epochs that never became ready are
 * deleted too. The claim files stay, so that no epoch number is used twice.
 *
 * @param settling reports whether the deletion must wait, because replicas may still hold leases on the files
 * @param closed reports whether the primary has ended
 * @param begin called before the first file is deleted
 */
export async function collectEpochs(
  context: NodeContext,
  own: number,
  settling: () => boolean,
  closed: () => boolean,
  begin: () => void,
): Promise<void> {
  const { host, fs, claims } = context;
  while (settling() && !closed()) await host.clock.sleep(PERIOD);
  if (closed()) return;
  begin();
  while (!closed()) {
    try {
      for (const name of await fs.readdir(claims.root)) {
        const finished = name.endsWith(UNFINISHED) ? name.slice(0, -UNFINISHED.length) : name;
        const epoch = Number(DIRECTORY_PATTERN.exec(finished)?.[0] ?? own);
        if (epoch >= own || closed()) continue;
        host.recorder?.decided("file", "deleted", { file: name, epoch, ownEpoch: own, leasesMayRun: settling() });
        await deleteEpoch(context, `${claims.root}/${name}`);
      }
      return;
    } catch (error) {
      // Until this succeeds, the files only take up space.
      if (!isFileSystemError(error)) throw error;
      trace(host, { kind: "epoch-collection-failed", code: error.code, path: error.path });
    }
    await host.clock.sleep(PERIOD);
  }
}

/** The directory of an epoch has only files. */
async function deleteEpoch({ host, fs }: NodeContext, directory: string): Promise<void> {
  let files = 0;
  for (const name of await fs.readdir(directory)) {
    try {
      await fs.unlink(`${directory}/${name}`);
      files++;
    } catch (error) {
      // An old primary that does not know of its successor still deletes its own files.
      if (!isFileSystemError(error, "ENOENT")) throw error;
    }
  }
  await fs.rmdir(directory);
  trace(host, { kind: "epoch-collected", path: directory, files });
}
