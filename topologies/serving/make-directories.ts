import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { trace } from "../definition/events.ts";
import { isStorageError } from "../replication/disk-error.ts";

const RETRY: Duration = 100 * MILLISECOND;

/**
 * Creates a directory for each of several programs that share a machine's disk. Repeats this until the disk allows it
 * or the node is told to stop.
 */
export async function makeDirectories(host: Host, names: readonly string[]): Promise<void> {
  const fs = host.fs("local");
  while (!host.stop.requested) {
    try {
      const existing = await fs.readdir("/");
      for (const name of names) if (!existing.includes(name)) await fs.mkdir(`/${name}`);
      // Without this sync, a power loss could remove everything that is later synced inside these directories.
      await fs.syncDirectory("/");
      return;
    } catch (error) {
      if (!isStorageError(error)) throw error;
      trace(host, { kind: "disk-failed", reason: (error as Error).message });
    }
    await host.clock.sleep(RETRY);
  }
}
