import { expect, test } from "vitest";
import { storyOfRun } from "../../../explain/story/story-of-run.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { documentClaims } from "../../../report/document/document-claims.ts";
import { CONCLUSIONS, type Conclusion } from "../../../report/document/conclusions.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { runPlan, topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { RetainedTrace } from "../../../sim/trace.ts";

/** What each conclusion says of its run: the cause that the story proves, and what else the text mentions. */
const SAID: Readonly<Record<Conclusion["id"], object>> = {
  "local-reads": { cause: { kind: "read-without" }, isCutOff: true },
  promotion: { cause: { kind: "led-without" } },
  "full-sync": { cause: { isShownEarly: true }, faults: 0 },
  routing: { cause: { kind: "old-owner" } },
  "shared-disk": { cause: { kind: "table-vanished" }, faults: 0 },
};

test.each(CONCLUSIONS)(
  "the run of the conclusion $id shows what is said of it",
  { tags: ["slow"] },
  async ({ id, run, shows }) => {
    const plan = drawPlan(scenarios.get(run.scenario) as Scenario, run.topology, run.seed);
    const drain = new NodeDrain();
    const trace = new RetainedTrace();
    const report = await runPlan(plan, { drain, trace });
    // A replay tells the story of the first finding.
    const [finding] = report.findings;
    expect(finding?.kind, "choose another seed in conclusions.ts").toBe(shows);
    const story = await storyOfRun({ topology: topologyOf(plan), plan, report, trace }, finding, {
      drain,
      searchEvents: 0,
    });
    const isCutOff = report.faults.some(
      ({ planned, injection }) =>
        planned.fault.kind === "partition" &&
        injection?.hosts.includes(finding.host) === true &&
        injection.from < finding.time &&
        finding.time < injection.to,
    );
    expect({ cause: story?.cause, faults: plan.faults.length, isCutOff }).toMatchObject(SAID[id]);
  },
);

test("the recorded verdicts are those on which the conclusions rely", () => {
  const all = documentClaims({ claims: [] }).flatMap(({ items }) => items);
  const verdictOf = (id: string) => all.find(({ claim }) => claim.id === id)?.verdict;
  expect(Object.fromEntries(CONCLUSIONS.map(({ id, claims }) => [id, claims.map(verdictOf)]))).toEqual({
    "local-reads": ["refuted", "refuted", "refuted", "refuted", "refuted"],
    promotion: ["qualified"],
    "full-sync": ["qualified", "confirmed"],
    routing: ["refuted"],
    "shared-disk": ["confirmed", "judgement", "refuted", "refuted"],
  });
});
