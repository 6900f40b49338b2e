import { expect, test } from "vitest";
import { findHarms, models, parseHistory, type HistoryModel } from "../../../checkers/index.ts";
import { historyText } from "../../../cli/replay/export-history.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { judged } from "../../checkers/verdict-of.ts";

async function historyOf(name: string, topology: string): Promise<string> {
  const plan = drawPlan(scenarios.get(name) as Scenario, topology, 1);
  const clients = plan.clients.map((client) => ({ ...client, steps: client.steps.slice(0, 40) }));
  return historyText((await runPlan({ ...plan, clients }, { drain: new NodeDrain() })).operations);
}

/** Changes what the last read with such a result found. */
function damaged(text: string, result: RegExp, wrong: string): string {
  const lines = text.split("\n");
  const at = lines.findLastIndex((line) => /"f":"(read|txn)".*"type":"ok"/.test(line) && result.test(line));
  return lines.with(at, lines[at]?.replace(result, wrong) ?? "").join("\n");
}

test.each([
  ["register", /"value":"[^"]*"/, '"value":"other"', ["faultline", "kv", "cas-register"]],
  ["counter", /"value":\d+/, '"value":-7777', ["faultline", "counter"]],
  ["set", /"value":\[\d+/, '"value":[-1', ["faultline", "set"]],
  ["bank", /"a0":\d+/, '"a0":99999', ["faultline"]],
  ["list-append", /(\["r","[^"]*",\[)\d+/, "$1-1", ["faultline", "list-append"]],
])("the history of %s is valid, and invalid with a wrong read", async (name, result, wrong, names) => {
  const text = await historyOf(name, "single");
  for (const model of names) {
    expect(judged(model, text).verdict, model).toBe("valid");
    expect(judged(model, damaged(text, result, wrong)).verdict, model).toBe("invalid");
  }
});

test("workloads that share a run are checked together", { tags: ["slow"] }, async () => {
  const text = await historyOf("moving-accounts", "sharded:read-index");
  expect(["write", "add", "transfer"].filter((f) => !text.includes(`"f":"${f}"`))).toEqual([]);
  expect(judged("faultline", text).verdict).toBe("valid");
  expect(judged("faultline", damaged(text, /"value":\[\d+/, '"value":[-1')).verdict).toBe("invalid");
});

test("check finds the same harms in a history as the judge of its run", { tags: ["slow"] }, async () => {
  const seen = new Set<string>();
  for (const [scenario, topology] of [
    ["hazard-crash", "wal-stream:async"],
    ["hazard-crash", "wal-stream:semi:as-written"],
    ["hazard-compaction", "shared-disk:as-written"],
    ["hazard-compaction", "raft:read-index"],
  ] as const) {
    const plan = drawPlan(scenarios.get(scenario) as Scenario, topology, 1);
    const { data, operations } = await runPlan(plan, { drain: new NodeDrain() });
    const exported = parseHistory(historyText(operations)).operations;
    const found = findHarms(models.get("faultline") as HistoryModel, exported).harms.map(({ harm }) => harm);
    expect(found.toSorted(), `${scenario} on ${topology}`).toEqual(data.harms.map(({ harm }) => harm).toSorted());
    for (const harm of found) seen.add(harm);
  }
  expect([...seen]).toEqual(expect.arrayContaining(["lost-writes", "failed-reads", "stale-reads"]));
});
