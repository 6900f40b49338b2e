// @module-tag slow
import { expect, test } from "vitest";
import { answer } from "../../cli/support/faultline.ts";
import { saying } from "../../support/saying.ts";

async function tell(run: string) {
  const { out } = await answer(`replay ${run} --json`);
  return (JSON.parse(out) as { story: { why: string; safe: boolean; steps: { wrong: boolean }[] } }).story;
}

test("the story of an outage shows a write that failed, and is not called safe", async () => {
  const story = await tell(
    "primary-down --design shared-disk:as-written --seed 1 --finding write-availability-in-faults",
  );
  expect(story.why).toMatch(saying("story-note-write-outage"));
  expect(story.steps.some(({ wrong }) => wrong)).toBe(true);
  expect(story.safe).toBe(false);
});

test("the story of a latency shows the slowest operation, although the run also has stale reads", async () => {
  const story = await tell(
    "contention-reading-2 --design shared-disk:as-written --seed 5 --finding primary-read-latency",
  );
  expect(story.why).toMatch(saying("story-note-slowest"));
  expect(story.steps.some(({ wrong }) => wrong)).toBe(false);
});

test("the story of failed reads shows one, also if it failed after the fault", async () => {
  const design = "shared-disk:as-written+deferred-deletion+leases";
  const story = await tell(`paused-replica --design ${design} --seed 5 --finding reads-failed`);
  expect(story.steps.some(({ wrong }) => wrong)).toBe(true);
});
