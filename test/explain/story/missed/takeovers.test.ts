import { expect, test } from "vitest";
import type { StoryRecord } from "../../../../explain/facts/events.ts";
import { readVote } from "../../../../explain/story/missed/takeovers.ts";
import type { ToldRun } from "../../../../explain/story/told-run.ts";

test.each([
  [{ term: 8, granted: true }, undefined, true],
  [{ term: 8, granted: false }, undefined, false],
  [{ granted: true, isPreVote: false }, undefined, undefined],
  [{ last: 5 }, "ok", undefined],
  [undefined, "refused", false],
])("the answer %j with the outcome %s counts as the vote %s", (body, outcome, vote) => {
  const [run, answer]: unknown[] = [{ contentOf: () => ({ body }) }, { data: { outcome } }];
  expect(readVote(run as ToldRun, answer as StoryRecord)).toBe(vote);
});
