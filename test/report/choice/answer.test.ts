import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { withLoad } from "../../../evaluation/choice/other-load.ts";
import { looserNeeds } from "../../../evaluation/choice/remedies.ts";
import type { Measurements } from "../../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { MILLISECOND, MINUTE } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { answerText } from "../../../report/choice/answer.ts";
import { measured } from "../../evaluation/support/measured.ts";
import { saying } from "../../support/saying.ts";
import { needing } from "../support/changed-measurements.ts";

const answerFor = (measurements: Measurements) => answerText(chooseDesign(MAIN_DESIGNS, measurements), "en");

test("the reason names a simpler design and its shortcoming, whose figures are among the details", () => {
  const { headline, reason, details } = answerFor(SHIPPED["one-rack"]);
  const [because, shortcoming] = [say("en", "choice-because"), say("en", "shortcoming-writesBackWithin")];
  expect(headline).toBe(say("en", "headline-plain", { design: "raft:read-index" }));
  expect(reason).toBe(say("en", "answer-simpler", { because, design: "wal-stream:standby", shortcoming }));
  expect(details).toContainEqual(expect.stringMatching(saying("choice-miss-person", { value: "15 min" })));
});

test("lost writes and the wait for a person are the risk, and a doubt comes after them", () => {
  const needs = { lostTime: MINUTE, writesBackWithin: 60 * MINUTE, minutesAYear: 530, writeP99: 10 * MILLISECOND };
  const { headline, risk, details } = answerFor(needing(needs, SHIPPED["three-regions"]));
  const both = { one: say("en", "risk-loss"), other: say("en", "risk-outage-person", { time: "15 min" }) };
  expect(headline).toContain("wal-stream:async");
  expect(risk).toBe(say("en", "risk-price", { price: say("en", "risk-both", both) }));
  expect(details[0]).toMatch(saying("constant-lag"));
});

test("a design whose seeds fall on both sides of a limit only seems to meet the needs", () => {
  const all = measured({ "raft:read-index": {} });
  const values = { rate: [5_900, 5_500, 5_900, 6_200, 6_100, 7_400] };
  const batches = all.batches.map((batch) => (/rate/i.test(batch.experiment) ? { ...batch, values } : batch));
  const unsure = answerFor({ ...all, batches });
  expect(unsure.reason).toMatch(saying("choice-because-unsure"));
  expect(unsure.risk).toMatch(saying("choice-by-seeds"));
  expect(answerFor(all).reason).toMatch(saying("choice-because"));
});

test("if nothing fits, the closest design is not one that can lose all its data", () => {
  const { headline, reason, risk } = answerFor(SHIPPED["one-machine"]);
  expect([headline, risk]).toEqual([say("en", "choice-none"), undefined]);
  expect(reason).toMatch(saying("answer-closest", { design: "object-store:backup" }));
});

test("if no design carries the load, the closest is the one that carries the most", () => {
  const rack = SHIPPED["one-rack"];
  const { reason } = answerFor(withLoad(rack, { ...rack.system.load, rate: 200_000 }));
  expect(reason).toMatch(saying("answer-closest", { design: "sharded:read-index" }));
});

test(
  "a wish for no loss and for writes faster than the round trip is called impossible, with both ways out",
  { tags: ["slow"] },
  () => {
    const needs = { writeP99: 10 * MILLISECOND, writesBackWithin: 60 * MINUTE, minutesAYear: 530 };
    const hasty = needing(needs, SHIPPED["three-regions"]);
    const choice = chooseDesign(MAIN_DESIGNS, hasty);
    expect(answerText(choice, "en").reason).toBe(say("en", "choice-too-far"));
    expect(looserNeeds(choice, hasty).map(({ changes }) => changes[0].field.path)).toEqual([
      "needs.writeP99",
      "needs.lost",
    ]);
  },
);
