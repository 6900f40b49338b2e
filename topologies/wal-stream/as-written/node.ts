import { type Database, openDatabase, WriteBatch } from "../../../engine/index.ts";
import { Codec } from "../../../host/codec.ts";
import type { Host } from "../../../host/host.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { isReadOnly, type ClientOperation } from "../../operations/operation.ts";
import { OperationExecutor } from "../../operations/operation-executor.ts";
import type { ClientReply, RequestTerms } from "../../serving/protocol.ts";
import { DATABASE_DIRECTORY } from "../../serving/read-write-node.ts";
import { refusalOf } from "../../operations/refusal.ts";
import { ContentDigest } from "../../replication/content-digest.ts";
import { nodeNames } from "../../replication/local-disks.ts";
import { decodeChanges, encodeChanges } from "../../replication/stored-changes.ts";
import { NOT_PRIMARY } from "../../clients/routed-client.ts";
import { serveClients } from "../../serving/serve.ts";
import type { ClusterConfig, NodeState, TopologyNode } from "../../definition/topology.ts";
import { trace, type WalStreamFields } from "../events.ts";
import { WAL_PORT, WalSender, SendError } from "./wal-sender.ts";
import type { Change } from "../../operations/effect.ts";

/** The port on which a node reports its content. */
export const SURVEY_PORT = 7401;
/** The time between two attempts of a replica to reach the primary for the first time. */
const RETRY: Duration = 20 * MILLISECOND;

/**
 * The document's `PrimaryDB`: writes locally, then sends the entry. If sending fails, `put` returns an error although
 * the write is in the database.
 */
class AsWrittenPrimary extends OperationExecutor {
  private readonly sender: WalSender;

  constructor(host: Host, database: Database, sender: WalSender) {
    super(host, database, DATABASE_DIRECTORY);
    this.sender = sender;
  }

  override async execute(operation: ClientOperation): Promise<ClientReply> {
    try {
      return await super.execute(operation);
    } catch (error) {
      if (!(error instanceof SendError)) throw error;
      // The document does not say whether the write has happened if `put` fails, so the outcome is unknown.
      return { ok: false, outcome: "unknown", code: "send-failed", message: error.message };
    }
  }

  protected override async apply(changes: readonly Change[]): Promise<number> {
    const position = await super.apply(changes);
    await this.sender.sendEntry(encodeChanges(changes));
    return position;
  }
}

/** A node of the document's WAL streaming. The first node is the primary, and nothing ever changes that. */
export class AsWrittenNode implements TopologyNode {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly primary: string;
  private database: Database | undefined;
  private applying = false;

  constructor(host: Host, config: ClusterConfig) {
    this.host = host;
    this.config = config;
    [this.primary = host.name] = nodeNames(config);
  }

  async run(): Promise<void> {
    const { host, config } = this;
    const database = await openDatabase({
      host,
      fs: host.fs("local"),
      directory: DATABASE_DIRECTORY,
      options: config.engine,
    });
    this.database = database;
    this.serveSurvey(database);
    const executor = this.begin(database);
    await serveClients(host, (operation, terms) => this.answer(executor, operation, terms));
    await database.close().catch((error: unknown) => {
      if (refusalOf(error, DATABASE_DIRECTORY) === undefined) throw error;
    });
  }

  inspect(): NodeState<WalStreamFields> {
    const { database, applying } = this;
    if (database === undefined) return { ready: false, role: "none", fields: {} };
    const leads = this.leads;
    return {
      ready: !database.failed,
      role: leads ? "primary" : "replica",
      fields: leads ? { sequence: database.lastSequence } : { applying },
    };
  }

  databases(): Database[] {
    return this.database === undefined ? [] : [this.database];
  }

  private get leads(): boolean {
    return this.host.name === this.primary;
  }

  private begin(database: Database): OperationExecutor {
    const { host } = this;
    if (!this.leads) {
      host.spawn("apply entries", () => this.applyEntries(database));
      return new OperationExecutor(host, database, DATABASE_DIRECTORY);
    }
    const sender = new WalSender(host);
    sender.start();
    return new AsWrittenPrimary(host, database, sender);
  }

  private answer(
    executor: OperationExecutor,
    operation: ClientOperation,
    { fromPrimary = false }: RequestTerms,
  ): Promise<ClientReply> {
    if (this.leads || (isReadOnly(operation) && !fromPrimary)) return executor.execute(operation);
    const message = `${this.host.name} is not the primary`;
    return Promise.resolve({ ok: false, outcome: "failed", code: NOT_PRIMARY, message, primary: this.primary });
  }

  /** The document's apply thread. Its first error ends it, as the `?` of `recv()?` and `db.put()?` says. */
  private async applyEntries(database: Database): Promise<void> {
    const { host, primary } = this;
    let connection;
    while (connection === undefined) {
      connection = await host.net.connect({ host: primary, port: WAL_PORT }).catch((error: unknown) => {
        if (!isNetworkError(error)) throw error;
      });
      if (connection === undefined) await host.clock.sleep(RETRY);
    }
    this.applying = true;
    try {
      for (;;) {
        const entry = await connection.receive();
        if (entry === undefined) break;
        const batch = new WriteBatch();
        for (const { key, value } of decodeChanges(entry)) {
          if (value === undefined) batch.delete(key);
          else batch.put(key, value);
        }
        await database.write(batch, { sync: true });
      }
    } catch (error) {
      if (!isNetworkError(error) && refusalOf(error, DATABASE_DIRECTORY) === undefined) throw error;
      trace(host, { kind: "apply-loop-ended", reason: (error as Error).message });
    }
    this.applying = false;
  }

  private serveSurvey(database: Database): void {
    const codec = new Codec();
    this.host.net.serve(SURVEY_PORT, async () => {
      const digest = new ContentDigest();
      try {
        for await (const [key, value] of database.iterator()) digest.add(key, value);
      } catch (error) {
        if (refusalOf(error, DATABASE_DIRECTORY) === undefined) throw error;
        return codec.encode({ busy: true, position: 0, digest: "" });
      }
      // Entries have no position, so all nodes are at the same one.
      return codec.encode({ busy: false, position: 0, digest: digest.text });
    });
  }
}
