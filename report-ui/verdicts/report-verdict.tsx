import { useEffect, useMemo } from "preact/hooks";
import { claimText, markProblems, outOfTimeTexts } from "../../report/describe-entry.ts";
import { limitText } from "../../explain/describe-limits.ts";
import { counted } from "../../explain/describe-problem.ts";
import { ownDesignsOf } from "../../topologies/definition/family.ts";
import type { EntryResult } from "../../report/entry-result.ts";
import { claimAgreement } from "../../report/judge-suite.ts";
import { say, type Language } from "../../messages/render.ts";
import { formatCommand } from "../../explain/replay-command.ts";
import { listLimits } from "../../report/limits.ts";
import { listOmissions } from "../../report/omissions.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { sumCounts } from "../../report/sum-counts.ts";
import { total } from "../../runs/results/tested.ts";
import { Fold } from "../shell/fold.tsx";
import { isAboutRuns } from "../shell/header.tsx";
import { claimAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { Checked, Command, Sentences } from "./result-parts.tsx";

const AGREEMENTS = { "as-expected": "met", undecided: "undecided", unexpected: "missed", failed: "missed" } as const;

/** Says whether a report failed, by the verdict that also gave the exit code, and how much was tested. */
export function ReportVerdict({
  report,
  results,
}: {
  readonly report: SuiteReport;
  readonly results: readonly EntryResult[];
}) {
  const page = usePage();
  const language = page.language.value;
  const { suite, options, timings, entries, engine, raftCore } = report;
  const agreement = AGREEMENTS[report.verdict];
  const word = page.say(`results-${agreement}`);
  useEffect(() => {
    document.title = `${word} · Faultline`;
    return () => void (document.title = "Faultline");
  }, [word]);
  const counts = useMemo(() => sumCounts(entries), [entries]);
  const count = results.filter((result) => result.agreement === agreement).length;
  const [toHunt] = agreement === "met" ? ownDesignsOf(report) : [];
  const facts = [
    suite === null ? options.scenario : page.say("console-suite", { suite }),
    options.topology,
    timings.commit?.slice(0, 7),
    counted("run", counts.seeds, language),
    counts.tested &&
      page.say("results-operations", { count: total(counts.tested.operations, (each) => each.succeeded) }),
    page.say("results-faults", { count: total(counts.faults, ({ fired }) => fired) }),
    page.say("results-seconds", { seconds: timings.seconds.toFixed(1) }),
  ];
  const parts = (
    [
      ["engine", engine],
      ["raft-core", raftCore],
    ] as const
  ).flatMap(([name, part]) => {
    if (part === undefined) return [];
    const { failures: _, ...tried } = part;
    return `${page.say(`run-${name}`)} · ${page.say(`run-${name}-tried`, tried)}`;
  });
  return (
    <header class="report-verdict" data-agreement={agreement}>
      <h1>
        <b>{word}</b>{" "}
        {count > 0 && page.say("results-share", { count, all: counted("entry", entries.length, language) })}
      </h1>
      <p>{facts.filter(Boolean).join(" · ")}</p>
      <Sentences texts={describeLimits(report, language)} />
      {toHunt !== undefined && (
        <>
          <p>{page.say("results-hunt")}</p>
          <Command line={formatCommand("hunt", toHunt)} />
        </>
      )}
      <Fold
        name="checked"
        title={page.say("told-checked")}
        opensFor={agreement === "met" && isAboutRuns(report) ? "" : undefined}
      >
        {() => (
          <>
            <Checked counts={counts} />
            <Sentences texts={parts} />
          </>
        )}
      </Fold>
    </header>
  );
}

/** Says what the verdict does not cover. An entry can pass although its data came to harm, or was never tested. */
function describeLimits(report: SuiteReport, language: Language): string[] {
  const { entries, ended, shard, verdict, leftOut = [] } = report;
  const lacksSeeds = entries.some(({ problems }) => problems.some(({ kind }) => kind === "too-few-seeds"));
  const despite = (["broken", "allowed", "untested"] as const).flatMap((state) => {
    const count = entries.filter(({ data }) => data?.state === state).length;
    return count === 0 ? [] : say(language, `results-despite-${state}`, { entries: counted("entry", count, language) });
  });
  return [
    ...(verdict === "as-expected" ? despite : []),
    ...(verdict === "undecided" && lacksSeeds ? [say(language, "results-more-runs")] : []),
    ...(verdict === "failed" ? [say(language, "results-unreliable")] : []),
    ...(shard === null ? [] : [say(language, "console-shard", shard)]),
    ...(ended === "interrupted" ? [say(language, "console-interrupted")] : []),
    ...(ended === "bail" ? [say(language, "run-bailed")] : []),
    ...outOfTimeTexts(report, entries, language),
    ...listOmissions(report, language).map(({ text }) => text),
    ...listLimits(report, language).map((limit) => limitText(limit, language)),
    ...leftOut.map((name) => say(language, `run-${name}-left-out`)),
  ];
}

/** Lists the reasons for a verdict that belong to no entry: the engine, Raft's core, marks and claims. */
export function SuiteProblems({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const language = page.language.value;
  const parts = [
    ["engine", report.engine],
    ["raft-core", report.raftCore],
  ] as const;
  const agreement = AGREEMENTS[report.verdict];
  // An undecided claim is the reason for a verdict only if all shards are merged and no entry is undecided.
  const areEntriesMet = report.shard === null && report.entries.every((entry) => entry.agreement === "met");
  const claims = agreement === "missed" || (agreement === "undecided" && areEntriesMet) ? report.claims : [];
  return (
    <ul class="results suite-problems" data-agreement={agreement}>
      {parts.flatMap(([name, part]) =>
        part?.failures.map(({ problem, command }) => (
          <li key={command}>
            <b>{page.say(`run-${name}`)}</b>
            <Sentences texts={problem.map((message) => page.words(message))} />
            <Command line={command} />
          </li>
        )),
      )}
      {markProblems(report, language).map((text) => (
        <li key={text}>{text}</li>
      ))}
      {claims
        .filter((claim) => claimAgreement(claim) === agreement)
        .map((claim) => (
          <li key={claim.id}>
            <a href={claimAddress(claim.id)}>
              {claim.id} · {claimText(claim, language)}
            </a>
            <Command line={formatCommand("claims", claim.id)} />
          </li>
        ))}
    </ul>
  );
}
