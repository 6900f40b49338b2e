import { basename } from "node:path";
import { build } from "../files/build.ts";
import { FAULT_KINDS, toleratesKind } from "../topologies/definition/fault-model.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { isResumed, listAdvice, repeatCommand } from "./advice.ts";
import { describeFailure, listFindings, resultOfHunt } from "./describe-hunt.ts";
import type { HuntOutcome, NewFinding } from "./hunt-design.ts";
import { dataResult } from "../explain/data-result.ts";
import { beginEntry, type Attempt } from "./search.ts";
import { render, type Language } from "../messages/render.ts";
import { listLimits } from "../report/limits.ts";
import { nameFinding } from "../report/describe-known.ts";
import { DataTally, type DataSummary } from "../runs/results/data-tally.ts";
import type { HuntDetails } from "../report/hunt/hunt-schema.ts";
import { listDoubts } from "../report/hunt/list-doubts.ts";
import { withoutSeedAdvice } from "../report/hunt/merge-hunts.ts";
import { REPORT_SCHEMA, type SuiteReport, type SuiteReportEntry } from "../report/suite-report.ts";
import { storyJson } from "../explain/story/story-json.ts";
import type { Sources } from "../report/changed-source.ts";
import { ownTopologies } from "../scenarios/definition/own-topologies.ts";
import { sourcesOf } from "../loading/sources.ts";
import type { Finding } from "../runs/scenario.ts";
import { identityOf } from "../runs/judge/naming/finding-identity.ts";
import { total } from "../runs/results/tested.ts";
import { summarizeRun } from "./plan-runner.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";

/** Formats a hunt for programs, as docs/json.md describes. It holds no timing, so that equal hunts give equal text. */
export function huntJson(outcome: HuntOutcome, language: Language): string {
  const { request, verdict, interrupted, counts, attempt, stalled } = outcome;
  const findings = outcome.findings.map((found) => findingJson(found, language));
  const json = {
    schema: "faultline-hunt/1",
    build,
    design: request.word,
    shard: request.shard,
    verdict,
    interrupted,
    ...resultOfHunt(outcome),
    suggestedInvariants: outcome.suggestedInvariants,
    limits: listLimits(huntReport(outcome, new Date()), language),
    tested: counts.tested,
    faults: counts.faults,
    undecided: verdict === "undecided" ? listDoubts(outcome, language) : [],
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
    name: found.finding.name ?? found.finding.kind,
    text: render(found.finding.message, language),
    ...found.need,
    stack: found.identity.stack,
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

function attemptJson({ plan: { scenario, seed }, avoided, followsUp, run, otherFingerprint }: Attempt): object {
  const { fingerprint, failure } = run;
  return { scenario, seed, avoided, followsUp, fingerprint, otherFingerprint, error: failure?.message };
}

const VERDICTS = {
  "nothing-found": "as-expected",
  "nothing-new": "as-expected",
  found: "unexpected",
  undecided: "undecided",
  failed: "failed",
} as const;

/**
 * Converts a hunt to the report of a suite, which is what reporters and the page read.
 *
 * @param sources the system at the start of the hunt, which the user may have edited since
 */
export function huntReport(
  outcome: HuntOutcome,
  startedAt: Date,
  sources = listSources(outcome.request.word),
): SuiteReport {
  const { word, seed: firstSeed, workers, shard = null } = outcome.request;
  const entries = [
    ...outcome.findings.flatMap((found) => entriesOfCase(found, outcome.runs)),
    ...outcome.entries.map(withoutSeedAdvice),
  ];
  const seconds = Math.max(0, Date.now() - startedAt.getTime()) / 1000;
  return {
    format: "faultline-report",
    schema: REPORT_SCHEMA,
    build,
    suite: "hunt",
    shard,
    claims: [],
    tables: [],
    options: { scenario: null, scenarioHash: null, topology: word, seeds: null, firstSeed, time: null, bail: true },
    sources,
    ended: outcome.interrupted ? "interrupted" : "complete",
    verdict: VERDICTS[outcome.verdict],
    entries,
    ...(outcome.known.length > 0 && { known: [...outcome.known] }),
    ...(outcome.ledger.length > 0 && { ledger: outcome.ledger }),
    hunt: detailsOf(outcome),
    timings: { startedAt: startedAt.toISOString(), seconds, workers, entrySeconds: entries.map(() => 0) },
  };
}

/** Returns the files of a design. They are not known if a test has given the design as an object. */
export function listSources(word: string): Sources {
  return ownTopologies.named(withoutChanges(word)) === undefined ? [] : sourcesOf([], [word]);
}

function detailsOf(outcome: HuntOutcome): HuntDetails {
  const { request, verdict, attempt, untried, untestedActions, problems } = outcome;
  const { faultModel } = request.design;
  const program = realProgramOf(request.design);
  return {
    ...(program && { program: program.name ?? basename(program.path) }),
    findings: listFindings(outcome),
    ...(verdict === "failed" && attempt && { failure: describeFailure(attempt) }),
    hasEndedAtFinding: outcome.hasEndedAtFinding,
    problems,
    ...(outcome.pending.length > 0 && { pending: outcome.pending }),
    ...(isResumed(request) && { resumed: { gone: outcome.gone } }),
    tolerated: FAULT_KINDS.filter((kind) => toleratesKind(faultModel, kind)),
    untried,
    untestedActions,
    ...(outcome.checklist && { checklist: outcome.checklist }),
    ...(outcome.procedures && { procedures: outcome.procedures }),
    ...(outcome.unreached && { unreached: outcome.unreached }),
    advice: listAdvice(outcome, true),
    repeat: repeatCommand(outcome),
  };
}

/** The entry of a finding counts all runs that had it, but its case is the only run to open. */
function entriesOfCase(found: NewFinding, huntRuns: number): SuiteReportEntry[] {
  if (typeof found.file !== "string") return [];
  const record = beginEntry(found.plan, found.file);
  const crash = found.finding.kind === "node-crashed" ? found.finding.message : undefined;
  record.add({ ...summarizeRun(found.plan, found.report), findings: [found.finding], crash });
  const own = record.finish(true);
  const { counts, data } = found.summary ?? own;
  const { seeds } = counts;
  // The other runs of the finding may have further names, but the entry has the name of its case.
  const { named: _, ...countsOfKinds } = counts;
  return [
    {
      ...own,
      found: { ...nameFinding(identityOf(found.finding)), ...found.need, huntRuns },
      ...(own.data && data && { data: countHarms(own.data, data, seeds) }),
      counts: {
        ...countsOfKinds,
        findings: own.counts.findings.map((finding) => ({ ...finding, seeds })),
        ...(own.counts.named && { named: own.counts.named.map((named) => ({ ...named, seeds })) }),
      },
      problems: own.problems.map((problem) =>
        problem.kind === "unforeseen-finding" ? { ...problem, seeds } : problem,
      ),
    },
  ];
}

/** Gives each harm of a case the number of the runs with its finding that had that harm too. */
function countHarms(own: DataSummary, all: DataSummary, runs: number): DataSummary {
  const tally = new DataTally();
  tally.merge({
    states: own.states.map((state) => ({ ...state, runs })),
    harms: own.harms.map((row) => {
      const alike = all.harms.filter(({ harm, allowed }) => harm === row.harm && allowed === row.allowed);
      return {
        ...row,
        runs: Math.max(
          row.runs,
          total(alike, (each) => each.runs),
        ),
      };
    }),
  });
  return tally.summary ?? own;
}
