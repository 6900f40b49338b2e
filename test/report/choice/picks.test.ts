import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { SECOND } from "../../../host/time.ts";
import { languages, say } from "../../../messages/render.ts";
import { fullName } from "../../../messages/design-names.ts";
import { growthLines, growthTitle } from "../../../report/charts/growth.ts";
import { conditionalPicks, findDefaultPick, lossText, pickText } from "../../../report/choice/picks.ts";
import { documentAnswers } from "../../../report/document/answers.ts";
import { measured, named } from "../../evaluation/support/measured.ts";

const RACK = SHIPPED["one-rack"];
const picks = conditionalPicks(RACK);

test("each condition leads to a design of its own", () => {
  expect(picks.map(({ id, chosen }) => [id, chosen.topology.id])).toEqual([
    ["backup", "object-store:backup"],
    ["manual", "wal-stream:standby"],
    ["automatic", "raft:read-index"],
    ["scale", "sharded:read-index"],
  ]);
});

test("a condition that gains nothing over a stricter one has no pick", () => {
  const withRaft = conditionalPicks(RACK, [named("raft:read-index")]);
  expect(withRaft.map(({ id }) => id)).toEqual(["automatic"]);
});

test("a pick says that no write is lost only if the runs confirm it", () => {
  const textWith = (lost: number | null): string => {
    const measurements = measured({ "raft:read-index": { link: { lost } } });
    return lossText(chooseDesign(MAIN_DESIGNS, measurements).fitting[0], "en");
  };
  expect([textWith(0), textWith(null)]).toEqual([say("en", "pick-no-loss"), say("en", "pick-open-loss")]);
});

test("the backup's pick says that its loss is bounded only while it can upload", () => {
  expect(pickText(picks[0], "en").loss).toBe(say("en", "pick-bounded-loss-unless-delayed", { time: "3 s" }));
});

test("a pick says that losing the standby stops writes only if its runs had to wait for an operator", () => {
  expect(picks.map((pick) => pickText(pick, "en").replicaOutage)).toEqual([
    undefined,
    say("en", "pick-needs-standby"),
    undefined,
    undefined,
  ]);
  const measurements = measured({ "wal-stream:standby": { replica: { down: SECOND, person: 0, assumed: 0 } } });
  expect(pickText({ ...picks[1], measurements }, "en").replicaOutage).toBeUndefined();
});

test("the sharded pick gives the same ratio to one Raft group as the chart", () => {
  const title = growthTitle(growthLines(SHIPPED["three-zones"]), "en");
  expect(title).toContain(` ${pickText(picks[3], "en").throughputRatio}× `);
});

test("the default pick is the choice for the default needs", () => {
  expect(findDefaultPick(picks, undefined)?.measurements.system.needs).toEqual(DEFAULT_SYSTEM.needs);
});

test.each(languages)("picks and answers have all their figures in %s", { tags: ["slow"] }, (language) => {
  const texts = JSON.stringify([
    picks.map((pick) => Object.values<unknown>({ ...pickText(pick, language) })),
    documentAnswers(RACK, language).map(({ answer }) => answer),
  ]);
  expect(texts).not.toMatch(/[{}]|NaN|Infinity| 0 /);
});

test(
  "the answer to the document names the picks, and the loss of the step that the document advises",
  { tags: ["slow"] },
  () => {
    const [{ answer }] = documentAnswers(RACK, "en");
    const [manual, automatic] = ["wal-stream:standby", "raft:read-index"].map((id) => fullName(id, "en"));
    expect(answer).toBe(`${say("en", "answer-either", { manual, automatic })} ${say("en", "answer-loses-tail")}`);
  },
);
