import type { Database } from "../../engine/index.ts";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { KeyedOperation } from "../operations/effect.ts";
import type { CommonFields } from "../definition/fields.ts";
import { isReadOnly, keysText, type ClientOperation } from "../operations/operation.ts";
import { positionOf } from "../operations/position.ts";
import type { ClientReply, RequestTerms } from "../serving/protocol.ts";
import { readOperation } from "../operations/read-operation.ts";
import { failed, refusalOf, refusedRead } from "../operations/refusal.ts";
import { isFullDisk, isStorageError } from "../replication/disk-error.ts";
import type { ReplicatedStore } from "../replication/replicated-store.ts";
import { serveClients } from "../serving/serve.ts";
import type { ClusterConfig, NodeState, TopologyNode } from "../definition/topology.ts";
import { Bucket } from "./bucket.ts";
import type { Checkpoints } from "./checkpoints.ts";
import { DIRECTORIES, type NodeContext } from "./context.ts";
import { trace } from "./events.ts";
import type { Follower } from "./follower.ts";
import type { ObjectStoreParts } from "./parts.ts";
import type { Primary } from "./primary.ts";
import { objectStoreSettingsOf } from "./settings.ts";

/** The pause before a node opens its files again after an error of its disk. */
const REOPEN_PAUSE: Duration = 250 * MILLISECOND;

/** What the nodes of both modes share: they answer clients, and start again from their files after a disk error. */
export abstract class ObjectStoreNode implements TopologyNode {
  protected readonly context: NodeContext;
  protected readonly parts: ObjectStoreParts;
  protected readonly checkpoints: Checkpoints;
  protected readonly follower: Follower;
  /** Undefined unless this node is the primary, as far as it knows. */
  protected primary: Primary | undefined;

  constructor(host: Host, config: ClusterConfig, parts: ObjectStoreParts) {
    const settings = objectStoreSettingsOf(config);
    this.context = { host, config, settings, bucket: new Bucket(host, settings.storeTimeout) };
    this.parts = parts;
    this.checkpoints = new parts.Checkpoints(this.context);
    this.follower = new parts.Follower(this.context);
  }

  async run(): Promise<void> {
    const { host } = this.context;
    host.spawn("keep the data", () => this.keepWorking());
    await serveClients(host, (operation, terms) => this.answer(operation, terms));
    this.primary?.stop();
    await this.follower.close();
  }

  inspect(): NodeState<CommonFields> {
    const { primary } = this;
    const store = primary?.store ?? this.replicaStore;
    if (store === undefined) return { ready: false, role: "none", fields: {} };
    const { epoch, lsn } = store.applied;
    const fields = { epoch, applied: lsn, appliedEpoch: epoch, digest: store.digest };
    if (primary === undefined) return { ready: true, role: "replica", fields };
    return { ready: true, role: "primary", fields: { ...fields, ...this.fieldsOf(primary) } };
  }

  databases(): Database[] {
    const { store } = this.follower;
    return store === undefined ? [] : [store.database];
  }

  /** The database from which the node answers reads while it is not the primary; undefined if it answers none. */
  protected abstract get replicaStore(): ReplicatedStore | undefined;

  /** Returns the refusal of a request, unless the node may answer it now as the primary. */
  protected abstract refuseAsPrimary(): ClientReply | undefined;

  /** Returns the fields that only a primary reports. */
  protected abstract fieldsOf(primary: Primary): CommonFields;

  /** Opens the node's files and works with them. Throws the errors of the disk, after which it is called again. */
  protected abstract work(): Promise<void>;

  private async keepWorking(): Promise<void> {
    const { host } = this.context;
    for (;;) {
      try {
        return await this.work();
      } catch (error) {
        if (!isStorageError(error)) throw error;
        this.primary = undefined;
        if (host.stop.requested) return;
        trace(host, { kind: isFullDisk(error) ? "disk-full" : "disk-failed", reason: (error as Error).message });
      }
      await this.follower.close();
      await host.clock.sleep(REOPEN_PAUSE);
    }
  }

  private async answer(operation: ClientOperation, { fromPrimary = false }: RequestTerms): Promise<ClientReply> {
    const { primary } = this;
    const reads = isReadOnly(operation);
    const refusal = reads && !fromPrimary ? undefined : this.refuseAsPrimary();
    if (refusal !== undefined) return refusal;
    const store = primary?.store ?? this.replicaStore;
    if (store === undefined) return failed("not-ready", "this node has no data that can be read now");
    try {
      if (primary !== undefined && !reads) return await primary.execute(operation as KeyedOperation);
      // Take the position now: more entries may become visible during the read.
      const position = positionOf(store.visible.epoch, store.visible.lsn);
      return { ok: true, value: await readOperation(store.database, operation), position };
    } catch (error) {
      const unreadable = refusalOf(error, DIRECTORIES.store);
      if (unreadable === undefined) throw error;
      trace(this.context.host, refusedRead(keysText(operation), unreadable));
      return failed(unreadable.reason, unreadable.message);
    }
  }
}
