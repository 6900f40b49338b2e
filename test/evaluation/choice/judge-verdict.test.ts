import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { findVerdict, isExact } from "../../../evaluation/choice/judge-verdict.ts";
import { judgementOf } from "../../../evaluation/choice/judgements.ts";
import { readSystem, unstatedNeeds } from "../../../evaluation/choice/read-system.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { mainDesignsFor, STANDARD_NAMES } from "../../../evaluation/standard-systems.ts";
import { measured, named } from "../support/measured.ts";

const VARIANT = "raft:read-index+electionTicks=30";

/** Judges a design whose figures are all good. */
function judge(design: string, verdict: object | undefined, needs: object = { lost: 0 }) {
  const { system, defaults } = readSystem({ needs });
  const verdicts = verdict && [{ design, variant: design, hazardRuns: 30, huntRuns: 40, seed: 1, ...verdict }];
  const measurements = { ...measured({ [design]: {} }, system), verdicts };
  const { fitting, others } = chooseDesign([named(design)], measurements, { unstated: unstatedNeeds(defaults) });
  const [candidate] = [...fitting, ...others];
  return { fits: fitting.length > 0, lost: judgementOf(candidate, "lost") };
}

test("a variant meets a need about data only after a test", () => {
  expect(judge(VARIANT, { is: "held" }).lost.is).toBe("met");
  for (const verdict of [undefined, { is: "undecided" }])
    expect(judge(VARIANT, verdict).lost).toMatchObject({ is: "unsure", isUntested: true });
});

test("a finding rules a variant out with its replay, even if no need was stated", () => {
  const finding = { kind: "lost-write", replay: ["case.json"] };
  for (const needs of [{ lost: 0 }, {}])
    expect(judge(VARIANT, { is: "broken", finding }, needs)).toMatchObject({ fits: false, lost: { finding } });
});

test("a primary that goes on alone is not durable, although its short lease hid the loss from the hunt", () => {
  expect(judge("wal-stream:semi:supervised+waitTimeout=3s", { is: "held" }).fits).toBe(true);
  expect(judge("wal-stream:semi:supervised+fallbackAfter=1s", { is: "held" }).fits).toBe(false);
});

test("the chance of a loss in a year can be a need", () => {
  expect([0.001, 1e-9].map((lossAYear) => judge(VARIANT, { is: "held" }, { lossAYear }).fits)).toEqual([true, false]);
});

test.each(STANDARD_NAMES)("each main design has passed its test with the settings of %s", (name) => {
  const { system } = SHIPPED[name];
  const lacking = mainDesignsFor(system).filter((topology) => {
    const verdict = findVerdict(topology, SHIPPED[name]);
    const isMeasured = SHIPPED[name].batches.some(({ design }) => design === topology.id);
    return isMeasured && !(verdict?.is === "held" && isExact(verdict, { topology, system }));
  });
  expect(lacking.map(({ id }) => id)).toEqual([]);
});
