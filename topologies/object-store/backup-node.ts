import { Condition } from "../../engine/index.ts";
import type { CommonFields } from "../definition/fields.ts";
import type { ClientReply } from "../serving/protocol.ts";
import { failed } from "../operations/refusal.ts";
import { ReplicatedLog } from "../replication/replicated-log.ts";
import { DIRECTORIES } from "./context.ts";
import { trace } from "./events.ts";
import { ObjectStoreNode } from "./node.ts";
import { serveOperator } from "./operator.ts";
import { Primary } from "./primary.ts";

/** How much of the local log is applied at once after a restart. */
const REPLAY_BYTES = 1 << 20;

/**
 * A single node that acknowledges a change once it is in the log on its own disk, and uploads that log in the
 * background. On a machine with an empty disk, it waits until an operator tells it to restore the backup.
 */
export class BackupNode extends ObjectStoreNode {
  private restore: "unnecessary" | "awaited" | "ordered" = "unnecessary";
  private readonly ordered = new Condition();

  override run(): Promise<void> {
    serveOperator(this.context.host, {
      status: () => ({ awaitsRestore: this.restore === "awaited", applied: this.primary?.store.applied }),
      orderRestore: () => {
        this.restore = "ordered";
        this.ordered.notify();
      },
    });
    return super.run();
  }

  protected get replicaStore(): undefined {
    return undefined;
  }

  protected refuseAsPrimary(): ClientReply | undefined {
    return this.primary === undefined
      ? failed("not-ready", "this node has not opened or restored its data")
      : undefined;
  }

  protected fieldsOf(): CommonFields {
    return {};
  }

  protected async work(): Promise<void> {
    const { host, settings } = this.context;
    const { segmentBytes } = settings;
    const log = await ReplicatedLog.open({ host, fs: host.fs("local"), directory: DIRECTORIES.log, segmentBytes });
    try {
      if (log.last.lsn === 0) await this.restoreBackup(log);
      await this.lead(log);
    } finally {
      this.primary = undefined;
      await log.close().catch(() => undefined);
    }
  }

  /** Fills the database from the object store. The local log stays empty until that is complete and durable. */
  private async restoreBackup(log: ReplicatedLog): Promise<void> {
    const { follower } = this;
    const { host, bucket } = this.context;
    const end = await bucket.findEnd();
    // A log with nothing but seals has no data. Otherwise an operator must make sure that the former machine is gone.
    if (end.lsn > end.epoch && this.restore !== "ordered") {
      this.restore = "awaited";
      trace(host, { kind: "restore-awaited" });
      await this.ordered.wait();
    }
    await follower.restoreIfBehind();
    // The seal keeps out a put of the former machine that is still on its way.
    while ((await follower.applyNext()) || !(await follower.seal()));
    const start = await (await follower.open()).makeDurable();
    await log.reset(start);
    trace(host, { kind: "epoch-began", epoch: start.epoch, after: start.lsn - 1, follows: start.epoch - 1 });
  }

  /** Serves clients until the disk fails, or another machine has restored the backup. */
  private async lead(log: ReplicatedLog): Promise<void> {
    const { host } = this.context;
    const store = await this.follower.open();
    while (store.applied.lsn < log.last.lsn)
      await store.apply(await log.entries(store.applied.lsn + 1, { maxBytes: REPLAY_BYTES }));
    const primary = new Primary(host, store);
    const uploader = new this.parts.Uploader(this.context, log, store, this.checkpoints);
    const uploading = new Promise<void>((resolve, reject) => {
      host.spawn("upload the log", () => uploader.run().then(resolve, reject));
    });
    this.primary = primary;
    trace(host, { kind: "node-ready" });
    const committing = primary.run(
      async (_after, entries) => {
        await log.append(entries);
        await log.sync();
        return true;
      },
      () => uploader.notify(),
    );
    try {
      await Promise.race([committing, uploading]);
    } finally {
      this.primary = undefined;
      primary.stop();
      uploader.stop();
      await committing.catch(() => undefined);
    }
  }
}
