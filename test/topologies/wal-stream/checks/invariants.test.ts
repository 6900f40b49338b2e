import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../../host/trace.ts";
import { acknowledgedIsKept } from "../../../../topologies/checks/epoch-invariants.ts";
import { freshnessIsTrue } from "../../../../topologies/checks/freshness-invariant.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import { acknowledgementsAreTrue } from "../../../../topologies/wal-stream/checks/acknowledgement-invariant.ts";
import { defaultWalStreamParts, type WalStreamParts } from "../../../../topologies/wal-stream/parts.ts";
import { walStream, walStreamAsync, walStreamSemi } from "../../../../topologies/wal-stream/wal-stream.ts";
import { streamLeftovers } from "../../../../topologies/wal-stream/checks/leftovers.ts";
import { type Fields, primary, replica, violationOf } from "../support/states.ts";
import { Story } from "../support/story.ts";
import {
  endedTermsStayOver,
  promisesAreKept,
  replicasStayBehind,
  rolesOf,
} from "../../../../topologies/wal-stream/checks/invariants.ts";

describe("a primary acknowledges entry 5", () => {
  const semi = primary({ acknowledged: 5, sync: "semi" });

  test("which later epochs must have, in whatever order both are seen", () => {
    const later = (start: number): NodeState => primary({ epoch: 5, start, acknowledged: start });
    const dropped = { kind: "invariant-acknowledged-dropped", epoch: 1, place: 5, later: 5, kept: 4 };
    expect(violationOf(acknowledgedIsKept, { a: semi }, { b: later(4) })).toMatchObject(dropped);
    expect(violationOf(acknowledgedIsKept, { b: later(4) }, { a: semi, b: later(4) })).toMatchObject(dropped);
    expect(violationOf(acknowledgedIsKept, { a: semi }, { b: later(5) })).toBeUndefined();
  });

  test("unless the epoch was lost with its disk, and its number is used again", () => {
    const reused = (start: number): NodeState => primary({ epoch: 5, follows: 1, start, acknowledged: start });
    const later = primary({ epoch: 7, follows: 5, start: 6, acknowledged: 6 });
    expect(violationOf(acknowledgedIsKept, { b: reused(9) }, { b: reused(5) }, { c: later })).toBeUndefined();
    expect(violationOf(acknowledgedIsKept, { b: reused(9) }, { c: later })).toMatchObject({
      epoch: 5,
      place: 9,
      kept: 6,
    });
  });

  // Found by seed 5100000119 of failover on wal-stream:full: the only node that had joined the later epoch lost its disk.
  test("which a later epoch need not have if it has vanished", () => {
    const later = primary({ epoch: 5, start: 4, acknowledged: 4 });
    expect(violationOf(acknowledgedIsKept, { b: later }, { a: semi })).toBeUndefined();
    expect(violationOf(acknowledgedIsKept, { b: later }, { a: semi }, { a: semi, b: later })).toMatchObject({
      later: 5,
    });
    const used = primary({ epoch: 5, start: 4, acknowledged: 5 });
    expect(violationOf(acknowledgedIsKept, { b: used }, { a: semi })).toMatchObject({ later: 5 });
  });

  test("which an epoch without it does not get from one that came in between", () => {
    // Epoch 4 has its own second entry, and epoch 10 continues it. In between, epoch 7 has shown that of epoch 1.
    const between = primary({ epoch: 4, follows: 1, start: 1, acknowledged: 1 });
    const shown = primary({ epoch: 7, follows: 1, start: 2, acknowledged: 2 });
    const last = primary({ epoch: 10, follows: 4, start: 2, acknowledged: 2 });
    expect(violationOf(acknowledgedIsKept, { a: between }, { b: shown }, { c: last })).toMatchObject({
      place: 2,
      kept: 1,
    });
  });

  test("which a longer log of another epoch does not replace", () => {
    const second = primary({ epoch: 5, start: 3, follows: 1, acknowledged: 5 });
    const third = (follows: number): NodeState => primary({ epoch: 7, start: 9, follows, acknowledged: 9 });
    expect(violationOf(acknowledgedIsKept, { a: second }, { b: third(5) })).toBeUndefined();
    expect(violationOf(acknowledgedIsKept, { a: second }, { b: third(1) })).toMatchObject({
      epoch: 5,
      place: 5,
      kept: 3,
    });
  });
});

test("a replica never has or shows more than its primary allows", () => {
  const leader = primary({ flushed: 9, shown: 6 });
  expect(violationOf(replicasStayBehind, { a: leader, b: replica({ flushed: 9, applied: 6 }) })).toBeUndefined();
  expect(violationOf(replicasStayBehind, { a: leader, b: replica({ flushed: 10 }) })).toMatchObject({
    place: 10,
    limit: 9,
  });
  expect(violationOf(replicasStayBehind, { a: leader, b: replica({ applied: 7 }) })).toMatchObject({
    place: 7,
    limit: 6,
  });
  expect(violationOf(replicasStayBehind, { a: leader, b: replica({ applied: 7, epoch: 5 }) })).toBeUndefined();
});

const fresh = freshnessIsTrue({ readerOf: rolesOf, published: "published", applied: "applied" });

test("a replica has what its primary had published, unless that was in an epoch that was lost with its disk", () => {
  const roles = { asOf: 2, now: 1 };
  const reader = { ...replica({ applied: 5 }), roles };
  const before = { a: primary({ published: 9 }) };
  const restarted = { a: primary({ published: 5 }), b: reader };
  expect(violationOf(fresh, before, restarted, restarted)).toMatchObject({ applied: 5, needed: 9 });
  const replaced = { a: primary({ published: 5, copy: 9 }), b: reader };
  expect(violationOf(fresh, before, replaced, replaced)).toBeUndefined();
});

// The old primary had answered it while the new one already published.
test("a replica that follows another primary does not count the old one's answers", () => {
  const roles = { asOf: 2, now: 1 };
  const of = (epoch: number): NodeState => ({ ...replica({ epoch, applied: 5 }), roles }) as NodeState;
  const leaders = { a: primary({ published: 5 }), c: primary({ epoch: 5, published: 9 }) };
  expect(violationOf(fresh, { ...leaders, b: of(1) }, { ...leaders, b: of(1) })).toBeUndefined();
  expect(violationOf(fresh, { ...leaders, b: of(1) }, { ...leaders, b: of(5) })).toMatchObject({ needed: 9 });
});

test("a node that has stopped being the primary would not be it again after a crash", () => {
  const demoted = (role: string): NodeState =>
    ({ ...replica({}), roles: { data: { metadata: { role, history: { last: 1 } } } } }) as NodeState;
  expect(violationOf(endedTermsStayOver, { a: demoted("replica") })).toBeUndefined();
  expect(violationOf(endedTermsStayOver, { a: demoted("primary") })).toMatchObject({ host: "a", epoch: 1 });
});

test("a promotion shows its effect even if another node leads a later epoch, or replaces the node at once", () => {
  const shown = (after: NodeState): unknown => {
    const promote = walStreamAsync.actions.find(({ name }) => name === "promote");
    const shows = promote?.effect?.("node-1", { replicas: 2, engine: {} });
    const other = primary({ epoch: 6 });
    return [replica({ epoch: 1 }), after].map((node) =>
      shows?.(
        new Map([
          ["node-1", node],
          ["node-3", other],
        ]),
      ),
    );
  };
  expect(shown(primary({ epoch: 4 }))).toEqual([false, true]);
  expect(shown(replica({ epoch: 4 }))).toEqual([false, true]);
  expect(shown(replica({ epoch: 6 }))).toEqual([false, false]);
  expect(shown(primary({ epoch: 1 }))).toEqual([false, false]);
});

test("a node keeps its promise until it gets other data, and does not serve in an earlier epoch", () => {
  const promised = (epoch: number, fields: Fields = {}): NodeState => ({
    ...replica({ promised: epoch, ...fields }),
    ready: false,
  });
  expect(violationOf(promisesAreKept, { a: promised(4) }, { a: promised(1) })).toMatchObject({ before: 4, now: 1 });
  expect(violationOf(promisesAreKept, { a: promised(4) }, { a: promised(1, { copy: 9 }) })).toBeUndefined();
  expect(violationOf(promisesAreKept, { a: replica({ promised: 4 }) })).toMatchObject({ before: 4, now: 1 });
});

describe("a mistake in the design breaks an invariant:", () => {
  const { NodeData, Primary, Retention } = defaultWalStreamParts;
  const settings = { keptBytes: 2_048, mostKeptBytes: 8_192, segmentBytes: 512 };

  /** Writes to semi-synchronous WAL streaming in which some classes are replaced. @returns the broken invariant */
  async function brokenBy(
    parts: Partial<WalStreamParts>,
    inject: (story: Story) => unknown = () => 0,
  ): Promise<string> {
    const topology = walStream({
      ...walStreamSemi,
      settings: { sync: "semi" },
      parts: { ...defaultWalStreamParts, ...parts },
    });
    const story = new Story(topology, { settings });
    const outcome = story.run(async () => {
      for (let round = 0; round < 20; round++) {
        await Promise.all(["a", "b", "c", "d"].map((key) => story.write(key, "v".repeat(100))));
        await story.sleep(10);
        if (round === 0) inject(story);
      }
    });
    return outcome.then(
      () => "none",
      (error: unknown) => (error as Error).message,
    );
  }

  test("none without one", { tags: ["slow"] }, async () => expect(await brokenBy({})).toBe("none"));

  test(
    "a replica counts the age of its data from when it hears from the primary, not from when it asked",
    { tags: ["slow"] },
    async () => {
      const broken = await brokenBy({
        NodeData: class extends NodeData {
          constructor(...[context, progressed, freshness]: ConstructorParameters<typeof NodeData>) {
            super(context, progressed, freshness);
            const promise = freshness.promise.bind(freshness);
            freshness.promise = (_asked, lsn) => promise(context.host.clock.monotonic(), lsn);
          }
        },
      });
      expect(broken).toMatch("freshness-is-true");
    },
  );

  test("a replica that reconnects counts before it has said what it has", { tags: ["slow"] }, async () => {
    const { Acknowledgements } = defaultWalStreamParts;
    const broken = await brokenBy(
      {
        Acknowledgements: class extends Acknowledgements {
          override remove(): void {}
        },
      },
      (story) => story.simulation.network.resetConnections("node-2"),
    );
    expect(broken).toMatch("acknowledgements-are-true");
  });

  test(
    "a primary that was replaced while it was down leads again, although another node tells it",
    { tags: ["slow"] },
    async () => {
      const { Founding } = defaultWalStreamParts;
      const broken = await brokenBy(
        {
          Founding: class extends Founding {
            override async laterEpoch(...args: Parameters<InstanceType<typeof Founding>["laterEpoch"]>) {
              await super.laterEpoch(...args);
              return undefined;
            }
          },
        },
        (story) => {
          story.machine("node-1").kill();
          void story.operate("failover", "node-1").then(() => story.machine("node-1").restart());
        },
      );
      expect(broken).toMatch("replaced-stay-replaced");
    },
  );

  test("the log is trimmed one segment too far", { tags: ["slow"] }, async () => {
    const broken = await brokenBy({
      Retention: class extends Retention {
        protected override held(kept: number): number {
          return super.held(kept + 5);
        }
      },
    });
    expect(broken).toMatch("log-is-kept");
  });

  test("a change does not unlock its keys", { tags: ["slow"] }, async () => {
    const broken = await brokenBy({
      Primary: class extends Primary {
        override submit(...[changes, level, answer]: Parameters<InstanceType<typeof Primary>["submit"]>): void {
          super.submit(changes, level, answer, () => undefined);
        }
      },
    });
    expect(broken).toMatch("changes-unlock");
  });
});

test("a replica does not count before its data is consistent, even if it has every entry", () => {
  const replicated = (consistent: boolean): NodeState => {
    const progress = { received: 9, flushed: 9, applied: 5, consistent, streaming: true };
    const roles = {
      primary: {
        epoch: 1,
        history: { lastStart: 0 },
        acknowledgements: { all: new Map([["b", progress]]) },
        connected: new Map([["b", { streaming: true, ended: false }]]),
      },
    };
    return { ...primary({}), roles } as NodeState;
  };
  expect(violationOf(acknowledgementsAreTrue, { a: replicated(true) })).toBeUndefined();
  expect(violationOf(acknowledgementsAreTrue, { a: replicated(false) })).toMatchObject({
    host: "a",
    other: "b",
    place: 9,
  });
});

test("a log is left over if its node could delete a part of it", () => {
  const settings = { keptBytes: 512, mostKeptBytes: 4_096, segmentBytes: 256 };
  const leftovers = (bytes: number, applied: number): readonly TraceEvent[] => {
    // The newest 512 bytes begin with entry 9, and the second segment with entry 6.
    const log = { bytes, startOfLast: () => 9, inspect: () => ({ canDropBefore: (lsn: number) => lsn >= 6 }) };
    const copy = { log, store: { applied: { epoch: 1, lsn: applied } } };
    const context = { settings, parts: defaultWalStreamParts };
    const roles = { data: { metadata: { generation: 1 } }, copy, context };
    return streamLeftovers(new Map([["a", { ...replica({}), roles } as NodeState]]), () => []);
  };
  expect(leftovers(2_000, 20)).toEqual([{ kind: "leftover-log", host: "a", bytes: 2_000 }]);
  expect(leftovers(768, 20)).toEqual([]);
  // After a crash, the entries that are not applied yet are needed.
  expect(leftovers(2_000, 4)).toEqual([]);
});

test("a replica that follows nobody is left over, and so are changes that wait and a log for a connection that has ended", () => {
  const data = { metadata: { generation: 1 } };
  const former = { replica: "b" };
  const leader = (waiting: number, ...holders: readonly object[]): NodeState => {
    const connected = new Map([["b", {}]]);
    const term = { publication: { waiting }, connected, retention: { holders: [...connected.values(), ...holders] } };
    return { ...primary({}), roles: { data, primary: term } } as unknown as NodeState;
  };
  const follower = (streaming: boolean): NodeState =>
    ({ ...replica({}), roles: { data, replica: { receiver: { streaming } } } }) as unknown as NodeState;
  const left = (nodes: Readonly<Record<string, NodeState>>): readonly TraceEvent[] =>
    streamLeftovers(new Map(Object.entries(nodes)), () => []);
  expect(left({ a: leader(0), b: follower(true) })).toEqual([]);
  expect(left({ a: leader(0, former), b: follower(true) })).toEqual([{ kind: "leftover-hold", host: "a" }]);
  expect(left({ a: leader(2), b: follower(false) })).toEqual([
    { kind: "leftover-changes", host: "a", changes: 2 },
    { kind: "leftover-replica", host: "b", primary: "a" },
  ]);
  expect(left({ b: follower(false) })).toEqual([]);
});
