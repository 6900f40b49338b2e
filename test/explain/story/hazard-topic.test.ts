// @module-tag slow
/** A sample of the cells. `test/report-ui/story/story-pictures.test.ts` checks them all. */
import { expect, test } from "vitest";
import { findCell } from "../../../cli/replay/cell-run.ts";
import { HAZARD_TOPIC } from "../../../explain/story/topic.ts";
import { storyOfRun } from "../../../explain/story/story-of-run.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { recordStaleAfterFaults } from "../../../report/stale-after-faults.ts";
import { showsHazard } from "./shows-hazard.ts";
import { expectTrueTo, firstRun, planOf, plansOf, traceRun, type Run } from "./told.ts";

const runner = () => ({ drain: new NodeDrain(), searchEvents: 0 });

async function tellHazard(run: Run) {
  const story = await storyOfRun(run, HAZARD_TOPIC, runner());
  await expectTrueTo(story, run);
  return story;
}

function traceCell(address: string): Promise<Run> {
  const { scenario, topology, seed } = findCell(address, undefined).run;
  return traceRun(planOf(scenario, topology, seed));
}

test.each([
  ["A4", "compaction"],
  ["B4", "manifest"],
] as const)("the story of %s shows the %s without harm, although its run has stale reads", async (address, hazard) => {
  const run = await traceCell(address);
  expect(run.report.data.harms).toMatchObject([{ harm: "stale-reads" }]);
  const story = await tellHazard(run);
  expect(story).toMatchObject({ safe: true, isBesideLag: true, harm: undefined });
  expect(showsHazard(story, run.trace.records, hazard)).toBe(true);
});

test("the story of C8 is about a read that the partition made stale, and not about the run's first finding", async () => {
  const run = await traceCell("C8");
  const story = await tellHazard(run);
  const lost = run.report.faults.at(-1).injection.from;
  expect(run.finding.time).toBeLessThan(lost);
  expect(story).toMatchObject({ harm: { harm: "stale-reads", allowed: false } });
  expect(story.steps.find(({ wrong }) => wrong).time).toBeGreaterThan(lost);
});

test("if reads were stale only before the first fault, the story shows the lost disk without further harm", async () => {
  const run = await firstRun(plansOf("primary-disk-lost", "raft:local-reads"), {
    where: ({ plan, report }) => recordStaleAfterFaults(plan.scenario, plan.seed, report)?.runs === 0,
  });
  const story = await tellHazard(run);
  expect(story).toMatchObject({ safe: true, isBesideLag: true });
  expect(showsHazard(story, run.trace.records, "disk-lost")).toBe(true);
});
