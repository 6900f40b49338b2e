/**
 * A database whose log and checkpoints are in an object store. This file defines its two modes with their promises.
 * README.md is a guide to the folder.
 */
import { SECOND } from "../../host/time.ts";
import { contentsAgree } from "../checks/contents-agree.ts";
import { acknowledgedIsKept } from "../checks/epoch-invariants.ts";
import { oneLeaderPerEpoch } from "../checks/one-leader-per-epoch.ts";
import type { ClusterClient } from "../clients/client-interface.ts";
import { NodeCaller } from "../clients/cluster-client.ts";
import { withLeases } from "../definition/fault-model.ts";
import { SERVICE, type ModePromise } from "../definition/promises.ts";
import { onLocalDisks, toleratesLostDisks } from "../replication/local-disks.ts";
import { holding } from "../definition/roles.ts";
import { RoutedClient } from "../clients/routed-client.ts";
import type { Placement } from "../definition/placement.ts";
import { UNREPLICATED } from "../definition/protocol.ts";
import type { RoleRule, Topology } from "../definition/topology.ts";
import { BackupNode } from "./backup-node.ts";
import { BACKUP_NODE, onCall, restoreAction, surveyBackup } from "./operator.ts";
import { defaultObjectStoreParts, type ObjectStoreParts } from "./parts.ts";
import { storeIsRestorable } from "./checks/restorable.ts";
import { CLUSTER_SETTINGS } from "../definition/cluster-settings.ts";
import { BACKUP_SETTINGS, WRITER_SETTINGS } from "./settings.ts";
import { showLog } from "./show-log.ts";
import { WRITER_NODES, WriterNode } from "./writer-node.ts";

const PROMISES: readonly ModePromise[] = [
  { property: "values-written" },
  { property: "converges", within: 30 * SECOND },
  { property: "progress", within: 30 * SECOND },
  ...SERVICE,
  { property: "messages-understood" },
];

const PRIMARY: RoleRule = { role: "primary", holders: (nodes) => holding(nodes, "primary"), whenVacant: "nobody" };
const DISK: RoleRule = { role: "disk", holders: () => [], whenVacant: "primary" };

/** Unless a plan describes the store, it has the latency of S3, and fails so often that most runs meet an error. */
function place(nodes: readonly string[]): Placement {
  return { ...onLocalDisks(nodes), objectStore: { errorsPerMillion: 20_000 } };
}

/** Creates the mode "backup": a single node that streams its log to the object store, as Litestream does. */
export function backupMode(id: string, parts: ObjectStoreParts): Topology {
  return {
    id,
    summary: "one node uploads its log in the background; an operator restores it",
    promises: [
      { property: "linearizable" },
      // A change waits up to a second for its upload, and a request that is not answered takes another.
      { property: "loss-bounded", bound: 3 * SECOND, faults: ["wipe"], unless: "delayed" },
      ...PROMISES,
    ],
    faultModel: withLeases(toleratesLostDisks("any"), false),
    settings: { ...BACKUP_SETTINGS, ...CLUSTER_SETTINGS },
    protocol: { ...UNREPLICATED, storage: "backup", failover: "operator" },
    opensEngine: true,
    services: ["object-store"],
    showObjects: showLog,
    roles: [PRIMARY, DISK],
    tracesChanges: true,
    invariants: [contentsAgree, storeIsRestorable],
    actions: [restoreAction],
    // The messages are those of clients, of the operator and four of the store, each with its reply. A node is opening
    // its files, waiting for the operator, restoring or serving.
    complexity: { messages: 14, states: 4, settings: Object.keys(BACKUP_SETTINGS).length, steps: 1 },
    place: () => place([BACKUP_NODE]),
    cores: () => [[BACKUP_NODE]],
    startNode: (host, config) => new BackupNode(host, config, parts),
    connect(host, _config, timeout) {
      const caller = new NodeCaller(host, timeout);
      return { execute: (operation) => caller.execute(BACKUP_NODE, operation) };
    },
    onCall: (host, _config, how) => onCall(host, how),
    survey: surveyBackup,
  };
}

/** Creates the mode "writer": a primary that waits for the object store, as SlateDB does, and a standby. */
export function writerMode(id: string, parts: ObjectStoreParts): Topology {
  return {
    id,
    summary: "a write waits for the object store; a standby takes over by itself",
    promises: [
      { property: "linearizable", of: "primary" },
      { property: "durable" },
      { property: "answered-by-primary" },
      ...PROMISES,
    ],
    faultModel: withLeases(toleratesLostDisks("any"), true),
    settings: { ...WRITER_SETTINGS, ...CLUSTER_SETTINGS },
    protocol: { ...UNREPLICATED, storage: "object-store", reads: "lease", failover: "storage", detector: "lease" },
    opensEngine: true,
    services: ["object-store"],
    showObjects: showLog,
    failover: true,
    roles: [PRIMARY, { role: "replica", holders: (nodes) => holding(nodes, "replica"), whenVacant: "nobody" }, DISK],
    tracesChanges: true,
    invariants: [contentsAgree, oneLeaderPerEpoch, acknowledgedIsKept, storeIsRestorable],
    actions: [],
    // The messages are those of clients and four of the store, each with its reply. A node is opening its files,
    // restoring, standing by or serving.
    complexity: { messages: 10, states: 4, settings: Object.keys(WRITER_SETTINGS).length, steps: 0 },
    place: () => place(WRITER_NODES),
    // One healthy node is not sufficient: the other may keep the lease although its answers reach no client. Raft
    // relays requests in that case, over the links that keep its leader in office. These nodes have no such link.
    cores: () => [WRITER_NODES],
    startNode: (host, config) => new WriterNode(host, config, parts),
    connect: (host, _config, timeout) => askingPrimaryIfFresh(new RoutedClient(host, WRITER_NODES, timeout)),
  };
}

/** A standby does not know how old its data is, so a read with a demand on that goes to the primary. */
function askingPrimaryIfFresh(client: ClusterClient): ClusterClient {
  return {
    execute: (operation, target) =>
      client.execute(operation, target.fresh === undefined ? target : { role: "primary", choice: 0 }),
  };
}

export const objectStoreBackup = backupMode("object-store:backup", defaultObjectStoreParts);
export const objectStoreWriter = writerMode("object-store:writer", defaultObjectStoreParts);
