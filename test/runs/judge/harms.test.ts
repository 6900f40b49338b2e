import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { HistoryEntry } from "../../../checkers/history.ts";
import { SECOND } from "../../../host/time.ts";
import type { FoundHarm } from "../../../runs/judge/data-outcome.ts";
import type { Evidence } from "../../../runs/judge/evidence.ts";
import { judge } from "../../../runs/judge/judge.ts";
import { orderOf } from "../../../runs/judge/consistency/order.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { WORKLOAD_KINDS } from "../../../runs/plans/plan.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import { single } from "../../../topologies/single/single.ts";
import { recorded } from "../support/recorded.ts";
import { HEALED, play, storeScripts } from "./support/lagging-store.ts";

const healing = {
  at: HEALED,
  recovered: 0,
  converged: 0,
  replicas: [],
  unread: undefined,
  leftovers: [],
  restedFor: 0,
};
const STRICT: ModePromise[] = [{ property: "values-written" }, { property: "linearizable" }, { property: "durable" }];

function harmsOf(
  operations: readonly RecordedOperation[],
  promises: ModePromise[] = [],
  rest: Partial<Evidence> = {},
): readonly FoundHarm[] {
  return judge({
    topology: { ...single, promises },
    excuse: "nothing",
    operations,
    observed: [],
    crashes: [],
    broken: [],
    faultFreeUntil: 0,
    damageFrom: Infinity,
    clientsPaused: false,
    healing,
    clientsFinished: true,
    finished: true,
    time: 200,
    limit: 1000,
    ...rest,
  }).harms;
}

const namesOf = (harms: readonly FoundHarm[]): string[] => harms.map(({ harm }) => harm);

describe.each(WORKLOAD_KINDS)("on random histories of workload %s", (workload) => {
  test("a correct store does no harm, whatever failed or stayed unknown", () => {
    fc.assert(fc.property(storeScripts({}), (script) => harmsOf(play(workload, script).operations).length === 0));
  });

  test(
    "there is harm exactly if no order explains the history, and only the promises decide whether it is allowed",
    { tags: ["slow"] },
    () => {
      const answers = new Set<boolean>();
      fc.assert(
        fc.property(storeScripts({ lag: 2, loss: 2 }), (script) => {
          const { operations } = play(workload, script);
          const [lax, strict] = [harmsOf(operations), harmsOf(operations, STRICT)];
          const isOrdered = orderOf(workload, operations).verdict === "valid";
          answers.add(isOrdered);
          // The checker of accounts misses a single balance that goes back, since it compares only totals.
          if (workload !== "bank" || !isOrdered) expect(lax.length === 0).toBe(isOrdered);
          expect(namesOf(strict)).toEqual(expect.arrayContaining(namesOf(lax)));
          expect(lax.filter(({ allowed }) => !allowed)).toEqual([]);
          expect(strict.filter(({ allowed }) => allowed)).toEqual([]);
        }),
      );
      expect(answers.size).toBe(2);
    },
  );

  test("a store that only lags loses nothing, and the read of the evidence really missed its write", () => {
    let stale = 0;
    fc.assert(
      fc.property(storeScripts({ lag: 3 }), (script) => {
        const { operations, seen } = play(workload, script);
        const harms = harmsOf(operations);
        expect(namesOf(harms)).not.toContain("lost-writes");
        const { read = -1, write } = harms.find(({ harm }) => harm === "stale-reads")?.evidence ?? {};
        if (read !== -1) stale++;
        if (write !== undefined) expect(seen.get(read)).not.toContain(write);
      }),
    );
    expect(stale).toBeGreaterThan(10);
  });

  test("no more writes are called lost than the store forgot, and the one of the evidence is among them", () => {
    let losses = 0;
    fc.assert(
      fc.property(storeScripts({ lag: 1, loss: 3 }), (script) => {
        const { operations, forgotten } = play(workload, script);
        const lost = harmsOf(operations).find(({ harm }) => harm === "lost-writes");
        if (lost === undefined) return;
        losses++;
        const acknowledged = forgotten.filter((index) => operations[index]?.outcome === "ok");
        expect(lost.count).toBeGreaterThan(0);
        expect(lost.count).toBeLessThanOrEqual(acknowledged.length);
        if (lost.evidence.write !== undefined) expect(acknowledged).toContain(lost.evidence.write);
      }),
    );
    expect(losses).toBeGreaterThan(10);
  });
});

type Step = Partial<HistoryEntry> & {
  readonly from: number;
  readonly to: number;
  readonly input?: HistoryEntry["value"];
};

/** Each step is an operation of its own process. Those after the healing are the verifier's. */
function historyOf(steps: readonly Step[], more: Partial<RecordedOperation> = {}): RecordedOperation[] {
  const entries = steps.flatMap(({ from, to, input, ...step }, process): HistoryEntry[] => {
    const end = {
      process,
      type: "ok" as const,
      f: "read",
      key: "k",
      value: input ?? null,
      node: "node",
      ...step,
      time: to,
    };
    return [{ ...end, type: "invoke", value: input, time: from }, end];
  });
  return recorded(
    entries.sort((a, b) => a.time - b.time),
    ({ invoked }) => ({ by: invoked >= HEALED ? "verifier" : "client", ...more }),
  );
}

const write = (from: number, input: string, rest: Partial<Step> = {}): Step => ({
  f: "write",
  from,
  to: from + 1,
  input,
  ...rest,
});
const read = (from: number, value: HistoryEntry["value"], rest: Partial<Step> = {}): Step => ({
  from,
  to: from + 1,
  value,
  ...rest,
});

test("every write after the surviving one is lost, and the final read that proves it is not also stale", () => {
  const harms = harmsOf(historyOf([write(0, "a"), write(2, "b"), write(4, "c"), read(HEALED, "a")]));
  expect(harms).toMatchObject([{ harm: "lost-writes", count: 2, evidence: { read: 3, write: 2, key: "k" } }]);
});

test("a loss that a later write has covered shows only as a stale read", () => {
  const harms = harmsOf(historyOf([write(0, "a"), read(10, null), write(20, "b"), read(HEALED, "b")]));
  expect(harms).toMatchObject([{ harm: "stale-reads", since: 11, evidence: { read: 1, write: 0 } }]);
});

test("a read that finds nothing is stale although the key is deleted later", () => {
  const steps = [write(0, "a"), read(10, null), { f: "delete", from: 20, to: 21 }];
  expect(namesOf(harmsOf(historyOf(steps)))).toEqual(["stale-reads"]);
});

test("a read is stale if another has already returned a newer value, even one that was never acknowledged", () => {
  const [stale] = harmsOf(historyOf([write(0, "a"), write(2, "b", { type: "info" }), read(10, "b"), read(20, "a")]));
  expect(stale?.evidence).toMatchObject({ read: 3, write: 1, finding: { related: [1, 2] } });
  expect(stale?.evidence.finding.message).toMatchObject({ id: "finding-stale-read-seen", params: { newer: "b" } });
});

test("reads that disagree about two overlapping writes are stale, not wrong", () => {
  const steps = [write(0, "a", { to: 5 }), write(1, "b", { to: 6 }), read(10, "b"), read(20, "a")];
  expect(namesOf(harmsOf(historyOf(steps)))).toEqual(["stale-reads"]);
});

test("a scan that disagrees with a read about two overlapping writes is stale too", () => {
  const scan = { f: "scan", from: 20, to: 21, input: { from: "", limit: 9 }, value: [["k", "a"]] };
  const steps = [write(0, "a", { to: 5 }), write(1, "b", { to: 6 }), read(10, "b"), scan];
  expect(namesOf(harmsOf(historyOf(steps)))).toEqual(["stale-reads"]);
});

test.each([
  ["a value that nobody wrote", [write(0, "a"), read(10, "z")]],
  ["the value of a write that failed", [write(0, "a", { type: "fail" }), read(10, "a")]],
  ["a value that was taken back", [write(0, "a", { type: "info" }), read(10, "a"), read(HEALED, null)]],
  [
    "two compare-and-sets of the same value",
    [write(0, "a"), { f: "cas", from: 2, to: 5, input: ["a", "b"] }, { f: "cas", from: 3, to: 6, input: ["a", "c"] }],
  ],
])("%s is a wrong answer, and no lost write", (_, steps) => {
  expect(namesOf(harmsOf(historyOf(steps))).filter((harm) => harm !== "stale-reads")).toEqual(["wrong-answers"]);
});

test("an increment that counts twice is a wrong answer, and no lost write", () => {
  const steps = [{ f: "increment", from: 0, to: 1, input: 5 }, read(HEALED, 10, { f: "read-counter" })];
  const harms = harmsOf(historyOf(steps, { workload: "counter" }), [{ property: "durable" }]);
  expect(harms).toMatchObject([{ harm: "wrong-answers", allowed: false }]);
});

test("a read that misses a whole transfer is stale although its total is right", () => {
  const steps = [
    { f: "deposit", from: 0, to: 1, input: { keys: ["a", "b"], amount: 5 } },
    { f: "transfer", from: 2, to: 3, input: { from: "a", to: "b", amount: 2 } },
    read(10, { a: 5, b: 5 }, { f: "read-accounts" }),
  ];
  expect(harmsOf(historyOf(steps, { workload: "bank" }))).toMatchObject([{ harm: "stale-reads", count: 1 }]);
});

test("a read that fails for want of a file is harm, and one that times out is none", () => {
  const failing = (error: string): RecordedOperation[] =>
    historyOf([write(0, "a"), read(10, null, { type: "fail", error })]);
  expect(harmsOf(failing("table-missing"))).toMatchObject([{ harm: "failed-reads", allowed: true }]);
  expect(harmsOf(failing("table-missing"), [{ property: "reads-answered" }])).toMatchObject([{ allowed: false }]);
  expect(harmsOf(failing("timeout"), [{ property: "reads-answered" }])).toEqual([]);
});

describe("a read that fails with a design's own code", () => {
  const failing = (rest: Partial<Step> = {}, before: Step[] = []): RecordedOperation[] =>
    historyOf([write(0, "a"), ...before, read(20, null, { type: "fail", error: "oops", ...rest })], {
      role: "primary",
    });
  const injected = (kind: "partition" | "slow-link"): Partial<Evidence> => ({
    injections: [{ kind, hosts: ["other"], from: 5, to: 8 }],
  });
  const failover = { topology: { ...single, promises: [], failover: true } };

  test.each<[string, RecordedOperation[], Partial<Evidence>]>([
    ["nothing has happened", failing(), {}],
    ["the node calls its outcome unknown", failing({ type: "info" }), {}],
    ["a link was only slow", failing(), injected("slow-link")],
    [
      "a slow node fails its first read sooner than it answers another",
      failing({ node: "other", to: SECOND }, [read(30, null, { node: "other", key: "y", to: 2 * SECOND })]),
      { isSlowed: true },
    ],
    ["the node has served since the last fault", failing({}, [read(10, "a")]), injected("partition")],
    ["the design answers null for a missing key", failing({ key: "x" }, [read(10, null, { key: "y" })]), {}],
  ])("is harm if %s", (_, operations, rest) => {
    expect(harmsOf(operations, [], rest)).toMatchObject([{ harm: "failed-reads", allowed: true }]);
    for (const setting of [{}, { unless: "faults" } as const])
      expect(harmsOf(operations, [{ property: "reads-answered", ...setting }], rest)).toMatchObject([
        { allowed: false },
      ]);
  });

  test.each<[string, RecordedOperation[], Partial<Evidence>]>([
    ["the node has never served", failing({ node: "other" }), {}],
    ["the node may be recovering", failing(), injected("partition")],
    ["an election may follow a fault", failing({}, [read(10, "a")]), { ...injected("partition"), ...failover }],
    ["the node says that it is unavailable", failing({ error: "unavailable" }), {}],
    ["the key may be missing", failing({ key: "x" }), {}],
    ["it waited long for slow machines", failing({ to: SECOND }), { isSlowed: true }],
  ])("is no harm if %s", (_, operations, rest) => {
    expect(harmsOf(operations, [], rest)).toEqual([]);
  });
});

test("a mode that promises order on its primary allows a stale replica, but no stale primary", () => {
  const promises: ModePromise[] = [{ property: "linearizable", of: "primary" }];
  const stale = (role: RecordedOperation["role"]) =>
    harmsOf(historyOf([write(0, "a"), read(10, null)], { role }), promises);
  expect(stale("replica")).toMatchObject([{ harm: "stale-reads", allowed: true }]);
  expect(stale("primary")).toMatchObject([{ harm: "stale-reads", allowed: false }]);
});

test("replicas differ only if they hold other data at the same position", () => {
  const ending = (position: number): Partial<Evidence> => {
    const replicas = [
      { node: "one", position: 7, digest: "x" },
      { node: "two", position, digest: "y" },
    ];
    return { healing: { ...healing, converged: undefined, replicas } };
  };
  expect(namesOf(harmsOf([], [], ending(7)))).toEqual(["diverged-replicas"]);
  expect(harmsOf([], [], ending(6))).toEqual([]);
});
