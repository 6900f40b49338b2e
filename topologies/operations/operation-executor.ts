import { DatabaseFailedError, WriteBatch, type Database } from "../../engine/index.ts";
import type { Host } from "../../host/host.ts";
import { addChanges, effectOf, type Change, type KeyedOperation } from "./effect.ts";
import { KeyLocks } from "./key-locks.ts";
import { isBlind, isReadOnly, keysOf, keysText, type ClientOperation } from "./operation.ts";
import type { ClientReply } from "../serving/protocol.ts";
import { findKeys, readOperation } from "./read-operation.ts";
import { failed, refusalOf, refusedRead } from "./refusal.ts";

/**
 * Executes clients' operations on a database that only this node writes. Each is atomic and takes effect at one moment
 * between its request and its answer.
 *
 * A change locks its keys, reads the current values and writes all its changes in one batch. The batch becomes visible
 * as a whole, at its sequence number, once it is durable. Until then, no other operation can change a key that was
 * read. A read takes no locks: it sees exactly the changes up to one sequence number. The sequence numbers therefore
 * give an order in which the operations could have been executed one by one.
 */
export class OperationExecutor {
  protected readonly host: Host;
  protected readonly database: Database;
  private readonly directory: string;
  private readonly locks = new KeyLocks();

  /** @param directory the database's directory, for messages */
  constructor(host: Host, database: Database, directory: string) {
    this.host = host;
    this.database = database;
    this.directory = directory;
  }

  /** Executes an operation. Errors of the disk or the data become refusals, and the node continues to run. */
  async execute(operation: ClientOperation): Promise<ClientReply> {
    try {
      if (isReadOnly(operation)) return await this.read(operation);
      return await this.change(operation as KeyedOperation);
    } catch (error) {
      const refusal = refusalOf(error, this.directory);
      if (refusal === undefined) throw error;
      this.host.trace(refusedRead(keysText(operation), refusal));
      return failed(refusal.reason, refusal.message);
    }
  }

  /**
   * Makes a batch durable and then visible, so that nothing that was read can be lost.
   *
   * @returns the batch's position in the order of all writes
   * @throws DatabaseFailedError if a recovery may or may not find the batch
   * @throws DatabaseClosedError if the write was not started
   */
  protected commit(batch: WriteBatch): Promise<number> {
    return this.database.write(batch, { sync: true });
  }

  /** Applies the changes of an operation. Returns and throws as {@link commit}. */
  protected apply(changes: readonly Change[]): Promise<number> {
    const batch = new WriteBatch();
    addChanges(batch, changes);
    return this.commit(batch);
  }

  private async read(operation: ClientOperation): Promise<ClientReply> {
    // Take the position now: more writes may become visible during the read.
    const position = this.database.lastSequence;
    return { ok: true, value: await readOperation(this.database, operation), position };
  }

  private async change(operation: KeyedOperation): Promise<ClientReply> {
    const { locks } = this;
    const refused = this.refusedChange();
    if (refused !== undefined) return refused;
    const keys = keysOf(operation);
    // Changes that read nothing may run concurrently on the same key: the later commit wins, and they can share a sync.
    const mode = isBlind(operation) ? "shared" : "exclusive";
    if (!locks.tryAcquire(keys, mode)) await locks.acquire(keys, mode);
    try {
      return await this.changeLocked(operation);
    } finally {
      locks.release(keys);
    }
  }

  private async changeLocked(operation: KeyedOperation): Promise<ClientReply> {
    const { database } = this;
    const effect = effectOf(operation, await findKeys(database, operation));
    if (effect.refused) return failed(effect.code, effect.message);
    const { value, changes } = effect;
    if (changes.length === 0) return { ok: true, value, position: database.lastSequence };
    // Check again, because the change may have waited. A refusal before the write starts guarantees that it did not
    // happen.
    const refused = this.refusedChange();
    if (refused !== undefined) return refused;
    try {
      return { ok: true, value, position: await this.apply(changes) };
    } catch (error) {
      if (!(error instanceof DatabaseFailedError)) throw error;
      return { ok: false, outcome: "unknown", code: "write-failed", message: error.message };
    }
  }

  /** Returns a refusal if the database cannot accept changes now. */
  private refusedChange(): ClientReply | undefined {
    const { database, directory } = this;
    if (database.failed) {
      return failed("database-failed", `the database in '${directory}' accepts no writes until it is reopened`);
    }
    const { fullDisk } = database;
    // The engine would delay the write as long as the disk is full, and the client would not learn whether it happened.
    if (fullDisk !== undefined) return failed("disk-full", `${fullDisk.message}; free some space`);
    return undefined;
  }
}
