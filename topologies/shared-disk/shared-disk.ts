/**
 * The shared-disk design: one primary writes a database on network storage, and replicas read the same files. Nothing
 * is replicated, so the hard parts are files that vanish under a reader, caches that show old data, and a former
 * primary that still writes.
 *
 * Each remedy is a switch (`switches.ts`). This file turns a set of switches into a topology with the promises that go
 * with it. README.md is a guide to the folder.
 */
import type { Host } from "../../host/host.ts";
import { fieldsOf, typedName, type MessageName, type SentMessage } from "../../host/message-name.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { ClusterClient } from "../clients/client-interface.ts";
import { isIdempotentOnSharedDisk } from "../serving/idempotent-requests.ts";
import { NodeCaller } from "../clients/cluster-client.ts";
import { acknowledgedIsKept, onePrimaryAnEpoch } from "../checks/epoch-invariants.ts";
import {
  tolerates,
  withLeases,
  COMMON_AND_FOREIGN,
  SHARED_DISK_FAULTS,
  type FaultModel,
} from "../definition/fault-model.ts";
import { isReadOnly } from "../operations/operation.ts";
import { positionsNeverRegress } from "../checks/position-invariant.ts";
import { holding } from "../definition/roles.ts";
import { RoutedClient } from "../clients/routed-client.ts";
import type { ModePromise } from "../definition/promises.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import {
  positionsRiseWithinEpoch,
  readsReleaseTables,
  replicasAreFresh,
  successorsArePromoted,
} from "./checks/invariants.ts";
import { epochsOf, groupedClient, groupsOf, type NodeGroup } from "./groups.ts";
import { NodeContext } from "./node-context.ts";
import { fenceAfterRequests, fenceAfterWrites, tableLeases } from "./checks/rights.ts";
import { diskLeftovers } from "./checks/leftovers.ts";
import { SharedDiskNode } from "./node.ts";
import { defaultSharedDiskParts } from "./parts.ts";
import { NOTICE_PORT } from "./peer-protocol.ts";
import { promoteAction, watchOverPrimary } from "./promotion.ts";
import { MODE_SWITCHES, type SwitchedTopology } from "../definition/switches.ts";
import { declareDiskSettings, DISK_SETTINGS } from "./settings.ts";
import { AS_WRITTEN, declareSwitches, formatSwitches, type Switches } from "./switches.ts";
import { UNREPLICATED } from "../definition/protocol.ts";

const DESIGN = "shared-disk";
const DISK = "disk";

/** How far a replica may lag behind the primary and the newest durable files before a user would object. */
const VERSION_LAG = SECOND;

/** How long it may take until a change succeeds after a core is healed, including the operator's reaction time. */
const PROGRESS = 30 * SECOND;

/**
 * The careful mode's limit on the wait between retransmissions to the disk. With Linux's 120 s, a node would hang for
 * longer than {@link PROGRESS} after a long partition, and it cannot cancel a call on a hard mount.
 */
const MAX_RETRANSMISSION = PROGRESS / 2;

/** Long enough for every lease on files of earlier epochs to end, and to try again to delete them. */
const CLEANUP = 30 * SECOND;

/** The claims of the proposal. Every mode that is closer to it than to the careful mode is judged by them. */
const AS_WRITTEN_PROMISES: readonly ModePromise[] = [
  { property: "reads-answered" },
  { property: "values-written" },
  { property: "durable" },
  { property: "version-current", bound: VERSION_LAG },
  { property: "acknowledged-readable", bound: VERSION_LAG },
  { property: "reads-whole" },
];

/** The promises of the careful mode. They are fixed: see {@link ModePromise}. */
const CAREFUL_PROMISES: readonly ModePromise[] = [
  { property: "reads-answered", unless: "faults" },
  { property: "values-written" },
  { property: "staleness-bounded", bound: DISK_SETTINGS.stalenessBound.usual },
  { property: "session-reads", positions: "exact" },
  { property: "fresh-as-asked" },
  { property: "linearizable", of: "primary" },
  { property: "durable" },
  { property: "reads-whole" },
  { property: "cleans-up", within: CLEANUP },
  { property: "progress", within: PROGRESS },
  { property: "messages-understood" },
];

const AS_WRITTEN_FAULTS: FaultModel = tolerates(
  "kill",
  "pause",
  "packet-loss",
  "duplication",
  "reordering",
  "slow-link",
  "connection-reset",
  "clock-skew",
  "clock-drift",
  "clock-step",
  "short-transfer",
);

/**
 * Clocks may drift by 10 %: see DRIFT_MARGIN. The disk must keep everything that was synced, because nothing replaces
 * it.
 */
const CAREFUL_FAULTS: FaultModel = tolerates(...COMMON_AND_FOREIGN, ...SHARED_DISK_FAULTS);

/**
 * The simulated cluster file system has no server that could fail, and a host's power loss must not affect the common
 * disk.
 */
const POSIX_FAULTS: FaultModel = tolerates(...COMMON_AND_FOREIGN.filter((kind) => kind !== "power-loss"));

/**
 * Creates a topology with a primary and read-only replicas on one disk, with any combination of mitigations.
 *
 * @param id defaults to the design, the nearest base and the switches that differ from it
 * @param careful whether it is judged by the promises of the careful mode, which shows what happens when a switch is off
 */
export function sharedDisk(
  switches: Switches,
  id = `${DESIGN}:${formatSwitches(switches)}`,
  parts = defaultSharedDiskParts,
  careful = switches !== AS_WRITTEN,
): SwitchedTopology {
  const posix = switches["posix-disk"];
  const groups = (config: ClusterConfig): readonly NodeGroup[] => groupsOf(config, switches);
  const dynamic = switches.epochs || switches.promotion || switches.reservation;
  // Deferred deletion and bounded staleness rely on clocks just as leases do.
  const isTimed = switches.leases || switches["deferred-deletion"] || switches["bounded-staleness"];
  return {
    id,
    summary: summaryOf(id, switches),
    promises: careful ? CAREFUL_PROMISES : AS_WRITTEN_PROMISES,
    faultModel: withLeases(posix ? POSIX_FAULTS : careful ? CAREFUL_FAULTS : AS_WRITTEN_FAULTS, isTimed),
    settings: declareDiskSettings(switches),
    [MODE_SWITCHES]: {
      declared: declareSwitches(switches),
      sketch: AS_WRITTEN,
      build: (changed, name) => sharedDisk({ ...switches, ...changed }, name, parts, careful),
    },
    protocol: { ...UNREPLICATED, storage: "shared-disk", failover: switches.promotion ? "operator" : "none" },
    opensEngine: true,
    roles: [
      {
        role: "primary",
        holders: (nodes) => holding(nodes, "primary"),
        whenVacant: "nobody",
      },
      { role: "replica", holders: (nodes) => holding(nodes, "replica"), whenVacant: "nobody" },
      posix
        ? { role: "disk", holders: () => [], whenVacant: "nobody" }
        : { role: "disk", holders: () => [DISK], whenVacant: "nobody" },
    ],
    tracesChanges: true,
    nameMessage: nameSharedDiskMessage,
    isIdempotent: isIdempotentOnSharedDisk,
    invariants: [
      ...(switches.epochs
        ? [positionsRiseWithinEpoch, onePrimaryAnEpoch, successorsArePromoted, replicasAreFresh]
        : [positionsNeverRegress]),
      ...(switches.epochs && !switches["unsynced-writes"] ? [acknowledgedIsKept] : []),
      ...(switches.leases ? [tableLeases, readsReleaseTables] : []),
      ...(switches.epochs && !switches["unsynced-writes"] ? [fenceAfterWrites] : []),
      ...(switches.epochs || switches.reservation ? [fenceAfterRequests] : []),
    ],
    actions: switches.promotion
      ? [promoteAction((config) => groups(config).flatMap(({ nodes }) => nodes), switches.epochs)]
      : [],
    place: (config) => ({
      nodes: groups(config).flatMap(({ nodes }) => nodes.map((name) => ({ name, mounts: ["shared"] }))),
      sharedDisk: posix ? undefined : DISK,
      mount: {
        ...(switches["uncached-mount"] ? { attributeCache: false, lookupCache: "none" } : {}),
        export: switches["sync-export"] ? "sync" : "async",
        ...(posix ? { posix } : {}),
      },
      ...(careful ? { maxRetransmission: MAX_RETRANSMISSION } : {}),
    }),
    cores: (config) => coresOf(groups(config), switches),
    startNode: (host, config) => {
      const group = groups(config).find(({ nodes }) => nodes.includes(host.name)) as NodeGroup;
      return new SharedDiskNode(new NodeContext(host, config, switches, group, parts));
    },
    connect: (host, config, timeout) =>
      groupedClient(
        groups(config).map((group) =>
          dynamic ? new RoutedClient(host, group.nodes, timeout, false) : fixedClient(host, group, switches, timeout),
        ),
      ),
    leftovers: (config, nodes, namesIn) =>
      groups(config).flatMap((group) =>
        diskLeftovers(
          new Map([...nodes].filter(([name]) => group.nodes.includes(name))),
          namesIn(DISK, epochsOf(group)),
          epochsOf(group),
        ),
      ),
    ...(switches.promotion
      ? {
          onCall: async (host, config, how) => {
            await Promise.all(groups(config).map(({ nodes }) => watchOverPrimary(host, config, nodes, how)));
          },
        }
      : {}),
  };
}

function summaryOf(id: string, switches: Switches): string {
  if (id === `${DESIGN}:as-written`) {
    return "one primary and read-only replicas on the same disk, without mitigations (as written)";
  }
  if (id === `${DESIGN}:careful`) {
    return "one primary and replicas on the same disk, with all mitigations: leases, a staleness limit, fencing, promotion";
  }
  return `one primary and replicas on the same disk: ${formatSwitches(switches)}`;
}

/** Returns the cores: the disk with one node of each group. It can be any node if replicas can be promoted. */
function coresOf(groups: readonly NodeGroup[], switches: Switches): string[][] {
  const disk = switches["posix-disk"] ? [] : [DISK];
  const size = switches.promotion ? Math.min(...groups.map(({ nodes }) => nodes.length)) : 1;
  return Array.from({ length: size }, (_, at) => [...groups.map(({ nodes }) => nodes[at] as string), ...disk]);
}

/** Returns a client for modes in which roles never change. */
function fixedClient(host: Host, { nodes }: NodeGroup, switches: Switches, timeout?: Duration): ClusterClient {
  const caller = new NodeCaller(host, timeout);
  const [primary = "", ...replicas] = nodes;
  // If nothing prevents replicas from writing, each client chooses one of the nodes to write to.
  const writers = switches["exclusive-open"] && !switches.lock ? nodes : [primary];
  const writer = writers[lastCode(host.name) % writers.length] as string;
  return {
    execute: (operation, target) => {
      if (!isReadOnly(operation)) return caller.execute(writer, operation);
      if (target.role === "replica" && target.node !== undefined) return caller.execute(target.node, operation);
      const asked = target.role === "primary" || replicas.length === 0 ? [primary] : replicas;
      return caller.execute(asked[target.choice % asked.length] as string, operation);
    },
  };
}

/** Returns a number that differs between hosts with numbered names. */
function lastCode(name: string): number {
  return name.charCodeAt(name.length - 1);
}

/** Names the primary's notices for timelines. Unlike the requests between nodes, notices have no field `kind`. */
function nameSharedDiskMessage({ port, value }: SentMessage): MessageName | undefined {
  const { version, sequence } = fieldsOf(value);
  if (port !== NOTICE_PORT || typeof version !== "number" || typeof sequence !== "number") return undefined;
  return typedName("notice", `v${version} seq ${sequence}`);
}
