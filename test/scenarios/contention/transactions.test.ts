// @module-tag slow
import { expect, test } from "vitest";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { huntSchedule } from "../../../hunt/schedule.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { designOfServer } from "../../../programs/server/adapter/server-design.ts";
import type { ServerOptions } from "../../../programs/server/index.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { countConflicts } from "../../../runs/results/tested.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { topologies } from "../../../topologies/families.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import type { IsolationLevel } from "../../../topologies/definition/promises.ts";
import { createProgram } from "../../programs/server/adapter/fake-server.ts";
import { drawFirstItem } from "../checklist/support.ts";

type Lists = Readonly<Record<string, readonly number[]>>;

/** A store with snapshot isolation, in which the first committer wins. Each step of a transaction is a request. */
function createStore(level: IsolationLevel, more: Partial<ServerOptions> = {}) {
  const program = createProgram(({ key, body, data }) => {
    const stored = JSON.parse(data.get("lists") ?? "{}") as Lists;
    if (key === "begin") return `200 ${JSON.stringify(stored)}`;
    if (key !== "commit") return key === "step" ? "200 " : undefined;
    const { lengths, changed } = JSON.parse(body) as { lengths: Record<string, number>; changed: Lists };
    if (Object.keys(changed).some((list) => (stored[list]?.length ?? 0) !== lengths[list])) return "409 ";
    data.set("lists", JSON.stringify({ ...stored, ...changed }));
    return "200 ";
  });
  const txn: ServerOptions["txn"] = async (operation, { http }) => {
    expect(Object.keys(operation)).toEqual(["op", "steps"]);
    const snapshot = JSON.parse((await http("GET", "/begin")).text) as Lists;
    const changed: Record<string, number[]> = {};
    const value = [];
    for (const [f, key, element] of operation.steps) {
      await http("GET", "/step");
      const list = changed[key] ?? snapshot[key] ?? [];
      if (f === "append") changed[key] = [...list, element];
      value.push([f, key, element ?? list]);
    }
    const lengths = Object.fromEntries(Object.keys(changed).map((key) => [key, snapshot[key]?.length ?? 0]));
    const { status } = await http("POST", "/commit", { lengths, changed });
    return status === 200 ? { ok: true, value } : { conflict: "another transaction came first" };
  };
  const promises = [{ property: "isolation", level }] as const;
  const adapter = { nodes: 1, port: 80, disk: "none", promises, txn, ...more } as const;
  return checkedTopology("store", designOfServer(program, adapter));
}

let profiled: ReturnType<typeof profileDesign> | undefined;
const scheduleOf = async (design: ReturnType<typeof createStore>) =>
  huntSchedule(design, await (profiled ??= profileDesign(createStore("serializable"), thisThread)));

const operationsOf = ({ clients }: Plan) => clients.flatMap(({ steps }) => steps.map(({ operation }) => operation));

test("the first run of a hunt shows write skew, which only a promise of serializability forbids", async () => {
  const run = async (level: IsolationLevel) => {
    const design = createStore(level);
    const { scenario, seed, kind } = (await scheduleOf(design)).runAt(0, 1);
    expect(kind).toBe("check-contention");
    return runQuickly(design, drawPlan(scenario, "store", seed));
  };
  const weak = await run("snapshot-isolation");
  expect(weak).toMatchObject({ verdict: "holds", data: { state: "allowed" } });
  expect(countConflicts(weak.tested)).toBeGreaterThan(20);
  expect((await run("serializable")).findings[0]).toMatchObject({
    promise: "isolation",
    message: { id: "anomaly-G2-item" },
  });
});

test("a store whose every change ends in a conflict breaks the promise of progress", async () => {
  const design = createStore("serializable", {
    txn: ({ steps }) =>
      Promise.resolve(
        steps.every(([f]) => f === "r") ? { ok: true, value: steps.map(([f, key]) => [f, key, []]) } : { conflict: "" },
      ),
  });
  const plan = drawFirstItem("check-contention", design);
  expect((await runQuickly(design, plan)).findings).toMatchObject([{ promise: "progress" }]);
});

test("the adapter check and the final reads try again after a conflict", async () => {
  let reads = 0;
  const design = createStore("serializable", {
    txn({ steps }) {
      if (steps.some(([f]) => f === "append")) return Promise.resolve({ ok: true, value: steps });
      const value = steps.map(([f, key]) => [f, key, []]);
      return Promise.resolve(++reads % 3 === 0 ? { ok: true, value } : { conflict: "" });
    },
  });
  const steps = [{ wait: 0, operation: { op: "txn", steps: [["append", "x", 1]] } }] as const;
  const plan = {
    ...drawFirstItem("check-contention", design),
    clients: [{ name: "c", workload: "list-append", steps }],
  };
  const { findings } = await runQuickly(design, plan as Plan);
  expect(findings.map(({ kind }) => kind)).toContain("lost-element");
});

test("every run of a hunt has transactions of several steps, and contention keeps its share", async () => {
  const schedule = await scheduleOf(createStore("serializable"));
  const runs = Array.from({ length: 40 }, (_, index) => schedule.runAt(index, 1));
  expect(runs.filter(({ scenario }) => scenario.name === "contention").length).toBeGreaterThan(3);
  for (const scenario of new Set([...runs.map((run) => run.scenario), ...schedule.tried])) {
    const plans = [1, 2, 3].map((seed) => parsePlan(drawPlan(scenario, "store", seed)));
    const transactions = plans.flatMap(operationsOf).filter((operation) => operation.op === "txn");
    const long = transactions.filter(({ steps }) => steps.length > 1);
    expect(long, scenario.name).toEqual(transactions);
    expect(
      long.some(({ pauses = [] }) => pauses.length > 0),
      scenario.name,
    ).toBe(true);
  }
  expect(schedule.tried.map(({ name }) => name)).toContain("hot-key");
});

test("a user's own transactions, and those of a built-in design, stay as they are", () => {
  const operation = { op: "txn", steps: [["r", "x"]] } as const;
  const own = completeScenario({
    plan: { clients: [{ name: "c", workload: "list-append", steps: [{ wait: 0, operation }] }] },
  });
  expect(operationsOf(drawPlan(fitToDesign(own, createStore("serializable")), "store", 1))).toEqual([operation]);
  const lists = scenarios.get("list-append");
  const fitted = fitToDesign(lists, topologies.get("single"));
  expect(drawPlan(fitted, "single", 1).clients).toEqual(drawPlan(lists, "single", 1).clients);
});
