import { EntryRecord, withoutSamples, type EntrySubject, type EntryRun } from "../../../report/entry-record.ts";
import { judgeSuite } from "../../../report/judge-suite.ts";
import { REPORT_SCHEMA, type SuiteReport } from "../../../report/suite-report.ts";
import type { Claim } from "../../../scenarios/claims/claim.ts";
import { metricsFor } from "../../../scenarios/claims/entries-for.ts";
import { judgeClaim } from "../../../scenarios/claims/judge-claim.ts";
import { fillTable, type TableDefinition } from "../../../runs/results/comparison-table.ts";
import { UNJUDGED } from "../../../runs/judge/data-outcome.ts";
import type { Shard } from "../../../runs/suite.ts";

export const single: EntrySubject = {
  scenario: "compaction-race",
  topology: "single",
  case: null,
  expectation: { kind: "holds" },
  firstSeed: 1,
  planned: 40,
};

export const shared: EntrySubject = {
  ...single,
  topology: "shared-disk:as-written",
  expectation: { kind: "violates", finding: "table-vanished", claim: "SD-2", withinSeeds: 30, also: [] },
};

export function holding(seed: number): EntryRun {
  return {
    seed,
    data: { state: "safe", harms: [] },
    verdict: "holds",
    findings: [],
    faults: [],
    fingerprint: `print-${seed}`,
    failure: undefined,
    metrics: [],
  };
}

export function violating(seed: number, ...findings: EntryRun["findings"]): EntryRun {
  const blamed = { broken: [], doubted: [] };
  return { ...holding(seed), data: { state: "broken", harms: [] }, verdict: "violated", findings, blamed };
}

/** A run that keeps its promises and loses writes. */
export function losing(seed: number): EntryRun {
  return { ...holding(seed), data: { state: "allowed", harms: [{ harm: "lost-writes", allowed: true }] } };
}

/** A run that breaks no promise, but could not have shown a loss. */
export function untested(seed: number): EntryRun {
  return { ...holding(seed), data: { state: "untested", harms: [], reason: "no-reads" } };
}

export function failing(seed: number, message: string): EntryRun {
  return { ...holding(seed), data: UNJUDGED, verdict: "failed", fingerprint: "", failure: { message } };
}

/** Options of a report besides its entries. */
export interface Asked {
  readonly claims?: readonly Claim[];
  readonly tables?: readonly TableDefinition[];
}

/** Builds a report from the runs of each subject. */
export function reportOf(
  entries: readonly (readonly [subject: EntrySubject, runs: readonly EntryRun[]])[],
  shard?: Shard,
  changes: Partial<SuiteReport> = {},
  { claims = [], tables = [] }: Asked = {},
): SuiteReport {
  const finished = entries.map(([subject, runs]) => {
    const record = new EntryRecord({ ...subject, sampled: metricsFor(claims, subject) });
    for (const run of runs) record.add(run);
    return record.finish(shard === undefined);
  });
  const judged = claims.map((claim) => judgeClaim(claim, finished, shard === undefined));
  return {
    format: "faultline-report",
    schema: REPORT_SCHEMA,
    build: "abc1234",
    suite: "ci",
    options: {
      scenario: null,
      scenarioHash: null,
      topology: null,
      seeds: null,
      firstSeed: 1,
      time: null,
      bail: false,
    },
    shard: shard === undefined ? null : { ...shard },
    ended: "complete",
    verdict: judgeSuite(finished, judged, "complete"),
    entries: shard === undefined ? finished.map(withoutSamples) : finished,
    claims: judged,
    tables: tables.map((table) => fillTable(table, finished)),
    timings: {
      startedAt: "2024-05-06T07:08:09.000Z",
      seconds: 2,
      workers: 2,
      entrySeconds: entries.map(() => 1.5),
    },
    ...changes,
  };
}
