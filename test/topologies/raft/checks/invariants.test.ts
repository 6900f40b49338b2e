import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../../host/trace.ts";
import { raftInvariants } from "../../../../topologies/raft/checks/invariants.ts";
import { Codec } from "../../../../host/codec.ts";
import { raftLeftovers } from "../../../../topologies/raft/checks/leftovers.ts";
import { PendingRequests } from "../../../../topologies/raft/group/pending-requests.ts";
import { Sessions } from "../../../../topologies/raft/group/sessions.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import { StateMachine } from "../../../../topologies/raft/group/state-machine.ts";
import type { ReplicatedStore } from "../../../../topologies/replication/replicated-store.ts";

/** Checks an invariant after each of these states of a node or cluster, and returns what is wrong after the last. */
function checked(name: string, ...states: readonly Readonly<Record<string, object>>[]): TraceEvent | undefined {
  const watch = raftInvariants.find((invariant) => invariant.name === name)?.watch();
  if (watch === undefined) throw new Error(`there is no invariant ${name}`);
  return states.map((nodes) => watch.check(new Map(Object.entries(nodes)) as Map<string, NodeState>)).at(-1);
}

test("a leader that steps down must not leave its clients waiting", () => {
  const node = (role: string, openProposals: number) => ({
    a: { core: { role, term: 2 }, driver: { inspect: () => ({ pending: { openProposals } }) } },
  });
  expect(checked("former-leaders-answer", node("leader", 3), node("follower", 0))).toBeUndefined();
  expect(checked("former-leaders-answer", node("leader", 3), node("follower", 3))).toMatchObject({ open: 3 });
});

/** A leader of term 2 whose log begins after entry 9, and what it sends to member b. */
function sending(state: string, match: number, ...indexes: readonly (number | undefined)[]) {
  const peers = [{ id: "b", state, match, heardAt: 5 }];
  const log = { firstIndex: 10, commit: 18, lastIndex: 20 };
  const core = { role: "leader", term: 2, now: 6, longestSilence: 10, ...log, peers };
  const copies = indexes.map((index) => ({ need: { to: "b", term: 2 }, index }));
  const snapshots = { inspect: () => ({ copies, copiesKeptFor: copies.length }), logKeptAfter: Infinity };
  const driver = { snapshots, replacing: false, inspect: () => ({ compacting: false }) };
  return { a: { core, driver, storage: { log: { base: { lsn: 9 }, first: 10 } } } };
}

test("a member that needs a snapshot is sent one, and the log after it stays until then", () => {
  const name = "snapshots-can-be-continued";
  expect(
    checked(name, sending("probe", 9), sending("snapshot", 3, undefined), sending("snapshot", 3, 9)),
  ).toBeUndefined();
  expect(checked(name, sending("snapshot", 3, 8))).toMatchObject({ first: 10, needed: 9 });
  expect(checked(name, sending("snapshot", 3))).toMatchObject({ kind: "invariant-snapshot-not-sent", peer: "b" });
  expect(checked(name, sending("snapshot", 3, 9, undefined))).toMatchObject({
    kind: "invariant-copies-compete",
    peer: "b",
  });
  const { core, driver, storage } = sending("probe", 9).a;
  const held = ({ logKeptAfter = Infinity, ...more }: Readonly<Record<string, unknown>>) => {
    const snapshots = { logKeptAfter, inspect: () => ({ ...driver.snapshots.inspect(), ...more }) };
    return checked(name, { a: { core, storage, driver: { ...driver, snapshots } } });
  };
  expect(held({ logKeptAfter: 8 })).toMatchObject({ first: 10, needed: 9 });
  expect(held({ copiesKeptFor: 1, logKeptAfter: 12 })).toMatchObject({ kind: "invariant-log-held", first: 13 });
  // Found by seed 105 of shard-chaos on sharded:lease: a former leader still sent a copy when it had received one itself.
  expect(held({ copies: [{ need: { to: "b", term: 1 }, index: 3 }] })).toBeUndefined();
});

test("a member that has received a snapshot must not need another one at once", () => {
  const name = "copies-are-followed-up";
  expect(
    checked(name, sending("snapshot", 3, 12), sending("replicate", 12), sending("snapshot", 3, 19)),
  ).toBeUndefined();
  const again = sending("snapshot", 12, undefined);
  expect(checked(name, sending("snapshot", 3, 12), again)).toMatchObject({ peer: "b", index: 12 });
  const againAfter = (match: number) =>
    checked(name, sending("snapshot", 3, 12), sending("replicate", match), sending("snapshot", match, undefined));
  expect(againAfter(17)).toMatchObject({ peer: "b", index: 17 });
  // It has had all committed entries since, and then fell behind again.
  expect(againAfter(18)).toBeUndefined();
  expect(againAfter(20)).toBeUndefined();
});

test("the log must be trimmed in memory too", () => {
  const { core, driver, storage } = sending("probe", 9).a;
  const node = (firstIndex: number, compacting = false) => ({
    a: { core: { ...core, firstIndex }, driver: { ...driver, inspect: () => ({ compacting }) }, storage },
  });
  expect(checked("logs-begin-together", node(10), node(1, true))).toBeUndefined();
  expect(checked("logs-begin-together", node(1))).toMatchObject({ first: 1, stored: 10 });
});

test("requests are answered once their entries are applied, and refused only if they can no longer be carried out", () => {
  const pending = (begin: (requests: PendingRequests) => void) => {
    const requests = new PendingRequests(() => 0, 1);
    begin(requests);
    const core = { applied: 7, log: { termAt: (index: number) => (index < 6 ? 1 : 2) } };
    return { a: { core, driver: { inspect: () => ({ pending: requests, installing: false }) } } };
  };
  const waiting = (index: number) => pending((requests) => void requests.proposal(index, 2));
  expect(checked("answers-are-not-delayed", waiting(8))).toBeUndefined();
  expect(checked("answers-are-not-delayed", waiting(7))).toMatchObject({ open: 1, applied: 7 });
  const refused = (term: number) =>
    pending((requests) => {
      void requests.proposal(6, term);
      requests.entryApplied(6, 3 - term, undefined);
    });
  expect(checked("refusals-are-final", refused(1))).toBeUndefined();
  expect(checked("refusals-are-final", refused(2))).toMatchObject({ kind: "invariant-refusal-not-final", index: 6 });
});

describe("a client repeats a command", () => {
  const codec = new Codec();
  /** A node with this data after an entry. */
  const node = (lsn: number, sessions: Sessions) => {
    const machine = new StateMachine({ applied: { epoch: 1, lsn } } as ReplicatedStore, sessions, codec);
    return { a: { storage: { machine } } };
  };
  /** The sessions of two clients, of which the first has the result of one command. */
  const used = (sequence: number, received: number): Sessions => {
    const sessions = new Sessions(codec, 2);
    sessions.open(1);
    sessions.open(2);
    sessions.add({ session: 1, sequence, received }, { index: 3, term: 1, outcome: { ok: true, value: null } });
    return sessions;
  };

  test("which must not be carried out twice", () => {
    // The client has received the first result, and its next command is under way.
    expect(checked("commands-are-carried-out-once", node(3, used(1, 1)), node(4, used(2, 2)))).toBeUndefined();
    const forgotten = checked("commands-are-carried-out-once", node(3, used(1, 1)), node(4, used(2, 1)));
    expect(forgotten).toMatchObject({ kind: "invariant-command-repeatable", command: "1.1" });
  });

  test("and must not be forgotten before clients that are idle", () => {
    const countedAsUsed = (entry: number): Sessions => {
      const sessions = new Sessions(codec, 2);
      const outcomes = [1, 3, 1, { ok: true, value: null }];
      sessions.load([[new Uint8Array(), codec.encode([1, entry, 1, outcomes])]]);
      return sessions;
    };
    expect(checked("commands-are-carried-out-once", node(3, countedAsUsed(3)))).toBeUndefined();
    expect(checked("commands-are-carried-out-once", node(3, countedAsUsed(1)))).toMatchObject({ session: 1 });
  });

  test("and all nodes must still agree about it much later", () => {
    const both = (lsn: number, own: Sessions, other: Sessions) => ({ ...node(lsn, own), b: node(lsn, other).a });
    const before = both(3, used(1, 1), used(1, 1));
    expect(checked("memories-agree", before, both(90, used(2, 2), used(2, 2)))).toBeUndefined();
    expect(checked("memories-agree", before, both(90, used(2, 2), used(2, 1)))).toMatchObject({ index: 90 });
  });
});

test("a log is left over if it is kept for a copy that nobody receives, or was never compacted; and damaged data if a voter keeps it", () => {
  const left = (bytes: number, logKeptAfter: number, keepsDamaged = false, peers: object[] = []) => {
    const settings = { tick: 1e8, keptBytes: 512, segmentBytes: 256 };
    const log = { bytes, startOfLast: () => 9, inspect: () => ({ canDropBefore: (lsn: number) => lsn >= 6 }) };
    const committedConfiguration = { index: 1, configuration: { voters: ["a"], learners: [], removed: [] } };
    const state = {
      core: { id: "a", committedConfiguration, peers, firstIndex: 6, commit: 9, now: 500 },
      driver: { context: { settings }, snapshots: { logKeptAfter } },
      storage: { log, kept: { generation: 1, damaged: 0 }, inspect: () => ({ damagedBefore: 0, keepsDamaged }) },
      fields: {},
    };
    return raftLeftovers(new Map([["a", state as unknown as NodeState]]), () => []);
  };
  expect(left(60_000, Infinity)).toEqual([]);
  expect(left(90_000, Infinity)).toEqual([{ kind: "leftover-log", host: "a", bytes: 90_000 }]);
  expect(left(60_000, 7)).toEqual([{ kind: "leftover-hold", host: "a" }]);
  // A member that answers, and still needs a copy, excuses only a hold that retains no committed entry.
  expect(left(60_000, 9, false, [{ match: 0, heardAt: 499 }])).toEqual([]);
  expect(left(60_000, 7, false, [{ match: 0, heardAt: 499 }])).toHaveLength(1);
  expect(left(60_000, 9, false, [{ match: 0, heardAt: 100 }])).toHaveLength(1);
  expect(left(60_000, 9, false, [{ match: 9, heardAt: 499 }])).toHaveLength(1);
  expect(left(60_000, Infinity, true)).toEqual([{ kind: "leftover-damage", host: "a" }]);
});
