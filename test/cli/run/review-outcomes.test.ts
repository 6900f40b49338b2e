import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { changesOf, recordOutcomes, withRecorded } from "../../../cli/run/review-outcomes.ts";
import { say } from "../../../messages/render.ts";
import { savedJudgement } from "../../../report/judge-claims.ts";
import type { Claim, ObservationOutcome } from "../../../scenarios/claims/claim.ts";
import type { RecordedClaims } from "../../../scenarios/claims/expected-outcomes.ts";
import type { JudgedClaim, OpenReason } from "../../../scenarios/claims/judge-claim.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { saying } from "../../support/saying.ts";

const claim = ledger.get("SD-2") as Claim;

/** The claim SD-2 with the given outcomes of its two observations. */
function judged(
  first: ObservationOutcome,
  second: ObservationOutcome,
  reason: OpenReason = "near-threshold",
): JudgedClaim {
  const observations = claim.observations.map((observation, at) => {
    const outcome = at === 0 ? first : second;
    return {
      ...observation,
      unit: "share" as const,
      figure: { value: 0.16, seed: 3 },
      baselineFigure: { value: 0, seed: 1 },
      bound: 0,
      interval: { low: 0, high: 0.3 },
      outcome,
      reason: outcome === "open" ? reason : null,
    };
  });
  return { ...claim, observations, verdict: "undecided" };
}

function fileWith(content: unknown): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-outcomes-"));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  const path = join(folder, "outcomes.json");
  writeFileSync(path, JSON.stringify(content));
  return path;
}

const read = (path: string): unknown => JSON.parse(readFileSync(path, "utf8"));

const change = (name: string, outcome: "supports" | "contradicts" | "open", was: "supports" | "not-recorded"): string =>
  say("en", "claims-difference", {
    observation: `SD-2 ${name}`,
    outcome: say("en", `outcome-${outcome}`),
    expected: say("en", `outcome-${was}`),
  });

test("an observation that differs from the recorded outcome is listed with both", () => {
  const recorded = new Map([
    [
      "SD-2",
      { ...claim, observations: claim.observations.map((each) => ({ ...each, expected: "supports" as const })) },
    ],
  ]);
  const [now] = withRecorded([judged("supports", "contradicts")], recorded);
  expect(changesOf(now === undefined ? [] : [now])).toEqual([
    change("mounts-stale-for-seconds", "contradicts", "supports"),
  ]);
  const bare = new Map([
    ["SD-2", { ...claim, observations: claim.observations.map(({ expected: _, ...each }) => each) }],
  ]);
  expect(changesOf(withRecorded([judged("supports", "open")], bare))).toEqual([
    change("mounts-seldom-stale", "supports", "not-recorded"),
    change("mounts-stale-for-seconds", "open", "not-recorded"),
  ]);
});

const RUN = { build: "abcdef1", date: "2026-12-23" };
const MEASURED = {
  figure: { value: 0.16, seed: 3 },
  baselineFigure: { value: 0, seed: 1 },
  bound: 0,
  interval: { low: 0, high: 0.3 },
};

test("only the results of the given claims are recorded, and can be shown as they were judged", () => {
  const other = { build: "1234567", date: "2026-01-01", observations: {} };
  const path = fileWith({ "SD-1": other, "SD-2": { ...other, observations: { gone: {} } } });
  const found = judged("supports", "contradicts");
  recordOutcomes([found], ledger, { ...RUN, path });
  expect(read(path)).toEqual({
    "SD-1": other,
    "SD-2": {
      ...RUN,
      observations: {
        "mounts-seldom-stale": { outcome: "supports", ...MEASURED },
        "mounts-stale-for-seconds": { outcome: "contradicts", ...MEASURED },
      },
    },
  });
  const saved = savedJudgement(claim, read(path) as RecordedClaims);
  expect(saved).toMatchObject({ id: "SD-2", verdict: "qualified" });
  expect(saved?.observations).toEqual(found.observations.map(({ expected: _, ...each }) => each));
  // Observations that were added since the last review have no result, so neither has the claim.
  expect(savedJudgement(claim, { "SD-2": other })).toBeUndefined();
});

test("an open observation is recorded only with a reason, and only after all its runs", () => {
  const path = fileWith({});
  const record = (found: JudgedClaim, because?: string) => () => {
    recordOutcomes([found], ledger, { ...RUN, path, because });
  };
  expect(record(judged("supports", "open"))).toThrow(
    saying("error-record-open", {
      observation: "SD-2 mounts-stale-for-seconds",
      reason: saying("open-near-threshold"),
    }),
  );
  expect(record(judged("supports", "open", "too-few-seeds"), "why not")).toThrow(
    saying("error-record-open", { reason: saying("open-too-few-seeds") }),
  );
  expect(read(path)).toEqual({});
  record(judged("supports", "open"), "it rarely happens")();
  // The reason stays until it is replaced.
  record(judged("supports", "open"))();
  expect(read(path)).toMatchObject({
    "SD-2": { observations: { "mounts-stale-for-seconds": { outcome: "open", because: "it rarely happens" } } },
  });
});

test("results of tests that have changed since are not recorded", () => {
  const path = fileWith({});
  const found = judged("supports", "supports");
  const older = { ...found, observations: found.observations.map((each) => ({ ...each, seeds: 5 })) };
  expect(() => recordOutcomes([older], ledger, { ...RUN, path })).toThrow(
    saying("error-record-other-tests", { id: "SD-2" }),
  );
  expect(read(path)).toEqual({});
});
