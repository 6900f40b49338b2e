import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import { EpochHistory } from "../../../../topologies/wal-stream/epoch-history.ts";
import {
  epochsAreRemembered,
  restartedGoOn,
  restartsAreWhole,
  roundsAreNew,
} from "../../../../topologies/wal-stream/checks/history-invariants.ts";
import {
  appliedIsDurable,
  changesUnlock,
  promisesAreKept,
} from "../../../../topologies/wal-stream/checks/invariants.ts";
import {
  holdsMoveOn,
  progressIsSent,
  silenceEndsStreams,
} from "../../../../topologies/wal-stream/checks/stream-invariants.ts";
import { logsAreTrimmed, searchesGoOn } from "../../../../topologies/wal-stream/checks/upkeep-invariants.ts";
import { primary, replica, violationOf } from "../support/states.ts";

/** A state with a part of the node's inside. */
const inside = (state: NodeState, roles: object, ticked = 0): NodeState => ({ ...state, roles, ticked }) as NodeState;

test("both ends of a stream tell what is new", () => {
  const context = { settings: { noticeDelay: SECOND } };
  const leader = (noticed: number, ticked: number): NodeState =>
    inside(primary({}), { primary: { context, published: 5, publication: { noticed } } }, ticked * SECOND);
  const follower = (hasUnreported: boolean): NodeState =>
    inside(replica({}), { replica: { receiver: { inspect: () => ({ hasUnreported }), primary: "a" } } });
  expect(violationOf(progressIsSent, { b: follower(false), c: replica({}) })).toBeUndefined();
  expect(violationOf(progressIsSent, { b: follower(true) })).toEqual({
    kind: "invariant-durable-untold",
    host: "b",
    other: "a",
  });
  const after = (...noticed: readonly number[]): unknown =>
    violationOf(progressIsSent, ...noticed.map((lsn, ticked) => ({ a: leader(lsn, ticked) })));
  expect(after(3, 3, 3, 3)).toEqual({ kind: "invariant-published-untold", host: "a", place: 5 });
  expect(after(3, 3, 3)).toBeUndefined();
  expect(after(2, 3, 3, 3)).toBeUndefined();
  expect(after(5, 5, 5, 5)).toBeUndefined();
});

test("a primary keeps its log for a replica only from what that has acknowledged", () => {
  const keeping = (held: number | undefined, ended = false): NodeState =>
    inside(primary({}), {
      primary: {
        acknowledgements: { all: new Map([["b", { flushed: 9 }]]) },
        connected: new Map([["b", { ended }]]),
        retention: { inspect: () => ({ holds: { get: () => held } }) },
      },
    });
  expect(violationOf(holdsMoveOn, { a: keeping(9) })).toBeUndefined();
  expect(violationOf(holdsMoveOn, { a: keeping(4) })).toMatchObject({ other: "b", held: 4, place: 9 });
  // The log was dropped because the replica is too slow, or the connection has just ended.
  expect(violationOf(holdsMoveOn, { a: keeping(undefined) })).toBeUndefined();
  expect(violationOf(holdsMoveOn, { a: keeping(4, true) })).toBeUndefined();
});

test("a connection ends with the first periodic work after a long silence", () => {
  const context = { settings: { silence: SECOND, copySilence: 10 * SECOND } };
  const hearing = (heard: number, streaming = true): ((ticked: number) => NodeState) => {
    const receiver = { primary: "a", heard, streaming, ended: false };
    return (ticked) => inside(replica({}), { context, replica: { receiver } }, ticked);
  };
  const quiet = hearing(SECOND);
  expect(violationOf(silenceEndsStreams, { b: quiet(SECOND) }, { b: quiet(2 * SECOND) })).toBeUndefined();
  // It may have begun to stream only after its last periodic work.
  expect(violationOf(silenceEndsStreams, { b: quiet(3 * SECOND) }, { b: quiet(3 * SECOND) })).toBeUndefined();
  expect(violationOf(silenceEndsStreams, { b: quiet(3 * SECOND) }, { b: quiet(4 * SECOND) })).toMatchObject({
    other: "a",
    time: 3 * SECOND,
  });
  const copying = hearing(SECOND, false);
  expect(violationOf(silenceEndsStreams, { b: copying(3 * SECOND) }, { b: copying(4 * SECOND) })).toBeUndefined();
  const sender = { heard: 0, streaming: true, ended: false };
  const leader = (ticked: number): NodeState =>
    inside(primary({}), { context, primary: { connected: new Map([["b", sender]]) } }, ticked);
  expect(violationOf(silenceEndsStreams, { a: leader(2 * SECOND) }, { a: leader(3 * SECOND) })).toMatchObject({
    other: "b",
  });
});

/** A node with these metadata. */
const knowing = (
  role: "primary" | "replica",
  starts: EpochHistory["starts"],
  { promised = starts.at(-1)?.epoch ?? 0, copy = 7 } = {},
): NodeState =>
  inside(role === "primary" ? primary({}) : replica({}), {
    data: { metadata: { role, copy, promised, history: new EpochHistory(starts) } },
  });

test("a new epoch continues all epochs that begin before it", () => {
  const [first, empty, next] = [
    { epoch: 1, after: 0 },
    { epoch: 4, after: 5 },
    { epoch: 7, after: 5 },
  ];
  const before = { a: knowing("replica", [first, empty]) };
  expect(violationOf(epochsAreRemembered, before, { a: knowing("primary", [first, empty, next]) })).toBeUndefined();
  const forgotten = { kind: "invariant-epoch-forgotten", host: "a", epoch: 7, lost: 4 };
  expect(violationOf(epochsAreRemembered, before, { a: knowing("primary", [first, next]) })).toEqual(forgotten);
  expect(violationOf(epochsAreRemembered, before, { a: knowing("replica", [empty]) })).toMatchObject({
    epoch: 4,
    lost: 1,
  });
  // It never had the entries before epoch 4, follows another primary, or has other data.
  const earlier = { epoch: 7, after: 3 };
  expect(violationOf(epochsAreRemembered, before, { a: knowing("primary", [first, earlier]) })).toBeUndefined();
  expect(violationOf(epochsAreRemembered, before, { a: knowing("replica", [first, next]) })).toBeUndefined();
  expect(violationOf(epochsAreRemembered, before, { a: knowing("primary", [next], { copy: 8 }) })).toBeUndefined();
});

test("a primary goes on after a restart, unless another node knows a later epoch", () => {
  const starts = [{ epoch: 4, after: 0 }];
  const running = knowing("primary", starts);
  const stopped = { a: knowing("replica", starts) };
  expect(violationOf(restartedGoOn, { a: running }, stopped)).toEqual({
    kind: "invariant-gave-up",
    host: "a",
    epoch: 4,
  });
  expect(
    violationOf(restartedGoOn, { a: running }, { a: knowing("replica", starts, { promised: 7 }) }),
  ).toBeUndefined();
  expect(violationOf(restartedGoOn, { a: running }, { a: knowing("replica", starts, { copy: 8 }) })).toBeUndefined();
  // In the same incarnation, it may have stopped because it could not renew its lease.
  const { roles } = running as unknown as { readonly roles: { data: object } };
  const { data } = (stopped.a as unknown as { readonly roles: { data: object } }).roles;
  const watch = restartedGoOn.watch();
  expect(watch.check(new Map([["a", running]]))).toBeUndefined();
  roles.data = data;
  expect(watch.check(new Map([["a", { ...running, role: "replica" }]]))).toBeUndefined();
});

test("changes that are over do not count as waiting", () => {
  const term = (isPublishing: boolean, unpublishedBytes: number): NodeState =>
    inside(primary({}), { primary: { publication: { isPublishing, unpublishedBytes } } });
  expect(violationOf(changesUnlock, { a: term(true, 20) })).toBeUndefined();
  expect(violationOf(changesUnlock, { a: term(false, 0) })).toBeUndefined();
  expect(violationOf(changesUnlock, { a: term(false, 20) })).toMatchObject({ bytes: 20 });
});

test("a node that has changed to a timeline follows no earlier epoch", () => {
  expect(violationOf(promisesAreKept, { a: replica({ branch: 4, promised: 4, epoch: 4 }) })).toBeUndefined();
  expect(violationOf(promisesAreKept, { a: replica({ branch: 4 }) })).toMatchObject({ before: 4, now: 1 });
});

test("after a rewind, a node no longer relies on what its data had before", () => {
  const rewound = (durableLsn: number): NodeState =>
    inside(replica({ applied: 5, flushed: 9 }), { copy: { durableLsn } });
  expect(violationOf(appliedIsDurable, { a: rewound(5) })).toBeUndefined();
  expect(violationOf(appliedIsDurable, { a: rewound(7) })).toMatchObject({ applied: 5, durable: 7 });
});

test("a replica restarts with consistent data if its log allows that", () => {
  const restarted = (
    last: number,
    { consistent = false, receiver = undefined as object | undefined } = {},
  ): unknown => {
    const copy = {
      consistent,
      consistentFrom: { epoch: 1, lsn: 9 },
      store: { applied: { lsn: 5 } },
      log: { last: { lsn: last } },
    };
    const history = new EpochHistory([{ epoch: 1, after: 0 }]);
    return violationOf(restartsAreWhole, { a: inside(replica({}), { copy, history, replica: { receiver } }) });
  };
  expect(restarted(9)).toEqual({ kind: "invariant-not-completed", host: "a", applied: 5, needed: 9 });
  expect(restarted(8)).toBeUndefined();
  expect(restarted(9, { consistent: true })).toBeUndefined();
  expect(restarted(9, { receiver: {} })).toBeUndefined();
});

test("an operator begins no round twice, but another operator may", () => {
  const promised = (promisedTo: string, epoch = 4): NodeState =>
    inside(replica({}), { data: { metadata: { promised: epoch, promisedTo } } });
  const after = (...states: readonly NodeState[]): unknown =>
    violationOf(roundsAreNew, ...states.map((state, index) => ({ [`node-${index}`]: state })));
  expect(after(promised("ann/1"), promised("ann/1"), promised("ann/2", 7))).toBeUndefined();
  expect(after(promised("ann/1"), promised("ben/2"), promised(""))).toBeUndefined();
  expect(after(promised("ann/1"), promised("ann/2"))).toEqual({
    kind: "invariant-round-reused",
    host: "ann",
    other: "node-1",
    epoch: 4,
  });
});

test("a log that is too long is trimmed while its node writes on", () => {
  const settings = { keptBytes: 512, mostKeptBytes: 1_024, segmentBytes: 256 };
  // Each entry has a segment of 256 bytes.
  const after = (
    steps: number,
    { writes = true, trims = false, needed = undefined as number | undefined },
  ): unknown => {
    const copy = { store: { applied: { lsn: 99 } }, log: {}, inspect: () => ({ isBecomingDurable: false }) };
    const state = (ticked: number): NodeState =>
      inside(primary({}), { copy, context: { settings }, primary: { retention: { needed } } }, ticked);
    const watch = logsAreTrimmed.watch();
    return Array.from({ length: steps }, (_, ticked) => {
      const synced = writes ? 9 + ticked : 9;
      const base = trims ? ticked : 0;
      copy.log = {
        bytes: 256 * (synced - base),
        base: { lsn: base },
        synced,
        startOfLast: (bytes: number) => synced + 1 - bytes / 256,
        inspect: () => ({ canDropBefore: (lsn: number) => lsn >= base + 2 }),
      };
      return watch.check(new Map([["a", state(ticked)]]));
    }).at(-1);
  };
  expect(after(9, {})).toMatchObject({ kind: "invariant-log-untrimmed", host: "a" });
  expect(after(5, {})).toBeUndefined();
  expect(after(9, { trims: true })).toBeUndefined();
  // The disk does not answer.
  expect(after(9, { writes: false })).toBeUndefined();
  // Above its limit, the log is kept for no replica.
  expect(after(9, { needed: 1 })).toMatchObject({ kind: "invariant-log-untrimmed" });
});

test("a replica without a primary looks for one again and again", () => {
  const context = { config: {}, settings: { heartbeat: SECOND } };
  const after = (...searches: readonly (number | undefined)[]): unknown => {
    const searching = { search: 0 as number | undefined };
    const watch = searchesGoOn.watch();
    return searches
      .map((search, ticked) => {
        searching.search = search;
        return watch.check(new Map([["b", inside(replica({}), { context, replica: searching }, ticked)]]));
      })
      .at(-1);
  };
  expect(after(1, 1, 1, 1, 1, 1)).toEqual({ kind: "invariant-search-stuck", host: "b" });
  expect(after(1, 1, 1, 2, 2, 2)).toBeUndefined();
  expect(after(...Array.from({ length: 6 }, () => undefined))).toBeUndefined();
});
