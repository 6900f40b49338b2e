import { DatabaseLockedError, openDatabase, type Database } from "../../engine/index.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import { MILLISECOND } from "../../host/time.ts";
import { keysText, type ClientOperation } from "../operations/operation.ts";
import { OperationExecutor } from "../operations/operation-executor.ts";
import type { ClientReply } from "../serving/protocol.ts";
import { failed, refusalOf, refusedRead } from "../operations/refusal.ts";
import { NOT_PRIMARY } from "../clients/routed-client.ts";
import type { NodeState } from "../definition/topology.ts";
import { engineOptions, takeNoLock } from "./engine-options.ts";
import type { SharedDiskFields } from "./events.ts";
import type { NodeContext } from "./node-context.ts";
import { Signal, type NodeRole } from "./node-role.ts";
import type { PeerReply } from "./peer-protocol.ts";

/** How often the replica checks whether the primary has created the database. */
const OPEN_RETRY = 50 * MILLISECOND;

/**
 * A replica that opens the database for reading and writing, like the primary. The LOCK keeps it out while the primary
 * lives. Without the LOCK it gets in, runs a recovery on the files that the primary is using, and writes at the same
 * time.
 */
export class ExclusiveReplica implements NodeRole {
  private readonly context: NodeContext;
  private readonly over = new Signal();
  private database: Database | undefined;
  private executor: OperationExecutor | undefined;
  private opening: Promise<void> | undefined;
  private found = false;
  private closed = false;

  constructor(context: NodeContext) {
    this.context = context;
  }

  get ended(): Promise<void> {
    return this.over.promise;
  }

  /** Waits until the primary has created the database, so that the replica comes second. */
  async open(): Promise<void> {
    const { host, fs, directory } = this.context;
    while (!this.closed && !this.found) {
      try {
        await fs.stat(`${directory}/CURRENT`);
        this.found = true;
      } catch (error) {
        if (!isFileSystemError(error, "ENOENT")) throw error;
        await host.clock.sleep(OPEN_RETRY);
      }
    }
    const { openDelay } = this.context.settings;
    if (openDelay === 0) await this.openQuietly();
    else host.spawn("open-later", () => host.clock.sleep(openDelay).then(() => this.openQuietly()));
  }

  async answer(operation: ClientOperation): Promise<ClientReply> {
    const { host, directory } = this.context;
    const key = keysText(operation);
    try {
      if (this.executor === undefined) await this.tryToOpen();
    } catch (error) {
      const refusal = refusalOf(error, directory);
      if (refusal === undefined) throw error;
      host.trace(refusedRead(key, refusal));
      return failed(error instanceof DatabaseLockedError ? "locked" : refusal.reason, refusal.message);
    }
    return this.executor === undefined
      ? failed("starting", `${host.name} has no database open`)
      : this.executor.execute(operation);
  }

  answerPeer(): Promise<PeerReply> {
    return Promise.resolve({
      kind: "refused",
      code: NOT_PRIMARY,
      message: `${this.context.host.name} keeps no leases`,
    });
  }

  state(): NodeState<SharedDiskFields> {
    const { database, found } = this;
    if (!found) return { ready: false, role: "none", fields: {} };
    if (database === undefined) return { ready: true, role: "replica", fields: { locked: true } };
    const { failed: broken, lastSequence, version } = database;
    return { ready: true, role: "replica", fields: { writes: lastSequence, version: version.number, failed: broken } };
  }

  async close(): Promise<void> {
    this.closed = true;
    try {
      await this.database?.close();
    } catch (error) {
      if (refusalOf(error, this.context.directory) === undefined) throw error;
    }
  }

  private async openQuietly(): Promise<void> {
    try {
      await this.tryToOpen();
    } catch (error) {
      if (refusalOf(error, this.context.directory) === undefined) throw error;
    }
  }

  private tryToOpen(): Promise<void> {
    this.opening ??= this.openNow().finally(() => {
      this.opening = undefined;
    });
    return this.opening;
  }

  private async openNow(): Promise<void> {
    const { host, fs, config, switches, directory } = this.context;
    const options = engineOptions(config, switches);
    const lock = switches.lock ? undefined : takeNoLock;
    const database = await openDatabase({ host, fs, directory, options, lock });
    this.database = database;
    this.executor = new OperationExecutor(host, database, directory);
  }
}
