import { claimAgreement } from "../../report/judge-suite.ts";
import type { Claim } from "../../scenarios/claims/claim.ts";
import { entriesFor } from "../../scenarios/claims/entries-for.ts";
import { ledger } from "../../scenarios/claims/ledger.ts";
import { numberOfWorkers, oneOf, wholeNumber } from "../../terminal/arguments.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { printClaims, printNeeds, printSaved, printSummary } from "../reporters/print-claims.ts";
import { ReporterSet } from "../reporters/reporter-set.ts";
import { MAX_SEEDS, requestSuite } from "../run/run-options.ts";
import { claimList } from "../../report/document/claim-list.ts";
import { savedJudgement } from "../../report/judge-claims.ts";
import { dayOf, renewClaims, writePages } from "../run/renew-claims.ts";
import { changesOf, OUTCOMES_FILE, readOutcomes, recordOutcomes, withRecorded } from "../run/review-outcomes.ts";
import { fileError } from "../../files/read-text-file.ts";
import { readSavedReport } from "../inputs/saved-report.ts";
import { seedsToRun, type SuiteRequest } from "../run/suite-request.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { REPORTER_OPTIONS, WORKERS_OPTION } from "../../terminal/syntax.ts";
import { finishReport, runSuite } from "../run/run-and-report.ts";

export const claims = defineCommand({
  name: "claims",
  forms: [
    {
      usage: "[ID...]",
      help: "help-claims",
      options: {
        all: { help: "help-claims-all" },
        method: { help: "help-claims-method" },
        markdown: { help: "help-claims-markdown" },
      },
    },
    {
      usage: "ID... --run",
      help: "help-claims-run",
      options: {
        run: {},
        seeds: { value: "N", help: "help-claims-seeds" },
        workers: WORKERS_OPTION,
        ...REPORTER_OPTIONS,
      },
    },
    { usage: "[ID...] --renew", help: "help-claims-renew", options: { renew: {} } },
    { usage: "--pages", help: "help-claims-pages", options: { pages: {} } },
    {
      usage: "--report [ID...]",
      help: "help-claims-from",
      options: {
        report: { value: "REPORT.json" },
        from: { value: "REPORT.json", hidden: true, aliasOf: ["report"] },
        record: { help: "help-claims-record" },
        because: { value: "TEXT", help: "help-claims-because" },
      },
    },
  ],
  maxWords: Infinity,
  notes: [{ help: "help-exit-codes-of-run" }],

  async run(parsed, context) {
    const { run, renew, pages, record, method, markdown, seeds, workers, report: path, because } = parsed.values;
    const chosen = parsed.words.map((id) => oneOf("claim", id, ledger));
    const asked = chosen.length === 0 ? [...ledger.values()] : [...new Set(chosen)];
    const [one, other] = ["report", "run", "renew", "pages"].filter((option) => option in parsed.values);
    if (other !== undefined)
      throw new UsageError(text("error-exclusive", { one: `--${one ?? ""}`, other: `--${other}` }));
    const json = parsed.lists.reporter.includes("json");
    if (path !== undefined) return review(path, chosen, { json, because, record: record === true }, context);
    for (const [option, value] of Object.entries({ record, because })) {
      if (value !== undefined) throw new UsageError(text("error-needs-from", { option }));
    }
    if (renew === true) {
      // Refuse --seeds and --reporter: a recorded result needs all seeds, and --renew writes its report to a fixed
      // path.
      const given = seeds === undefined ? parsed.lists.reporter.length > 0 && "reporter" : "seeds";
      if (given !== false) throw new UsageError(text("error-needs-run", { option: given }));
      return renewClaims(requestClaims(asked, null, workers), context);
    }
    if (run !== true) {
      const given = ["seeds", "workers"].find((option) => option in parsed.values);
      if (given !== undefined) throw new UsageError(text("error-needs-run", { option: given }));
      if (pages === true) writePages(readOutcomes(), context.out);
      else if (method === true) printNeeds(context.out, asked);
      else if (markdown === true) context.out.write(claimList(asked, savedJudgement, context.out.language));
      else if (json)
        context.out.write(`${JSON.stringify({ claims: asked.flatMap((claim) => savedJudgement(claim) ?? []) })}\n`);
      else if (chosen.length === 0 && parsed.values.all !== true) printSummary(context.out, asked);
      else printSaved(context.out, asked);
      return ExitCode.AS_EXPECTED;
    }
    const reporters = new ReporterSet(parsed.lists.reporter, context.out);
    const count = seeds === undefined ? null : wholeNumber("seeds", seeds, 1, MAX_SEEDS);
    const report = await runSuite(requestClaims(asked, count, workers), reporters, context);
    return finishReport(report, reporters, context);
  },
});

interface ReviewOptions {
  readonly json: boolean;
  readonly record: boolean;
  readonly because: string | undefined;
}

/** Prints the verdicts of a saved report and what changed since they were recorded. Records them if asked to. */
function review(
  path: string,
  chosen: readonly Claim[],
  { json, record, because }: ReviewOptions,
  context: CommandContext,
): number {
  const out = json ? context.err : context.out;
  const { claims: all, shard, build, timings } = readSavedReport(path);
  if (shard !== null) throw fileError("report", path, text("error-report-of-shard"));
  const ids = new Set(chosen.map(({ id }) => id));
  const found = withRecorded(
    all.filter(({ id }) => ids.size === 0 || ids.has(id)),
    ledger,
  );
  const missing = [...ids].filter((id) => found.every((claim) => claim.id !== id));
  if (missing.length > 0) {
    throw fileError("report", path, text("error-report-lacks-claims", { ids: missing.join(", ") }));
  }
  if (record && ids.size === 0) throw new UsageError(text("error-record-which"));
  if (json) context.out.write(`${JSON.stringify({ claims: found })}\n`);
  printClaims(out, { claims: found });
  const changes = changesOf(found, out.language);
  out.write(
    `\n${[out.say(changes.length === 0 ? "claims-no-difference" : "claims-differences"), ...changes].join("\n  ")}\n`,
  );
  if (record) {
    const records = recordOutcomes(found, ledger, { build, date: dayOf(timings), because });
    out.write(`${out.say("claims-recorded", { path: OUTCOMES_FILE, ids: out.list(found.map(({ id }) => id)) })}\n`);
    writePages(records, out);
    return ExitCode.AS_EXPECTED;
  }
  return found.some((claim) => claimAgreement(claim) === "missed") ? ExitCode.VIOLATION : ExitCode.AS_EXPECTED;
}

/** Builds a suite of the runs that the claims depend on. */
export function requestClaims(
  asked: readonly Claim[],
  seeds: number | null,
  workers: string | undefined,
): SuiteRequest {
  const suite = { name: "claims", summary: "", entries: entriesFor(asked, [...ledger.values()]), cases: [] };
  const options = { seeds, firstSeed: 1, time: null, bail: false, topology: null };
  const request = { ...requestSuite(suite, options, undefined), claims: asked };
  return { ...request, workers: Math.max(1, Math.min(numberOfWorkers(workers), seedsToRun(request))) };
}
