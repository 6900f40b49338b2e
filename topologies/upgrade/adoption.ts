import { openDatabase } from "../../engine/index.ts";
import { DATABASE_DIRECTORY } from "../read-write-node.ts";
import { makeEmptyLog } from "../replication/empty-log.ts";
import { EpochHistory } from "../wal-stream/epoch-history.ts";
import { DATA } from "../wal-stream/local-copy.ts";
import type { NodeContext } from "../wal-stream/node-context.ts";

const FIRST_GENERATION = 1;
const FIRST_EPOCH = 1;

/**
 * Turns the database of a single node into the first copy of a WAL streaming cluster, with this node as its primary.
 * The metadata decide which data counts: until they are durable, the database stays as it is, and an interrupted
 * adoption can be repeated. The node removes the database once it replicates.
 *
 * The writes of the single node count as entries of epoch 0, so clients can keep the positions that they have seen.
 *
 * @throws any error of the engine, the log or the disk
 */
export async function adoptDatabase(context: NodeContext): Promise<void> {
  const { host, config, parts, metadata } = context;
  const fs = host.fs("local");
  await DATA.make(fs);
  await DATA.removeUnused(fs, 0);
  const database = await openDatabase({ host, fs, directory: DATABASE_DIRECTORY, options: config.engine });
  let lsn: number;
  try {
    lsn = await database.checkpoint(DATA.store(FIRST_GENERATION));
  } finally {
    await database.close();
  }
  const last = { epoch: 0, lsn };
  const settings = { host, fs, directory: DATA.store(FIRST_GENERATION), options: config.engine };
  await parts.ReplicatedStore.adopt(settings, last);
  await makeEmptyLog(context, DATA, FIRST_GENERATION, last);
  const drawId = (purpose: string): number => 1 + host.random(purpose).below(Number.MAX_SAFE_INTEGER - 1);
  await metadata.update(() => ({
    cluster: drawId("cluster"),
    generation: FIRST_GENERATION,
    copy: drawId("copy"),
    role: "primary",
    history: new EpochHistory([{ epoch: FIRST_EPOCH, after: lsn }]),
    promised: FIRST_EPOCH,
    promisedTo: "",
    branch: 0,
    suspect: false,
    renewing: false,
  }));
  host.trace({ kind: "epoch-began", epoch: FIRST_EPOCH, after: lsn, follows: last.epoch });
}
