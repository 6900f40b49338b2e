import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import type { WorkloadKind } from "../../../runs/plans/plan.ts";
import { missingOperations, supportedPlan } from "../../../runs/plans/supported-operations.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import { single } from "../../../topologies/single/single.ts";
import {
  answered,
  clientDoing,
  planOf,
  read,
  registers,
  runOn,
  scripted,
  write,
  type Script,
} from "../support/scripted.ts";
import { WORKLOADS } from "../../../runs/plans/workload-table.ts";

const REGISTER = { operations: ["read", "write"] } as const;
const counter = clientDoing("counter", [{ op: "increment", key: "c", delta: 1 }], { workload: "counter" });
const mixed = planOf([clientDoing("register", [write("a", "1"), { op: "delete", key: "a" }, read("a")]), counter], {
  healing: { after: SECOND, core: 0 },
});

const onlyRegisters =
  (code: string): Script =>
  (operation, node) =>
    operation.op === "read" || operation.op === "write" ? registers(operation, node) : failed(code, "only registers");

describe("a design that declares its operations", () => {
  test("is asked for no others, by clients or by the verifier", async () => {
    const report = await runOn(scripted(onlyRegisters("no"), REGISTER), mixed);
    expect(conclusionOf(report).verdict).toBe("holds");
    expect(new Set(report.operations.map(({ op }) => op))).toEqual(new Set(["read", "write"]));
    expect(report.tested.operations.filter(({ skipped }) => skipped > 0).map(({ op }) => op)).toEqual([
      "delete",
      "increment",
    ]);
  });

  test("keeps the pauses of the steps that are left out", () => {
    const [client] = supportedPlan(mixed, REGISTER).clients;
    expect(client?.steps.map(({ wait }) => wait)).toEqual([10 * MILLISECOND, 20 * MILLISECOND]);
  });

  test("gets no changes that it could not read back", () => {
    const design = { operations: ["read", "write", "increment"] } as const;
    expect(supportedPlan(mixed, design).clients[1]?.steps).toEqual([]);
    expect(missingOperations(planOf([counter]), design)).toEqual(["read-counter"]);
    expect(missingOperations(mixed, design)).toEqual([]);
  });

  test("takes a measuring load if it can read and write", () => {
    const plan = planOf([], { load: { rate: 10 } });
    expect(missingOperations(plan, { operations: ["read", "write"] })).toEqual([]);
    expect(missingOperations(plan, { operations: ["increment", "read-counter"] })).toEqual(["read", "write"]);
  });

  test.each<WorkloadKind>(["counter", "set", "bank", "list-append"])(
    "is healed and verified without registers if it has only the workload %s",
    async (workload) => {
      const operations = [...WORKLOADS[workload].needs, "transfer" as const];
      const plan = drawPlan(scenarios.get(workload) as Scenario, "single", 1);
      const report = await runOn({ ...single, operations }, plan);
      expect(report).toMatchObject({ verdict: "holds", undecided: [] });
      expect(report.operations.filter(({ op }) => !operations.includes(op))).toEqual([]);
      expect(report.tested.promises).toContainEqual({ property: "durable", status: "judged", runs: 1 });
    },
  );
});

describe("a design that declares nothing", () => {
  test("is asked for everything, and is not blamed for data that it refuses as unsupported", async () => {
    const { verdict, tested } = await runOn(
      scripted(onlyRegisters("unsupported"), { promises: [{ property: "progress", within: SECOND }] }),
      mixed,
    );
    expect(verdict).toBe("holds");
    expect(tested.errors).toEqual([{ code: "unsupported", count: 2 }]);
  });

  test.each<[string, Script, string]>([
    ["refuses with another code", onlyRegisters("unheard-of"), "unheard-of"],
    [
      "took the changes",
      (operation, node) => (operation.op === "increment" ? answered() : onlyRegisters("unsupported")(operation, node)),
      "unsupported",
    ],
  ])("must answer the final reads if it %s", async (_, script, code) => {
    const { findings } = await runOn(scripted(script, { promises: [{ property: "progress", within: SECOND }] }), mixed);
    expect(findings).toMatchObject([{ kind: "no-recovery", message: { params: { keys: "c", code } } }]);
  });
});
