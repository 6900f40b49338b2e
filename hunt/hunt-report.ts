import { build } from "../files/build.ts";
import { repeatCommand, resultOfHunt } from "./describe-hunt.ts";
import type { HuntOutcome, NewFinding } from "./hunt-design.ts";
import { dataResult } from "../explain/data-result.ts";
import { problemText } from "../explain/describe-problem.ts";
import { beginEntry, type Attempt } from "./search.ts";
import { render, type Language } from "../messages/render.ts";
import { REPORT_SCHEMA, type SuiteReport, type SuiteReportEntry } from "../report/suite-report.ts";
import { storyJson } from "../explain/story/story-json.ts";
import { sourcesOf } from "../loading/sources.ts";
import type { Finding } from "../runs/scenario.ts";
import { summarizeRun } from "../cases/plan-runner.ts";

/** Formats a hunt for programs, as docs/hunting.md describes. It holds no timing, so that equal hunts give equal text. */
export function huntJson(outcome: HuntOutcome, language: Language): string {
  const { request, verdict, interrupted, counts, problems, attempt, stalled } = outcome;
  const findings = outcome.findings.map((found) => findingJson(found, language));
  const json = {
    schema: "faultline-hunt/1",
    build,
    design: request.word,
    verdict,
    interrupted,
    ...resultOfHunt(outcome),
    suggestedInvariants: outcome.suggestedInvariants,
    tested: counts.tested,
    faults: counts.faults,
    undecided: verdict === "undecided" ? problems.map((problem) => problemText(problem, language)) : [],
    run: attempt && attemptJson(attempt),
    stalled: stalled && attemptJson(stalled),
    found: findings[0],
    findings,
    repeat: repeatCommand(outcome),
  };
  return JSON.stringify(json, undefined, 2);
}

function findingJson(found: NewFinding, language: Language): object {
  return {
    kind: found.finding.kind,
    text: render(found.finding.message, language),
    assertion: assertionJson(found.finding),
    case: typeof found.file === "string" ? found.file : null,
    minimal: found.minimal,
    fingerprint: found.report.fingerprint,
    data: dataResult(found.report.data, language),
    story: found.story === undefined ? null : storyJson(found.story, language),
    run: attemptJson(found.attempt),
    runs: found.runs,
  };
}

function assertionJson({ kind, host: node, time, message: { params } }: Finding): object | undefined {
  if (kind !== "assertion-broken") return undefined;
  const { assertion: id, statement: message, type, file, line, details } = params;
  return { id, message, type, file, line, function: params["function"], details, node, time };
}

function attemptJson({ plan: { scenario, seed }, run, otherFingerprint }: Attempt): object {
  return { scenario, seed, fingerprint: run.fingerprint, otherFingerprint, error: run.failure?.message };
}

const VERDICTS = {
  "nothing-found": "as-expected",
  "nothing-new": "as-expected",
  found: "unexpected",
  undecided: "undecided",
  failed: "failed",
} as const;

/** Converts a hunt to the report of a suite, which is what reporters and the page read. */
export function huntReport(outcome: HuntOutcome, startedAt: Date): SuiteReport {
  const { word, seed: firstSeed, workers } = outcome.request;
  const entries = [...outcome.findings.flatMap(entriesOfCase), ...outcome.entries];
  const seconds = Math.max(0, Date.now() - startedAt.getTime()) / 1000;
  return {
    format: "faultline-report",
    schema: REPORT_SCHEMA,
    build,
    suite: "hunt",
    shard: null,
    claims: [],
    tables: [],
    options: { scenario: null, scenarioHash: null, topology: word, seeds: null, firstSeed, time: null, bail: true },
    sources: sourcesOf([], [word]),
    ended: outcome.interrupted ? "interrupted" : "complete",
    verdict: VERDICTS[outcome.verdict],
    entries,
    ...(outcome.known.length > 0 && { known: [...outcome.known] }),
    timings: { startedAt: startedAt.toISOString(), seconds, workers, entrySeconds: entries.map(() => 0) },
  };
}

function entriesOfCase(found: NewFinding): SuiteReportEntry[] {
  if (typeof found.file !== "string") return [];
  const record = beginEntry(found.plan, found.file);
  record.add({ ...summarizeRun(found.plan, found.report), findings: [found.finding] });
  return [record.finish(true)];
}
