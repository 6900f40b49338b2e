// @module-tag slow
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { isDecision } from "../../host/trace.ts";
import { languages, render } from "../../messages/render.ts";
import { messageOf } from "../../explain/wording/record-message.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../runs/run.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";
import { RetainedTrace } from "../../sim/trace.ts";

async function run(scenario: string, topology: string, trace?: RetainedTrace) {
  const awaitable = new Set<string>();
  const { fingerprint } = await runPlanOn(topologyNamed(topology), drawPlan(scenarios.get(scenario), topology, 1), {
    drain: new NodeDrain(),
    trace,
    onStepTaken: (step) => void ("event" in step && awaitable.add(step.event)),
  });
  return { fingerprint, awaitable };
}

describe.each([
  ["raft:lease", "failover", ["vote granted", "election won", "commit advanced", "lease valid", "read served"]],
  ["wal-stream:semi", "failover", ["write acknowledged", "entries confirmed", "replica stream", "read served"]],
  ["sharded:read-index", "moving-accounts", ["request admitted", "command applied", "move committed", "read served"]],
  ["shared-disk:careful", "failover", ["fence passed", "table-lease granted", "view current", "read served"]],
])("the decisions of %s", (topology, scenario, expected) => {
  test("have sentences, change nothing in the run, and are no steps for a fault", async () => {
    const trace = new RetainedTrace();
    const recorded = await run(scenario, topology, trace);
    const decisions = trace.records.map(({ data }) => data).filter(isDecision);
    const kinds = new Map(decisions.map((each) => [`${each.decision} ${each.outcome}`, each]));
    expect([...kinds.keys()]).toEqual(expect.arrayContaining(expected));
    for (const decision of kinds.values()) {
      const message = messageOf(decision);
      expect([message.id, message.params["decided"]]).not.toContain("decided-as-traced");
      for (const language of languages) expect(render(message, language)).not.toMatch(/\{\w+|undefined|NaN/);
    }
    expect(recorded.awaitable).not.toContain("decided");
    expect(recorded.fingerprint).toBe((await run(scenario, topology)).fingerprint);
  });
});
