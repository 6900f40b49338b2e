import type { TraceEvent } from "../../../host/trace.ts";
import type { NamesIn, NodeState } from "../../definition/topology.ts";
import type { UpgradeFields } from "../../upgrade/events.ts";
import { rolesOf } from "./invariants.ts";
import { DATA } from "../local-copy.ts";
import type { NodeRoles } from "../node-roles.ts";
import type { LogHolder } from "../retention.ts";

/**
 * Finds copies of the data that the nodes no longer use, those that were never completed, and parts of the log that
 * nobody needs. Finds changes that still wait for replicas, too, replicas that do not follow the primary, and logs that
 * are kept for connections that have ended.
 *
 * @param root the directory in which the nodes have their own; "" for that of the disk
 */
export function streamLeftovers(nodes: ReadonlyMap<string, NodeState>, namesIn: NamesIn, root = ""): TraceEvent[] {
  const primary = [...nodes].find(([, { ready, role }]) => ready && role === "primary")?.[0];
  return [...nodes].flatMap(([host, state]) => {
    const roles = rolesOf(state);
    const metadata = roles?.data.metadata;
    if (roles === undefined || metadata === undefined) return [];
    const unused = DATA.unused(namesIn(host, `${root}${DATA.path}`), metadata.generation);
    const copies = unused.map((path) => ({ kind: "leftover-copy", host, path: `${root}${path}` }));
    const changes = roles.primary?.publication.waiting ?? 0;
    return [
      ...copies,
      ...(isLogTooLong(roles) ? [{ kind: "leftover-log", host, bytes: roles.copy?.log.bytes }] : []),
      ...(holdsInVain(roles) ? [{ kind: "leftover-hold", host }] : []),
      ...(changes > 0 ? [{ kind: "leftover-changes", host, changes }] : []),
      ...(primary !== undefined && isLeftBehind(state) ? [{ kind: "leftover-replica", host, primary }] : []),
    ];
  });
}

/** Reports whether a replica streams from no primary. A replica that has agreed to upgrade to Raft is exempt. */
function isLeftBehind(state: NodeState): boolean {
  const isSealed = (state.fields as UpgradeFields).foundation !== undefined;
  return state.role === "replica" && !isSealed && rolesOf(state)?.replica?.receiver?.streaming !== true;
}

/** Reports whether a primary keeps its log for a connection that has ended. */
function holdsInVain({ primary }: NodeRoles): boolean {
  if (primary === undefined) return false;
  const connected = new Set<LogHolder>(primary.connected.values());
  return [...primary.retention.holders].some((holder) => !connected.has(holder));
}

/**
 * Reports whether the log should have been trimmed: everything that was applied can be made durable at any time, and
 * above the limit, the log is kept for no replica. Does not ask the node's own rules, which may be wrong.
 */
export function isLogTooLong({ copy, primary, context }: NodeRoles): boolean {
  if (copy === undefined) return false;
  const { log, store } = copy;
  const { keptBytes, mostKeptBytes: maxKeptBytes, segmentBytes } = context.settings;
  if (log.bytes <= keptBytes + segmentBytes) return false;
  const needed = Math.min(log.startOfLast(keptBytes), (primary?.retention.needed ?? Infinity) + 1);
  return log.inspect().canDropBefore(Math.min(store.applied.lsn + 1, Math.max(needed, log.startOfLast(maxKeptBytes))));
}
