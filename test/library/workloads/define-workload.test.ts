import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { defineWorkload, type WorkloadDefinition, type WorkloadRequest } from "../../../library/workloads/index.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import type { Design } from "../../../topologies/design.ts";
import { defineDesign, failed, onLocalDisks } from "../../../topologies/index.ts";
import { storeDesign } from "./stores.ts";
import { anomaliesOf, FAILED, judgeCalls, runSeed, UNKNOWN, type Written } from "./support.ts";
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

test("operations that are named like built-in ones are judged by their own model, and by no other promise", async () => {
  const { plan, report } = await runSeed({ ...designOf(), promises: ["durable", "linearizable"] }, "register", 1);
  expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
  expect(report.data.state).toBe("safe");
  expect(report.tested.operations.map(({ op }) => op)).toEqual(["add", "delete", "read"]);
  const statuses = report.tested.promises.map(({ property, status }) => `${property} ${status}`);
  expect(statuses).toEqual(["durable no-occasion", "linearizable no-occasion", "workload judged"]);
});

test("a lost change is found, and its arguments are shrunk as far as the failure allows", async () => {
  const { design, plan, report } = await runSeed(designOf({}, false), "stalled-disk", 1);
  expect(report.findings.map(({ kind }) => kind)).toContain("workload-violated");
  const argumentsOf = ({ clients }: Plan) =>
    clients.flatMap(({ steps }) =>
      steps.map(({ operation }) => (operation.op === "custom" ? operation.arguments : {})),
    );
  const fails = async (tried: Plan) => argumentsOf(tried).some(({ sync }) => Number(sync) >= 2);
  const shrunk = await shrink(plan, { fails, workload: design.workload });
  expect(argumentsOf(shrunk.plan)).toEqual([{ session: "a", sync: 2 }]);
});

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

  test("says so if its search exceeds the budget", () => {
    const adds = [1, 2, 4, 8, 16, 32].map((sync): Written => [0, "add", { session: "a", sync }, null, UNKNOWN]);
    const { violations, undecided } = judgeCalls(workload, [...adds, read(5, { a: 99 })], {}, 100);
    expect([violations, undecided.map(({ id }) => id)]).toEqual([[], ["linearizability-out-of-steps"]]);
  });

  test("may change the state that it gets", async () => {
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

test("a run in which no result was compared is undecided", async () => {
  const operations = { add: OPERATIONS.add };
  const { report } = await runSeed(designOf({ operations }), "register", 1);
  expect([report.data.state, conclusionOf(report).verdict]).toEqual(["untested", "unknown"]);
});

test("final reads that do not finish leave a run undecided", async () => {
  const { report } = await runSeed(designOf({ finish: async () => false }), "register", 1);
  expect([report.data.reason, conclusionOf(report).verdict]).toEqual(["no-final-reads", "unknown"]);
});

describe("a mistake is named with its line, and the store is not blamed:", () => {
  const withStep = (wrong: (...given: Parameters<typeof step>) => unknown) => ({ model: { initial: {}, step: wrong } });
  const withRun = (run: unknown) => ({ operations: { ...OPERATIONS, delete: { ...OPERATIONS.delete, run } } });
  type Client = { call(op: string): Promise<unknown> };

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

test("a trusted judge blames the store even for a calm client", async () => {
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
    "remove 'operations'",
  );
});

test("a store may refuse the first change on a used key, also at the end", async () => {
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
