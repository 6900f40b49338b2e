import { expect, test } from "vitest";
import { chooseDesign, rivalOf } from "../../../evaluation/choice/choose.ts";
import { withLoad } from "../../../evaluation/choice/other-load.ts";
import { findPhysicalLimit } from "../../../evaluation/choice/physical-limits.ts";
import { looserNeeds } from "../../../evaluation/choice/remedies.ts";
import type { Measurements } from "../../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { answerText } from "../../../report/choice/answer.ts";
import { measured, named } from "../../evaluation/support/measured.ts";
import { saying } from "../../support/saying.ts";
import { needing } from "../support/changed-measurements.ts";

const answerFor = (measurements: Measurements) => answerText(chooseDesign(MAIN_DESIGNS, measurements), "en");

test("the reason names a simpler design, the need that it misses, and by how much", () => {
  const { headline, reason, routing } = answerFor(SHIPPED["one-rack"]);
  const missed = { need: say("en", "choice-need-writesBackWithin"), reason: saying("choice-miss-person") };
  expect(headline).toBe(say("en", "headline-plain", { design: "raft:read-index" }));
  expect(reason).toMatch(saying("answer-simpler", { design: "wal-stream:standby", ...missed }));
  expect(routing).toMatch(saying("routing-primary"));
});

test("a rejection says if the throughput that it names is that with reads from replicas", () => {
  const rack = SHIPPED["one-rack"];
  const { reason, routing } = answerFor(withLoad(rack, { ...rack.system.load, rate: 72_000, reads: 0.99 }));
  expect(reason).toMatch(saying("choice-miss-replica-rate", { limit: "140,000" }));
  expect(routing).toMatch(saying("routing-primary"));
});

test("a flaw that the chosen design has too is not the reason against a simpler one", () => {
  const lossy = { machine: { lost: 5 } };
  const designs = { "wal-stream:semi": { machine: { lost: 5, down: 9 * MINUTE } }, "raft:read-index": lossy };
  const unstated = ["lost", "writesBackWithin", "minutesAYear"] as const;
  const choice = chooseDesign(Object.keys(designs).map(named), measured(designs), { unstated });
  expect(choice.standings.map(({ flaws }) => flaws[0]?.need)).toEqual(["lost", "lost"]);
  expect(rivalOf(choice)?.flaw.need).toBe("writesBackWithin");
});

test("lost writes and the wait for an operator are the risk, and a doubt comes after them", () => {
  const needs = { lostTime: MINUTE, writesBackWithin: 60 * MINUTE, minutesAYear: 530, writeP99: 10 * MILLISECOND };
  const { headline, risk, details } = answerFor(needing(needs, SHIPPED["three-regions"]));
  const both = { one: say("en", "risk-loss-unbounded"), other: say("en", "risk-outage-person", { time: "15 min" }) };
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
  const { headline, details, risk } = answerFor(SHIPPED["one-machine"]);
  expect([headline, risk]).toEqual([say("en", "choice-none"), undefined]);
  expect(details[0]).toMatch(saying("answer-closest", { design: "object-store:backup" }));
});

test("if no design carries the load, the closest is the one that carries the most", () => {
  const rack = SHIPPED["one-rack"];
  const { headline, reason } = answerFor(withLoad(rack, { ...rack.system.load, rate: 200_000 }));
  expect(headline).toBe(say("en", "choice-overloaded", { help: say("en", "choice-add-machines") }));
  expect(reason).toMatch(saying("answer-closest", { design: "sharded:read-index" }));
});

test(
  "a wish for no loss and for writes faster than the round trip is called impossible, with both ways out",
  { tags: ["slow"] },
  () => {
    const needs = { writeP99: 10 * MILLISECOND, writesBackWithin: 60 * MINUTE, minutesAYear: 530 };
    const hasty = needing(needs, SHIPPED["three-regions"]);
    const choice = chooseDesign(MAIN_DESIGNS, hasty);
    expect(answerText(choice, "en").reason).toMatch(saying("physical-round-trip", { roundTrip: "70 ms" }));
    expect(looserNeeds(choice, hasty).map(({ changes }) => changes[0].field.path)).toEqual([
      "needs.writeP99",
      "needs.lost",
    ]);
  },
);

test.each([
  ["own-sync", "one-rack", { writeP99: 100 * MICROSECOND }],
  ["disk-read", "one-rack", { readP99: 100 * MICROSECOND }],
  ["only-disk", "one-machine", {}],
  ["only-machine", "one-machine", { lostTime: MINUTE }],
  ["majority", "three-zones", { failures: 2 }],
  ["detection", "three-regions", { writesBackWithin: SECOND }],
  ["majority", "one-rack", { failures: 2, writesBackWithin: 480 * MINUTE }],
  ["two-machines", "two-sites", { writeP99: 10 * MILLISECOND }],
  ["only-zone", "one-rack", { minutesAYear: 5 }],
  [undefined, "one-rack", { budget: 100 }],
] as const)("the physical limit is %s on %s with %o", { tags: ["slow"] }, (kind, system, needs) => {
  const choice = chooseDesign(MAIN_DESIGNS, needing(needs, SHIPPED[system]));
  expect([choice.fitting, findPhysicalLimit(choice)?.kind]).toEqual([[], kind]);
  for (const language of ["en", "zh-CN"] as const) expect(answerText(choice, language).reason).not.toMatch(/[{}]/);
});

test("a looser need is for the simpler design, unless another needs a clearly smaller change", () => {
  const remedyIf = (writeP99: number) => {
    const slow = (time: number) => ({ load: { writeP99: time }, replicaLoad: { writeP99: time } });
    const designs = { "raft:read-index": slow(100 * MILLISECOND), "sharded:read-index": slow(writeP99) };
    const all = measured(designs);
    return looserNeeds(chooseDesign(Object.keys(designs).map(named), all), all)[0]?.design.id;
  };
  expect([95, 70].map((time) => remedyIf(time * MILLISECOND))).toEqual(["raft:read-index", "sharded:read-index"]);
});
