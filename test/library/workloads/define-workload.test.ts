import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { defineWorkload, type WorkloadDefinition, type WorkloadRequest } from "../../../library/workloads/index.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { defineDesign, failed, onLocalDisks, serveCalls } from "../../../topologies/index.ts";
import { describeData } from "../../../explain/describe-data.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { DataTally } from "../../../runs/results/data-tally.ts";
import { told } from "../../explain/story/told.ts";
import { saying } from "../../support/saying.ts";
import { storeDesign } from "./stores.ts";
import { anomaliesOf, FAILED, ignoring, judgeCalls, runSeed, UNKNOWN, type Written } from "./support.ts";
import { shrink } from "../../../runs/shrink/shrink.ts";
import type { Plan } from "../../../runs/plans/plan.ts";

type Counts = Record<string, number>;

/** Its operations have the names of built-in ones, and its arguments those of the terms of a request. */
const OPERATIONS = {
  add: { arguments: { session: fc.constantFrom("a", "b"), sync: fc.integer({ min: 1, max: 50 }) } },
  delete: { arguments: { session: fc.constantFrom("a", "b") } },
  read: { readOnly: true },
};

function step(counts: Counts, { op, session, sync }: WorkloadRequest) {
  const item = String(session);
  if (op === "read") return { value: counts };
  return { state: { ...counts, [item]: op === "add" ? (counts[item] ?? 0) + Number(sync) : 0 } };
}

const MODEL = { initial: {} as Counts, step };

function designOf(changes: Partial<WorkloadDefinition<Counts>> = {}, sync = true): Design {
  const workload = defineWorkload({ operations: OPERATIONS, model: MODEL, ...changes });
  return storeDesign<WorkloadRequest, WorkloadRequest>(
    workload,
    () => {
      const all = new Map<string, Counts>();
      return {
        decide: (operation) =>
          operation.op === "read" ? { value: all.get(operation.key) ?? {} } : { entry: operation },
        apply: (operation) => all.set(operation.key, step(all.get(operation.key) ?? {}, operation).state ?? {}),
      };
    },
    sync,
  );
}

const failureOf = async (changes: object): Promise<string | undefined> =>
  (await runSeed(designOf(changes), "register", 1, { faults: [] })).report.failure?.message;
const HERE = String.raw`\S*define-workload.test.ts:\d+`;

test(
  "operations that are named like built-in ones are judged by their own model, and by no other promise",
  { tags: ["slow"] },
  async () => {
    const { plan, report } = await runSeed({ ...designOf(), promises: ["durable", "linearizable"] }, "register", 1);
    expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
    expect(report.data.state).toBe("safe");
    expect(report.tested.operations.map(({ op }) => op)).toEqual(["add", "delete", "read"]);
    const statuses = report.tested.promises.map(({ property, status }) => `${property} ${status}`);
    expect(statuses).toEqual(["durable no-occasion", "linearizable no-occasion", "workload judged"]);
  },
);

test(
  "a lost change is found, and its arguments are shrunk as far as the failure allows",
  { tags: ["slow"] },
  async () => {
    const { design, plan, report } = await runSeed(designOf({}, false), "stalled-disk", 1);
    expect(report.findings.map(({ kind }) => kind)).toContain("workload-violated");
    const argumentsOf = ({ clients }: Plan) =>
      clients.flatMap(({ steps }) =>
        steps.map(({ operation }) => (operation.op === "custom" ? operation.arguments : {})),
      );
    const fails = async (tried: Plan) => argumentsOf(tried).some(({ sync }) => Number(sync) >= 2);
    const shrunk = await shrink(plan, { fails, workload: design.workload });
    expect(argumentsOf(shrunk.plan)).toEqual([{ session: "a", sync: 2 }]);
  },
);

test("the workload replaces every kind of built-in client, so that no step is skipped", async () => {
  const { report } = await runSeed(designOf(), "bank", 1);
  expect(report.tested.operations.map(({ op, skipped }) => `${op} ${skipped}`)).toEqual([
    "add 0",
    "delete 0",
    "read 0",
  ]);
});

describe("a model", () => {
  const workload = defineWorkload({ operations: OPERATIONS, model: MODEL });
  const add = (more = {}): Written => [0, "add", { session: "a", sync: 1 }, null, more];
  const read = (at: number, value: Counts): Written => [at, "read", {}, value];

  test("lets a change of unknown outcome happen late or never, and a failed one never", () => {
    expect(anomaliesOf(workload, [add(UNKNOWN), read(5, {}), read(9, { a: 1 })])).toEqual([]);
    expect(anomaliesOf(workload, [add(UNKNOWN), read(5, { a: 1 }), read(9, {})])).toEqual(["nonlinearizable"]);
    expect(anomaliesOf(workload, [add(FAILED), read(5, { a: 1 })])).toEqual(["nonlinearizable"]);
  });

  test("names every earlier change, and only the reads that the contradiction needs", () => {
    const callsOf = (written: Written[]) => judgeCalls(workload, written).violations[0]?.operations;
    const reads = [read(2, {}), read(4, { a: 1 }), read(6, { a: 1 }), read(8, {})];
    expect(callsOf([add(UNKNOWN), ...reads])).toEqual([4, 3, 0]);
    expect(callsOf([add(), ...reads.slice(1)])).toEqual([3, 0]);
  });

  test("says so if its search exceeds the budget", () => {
    const adds = [1, 2, 4, 8, 16, 32].map((sync): Written => [0, "add", { session: "a", sync }, null, UNKNOWN]);
    const { violations, undecided } = judgeCalls(workload, [...adds, read(5, { a: 99 })], {}, 100);
    expect([violations, undecided.map(({ id }) => id)]).toEqual([[], ["linearizability-out-of-steps"]]);
  });

  test("may change the state that it gets", { tags: ["slow"] }, async () => {
    const changing = (counts: Counts, operation: WorkloadRequest) => {
      const { state, ...result } = step(counts, operation);
      Object.assign(counts, state);
      return result;
    };
    expect(await failureOf({ model: { initial: {}, step: changing } })).toBeUndefined();
  });
});

test("one of our checkers can be the judge", () => {
  const operations = { add: { arguments: { element: fc.nat() } }, read: { readOnly: true } };
  const workload = defineWorkload({ operations, checker: "set" });
  const add: Written = [0, "add", { element: 7 }, "OK"];
  expect(judgeCalls(workload, [add, [5, "read", {}, [7]]])).toEqual({
    violations: [],
    undecided: [],
    hasEvidence: true,
  });
  expect(anomaliesOf(workload, [add, [5, "read", {}, []]])).toEqual(["nonlinearizable"]);
  expect(judgeCalls(workload, [add])).toEqual({ violations: [], undecided: [], hasEvidence: false });
});

test("the checker of logs names the calls that disagree, and not the last one", () => {
  const operations = { send: {}, poll: { readOnly: true } };
  const workload = defineWorkload({ operations, checker: "kafka", finish: async () => true });
  const send = (at: number, value: string, offset: number): Written => [
    at,
    "send",
    { steps: [["send", "k", value]] },
    [["send", "k", [offset, value]]],
  ];
  const poll: Written = [4, "poll", { steps: [["poll"]] }, [["poll", { k: [[1, "a"]] }]]];
  const first = (written: Written[]) =>
    judgeCalls(workload, [send(0, "a", 0), ...written, send(9, "c", 5)]).violations[0];
  expect(first([send(4, "b", 0)])).toMatchObject({ anomaly: "inconsistent-offsets", operations: [1, 0] });
  expect(first([poll])).toMatchObject({ anomaly: "duplicate", operations: [1, 0] });
});

test("a safe run claims only what the workload's judge has checked", { tags: ["slow"] }, async () => {
  const { data } = (await runSeed(designOf(), "register", 1)).report;
  const tally = new DataTally();
  tally.add(1, "", data);
  for (const each of [data, tally.summary])
    expect(describeData(each, "en")).toMatch(saying("data-is-safe-for-workload"));
});

test("a run in which no result was compared is undecided", { tags: ["slow"] }, async () => {
  const operations = { add: OPERATIONS.add };
  const { report } = await runSeed(designOf({ operations }), "register", 1);
  expect([report.data.state, conclusionOf(report).verdict]).toEqual(["untested", "unknown"]);
});

test("final reads that do not finish leave a run undecided", async () => {
  const { report } = await runSeed(designOf({ finish: async () => false }), "register", 1);
  expect([report.data.reason, conclusionOf(report).verdict]).toEqual(["no-final-reads", "unknown"]);
});

test("a read with which finish waits need not be compared", async () => {
  const design = designOf({
    operations: { ...OPERATIONS, read: { readOnly: true, weight: 0 } },
    model: { initial: {}, step: (counts, operation) => (operation.op === "read" ? {} : step(counts, operation)) },
    async finish({ call }) {
      await call("read");
    },
  });
  const { report } = await runSeed(design, "register", 1, { faults: [] });
  expect([report.failure, report.operations.some(({ f }) => f === "read")]).toEqual([undefined, true]);
});

test("a finish that sleeps until the limit of the run is named as the cause", async () => {
  const { report } = await runSeed(designOf({ finish: ({ sleep }) => sleep(86_400_000 * MILLISECOND) }), "register", 1);
  expect(report.undecided).toMatchObject([{ id: "unknown-finish-too-slow", params: { keys: 0 } }]);
  expect(report.data.reason).toBe("slow-finish");
});

describe("a mistake is named with its line, and the store is not blamed:", () => {
  const withStep = (wrong: (...given: Parameters<typeof step>) => unknown) => ({ model: { initial: {}, step: wrong } });
  const withRun = (run: unknown) => ({ operations: { ...OPERATIONS, delete: { ...OPERATIONS.delete, run } } });
  interface Client {
    call(op: string): Promise<unknown>;
  }

  test.for<[string, object, string]>([
    ["a step that throws", withStep((counts) => counts["x"]!.toFixed()), "TypeError: Cannot read"],
    ["a step that returns its state", withStep(() => ({ a: 1 })), "return { state, value }"],
    ["a state that is no JSON", withStep(() => ({ state: new Map(), value: 1 })), "a Map, which is not JSON"],
    ["a read that changes the state", withStep(() => ({ state: [1], value: 1 })), "although the operation is readOnly"],
    ["a step that is random", withStep(() => ({ value: Math.random() })), "Math.random"],
    ["a wrong model", withStep((counts, { op }) => (op === "read" ? { value: counts } : {})), "it expects {} from"],
    ["a check without a result", { model: undefined, check: () => {} }, "return a list"],
    ["a call of no operation", withRun((client: Client) => client.call("ad")), 'no operation "ad"'],
    ["a missing await", withRun((client: Client) => [client.call("read"), client.call("read")]), "await missing"],
  ])("%s", async ([, changes, words]) => {
    const failure = await failureOf(changes);
    expect(failure).toContain(words);
    expect(failure).toMatch(new RegExp(HERE));
  });
});

test("a trusted judge blames the store even for a fault-free client", { tags: ["slow"] }, async () => {
  const model = { initial: {}, step: () => ({ value: 1 }) };
  expect((await runSeed(designOf({ model, trusted: true }), "register", 1)).report.verdict).toBe("violated");
});

test.for<[object, string]>([
  [{ model: undefined }, "exactly one of 'model', 'checker' and 'check'"],
  [{ checker: "sett", model: undefined }, "did you mean 'set'?"],
  [{ checker: "set", model: undefined }, "checker 'set' has no 'delete'"],
  [{ operations: { read: { readOnly: true } } }, "needs a change"],
  [{ operations: { add: { readonly: true } } }, "did you mean 'readOnly'?"],
  [{ operations: { add: { arguments: { key: 1 } } } }, "cannot be called 'key'"],
  [{ operations: { add: { arguments: { at: fc.date() } } } }, "must be JSON data, but have a Date"],
  [{ operations: { add: { arguments: () => ({ at: Date.now() }) } } }, "Date.now"],
  [{ operations: { "add item": {} } }, "must be a word"],
])("the definition %j is refused at once", ([changes, words]) => {
  expect(() => designOf(changes)).toThrow(words);
});

test("a design cannot have both a workload and built-in operations", () => {
  expect(() => checkedTopology("both", { ...designOf(), operations: ["read", "write"] })).toThrow(
    saying("topology-two-workloads"),
  );
});

test("a store may refuse the first change on a used key, also at the end", { tags: ["slow"] }, async () => {
  const workload = defineWorkload({ operations: { acquire: {}, release: {} }, checker: "mutex" });
  const design = defineDesign({
    workload,
    place: () => onLocalDisks(["node"]),
    async serve() {
      const held = new Set<string>();
      return async ({ op, key }) => {
        if (held.has(key) === (op === "acquire")) return failed("refused", "not now");
        if (!held.delete(key)) held.add(key);
        return { ok: true, value: null };
      };
    },
  });
  for (const seed of [1, 2, 3])
    expect((await runSeed(design, "register", seed, { faults: [] })).report.verdict).toBe("holds");
});

test("final calls that keep failing are not called reads", async () => {
  const workload = defineWorkload({
    operations: { put: {}, take: { weight: 0 } },
    check: () => [],
    async finish(client) {
      while ((await client.call("take")).outcome !== "ok");
    },
  });
  const design = defineDesign({
    workload,
    place: () => onLocalDisks(["node"]),
    serve:
      async () =>
      async ({ op }) =>
        op === "take" ? failed("busy", "not now") : { ok: true, value: null },
  });
  const { findings } = (await runSeed(design, "register", 1, { faults: [] })).report;
  expect(findings).toMatchObject([
    { message: { id: "finding-unfinished", params: { keys: expect.stringMatching(/^\S+$/) as string } } },
  ]);
});

const stepOf = (name: string, wait = 0) => ({
  wait,
  operation: { op: "custom", name, key: "k", arguments: {}, readOnly: name === "read" } as const,
});
const clientOf = (name: string, steps: ReturnType<typeof stepOf>[]) => ({ name, workload: "custom", steps }) as const;

function counterWorkload(increment: number) {
  return defineWorkload({
    operations: { add: {}, read: { readOnly: true } },
    model: { initial: 0, step: (count, { op }) => (op === "read" ? { value: count } : { state: count + increment }) },
  });
}

test("if two nodes answer the fault-free client, a wrong model is named, and a lagging store is blamed", async () => {
  const run = async (increment: number) => {
    const design = defineDesign({
      workload: counterWorkload(increment),
      place: () => onLocalDisks(["writer", "reader"]),
      route: (operation) => (operation.op === "add" ? "writer" : "reader"),
      async serve(host) {
        const counts = new Map<string, number>();
        const call = serveCalls(host, { add: (key: string) => void counts.set(key, (counts.get(key) ?? 0) + 1) });
        return async ({ op, key }) => {
          if (op === "read") return { ok: true, value: counts.get(key) ?? 0 };
          host.spawn("replicate", async () => {
            await host.clock.sleep(500 * MILLISECOND);
            await call("reader", "add", key);
          });
          return { ok: true, value: null };
        };
      },
    });
    const clients = [clientOf("client", [stepOf("add"), stepOf("read")])];
    return (await runSeed(design, "register", 1, { faults: [], clients })).report;
  };
  expect((await run(1)).verdict).toBe("violated");
  expect((await run(2)).failure?.message).toMatch(new RegExp(`waits 3 s after each change.*expects 2.*${HERE}`));
});

test(
  "a story shows every change that the expected value has, and says which calls overlap",
  { tags: ["slow"] },
  async () => {
    const design = defineDesign({
      workload: counterWorkload(1),
      place: () => onLocalDisks(["node"]),
      async serve(host) {
        const counts = new Map<string, number>();
        return async ({ op, key }) => {
          const count = counts.get(key) ?? 0;
          if (op === "read") return { ok: true, value: count };
          await host.clock.sleep(50 * MILLISECOND);
          counts.set(key, count + 1);
          return { ok: true, value: null };
        };
      },
    });
    const adds = Array.from({ length: 8 }, () => stepOf("add"));
    const clients = [
      clientOf("first", [...adds, stepOf("read", 200 * MILLISECOND)]),
      clientOf("second", [stepOf("add", 20 * MILLISECOND)]),
    ];
    const { design: topology, plan } = await runSeed(design, "register", 1, { faults: [], clients });
    const { text } = await told(plan, "workload-violated", topology);
    expect(text).toMatch(saying("workload-no-order-expected", { expected: 9 }));
    expect(text.match(/: add k ✔/g)).toHaveLength(9);
    expect(text.match(new RegExp(saying("story-overlaps"), "g"))).toHaveLength(2);
  },
);

describe("the default final calls", () => {
  /** The only client has ended before the node restarts, so only the final calls can meet what the restart has broken. */
  async function runWithLateRestart(design: Design) {
    const clients = [clientOf("client", [stepOf("add"), stepOf("read")])];
    const on = { role: "node", choice: 0, count: 1 };
    const faults = [
      { at: 100 * MILLISECOND, lasts: MILLISECOND, duringWrite: false, on, fault: { kind: "kill" } } as const,
    ];
    const healing = { after: 900 * MILLISECOND, notBefore: 500 * MILLISECOND, core: 0 };
    return (await runSeed(design, "register", 1, { clients, faults, healing })).report;
  }

  const counterOf = (judge: Partial<WorkloadDefinition<number>>): Design =>
    storeDesign<WorkloadRequest, { key: string }>(
      defineWorkload({ operations: { add: {}, read: { readOnly: true } }, ...judge }),
      () => {
        const counts = new Map<string, number>();
        return {
          decide: ({ op, key }) => (op === "read" ? { value: counts.get(key) ?? 0 } : { entry: { key } }),
          apply: ({ key }) => counts.set(key, (counts.get(key) ?? 0) + 1),
        };
      },
    );

  test.for<[string, Partial<WorkloadDefinition<number>>]>([
    ["model", { model: { initial: 0, step: (sum, { op }) => (op === "read" ? { value: sum } : { state: sum + 1 }) } }],
    [
      "check that takes the first final read for the end",
      {
        check({ history, finalReads: [read] }) {
          const adds = history.filter(({ op }) => op === "add");
          return read === undefined || read.value === adds.length ? [] : [{ message: "miscounted", calls: [read] }];
        },
      },
    ],
  ])("show a %s a change that has no effect after a restart", async ([, judge]) => {
    const counter = counterOf(judge);
    expect((await runWithLateRestart(counter)).verdict).toBe("holds");
    const broken = ignoring(counter, "add", (count, { incarnation }) => incarnation > 1 && count > 2);
    expect((await runWithLateRestart(broken)).findings.map(({ kind }) => kind)).toEqual(["workload-violated"]);
  });
});
