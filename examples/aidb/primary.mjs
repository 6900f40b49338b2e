// A primary keeps its shard in the LSM engine on its own disk, and backs it up to network storage in the background.
import {
  Codec,
  isFileSystemError,
  MILLISECOND,
  openDatabase,
  OpenFlag,
  OperationExecutor,
  serveClients,
  WriteBatch,
} from "faultline/topologies";

/** Shorter than the promised bound, because a backup counts only once it is complete. */
const BACKUP_INTERVAL = 800 * MILLISECOND;

export async function runPrimary({ host, config, markReady }) {
  const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: config.engine });
  const backup = { fs: host.fs("shared"), name: `${host.name}.backup`, codec: new Codec() };
  // A database that was never written to is new, or is on a disk that has replaced a lost one.
  if (database.lastSequence === 0) await restore(database, backup);

  host.spawn("back up", async () => {
    while (!host.stop.requested) {
      try {
        await save(database, backup);
      } catch (error) {
        // A failed backup must not take the primary down. The next one may succeed.
        if (!isFileSystemError(error)) throw error;
        host.trace({ kind: "backup-failed", code: error.code });
      }
      await host.clock.sleep(BACKUP_INTERVAL);
    }
  });

  // The executor acknowledges a change once it is synced to the local disk.
  const executor = new OperationExecutor(host, database, "/db");
  markReady();
  // The sequence numbers of different shards cannot be compared, so clients get none.
  await serveClients(host, async (operation) => ({ ...(await executor.execute(operation)), position: null }));
}

/** The document archives the log between snapshots. A complete copy each time loses the same writes, and is less code. */
async function save(database, { fs, name, codec }) {
  const pairs = [];
  for await (const pair of database.iterator()) pairs.push(pair);
  const bytes = codec.encode(pairs);
  const file = await fs.open(`/${name}.new`, OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.TRUNCATE);
  // Like a real disk, a simulated one may transfer fewer bytes than it was asked to.
  for (let at = 0; at < bytes.length;) at += await file.write(bytes, at, bytes.length - at, at);
  await file.sync();
  await file.close();
  // Renaming last means that a crash leaves the old backup or the new one, never half of one.
  await fs.rename(`/${name}.new`, `/${name}`);
  await fs.syncDirectory("/");
}

async function restore(database, { fs, name, codec }) {
  if (!(await fs.readdir("/")).includes(name)) return;
  const file = await fs.open(`/${name}`, OpenFlag.READ);
  const bytes = new Uint8Array((await file.stat()).size);
  for (let at = 0; at < bytes.length;) at += await file.read(bytes, at, bytes.length - at, at);
  await file.close();
  // One batch, so that a crash during the restore leaves an empty database, which is restored again.
  const batch = new WriteBatch();
  for (const [key, value] of codec.decode(bytes)) batch.put(key, value);
  await database.write(batch, { sync: true });
}
