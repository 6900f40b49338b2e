// @module-tag slow
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { decisiveStep } from "../../../../explain/story/story.ts";
import { parsePlan } from "../../../../runs/plans/plan-schema.ts";
import { Primary } from "../../../../topologies/shared-disk/primary.ts";
import { tell, traceRun } from "../told.ts";

test("the story of a broken session shows its own two reads, although the run has other stale reads", async () => {
  // The primary of this plan breaks a session only if it ignores what the session has seen.
  const answer = Reflect.get(Primary.prototype, "answer");
  const spy = vi.spyOn(Primary.prototype, "answer").mockImplementation(function (this: Primary, operation, terms) {
    return answer.call(this, operation, { ...terms, atLeast: 0 });
  });
  onTestFinished(() => spy.mockRestore());
  const plan = parsePlan(JSON.parse(readFileSync("test/scenarios/fixed-cases/session-ahead.json", "utf8")));

  const { story, finding, report } = await tell(await traceRun(plan, "session-broken"));
  expect(report.data.harms.find(({ harm }) => harm === "stale-reads").count).toBeGreaterThan(1);
  expect(decisiveStep(story).time).toBe(report.operations[finding.operation!].completed);
  expect(story.steps.map(({ time }) => time)).toContain(report.operations[finding.related[0]!].completed);
});
