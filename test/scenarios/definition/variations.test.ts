// @module-tag slow
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { planProblems } from "../../../runs/plans/plan-schema.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { failover } from "../../../scenarios/failures/failover.ts";
import { powerLosses } from "../../../scenarios/raft/power-losses.ts";
import { returningLeader } from "../../../scenarios/raft/returning-leader.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { GENERAL, varied } from "../../../scenarios/definition/variations.ts";
import { single } from "../../../topologies/single/single.ts";

const SEEDS = Array.from({ length: 60 }, (_, index) => index + 1);
const usesOperation = ({ clients }: Plan, op: string) =>
  clients.some(({ steps }) => steps.some(({ operation }) => operation.op === op));
const timesOf = ({ clients }: Plan) => clients.map(({ steps }) => steps.map(({ wait, at }) => [wait, at]));

test("a crossed scenario keeps its faults and times in all seeds, and its whole plan in most", () => {
  const pairs = SEEDS.map((seed) =>
    [powerLosses, varied(powerLosses)].map((each) => drawPlan(each, "raft:lease", seed)),
  );
  for (const [plain, crossed] of pairs) {
    expect(crossed.faults).toEqual(plain.faults);
    expect(timesOf(crossed)).toEqual(timesOf(plain));
    expect(planProblems(crossed)).toEqual([]);
  }
  const same = pairs.filter(([plain, crossed]) => JSON.stringify(plain) === JSON.stringify(crossed));
  expect(same.length).toBeGreaterThan(SEEDS.length / 2);
  expect(same.length).toBeLessThan(SEEDS.length);
});

test.each(["txn", "read-accounts", "scan"])(
  "with %s, a crossed scenario tells stale reads from fresh ones",
  async (op) => {
    const verdicts = async (topology: string) => {
      const plans = SEEDS.map((seed) => drawPlan(varied(returningLeader), topology, seed));
      const [plan] = plans.filter((each) => usesOperation(each, op));
      const { findings, operations } = await runPlan(plan, { drain: new NodeDrain(), unmeasured: true });
      return {
        findings,
        blamed: findings
          .flatMap(({ operation = -1, related = [] }) => [operation, ...related])
          .map((index) => operations[index]?.op),
      };
    };
    expect((await verdicts("raft:read-index")).findings).toEqual([]);
    expect((await verdicts("raft:read-index+RF-17")).blamed).toContain(op);
  },
);

test("the plans of scenarios with schedules can be saved and read again", () => {
  for (const name of ["long-outages", "raft-chaos", "shard-chaos", "upgrade-chaos"]) {
    for (const seed of SEEDS.slice(0, 20))
      expect(planProblems(drawPlan(scenarios.get(name), "single", seed))).toEqual([]);
  }
});

const writtenKeys = ({ steps }: Plan["clients"][number]) =>
  steps.flatMap(({ operation }) => (operation.op === "write" ? [operation.key] : []));

test.each([...GENERAL])("in %s, no plain writer makes eight writes in a row that others could hide", (name) => {
  const plans = SEEDS.slice(0, 8).map((seed) => drawPlan(scenarios.get(name), "single", seed));
  const patterns = plans.flatMap(({ clients }) => {
    const all = clients.flatMap(writtenKeys);
    const mark = (key: string) => (all.indexOf(key) === all.lastIndexOf(key) ? "1" : "n");
    const writers = clients.filter((client) => /^(register|writer)-/.test(client.name));
    return writers.map((client) => writtenKeys(client).map(mark).join(""));
  });
  expect(patterns.join(" ")).toContain("1");
  expect(patterns.join(" ")).not.toMatch(/n{8}/);
});

test("a general scenario keeps its faults and times in all seeds, and has extreme settings in about half", () => {
  const fitted = fitToDesign(varied(failover), single);
  const pairs = SEEDS.map((seed) => [failover, fitted].map((each) => drawPlan(each, "single", seed)));
  for (const [plain, general] of pairs) {
    expect([general.faults, timesOf(general)]).toEqual([plain.faults, timesOf(plain)]);
    expect(planProblems(general)).toEqual([]);
  }
  const extreme = pairs.filter(([plain, general]) => JSON.stringify(plain.cluster) !== JSON.stringify(general.cluster));
  expect(extreme.length).toBeGreaterThan(SEEDS.length / 3);
  expect(extreme.length).toBeLessThan((2 * SEEDS.length) / 3);
});
