import { describe, expect, test } from "vitest";
import { Codec } from "../../../../host/codec.ts";
import type { ShardedNodeState } from "../../../../topologies/sharded/inspection.ts";
import { moveInvariants } from "../../../../topologies/sharded/checks/move-invariants.ts";
import { LockTable } from "../../../../topologies/sharded/shard/lock-table.ts";
import { initialRoutes } from "../../../../topologies/sharded/placement.ts";
import { encodeRoutes, RouteTable } from "../../../../topologies/sharded/route-table.ts";
import { SessionTable } from "../../../../topologies/sharded/shard/session-table.ts";
import { type LeftOver, ShardMachine } from "../../../../topologies/sharded/shard/shard-machine.ts";
import {
  nodeHasJoined,
  nodeIsEmpty,
  rangeIsSplit,
  rangesAreMerged,
  replicaHasLeft,
} from "../../../../topologies/sharded/checks/step-effects.ts";
import type { StepWatch } from "../../../../topologies/definition/step-invariant.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import { lastVerdict, withGroups, wrote } from "../../support/stored-groups.ts";

const CHANGE: Omit<LeftOver, "decided"> = {
  change: { session: 7, sequence: 3, home: "a" },
  kind: "account",
  keys: ["z"],
};
const DECISION = { ...CHANGE, decided: true };
const LOCK = { ...CHANGE, decided: false };
/** Group 1 owns "a", and group 2 "z". */
const ROUTES = new RouteTable([
  { from: "", to: "m", epoch: 1, group: 1 },
  { from: "m", to: undefined, epoch: 1, group: 2 },
]);

/** A replica that has applied its log up to an entry, what it remembers of unfinished changes, and the routes that it knows. */
function replica(lsn: number, leftOvers: readonly LeftOver[], applying = false, table = ROUTES) {
  const of = (decided: boolean) => leftOvers.filter((each) => each.decided === decided);
  const machine = Object.create(ShardMachine.prototype, {
    applying: { value: applying },
    decisions: { value: { size: of(true).length, all: () => of(true) } },
    ownership: { value: { table } },
    locks: { value: { byChange: () => of(false) } },
    seat: { value: { placement: { tokenOf: (key: string) => key } } },
    store: { value: { applied: { lsn } } },
  }) as ShardMachine;
  return { storage: { machine } };
}

/** Nodes with a replica of each of these groups. */
function nodes(...all: readonly Readonly<Record<number, ReturnType<typeof replica>>>[]) {
  const states = all.map((replicas, node) => {
    const hasDecisions = Object.values(replicas).some(({ storage }) => storage.machine.hasDecisions);
    const groups = new Map(Object.entries(replicas).map(([group, each]) => [Number(group), each]));
    return [`node-${node}`, { groups, hasDecisions }] as const;
  });
  return new Map(states) as ReadonlyMap<string, unknown> as ReadonlyMap<string, NodeState>;
}

function decisionsOutliveLocks(): StepWatch {
  const invariant = moveInvariants.find(({ name }) => name === "decisions-outlive-locks");
  if (invariant === undefined) throw new Error("there is no such invariant");
  return invariant.watch();
}

test("a decision must not be dropped before its locks", () => {
  const watch = decisionsOutliveLocks();
  expect(watch.check(nodes({ 1: replica(5, [DECISION]), 2: replica(9, [LOCK]) }))).toBeUndefined();
  expect(watch.check(nodes({ 1: replica(6, []), 2: replica(9, [LOCK]) }))).toMatchObject({
    kind: "invariant-decision-dropped",
    change: "7.3",
    keys: "z",
  });
});

test("the coordinator's own table neither hides a decision nor its loss", () => {
  const coordinator = replica(3, [], false, new RouteTable([{ from: "", to: undefined, epoch: 1, group: 0 }]));
  const split = ROUTES.joined([{ from: "m", to: undefined, epoch: 2, group: 2 }]);
  const groups = (lsn: number, decisions: LeftOver[]) => ({
    1: replica(lsn, decisions),
    2: replica(9, [LOCK], false, split),
  });
  const watch = decisionsOutliveLocks();
  expect(watch.check(nodes(groups(5, [DECISION]), { 0: coordinator }))).toBeUndefined();
  // A restarted node lists the coordinator's group first: seed 169 of shard-chaos.
  expect(watch.check(nodes({ 0: coordinator }, groups(6, [DECISION])))).toBeUndefined();
  expect(watch.check(nodes({ 0: coordinator }, groups(7, [])))).toMatchObject({ kind: "invariant-decision-dropped" });
});

test("a copied lock counts only once its range belongs to the group", () => {
  const copied = (table?: RouteTable) => {
    const watch = decisionsOutliveLocks();
    // Group 2 copies its range to group 1, and releases the lock itself.
    expect(watch.check(nodes({ 1: replica(5, [DECISION, LOCK]), 2: replica(9, [LOCK]) }))).toBeUndefined();
    return watch.check(nodes({ 1: replica(6, [LOCK], false, table), 2: replica(10, []) }));
  };
  // The move was called off, which group 1 does not know yet: seed 20264536 of shard-chaos.
  expect(copied()).toBeUndefined();
  const moved = ROUTES.joined([{ from: "m", to: undefined, epoch: 2, group: 1 }]);
  expect(copied(moved)).toMatchObject({ kind: "invariant-decision-dropped", keys: "z" });
});

test("a replica that applies a decision already remembers it, but others with the same log do not: seed 3700000011", () => {
  const watch = decisionsOutliveLocks();
  const lock = replica(9, [LOCK]);
  expect(watch.check(nodes({ 1: replica(4, []), 2: lock }, { 1: replica(5, [DECISION], true) }))).toBeUndefined();
  expect(watch.check(nodes({ 1: replica(5, []), 2: lock }, { 1: replica(5, [DECISION], true) }))).toBeUndefined();
});

test("two changes must not lock a key at once if one of them writes it", () => {
  const none = new LockTable([]);
  const change = { session: 7, sequence: 3, home: "a" };
  const other = { ...change, sequence: 4 };
  const reading = none.with("account", ["z"], change, false).with("account", ["z"], other, false);
  expect(reading.conflict()).toBeUndefined();
  expect(none.with("account", ["z"], change, true).with("list", ["z"], other, true).conflict()).toBeUndefined();
  expect(none.with("account", ["z"], change, true).with("account", ["z"], other, false).conflict()).toBe("z");
});

describe("a client session that has expired", () => {
  const codec = new Codec();
  const filled = (...sessions: readonly number[]): SessionTable => {
    const table = new SessionTable(codec, 1, 2);
    for (const session of sessions) {
      table.add({ session, sequence: 4, received: 4 }, "k", { ok: true, value: null, position: 0 }, []);
    }
    return table;
  };

  test("is among what the next owner of a range must know", () => {
    const former = filled(100, 200, 300);
    expect(former.oldest).toBe(200);
    const finished = former.finishedCommands();
    expect(finished.map(({ session }) => session)).toEqual([100, 200, 300]);
    const next = filled(100);
    expect(finished.map((each) => next.find(each))).toEqual(["new", "new", "new"]);
    next.unpack(codec.decode(codec.encode(former.metadataOf({ from: "", to: undefined }))), []);
    expect(finished.map((each) => next.find(each))).toEqual(["expired", "stale", "stale"]);
  });

  /** Checks the sessions of a group after each of these states. */
  const checked = (...states: readonly object[]): unknown => {
    const watch = moveInvariants.find(({ name }) => name === "sessions-expire-for-good")?.watch();
    const machine = Object.create(ShardMachine.prototype) as ShardMachine;
    const found = states.map((state, traced) => {
      for (const [name, value] of Object.entries({ applying: false, inspect: () => ({ ownership: traced, ...state }) }))
        Object.defineProperty(machine, name, { value, configurable: true });
      const groups = new Map([[1, { traced, storage: { machine } }]]);
      return watch?.check(
        new Map([["a", { groups }]]) as ReadonlyMap<string, unknown> as ReadonlyMap<string, NodeState>,
      );
    });
    return found.at(-1);
  };

  test("must not begin anew", () => {
    const full = (oldestSession: number, isNew: boolean): object => ({
      clients: { expiredBelow: 0, oldest: oldestSession },
      countsAsNew: () => isNew,
    });
    expect(checked(full(7, true), full(8, false))).toBeUndefined();
    expect(checked(full(7, true), full(8, false), full(9, true))).toMatchObject({ session: 8 });
  });

  test("must not come back with a range", () => {
    const bounded = (expiredBelow: number, returnedSession?: number): object => ({
      clients: { expiredBelow, returned: returnedSession },
    });
    expect(checked(bounded(7), bounded(8))).toBeUndefined();
    expect(checked(bounded(7), bounded(6))).toMatchObject({ kind: "invariant-session-revived", session: 6 });
    expect(checked(bounded(7), bounded(7, 5))).toMatchObject({ kind: "invariant-session-revived", session: 5 });
    const table = filled(100, 200, 300);
    expect([table.expiredBelow, table.returned]).toEqual([101, undefined]);
  });
});

describe("a range that moves from group 1 to group 2", () => {
  const range = { from: "", to: "m", procedure: 4 };
  const leaving = { ...range, frozen: true };
  const arriving = { ...range, attempt: 1, parts: 1, complete: true };
  const MOVED = ROUTES.joined([{ from: "", to: "m", epoch: 2, group: 2 }]);

  const watch = (name: string): StepWatch => {
    const invariant = moveInvariants.find((each) => each.name === name);
    if (invariant === undefined) throw new Error(`there is no invariant ${name}`);
    return invariant.watch();
  };

  test("is served before the other group learns the outcome", () => {
    let index = 0;
    const held = (change: object): object => ({ table: ROUTES, over: 0, index: ++index, ...change });
    const learned = (group: number, change: object): unknown => {
      const watching = watch("servers-know-first");
      const states = (one: object, two: object): ReadonlyMap<string, NodeState> =>
        new Map([["node-1", { ownerships: new Map([one, two].map((each, at) => [at + 1, each])) }]]) as never;
      const before = [held({ leaving }), held({ arriving })] as const;
      expect(watching.check(states(...before))).toBeUndefined();
      const now = held({ over: 4, ...change });
      return watching.check(group === 1 ? states(now, before[1]) : states(before[0], now));
    };
    expect([learned(2, { table: MOVED }), learned(1, {})]).toEqual([undefined, undefined]);
    expect(learned(1, { table: MOVED })).toMatchObject({ kind: "invariant-server-told-late", group: 1, other: 2 });
    expect(learned(2, {})).toMatchObject({ kind: "invariant-server-told-late", group: 2, other: 1 });
  });

  test("arrives with the data that it had when it was frozen", () => {
    const arrived = (values: Record<string, string | null>, after = 0): unknown =>
      lastVerdict(
        moveInvariants,
        "moves-keep-data",
        withGroups({ 1: wrote(0, 1, { a: "old", b: "old", x: "stays" }) }),
        withGroups({ 1: wrote(1, 2, { a: "new", b: null }, { leaving }) }),
        withGroups({ 2: wrote(after, 5, values, { arriving }) }),
      );
    expect(arrived({ a: "new", z: "its own" })).toBeUndefined();
    expect(arrived({ a: "old" })).toMatchObject({ kind: "invariant-move-changed-data", key: "register a" });
    expect(arrived({ a: "new", b: "old" })).toMatchObject({ key: "register b" });
    expect(arrived({})).toMatchObject({ key: "register a" });
    // Nobody has seen what the group wrote before entry 3.
    expect(arrived({}, 3)).toBeUndefined();
  });

  test("keeps its locks while it is frozen", () => {
    const changed = (frozen: boolean): unknown => {
      const watching = watch("frozen-locks-stay");
      const seen = [[["account", "a", 7, 3]], []].map((locks, traced) => {
        const machine = Object.create(ShardMachine.prototype, {
          applying: { value: false },
          ownership: { value: { leaving: { ...leaving, frozen } } },
          inspect: { value: () => ({ locks: { locks }, seat: { placement: { tokenOf: String } } }) },
        }) as ShardMachine;
        const groups = new Map([[1, { traced, storage: { machine } }]]);
        return watching.check(new Map([["a", { groups }]]) as never);
      });
      return seen.at(-1);
    };
    expect(changed(false)).toBeUndefined();
    expect(changed(true)).toMatchObject({ kind: "invariant-frozen-lock-changed", procedure: 4, now: "" });
  });
});

describe("an operator's step is done", () => {
  const knowing = (
    index: number,
    boundaries: string,
    procedures: readonly object[],
  ): ReadonlyMap<string, NodeState> => {
    const routes = encodeRoutes(initialRoutes({ placement: "ranges", shards: 1, boundaries, virtualNodes: 1 }).routes);
    const map = { index, text: JSON.stringify({ lastProcedure: 1, procedures, routes }) };
    return new Map([["node-1", { map } as unknown as ShardedNodeState]]);
  };
  const shown = (effect: typeof rangeIsSplit, ...seen: readonly ReadonlyMap<string, NodeState>[]): boolean[] => {
    const shows = effect("node-1", { replicas: 2, engine: {} });
    return seen.map(shows);
  };

  test("once the map shows its change, which nobody can tell while the coordinator's replicas are down", () => {
    const begun = knowing(1, "", [{}]);
    expect(shown(rangeIsSplit, begun, new Map(), knowing(2, "m", []))).toEqual([false, false, true]);
    // The change was called off.
    expect(shown(rangeIsSplit, begun, knowing(2, "", []))).toEqual([false, false]);
    expect(shown(rangesAreMerged, knowing(1, "m", [{}]), knowing(2, "", []))).toEqual([false, true]);
  });

  test("once a node has left all its groups", () => {
    const group = (index: number, ...voters: readonly string[]) => {
      const configuration = { voters, learners: [], removed: [] };
      return { core: { committedConfiguration: { index, configuration } } };
    };
    const groups = (...all: readonly ReturnType<typeof group>[]): ReadonlyMap<string, NodeState> =>
      new Map([["node-2", { groups: new Map(all.entries()) } as unknown as ShardedNodeState]]);
    const before = groups(group(1, "node-1", "node-2"), group(1, "node-1", "node-3"));
    const halfway = groups(group(5, "node-2", "node-4"), group(1, "node-1", "node-3"));
    const after = groups(group(5, "node-2", "node-4"), group(7, "node-3", "node-4"));
    expect(shown(nodeIsEmpty, before, halfway, after)).toEqual([false, false, true]);
    expect(shown(replicaHasLeft, before, halfway, after)).toEqual([false, true, true]);
    const returned = groups(group(9, "node-1"), group(7, "node-3"));
    expect(shown(nodeHasJoined, after, returned)).toEqual([false, true]);
    // Another step may have removed the node meanwhile: seed 119 of shard-chaos.
    expect(shown(nodeHasJoined, before, after, returned)).toEqual([false, false, true]);
  });
});
