import { expect, test } from "vitest";
import type { StoryRecord } from "../../../../explain/facts/events.ts";
import type { Leadership } from "../../../../explain/facts/leaderships.ts";
import { findOutdatedAnswer, readVote } from "../../../../explain/story/missed/takeovers.ts";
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

test.each([
  [4, { host: "a", from: "b", asked: { body: { term: 3 } }, latest: { body: { term: 4 } } }],
  [3, undefined],
])("a vote for term 3 that comes after a request for term %i is the outdated answer %j", (term, fact) => {
  const ask = { from: "a", to: "b", packet: "data", name: "Vote", number: 1 };
  const reply = { from: "b", to: "a", packet: "data", name: "VoteReply", number: 2 };
  const records = [
    { host: "a", event: 1, data: { kind: "message-sent", ...ask }, body: { term: 3 } },
    { host: "b", event: 2, data: { kind: "message-delivered", ...ask }, body: { term: 3 } },
    { host: "b", event: 2, data: { kind: "message-sent", ...reply }, body: { granted: true } },
    { host: "a", event: 3, data: { kind: "message-sent", ...ask, number: 3 }, body: { term } },
    { host: "a", event: 4, data: { kind: "message-delivered", ...reply }, body: { granted: true } },
    { host: "a", event: 4, data: { kind: "epoch-began" } },
  ].map((record, index) => ({ ...record, index, time: index }));
  const trace = { records, causesOf: () => [] };
  const [run, leadership]: unknown[] = [
    { trace, contentOf: ({ index }: StoryRecord) => ({ body: records[index]?.body }) },
    { host: "a", begin: records.at(-1) },
  ];
  expect({ found: findOutdatedAnswer(run as ToldRun, leadership as Leadership) }).toMatchObject({ found: fact });
});
