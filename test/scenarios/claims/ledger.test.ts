import { describe, expect, test } from "vitest";
import { measureTitle, claimStatement } from "../../../report/describe-claim.ts";
import { english, isMessageId } from "../../../messages/english.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { topologies } from "../../../topologies/families.ts";
import { baselineOf, isCompared, OUTCOMES } from "../../../scenarios/claims/claim.ts";
import { observationName, type RecordedClaims } from "../../../scenarios/claims/expected-outcomes.ts";
import recorded from "../../../scenarios/claims/outcomes.json" with { type: "json" };
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { unitOf, type Measure } from "../../../runs/metrics/measure.ts";
import { metricNames, metricOf, ratios } from "../../../runs/metrics/catalogue.ts";
import { FINDING_KINDS } from "../../../runs/scenario.ts";
import { suites } from "../../../scenarios/suites/suites.ts";

function checkMeasure(measure: Measure): void {
  if (measure.of === "metric") expect(metricOf(measure.metric), measure.metric).toBeDefined();
  if (measure.of === "ratio") expect(ratios.has(measure.ratio), measure.ratio).toBe(true);
  if (measure.of === "finding") expect(FINDING_KINDS).toContain(measure.finding);
  for (const language of ["en", "zh-CN"] as const) {
    expect(measureTitle(measure, language)).not.toMatch(/^(metric|take|title|measured)-|(metric|title)-[a-z]/);
  }
}

describe("the list of claims", () => {
  test.each([...ledger.values()].map((claim) => [claim.id, claim] as const))(
    "%s refers to existing scenarios and metrics, and is described in both languages",
    (id, claim) => {
      expect(id).toMatch(/^(SD|RA|WS|SH|Q3)-\d+$|^T-/);
      expect(claim.words).not.toBe("");
      expect(isMessageId(`claim-${id}`)).toBe(true);
      for (const language of ["en", "zh-CN"] as const) expect(claimStatement(claim, language)).not.toContain("claim-");
      // Only what can be measured has observations that count.
      expect(claim.observations.some(({ aside }) => aside !== true)).toBe(claim.kind === undefined);
      for (const observation of claim.observations) {
        expect(isMessageId(observation.condition.id), observation.condition.id).toBe(true);
        expect(observation.seeds).toBeGreaterThan(0);
        checkMeasure(observation.measure);
        // What is awaited must not be there: else it could be run.
        const { awaits } = observation;
        if (awaits !== undefined) expect(topologies.has(awaits) || scenarios.has(awaits)).toBe(false);
        for (const place of [observation, baselineOf(observation)]) {
          if (place === undefined || observation.awaits !== undefined || isCompared(observation)) continue;
          const { scenario, topology } = place;
          expect(scenarios.get(scenario)?.expectations.has(topology), `${scenario} on ${topology}`).toBe(true);
        }
        if ("times" in observation.threshold.than) expect(observation.baseline).toBeDefined();
      }
    },
  );

  test("the same words about the same design are one statement", () => {
    const designs: Readonly<Record<string, string>> = {
      SD: "shared-disk",
      RA: "raft",
      WS: "wal-stream",
      SH: "sharded",
    };
    const first = new Map<string, string>();
    for (const { id, words, repeats } of ledger.values()) {
      const design = designs[id.slice(0, 2)] ?? id.slice("T-".length, id.lastIndexOf("-"));
      const earlier = first.get(`${design} ${words}`);
      if (earlier === undefined) first.set(`${design} ${words}`, id);
      else expect(repeats, id).toBe(earlier);
    }
    expect(ledger.get("T-raft-consistency")?.observations).toEqual(ledger.get("RA-2")?.observations);
  });

  test("no run of a claim compares the latency, throughput or recovery of two designs: the shipped measurements do", () => {
    for (const { id, observations } of ledger.values()) {
      for (const { measure, topology, baseline = { topology } } of observations.filter((each) => !isCompared(each))) {
        if (baseline.topology.split(":")[0] === topology.split(":")[0]) continue;
        expect(["ns", "per-second"], id).not.toContain(unitOf(measure));
      }
    }
  });

  test("every condition that has a text is in use", () => {
    const used = [...ledger.values()].flatMap(({ observations }) => observations.map(({ condition }) => condition.id));
    expect(Object.keys(english).filter((id) => id.startsWith("condition-") && !used.includes(id))).toEqual([]);
  });

  test("every recorded outcome belongs to an observation, and all observations have different names", () => {
    for (const [id, { observations }] of Object.entries(recorded as RecordedClaims)) {
      const names =
        ledger
          .get(id)
          ?.observations.filter((each) => !isCompared(each))
          .map(observationName) ?? [];
      expect(new Set(names).size, id).toBe(names.length);
      expect(Object.keys(observations), id).toEqual(names);
      for (const { outcome, because = "" } of Object.values(observations)) {
        expect(OUTCOMES).toContain(outcome);
        // An open observation needs a reason, and only an open one.
        expect(because !== "", id).toBe(outcome === "open");
      }
    }
    const [first] = ledger.get("SD-2")?.observations ?? [];
    expect(first?.expected).toBe("supports");
  });

  test("the tables of suites refer to existing topologies and metrics", () => {
    for (const { tables = [] } of suites.values()) {
      for (const { title, scenario, topologies, measures } of tables) {
        expect(isMessageId(title.id), title.id).toBe(true);
        for (const topology of topologies) expect(scenarios.get(scenario)?.expectations.has(topology)).toBe(true);
        for (const measure of measures) checkMeasure(measure);
      }
    }
  });

  test("every metric and finding has a title, and every title belongs to an existing one", () => {
    const titled = Object.keys(english).filter((id) => id.startsWith("metric-"));
    expect(titled.map((id) => id.slice("metric-".length)).sort()).toEqual([...metricNames].sort());
    for (const kind of FINDING_KINDS) expect(isMessageId(`title-${kind}`), kind).toBe(true);
  });
});
