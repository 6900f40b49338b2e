import type { CommandId } from "../../raft/group/command.ts";
import type { RaftNodeState } from "../../raft/node.ts";
import type { Position } from "../../replication/position.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { ShardedNodeState } from "../inspection.ts";
import { COORDINATOR } from "../layout.ts";
import { contains, type TokenRange } from "../route-table.ts";
import type { GroupInspection } from "../shard/group-state.ts";
import type { Ownership, IncomingRange, OutgoingRange } from "../shard/ownership.ts";
import { ShardMachine } from "../shard/shard-machine.ts";
import { differingRow, GroupData, type Rows } from "./group-data.ts";
import { inEachGroup } from "./group-views.ts";
import { LatestOwnerships, latestMachines } from "./latest-knowledge.ts";

/**
 * The next owner of a range begins with exactly the data that the former one had when it stopped serving. Clients find
 * a difference only if they read the key before somebody writes it again.
 */
const movesKeepData: StepInvariant = {
  name: "moves-keep-data",
  watch() {
    const data = new GroupData();
    /** The rows of each frozen range, by procedure. */
    const frozen = new Map<number, Rows>();
    const compared = new Set<number>();
    return {
      check(nodes, before) {
        for (const [group, machine] of data.follow(nodes, before)) {
          if (!(machine instanceof ShardMachine)) continue;
          const { leaving, arriving } = machine.ownership;
          const rowsIn = (range: TokenRange): Rows => {
            const { tokenOf } = machine.inspect().seat.placement;
            return data.rowsOf([group], (key) => contains(range, tokenOf(key)));
          };
          if (leaving?.frozen === true && !frozen.has(leaving.procedure))
            frozen.set(leaving.procedure, rowsIn(leaving));
          if (arriving?.complete !== true || compared.has(arriving.procedure)) continue;
          const { procedure } = arriving;
          compared.add(procedure);
          const former = frozen.get(procedure);
          const key = former === undefined ? undefined : differingRow(former, rowsIn(arriving));
          if (key !== undefined) return { kind: "invariant-move-changed-data", group, procedure, key };
        }
        return undefined;
      },
    };
  },
};

/** Before a range gets its new owner, that group has the range's locks, and knows which commands were carried out. */
const movesAreComplete: StepInvariant = {
  name: "moves-are-complete",
  watch() {
    const compared = new Set<number>();
    const moving = new MovingRanges();
    /**
     * By procedure, the commands that the former owner had finished when it froze the range. They are recorded at that
     * moment, because the group goes on to finish commands for its other ranges.
     */
    const finished = new Map<number, readonly CommandId[]>();
    return {
      check(nodes) {
        for (const { ownerships, groups } of nodes.values() as Iterable<ShardedNodeState>) {
          const { frozen, copied } = moving.in(ownerships);
          for (const [group, { procedure }] of frozen) {
            const machine = finished.has(procedure) ? undefined : groups.get(group)?.storage?.machine;
            if (machine instanceof ShardMachine) finished.set(procedure, machine.inspect().clients.finishedCommands());
          }
          for (const [group, arriving] of copied) {
            if (compared.has(arriving.procedure)) continue;
            const former = formerOwner(nodes, arriving.procedure);
            const next = groups.get(group)?.storage?.machine;
            if (former === undefined || !(next instanceof ShardMachine)) continue;
            compared.add(arriving.procedure);
            const lacking = leftBehind(
              former.inspect(),
              next.inspect(),
              arriving,
              finished.get(arriving.procedure) ?? [],
            );
            if (lacking === undefined) continue;
            const kind = "key" in lacking ? "invariant-lock-left-behind" : "invariant-command-forgotten";
            return { kind, group, ...lacking };
          }
        }
        return undefined;
      },
    };
  },
};

/**
 * The group that serves a range after a move, or after its cancellation, learns of that before the other one.
 * Otherwise, nobody would serve the range as long as the other group does not answer.
 */
const serversKnowFirst: StepInvariant = {
  name: "servers-know-first",
  watch() {
    const ownerships = new LatestOwnerships();
    return {
      check(nodes) {
        for (const [group, before] of ownerships.sample(nodes)) {
          const { over, table } = ownerships.latest.get(group) as Ownership;
          const range = [before?.leaving, before?.arriving].find((each) => (each?.procedure ?? Infinity) <= over);
          if (range === undefined || table.at(range.from).group === group) continue;
          const { procedure } = range;
          for (const [other, { leaving, arriving }] of ownerships.latest) {
            const waits = arriving?.procedure === procedure || (leaving?.procedure === procedure && leaving.frozen);
            if (other !== group && waits) return { kind: "invariant-server-told-late", group, other, procedure };
          }
        }
        return undefined;
      },
    };
  },
};

/** Nobody takes or releases a lock in a range that is frozen: its next owner may have a copy of the locks already. */
const frozenLocksStay: StepInvariant = {
  name: "frozen-locks-stay",
  watch() {
    /** The locks of each range when it was frozen, by procedure. */
    const frozen = new Map<number, string>();
    return {
      check(nodes) {
        for (const [host, state] of nodes) {
          const machine = (state as RaftNodeState).storage?.machine;
          if (!(machine instanceof ShardMachine) || machine.applying) continue;
          const { leaving } = machine.ownership;
          if (leaving?.frozen !== true) continue;
          const { procedure } = leaving;
          const [before, now] = [frozen.get(procedure), locksIn(machine.inspect(), leaving)];
          if (before === undefined) frozen.set(procedure, now);
          else if (before !== now) return { kind: "invariant-frozen-lock-changed", host, procedure, before, now };
        }
        return undefined;
      },
    };
  },
};

/** The ranges that no group serves because they are being moved, each with the group that reports it. */
interface Moving {
  /** Those that their former owner has stopped serving. */
  readonly frozen: readonly (readonly [group: number, range: OutgoingRange])[];
  /** Those that were copied to their next owner as a whole. */
  readonly copied: readonly (readonly [group: number, range: IncomingRange])[];
}

/** Finds the ranges that nobody serves. Looks at each node's ownerships once. */
class MovingRanges {
  private readonly found = new WeakMap<ShardedNodeState["ownerships"], Moving>();

  in(ownerships: ShardedNodeState["ownerships"]): Moving {
    let found = this.found.get(ownerships);
    if (found === undefined) {
      const all = [...ownerships];
      found = {
        frozen: all.flatMap(([group, { leaving }]) => (leaving?.frozen === true ? [[group, leaving] as const] : [])),
        copied: all.flatMap(([group, { arriving }]) =>
          arriving?.complete === true ? [[group, arriving] as const] : [],
        ),
      };
      this.found.set(ownerships, found);
    }
    return found;
  }
}

/** The data of a replica that no longer serves the range that a procedure moves away; undefined if none is up. */
function formerOwner(nodes: ReadonlyMap<string, NodeState>, procedure: number): ShardMachine | undefined {
  for (const { ownerships, groups } of nodes.values() as Iterable<ShardedNodeState>) {
    for (const [group, { leaving }] of ownerships) {
      const machine = groups.get(group)?.storage?.machine;
      if (leaving?.procedure === procedure && leaving.frozen && machine instanceof ShardMachine) return machine;
    }
  }
  return undefined;
}

/**
 * A decision about a change of several groups is kept as long as the change holds a lock: whoever finds the lock learns
 * the new value from the decision.
 */
const decisionsOutliveLocks: StepInvariant = {
  name: "decisions-outlive-locks",
  watch() {
    /** The last entry that any replica of each group is known to have applied. */
    const known = new Map<number, number>();
    let decided = new Set<string>();
    /** The last entry that each replica had applied when the changes were last compared. */
    let compared = new Map<ShardMachine, Position>();
    return {
      check(nodes) {
        if (decided.size === 0 && !haveDecided(nodes)) return undefined;
        const latest = latestMachines(nodes);
        // The coordinator holds no data, and its own table claims all keys, which would hide their real owners.
        latest.delete(COORDINATOR);
        for (const [group, { store }] of latest) known.set(group, Math.max(known.get(group) ?? 0, store.applied.lsn));
        // Skip the check if a group's most advanced replicas are down, because the others may still have old locks.
        // Also skip it while a replica applies entries, because its memory is then ahead of its applied position.
        for (const [group, applied] of known) {
          const machine = latest.get(group);
          if (machine === undefined || machine.applying || machine.store.applied.lsn < applied) return undefined;
        }
        const machines = [...latest.values()];
        // Locks and decisions change only when entries are applied, so without new entries there is nothing to check.
        if (machines.every((machine) => compared.get(machine) === machine.store.applied)) return undefined;
        compared = new Map(machines.map((machine) => [machine, machine.store.applied]));
        // Count only the locks of a range's owner. The target of a cancelled move keeps copies until it is told.
        const table = machines
          .map(({ ownership }) => ownership.table)
          .reduce((some, { routes }) => some.joined(routes));
        const leftOvers = [...latest].flatMap(([group, machine]) =>
          machine
            .leftOvers((token) => table.at(token).group === group)
            .map((each) => ({ ...each, name: `${each.change.session}.${each.change.sequence}` })),
        );
        const before = decided;
        decided = new Set(leftOvers.flatMap((each) => (each.decided ? [each.name] : [])));
        const lock = leftOvers.find(({ name }) => before.has(name) && !decided.has(name));
        return lock && { kind: "invariant-decision-dropped", change: lock.name, keys: lock.keys.join(" ") };
      },
    };
  },
};

/**
 * No two changes hold conflicting locks on a key. A group forgets the locks and decisions of a range that it no longer
 * owns, and its list of changed keys once no range is being copied.
 */
const memoryIsInOrder: StepInvariant = {
  name: "memory-is-in-order",
  watch: () => ({
    check(nodes) {
      for (const [host, state] of nodes) {
        const machine = (state as RaftNodeState).storage?.machine;
        if (!(machine instanceof ShardMachine) || machine.applying) continue;
        const group = machine.inspect();
        const key = group.locks.conflict();
        if (key !== undefined) return { kind: "invariant-locks-collide", host, key };
        const what = outlived(group);
        if (what !== undefined) return { kind: "invariant-memory-outlived", host, what };
      }
      return undefined;
    },
  }),
};

/** What a group knew about client sessions when they were last checked. */
interface SeenSessions {
  readonly expiredBelow: number;
  readonly ownership: Ownership;
  readonly oldest: number | undefined;
}

/**
 * None of a client session's commands counts as new once the session has expired: it may have been carried out before.
 */
const sessionsExpireForGood: StepInvariant = {
  name: "sessions-expire-for-good",
  watch() {
    const seen = new WeakMap<ShardMachine, SeenSessions>();
    return {
      check(nodes) {
        for (const [host, state] of nodes) {
          const machine = (state as RaftNodeState).storage?.machine;
          if (!(machine instanceof ShardMachine) || machine.applying) continue;
          const before = seen.get(machine);
          const group = machine.inspect();
          const { expiredBelow, oldest = before?.oldest } = group.clients;
          seen.set(machine, { expiredBelow, ownership: group.ownership, oldest });
          const session = revivedSession(group, before);
          if (session !== undefined) return { kind: "invariant-session-revived", host, session };
        }
        return undefined;
      },
    };
  },
};

function revivedSession(
  { clients, ownership, countsAsNew }: GroupInspection,
  before: SeenSessions | undefined,
): number | undefined {
  if (before === undefined) return undefined;
  if (clients.expiredBelow < before.expiredBelow) return before.expiredBelow - 1;
  // An expired session can only come back with a range that moves here, so look only if the ownership has changed.
  const returned = ownership === before.ownership ? undefined : clients.returned;
  if (returned !== undefined) return returned;
  const { oldest = 0 } = before;
  const hasExpired = oldest > 0 && oldest < (clients.oldest ?? 0);
  return hasExpired && countsAsNew({ session: oldest, sequence: 1 }) ? oldest : undefined;
}

function haveDecided(nodes: ReadonlyMap<string, NodeState>): boolean {
  for (const { hasDecisions } of nodes.values() as Iterable<ShardedNodeState>) if (hasDecisions) return true;
  return false;
}

/** These hold only if groups serve just their own ranges. A group that serves any key can change a moving range. */
export const moveInvariants: readonly StepInvariant[] = [
  movesKeepData,
  movesAreComplete,
  serversKnowFirst,
  decisionsOutliveLocks,
  inEachGroup(frozenLocksStay),
  inEachGroup(memoryIsInOrder),
  inEachGroup(sessionsExpireForGood),
];

/**
 * Finds what the group should not remember any more: locks and decisions of ranges that another group owns, and changed
 * keys while nothing is being copied.
 *
 * @returns undefined if there is nothing of the kind
 */
function outlived(group: GroupInspection): "lock" | "decision" | "changed-key" | undefined {
  const { locks, decisions, changed, seat } = group;
  const { table, leaving, arriving } = group.ownership;
  const isForeign = (token: string): boolean =>
    table.at(token).group !== seat.group && !(arriving !== undefined && contains(arriving, token));
  if (locks.locks.some(([, key]) => isForeign(seat.placement.tokenOf(key)))) return "lock";
  if (decisions.size > 0 && decisions.tokens().some(isForeign)) return "decision";
  return changed.size > 0 && leaving === undefined ? "changed-key" : undefined;
}

/** Returns all locks on keys in a range, as text. */
function locksIn({ locks, seat }: GroupInspection, range: TokenRange): string {
  return locks.locks
    .filter(([, key]) => contains(range, seat.placement.tokenOf(key)))
    .map(([kind, key, session, sequence]) => `${kind} ${key} ${session}.${sequence}`)
    .join(", ");
}

/**
 * Compares what the former and the next owner of a range know about it besides its data.
 *
 * @param finished commands that the former owner had finished when it stopped serving the range
 * @returns a lock that the next owner lacks, or a finished command that counts as new there; undefined if there is
 *   neither
 */
function leftBehind(
  former: GroupInspection,
  next: GroupInspection,
  range: TokenRange,
  finished: readonly CommandId[],
): { readonly key: string } | { readonly command: string } | undefined {
  const lock = former.locks.locks.find(
    ([kind, key, session, sequence, home]) =>
      contains(range, former.seat.placement.tokenOf(key)) && !next.locks.isHeld(kind, key, { session, sequence, home }),
  );
  if (lock !== undefined) return { key: lock[1] };
  const command = [...former.clients.commandsIn(range), ...finished].find((each) => next.countsAsNew(each));
  return command === undefined ? undefined : { command: `${command.session}.${command.sequence}` };
}
