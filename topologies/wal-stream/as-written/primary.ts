import type { Database } from "../../../engine/index.ts";
import type { Host } from "../../../host/host.ts";
import type { Change } from "../../effect.ts";
import type { ClientOperation } from "../../operation.ts";
import { OperationExecutor } from "../../operation-executor.ts";
import type { ClientReply } from "../../protocol.ts";
import { DATABASE_DIRECTORY } from "../../read-write-node.ts";
import { encodeChanges } from "../../replication/stored-changes.ts";
import { SendError, type WalSender } from "./wal-sender.ts";

/**
 * The document's `PrimaryDB`: writes locally, then sends the entry. If sending fails, `put` returns an error although
 * the write is in the database.
 */
export class DrawnPrimary extends OperationExecutor {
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
      // The document does not say what an error of `put` means for the write, so clients may not rely on either.
      return { ok: false, outcome: "unknown", code: "send-failed", message: error.message };
    }
  }

  protected override async apply(changes: readonly Change[]): Promise<number> {
    const position = await super.apply(changes);
    await this.sender.sendEntry(encodeChanges(changes));
    return position;
  }
}
