import { latestMembers } from "../../raft/checks/leftovers.ts";
import { hostOf, hostsOf } from "../../raft/group/members.ts";
import type { OperatorAction } from "../../definition/topology.ts";
import { newerMap } from "../inspection.ts";
import { groupsIn, type GroupView } from "./group-views.ts";
import type { RouteTable } from "../route-table.ts";
import { type ShardMap, tableOf } from "../coordinator/shard-map.ts";

/** How nodes show that an operator's step is done; see {@link OperatorAction.effect}. */
type Effect = NonNullable<OperatorAction["effect"]>;

export const rangeIsSplit: Effect = () => mapChanges((before, now) => !startsOf(now).every(isStartIn(before)));

export const rangesAreMerged: Effect = () => mapChanges((before, now) => !startsOf(before).every(isStartIn(now)));

export const rangeHasMoved: Effect = () =>
  mapChanges((before, now) =>
    [...startsOf(before), ...startsOf(now)].some((token) => before.at(token).group !== now.at(token).group),
  );

/** The node has left at least one of its groups. */
export const replicaHasLeft: Effect = (host) => groupsChange(host, ({ left }) => left.size > 0);

/** The node has left every group in which it had a replica at first. */
export const nodeIsEmpty: Effect = (host) =>
  groupsChange(host, ({ first, left }) => [...first].every((group) => left.has(group)));

/** The node has got a vote in a group in which it had none. */
export const nodeHasJoined: Effect = (host) => groupsChange(host, ({ joined }) => joined.size > 0);

/** Watches whether a change of the shard map ends, and whether the routes have differed from those seen before. */
function mapChanges(differs: (before: RouteTable, now: RouteTable) => boolean): ReturnType<Effect> {
  let first: { readonly table: RouteTable; readonly ended: number } | undefined;
  /** Also compare with the previous table, because the operator may change a range created after the first check. */
  let last: RouteTable | undefined;
  /** The last log entry of the coordinator's group that changed the map. */
  let seen = -1;
  // Remember any difference, because another procedure may undo the change before the operator reports success.
  let differed = false;
  return (nodes) => {
    const stored = newerMap(nodes, seen);
    if (stored === undefined) return false;
    seen = stored.index;
    const map = JSON.parse(stored.text) as ShardMap;
    const [table, ended] = [tableOf(map), map.lastProcedure - map.procedures.length];
    first ??= { table, ended };
    differed ||= differs(first.table, table) || (last !== undefined && differs(last, table));
    last = table;
    return differed && ended > first.ended;
  };
}

function startsOf({ routes }: RouteTable): string[] {
  return routes.map(({ from }) => from);
}

function isStartIn(table: RouteTable): (token: string) => boolean {
  return (token) => table.at(token).from === token;
}

/** The groups in which a node had a replica at first, and those that it has left and joined since. */
interface Memberships {
  readonly first: ReadonlySet<number>;
  readonly left: ReadonlySet<number>;
  readonly joined: ReadonlySet<number>;
}

function groupsChange(host: string, isDone: (memberships: Memberships) => boolean): ReturnType<Effect> {
  let first: ReadonlySet<number> | undefined;
  const seen = new Map<number, GroupView>();
  const known = new Set<number>();
  const left = new Set<number>();
  const joined = new Set<number>();
  return (nodes) => {
    for (const [group, view] of groupsIn(nodes)) {
      if (seen.get(group) === view) continue;
      seen.set(group, view);
      const configuration = latestMembers(view.states);
      if (configuration === undefined) continue;
      if (hostsOf(configuration).includes(host)) known.add(group);
      else if (known.has(group)) left.add(group);
      const votes = configuration.voters.some((voter) => hostOf(voter) === host);
      // The node may also return to a group that it has left since.
      if (votes && (first?.has(group) === false || left.has(group))) joined.add(group);
    }
    first ??= new Set(known);
    return isDone({ first, left, joined });
  };
}
