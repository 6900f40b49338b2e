import { existsSync } from "node:fs";
import { openMessage } from "../../report/describe-claim.ts";
import { hasSameTests } from "../../report/document/document-claims.ts";
import type { IdAfter } from "../../messages/english.ts";
import { say, type Language } from "../../messages/render.ts";
import { isCompared, type Claim } from "../../scenarios/claims/claim.ts";
import {
  observationName,
  type RecordedClaims,
  type RecordedObservation,
} from "../../scenarios/claims/expected-outcomes.ts";
import type { JudgedClaim } from "../../scenarios/claims/judge-claim.ts";
import { writeOutput } from "../../files/output-file.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";

/** Records the result of each observation. Only a checkout of the project has this file. */
export const OUTCOMES_FILE = "scenarios/claims/outcomes.json";

/** Compares the claims of a report with today's records instead of those from the time of the report. */
export function withRecorded(judged: readonly JudgedClaim[], ledger: ReadonlyMap<string, Claim>): JudgedClaim[] {
  return judged.map((claim) => {
    const known = new Map(
      ledger.get(claim.id)?.observations.map((observation) => [observationName(observation), observation.expected]),
    );
    const observations = claim.observations.map(({ expected: _, ...observation }) => {
      const expected = known.get(observationName(observation));
      return expected === undefined ? observation : { ...observation, expected };
    });
    return { ...claim, observations };
  });
}

/** Returns whether a claim has runs of its own to record. */
export function hasRecord({ repeats, observations }: Claim): boolean {
  return repeats === undefined && !observations.every(isCompared);
}

/**
 * Lists what differs from the records, one line per observation: "SD-2 mounts-seldom-stale: supports, was contradicts".
 */
export function changesOf(claims: readonly JudgedClaim[], language: Language = "en"): string[] {
  const word = (outcome: IdAfter<"outcome-">): string => say(language, `outcome-${outcome}`);
  return claims.filter(hasRecord).flatMap(({ id, observations }) =>
    observations
      .filter((observation) => !isCompared(observation) && observation.expected !== observation.outcome)
      .map((observation) => {
        const { expected = "not-recorded", outcome } = observation;
        const params = {
          observation: `${id} ${observationName(observation)}`,
          outcome: word(outcome),
          expected: word(expected),
        };
        return say(language, "claims-difference", params);
      }),
  );
}

/** Where and when the figures of claims were measured, and how to record them. */
export interface RecordOptions {
  /** The build whose runs gave the figures. */
  readonly build: string;
  /** The day of the runs: "2026-12-23". */
  readonly date: string;
  /** The reason why undecided observations are recorded as such. */
  readonly because?: string | undefined;
  /** The file to write. Default: {@link OUTCOMES_FILE}. */
  readonly path?: string;
}

/**
 * Records the results of observations.
 *
 * @returns the records of all claims
 * @throws UsageError outside the project's folder, if a claim is tested differently by now, or if an observation is
 *   open without a reason
 */
export function recordOutcomes(
  claims: readonly JudgedClaim[],
  ledger: ReadonlyMap<string, Claim>,
  { build, date, because, path = OUTCOMES_FILE }: RecordOptions,
): RecordedClaims {
  const recorded = readOutcomes(path);
  const fresh = new Map(
    claims.map((claim) => {
      const known = ledger.get(claim.id);
      if (known === undefined || !hasSameTests(claim, known)) {
        throw new UsageError(text("error-record-other-tests", { id: claim.id }));
      }
      const observations = resultsOf(claim, recorded[claim.id]?.observations ?? {}, because);
      return [claim.repeats ?? claim.id, { build, date, observations }];
    }),
  );
  // Keep the order of the ledger, so that a new result changes only its own lines.
  const all = [...ledger.values()].filter(hasRecord).flatMap(({ id }) => {
    const results = fresh.get(id) ?? recorded[id];
    return results === undefined ? [] : [[id, results] as const];
  });
  const records = Object.fromEntries(all);
  writeOutput(path, `${JSON.stringify(records, null, 2)}\n`);
  return records;
}

/** @throws UsageError outside the project's folder */
export function readOutcomes(path = OUTCOMES_FILE): RecordedClaims {
  if (!existsSync(path)) throw new UsageError(text("error-record-folder", { path }), text("error-record-where"));
  return JSON.parse(readTextFile("outcomes", path)) as RecordedClaims;
}

function resultsOf(
  { id, observations }: JudgedClaim,
  before: Readonly<Record<string, RecordedObservation>>,
  because: string | undefined,
): Record<string, RecordedObservation> {
  const ofRuns = observations.filter((observation) => !isCompared(observation));
  const results = ofRuns.map((observation): [string, RecordedObservation] => {
    const name = observationName(observation);
    const { outcome, reason, figure, baselineFigure, bound, interval } = observation;
    const measured = {
      figure,
      baselineFigure,
      bound,
      ...(interval === undefined ? {} : { interval }),
    };
    if (outcome !== "open") return [name, { outcome, ...measured }];
    const undecided = text("error-record-open", { observation: `${id} ${name}` }, { reason: openMessage(observation) });
    if (reason !== "near-threshold") throw new UsageError(undecided);
    const why = because ?? before[name]?.because;
    if (why === undefined) throw new UsageError(undecided, text("error-record-because"));
    return [name, { outcome, because: why, ...measured }];
  });
  return Object.fromEntries(results);
}
