import { defaultEngineParts, openDatabase, type Database, type EngineParts } from "../../engine/index.ts";
import type { Host } from "../../host/host.ts";
import { trace } from "../definition/events.ts";
import type { CommonFields } from "../definition/fields.ts";
import { OperationExecutor } from "../operations/operation-executor.ts";
import { refusalOf } from "../operations/refusal.ts";
import { serveClients } from "./serve.ts";
import type { ClusterConfig, NodeState, TopologyNode } from "../definition/topology.ts";

/** The directory of a node's database, on any mount. */
export const DATABASE_DIRECTORY = "/db";

/**
 * A node that owns a database. It opens it for writing on one of its mounts and serves clients until it is stopped. If
 * the database fails, the node still answers reads but is no longer ready; a restart recovers it.
 */
export class ReadWriteNode implements TopologyNode {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly mount: "local" | "shared";
  private readonly parts: EngineParts;
  private database: Database | undefined;

  constructor(host: Host, config: ClusterConfig, mount: "local" | "shared", parts: EngineParts = defaultEngineParts) {
    this.host = host;
    this.config = config;
    this.mount = mount;
    this.parts = parts;
  }

  async run(): Promise<void> {
    const { host, config, mount, parts } = this;
    const fs = host.fs(mount);
    const database = await openDatabase({ host, fs, directory: DATABASE_DIRECTORY, options: config.engine, parts });
    this.database = database;
    trace(host, { kind: "node-ready" });
    const executor = new OperationExecutor(host, database, DATABASE_DIRECTORY);
    await serveClients(host, (operation) => executor.execute(operation));
    await this.close(database);
  }

  inspect(): NodeState<CommonFields> {
    const { database } = this;
    if (database === undefined) return { ready: false, role: "none", fields: {} };
    const { failed, lastSequence: sequence, fullDisk } = database;
    if (failed) return { ready: false, role: "primary", fields: { sequence, failed } };
    return { ready: true, role: "primary", fields: fullDisk === undefined ? { sequence } : { sequence, full: true } };
  }

  databases(): Database[] {
    return this.database === undefined ? [] : [this.database];
  }

  /**
   * Closes the database. A disk error at this point loses nothing, because every acknowledged write is already durable.
   */
  private async close(database: Database): Promise<void> {
    try {
      await database.close();
    } catch (error) {
      const refusal = refusalOf(error, DATABASE_DIRECTORY);
      if (refusal === undefined) throw error;
      trace(this.host, { kind: "database-close-failed", code: refusal.code, reason: refusal.message });
    }
  }
}
