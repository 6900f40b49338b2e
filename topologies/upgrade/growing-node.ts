import { removeDirectory } from "../../engine/base/file-io.ts";
import { openDatabase } from "../../engine/index.ts";
import type { Host } from "../../host/host.ts";
import type { MessageName, SentMessage } from "../../host/message-name.ts";
import type { Service } from "../../host/network.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { DATABASE_DIRECTORY, ReadWriteNode } from "../serving/read-write-node.ts";
import { isFullDisk, isStorageError } from "../replication/disk-error.ts";
import { makeEmptyLog } from "../replication/empty-log.ts";
import type { ClusterConfig, NodeState, TopologyNode } from "../definition/topology.ts";
import { EpochHistory } from "../wal-stream/epoch-history.ts";
import { DATA } from "../wal-stream/local-copy.ts";
import type { NodeContext } from "../wal-stream/node-context.ts";
import { WalStreamNode } from "../wal-stream/node.ts";
import type { ModeSettings } from "../wal-stream/settings.ts";
import { trace, type UpgradeFields } from "./events.ts";
import { ProgramHost } from "./program-host.ts";

/** The port on which an operator tells the first node to start replicating. */
export const GROWTH_PORT = 7302;
/** The time before a node tries again after its disk was full. */
const RETRY: Duration = 100 * MILLISECOND;

/** What the first node answers on its port. */
export const ALONE = Uint8Array.of(0);
export const REPLICATING = Uint8Array.of(1);
/** The request to start replicating. An empty request only asks for the state. */
export const REPLICATE = Uint8Array.of(1);

const FIRST_GENERATION = 1;
const FIRST_EPOCH = 1;

/**
 * A node of a cluster that starts as a single node. The first node serves alone until an operator tells it to
 * replicate. The others wait without data, and copy it once there is a primary.
 */
export class GrowingNode implements TopologyNode {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly node: WalStreamNode;
  private alone: { readonly host: ProgramHost; readonly node: ReadWriteNode } | undefined;
  private wanted = false;
  private replicating = false;

  constructor(host: Host, config: ClusterConfig, mode: ModeSettings) {
    this.host = host;
    this.config = config;
    this.node = new WalStreamNode(host, config, mode);
  }

  async run(): Promise<void> {
    const { host, node } = this;
    const service = node.context.nodes[0] === host.name ? this.serve() : undefined;
    if (service !== undefined) {
      await this.serveAlone();
      await this.removeDatabase();
    }
    this.replicating = true;
    if (!host.stop.requested) await node.run();
    service?.close();
  }

  inspect(): NodeState<UpgradeFields> {
    const { alone, node } = this;
    if (alone !== undefined) return alone.node.inspect();
    const state = node.inspect();
    // A node without data has nothing to serve yet, so it counts as ready.
    const isSpare = this.replicating && node.status().cluster === 0 && state.fields.failed !== true;
    return isSpare ? { ready: true, role: "none", fields: { spare: true } } : state;
  }

  private serve(): Service {
    return this.host.net.serve(GROWTH_PORT, async (request) => {
      if (request[0] === REPLICATE[0] && !this.replicating) {
        this.wanted = true;
        this.alone?.host.end();
      }
      return this.replicating ? REPLICATING : ALONE;
    });
  }

  /** Serves as a single node until an operator wants replicas and the data is converted. */
  private async serveAlone(): Promise<void> {
    const { host, config, node } = this;
    while (!host.stop.requested) {
      try {
        if (!(await this.isAlone())) return;
        if (this.wanted) {
          await adoptDatabase(node.context);
          return;
        }
      } catch (error) {
        if (!isStorageError(error)) throw error;
        trace(host, { kind: isFullDisk(error) ? "disk-full" : "adoption-failed", reason: (error as Error).message });
        // Serve alone again. The operator can repeat the step.
        this.wanted = false;
        await host.clock.sleep(RETRY);
      }
      const program = new ProgramHost(host);
      this.alone = { host: program, node: new ReadWriteNode(program, config, "local") };
      await this.alone.node.run();
      this.alone = undefined;
    }
  }

  /**
   * Removes the single node's database if it still exists. It is obsolete once WAL streaming's metadata file exists.
   */
  private async removeDatabase(): Promise<void> {
    const fs = this.host.fs("local");
    try {
      const isThere = (await fs.readdir("/")).includes(DATABASE_DIRECTORY.slice(1));
      const isAdopted = (await this.node.context.metadata.recover()) !== undefined;
      if (isThere && isAdopted) await removeDirectory(fs, DATABASE_DIRECTORY);
    } catch (error) {
      if (!isStorageError(error)) throw error;
      trace(this.host, { kind: "old-data-kept", reason: (error as Error).message });
    }
  }

  /** Reports whether this node has the only data. An empty disk proves nothing, because it may be a replacement. */
  private async isAlone(): Promise<boolean> {
    const { node, host } = this;
    const { context } = node;
    const names = await host.fs("local").readdir("/");
    if (names.includes(DATABASE_DIRECTORY.slice(1))) return (await context.metadata.recover()) === undefined;
    if (names.length > 0 && (await context.metadata.recover()) !== undefined) return false;
    return new context.parts.Founding(context).mayFound();
  }
}

/** Names the requests to {@link GROWTH_PORT} for timelines. They have at most one byte, and so no field with a name. */
export function nameGrowthRequest({ port, bytes, request }: SentMessage): MessageName | undefined {
  if (port !== GROWTH_PORT || request !== undefined) return undefined;
  return bytes[0] === REPLICATE[0] ? { name: "replicate" } : { name: "status", routine: true };
}

/**
 * Turns the database of a single node into the first copy of a WAL streaming cluster, with this node as its primary.
 * The metadata decide which data counts: until they are durable, the database stays as it is, and an interrupted
 * adoption can be repeated. The node removes the database once it replicates.
 *
 * The writes of the single node count as entries of epoch 0, so clients can keep the positions that they have seen.
 *
 * @throws any error of the engine, the log or the disk
 */
async function adoptDatabase(context: NodeContext): Promise<void> {
  const { host, config, parts, metadata } = context;
  const fs = host.fs("local");
  await DATA.make(fs);
  await DATA.removeUnused(fs, 0);
  const database = await openDatabase({ host, fs, directory: DATABASE_DIRECTORY, options: config.engine });
  let lsn: number;
  try {
    lsn = await database.checkpoint(DATA.store(FIRST_GENERATION), { link: true });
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
  trace(host, { kind: "epoch-began", epoch: FIRST_EPOCH, after: lsn, follows: last.epoch });
}
