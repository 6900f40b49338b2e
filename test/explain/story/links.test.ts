import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { say } from "../../../messages/render.ts";
import { evidenceCommand, evidenceShows, evidenceTitle, evidenceTopic } from "../../../report/describe-claim.ts";
import { documentClaims } from "../../../report/document/document-claims.ts";
import { findingNamed } from "../../../explain/story/topic.ts";
import type { JudgedObservation } from "../../../scenarios/claims/judge-claim.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { planOf, told } from "./told.ts";

describe("the evidence of a claim", () => {
  const claims = documentClaims({ claims: [] }).flatMap(({ items }) => items.map(({ claim }) => claim));
  const named = claims.flatMap(({ observations }) => observations.filter((each) => evidenceShows(each) !== undefined));

  test(
    "for stale reads names what both a stale read and a lost write show, because it may open either",
    { tags: ["slow"] },
    async () => {
      const observation = claims.find(({ id }) => id === "Q3-2")?.observations[1] as JudgedObservation;
      const { scenario, topology, figure } = observation;
      expect(evidenceCommand(observation)).toMatch(/ --finding stale-reads$/);
      expect(evidenceTitle(observation, "en")).toBe(say("en", "claim-proof-missed-write"));
      const { story, report } = await told(planOf(scenario, topology, figure.seed), evidenceShows(observation));
      expect(story).toMatchObject({
        finding: undefined,
        harm: { harm: "lost-writes", allowed: true },
        explained: true,
      });
      expect(report.metrics.find(({ name }) => name === "stale-reads").values.max).toBeGreaterThan(0);
    },
  );

  test("for a low share of stale reads is its best run, so the link promises no harm", () => {
    const observation = claims
      .find(({ id }) => id === "WS-9")
      ?.observations.find(({ measure, figure }) => measure.of === "ratio" && figure.value > 0) as JudgedObservation;
    expect(evidenceShows(observation)).toBeUndefined();
    expect(evidenceTopic(observation)).toBe(observation.measure.ratio);
  });

  test.each([...new Map(named.map((each) => [evidenceCommand(each), each]))])(
    "has what it names: %s",
    { tags: ["slow"] },
    async (_, observation) => {
      const { scenario, topology, figure } = observation;
      const options = { drain: new NodeDrain(), unmeasured: true };
      const report = await runPlan(planOf(scenario, topology, figure.seed), options);
      // A replay tells the run without the faults that go beyond the fault model.
      const shown = report.shownBy === undefined ? report : await runPlan(report.shownBy, options);
      expect(findingNamed(shown, evidenceShows(observation))).toBeDefined();
    },
  );
});
