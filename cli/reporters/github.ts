import { appendFileSync } from "node:fs";
import { claimStatement, describeObservation } from "../../report/describe-claim.ts";
import { limitText, type Limit } from "../../explain/describe-limits.ts";
import { withoutDownload } from "../../explain/replay-command.ts";
import { testedText } from "../../explain/describe-tested.ts";
import { formatMomentCode } from "../../explain/timeline/moment-code.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import type { JudgedClaim } from "../../scenarios/claims/judge-claim.ts";
import { escapeMarkdown, fenceText } from "../../messages/markdown.ts";
import { printable } from "../../messages/printable.ts";
import { OutputError } from "../../files/output-file.ts";
import { textTerminal, type Terminal } from "../../terminal/terminal.ts";
import { ExitCode, exitCodeOf } from "../shell/exit-code.ts";
import { listReasons, nameConclusion } from "./conclusion.ts";
import { describeUnfinished, repeatsFindings } from "./hunt-results.ts";
import { judgeClaimAsTest, judgeResultAsTest, TEST_MARKS } from "./test-marks.ts";
import { againstCommand } from "./against-command.ts";
import { storyLines } from "../../terminal/print-story.ts";
import type { ExplainedSeed, Reporter, ReportExtras } from "./reporter.ts";
import { listResults, type EntryResult } from "../../report/entry-result.ts";
import { groupByName, listNamed } from "../../runs/results/tally.ts";
import { counted, problemText, titleOfFinding } from "../../explain/describe-problem.ts";
import {
  agreementText,
  claimText,
  crashTexts,
  dataTexts,
  entryName,
  entryTitle,
  listUnexpected,
  markProblems,
  outOfTimeTexts,
  untestedTexts,
} from "../../report/describe-entry.ts";
import { partFailures, replayOf } from "./wording.ts";
import { describeKnown } from "../../report/describe-known.ts";
import { listLimits } from "../../report/limits.ts";
import { listOmissions } from "../../report/omissions.ts";
import { retestTexts } from "../../report/describe-retest.ts";

/** GitHub shows at most ten errors and ten warnings of each step. */
const MAX_OF_A_LEVEL = 10;
const MAX_SUMMARY_BYTES = 1_000_000;

/** A message that GitHub shows next to a job's results. */
interface Annotation {
  readonly level: "error" | "warning";
  readonly title: string;
  readonly message: string;
  readonly commands?: readonly string[];
}

/** Prints problems as GitHub workflow commands, and writes all results to the job's summary page. */
export class GitHubReporter implements Reporter {
  private readonly out: Terminal;
  private readonly summaryFile: string | undefined;
  private readonly page: string | undefined;

  /**
   * @param summaryFile the value of GITHUB_STEP_SUMMARY
   * @param page the address at which the report page will be published
   */
  constructor(out: Terminal, summaryFile: string | undefined, page?: string) {
    this.out = out;
    this.summaryFile = summaryFile;
    this.page = page;
  }

  end(whole: SuiteReport, { explained = [], exitCode = exitCodeOf(whole) }: ReportExtras = {}): void {
    const report = { ...whole, entries: whole.entries.filter((entry) => !repeatsFindings(entry, whole)) };
    const { language } = this.out;
    const limits = listLimits(whole, language);
    const all = [
      ...listOmissions(report, language)
        .filter(({ isOwed }) => isOwed)
        .map(({ text }): Annotation => ({ level: "warning", title: this.out.say("results-undecided"), message: text })),
      ...limits
        .filter(({ isMajor }) => isMajor)
        .map((limit): Annotation => ({
          level: "warning",
          title: this.out.say("github-limit"),
          message: limitText(limit, language),
        })),
      ...describeUnfinished(report, language).map((message): Annotation => ({
        level: "warning",
        title: this.out.say("hunt-unfinished"),
        message,
      })),
      ...listResults(report).flatMap((result) => annotationsOf(report, result, explained, this.out)),
      ...(report.known ?? []).map((known): Annotation => ({
        level: "warning",
        title: this.out.say("github-known"),
        message: describeKnown(known, language),
      })),
      ...report.claims.flatMap((claim) => annotationsOfClaim(report, claim, this.out)),
      ...markProblems(report, language).map((message): Annotation => ({
        level: "error",
        title: `${TEST_MARKS.missed} ${this.out.say("github-marks")}`,
        message,
      })),
      ...partFailures(report.raftCore, this.out).map((message): Annotation => ({
        level: "error",
        title: `${TEST_MARKS.missed} ${this.out.say("run-raft-core")}`,
        message,
      })),
      ...partFailures(report.engine, this.out).map((message): Annotation => ({
        level: "error",
        title: `${TEST_MARKS.missed} ${this.out.say("run-engine")}`,
        message,
      })),
    ];
    const levels = (["error", "warning"] as const).map((level) => all.filter((each) => each.level === level));
    const shown = levels.flatMap((annotations) => annotations.slice(0, MAX_OF_A_LEVEL));
    for (const { level, title, message, commands = [] } of shown) {
      // GitHub cuts an annotation after 4,096 characters, so the commands come first.
      const whole = withoutDownload([...commands, message].join("\n"));
      this.out.command(`::${level} title=${escapeProperty(title)}::${escapeData(whole)}`);
    }
    const rest = levels.flatMap((annotations) => annotations.slice(MAX_OF_A_LEVEL));
    // Notices have a limit of their own, so GitHub shows this one beside the others.
    if (rest.length > 0)
      this.out.command(`::notice::${escapeData(this.out.say("github-more", { count: rest.length }))}`);
    if (this.summaryFile === undefined || this.summaryFile === "") return;
    try {
      // Append, because other steps of the job write to the same file.
      const explanations = explained.map((seed) => explanation(report, seed, this.page, this.out));
      const head = summary(report, exitCode, { limits, rest }, textTerminal(language));
      appendFileSync(this.summaryFile, fitSummary([head, ...explanations].map(withoutDownload)));
    } catch (error) {
      throw new OutputError(this.summaryFile, error);
    }
  }
}

/** GitHub drops a step's summary above 1 MiB. So the stories that do not fit are left out, and a longer table is cut. */
export function fitSummary([head = "", ...stories]: readonly string[]): string {
  const bytes = Buffer.from(head);
  if (bytes.length > MAX_SUMMARY_BYTES)
    return bytes.toString("utf8", 0, bytes.lastIndexOf("\n", MAX_SUMMARY_BYTES) + 1);
  let size = bytes.length;
  return head + stories.filter((story) => (size += Buffer.byteLength(story)) <= MAX_SUMMARY_BYTES).join("");
}

function annotationsOf(
  report: SuiteReport,
  result: EntryResult,
  explained: readonly ExplainedSeed[],
  out: Terminal,
): Annotation[] {
  const { language, colon } = out;
  const { entry, agreement } = result;
  const { scenario, topology, problems, nondeterministic } = entry;
  const name = entry.found ? entryTitle(entry, language) : out.say("github-entry", { scenario, topology });
  const title = `${TEST_MARKS[judgeResultAsTest(result)]} ${name}`;
  const level = agreement === "undecided" ? "warning" : "error";
  return [
    ...nondeterministic.map(({ seed, fingerprints, divergence }): Annotation => ({
      level: "error",
      title: title + colon + out.say("run-nondeterministic"),
      message: [
        out.say("github-fingerprints", { seed, fingerprints: fingerprints.join(out.say("run-then")) }),
        ...(divergence === null ? [] : [divergence]),
      ].join("\n"),
    })),
    // Findings and failures have annotations of their own, one for each seed.
    ...problems
      .filter(({ kind }) => kind !== "unforeseen-finding" && kind !== "failed-runs")
      .map((problem): Annotation => ({ level, title, message: problemText(problem, language) })),
    ...untestedTexts(entry, language).map((text): Annotation => ({
      level: "warning",
      title,
      message: out.say("github-untested", { text }),
    })),
    ...listUnexpected(entry).map(({ seed, findings, message, crash }): Annotation => {
      const what =
        message ??
        groupByName(findings)
          .map((named) => titleOfFinding(named, language))
          .join("; ");
      const story = explained.find((each) => each.entry === entry && each.seed === seed)?.story;
      return {
        level: "error",
        title: title + colon + out.say("replay-seed", { seed }),
        commands: [replayOf(report, entry, seed), ...againstLines(report, entry, seed, out)],
        message: [
          ...(story === undefined
            ? [what, ...(crash === undefined ? [] : [out.render(crash)])]
            : storyLines(story, out)),
          ...retestTexts(entry, language),
        ].join("\n"),
      };
    }),
  ];
}

/** Returns the problems of a claim's verdict. A shard has none, because claims are judged after merging all shards. */
function annotationsOfClaim({ shard }: SuiteReport, claim: JudgedClaim, out: Terminal): Annotation[] {
  const { language } = out;
  const agreement = judgeClaimAsTest(claim);
  if (shard !== null || agreement === "met") return [];
  const message = [
    claimText(claim, language),
    ...claim.observations.map((observation) => describeObservation(observation, language)),
  ];
  return [
    {
      level: agreement === "missed" ? "error" : "warning",
      title: `${TEST_MARKS[agreement]} ${out.say("github-claim", { id: claim.id })}`,
      message: message.join("\n"),
    },
  ];
}

function claimRows({ claims, shard }: SuiteReport, out: Terminal): string[] {
  const { language } = out;
  if (claims.length === 0 || shard !== null) return [];
  return [
    row(["", out.say("github-head-claim"), "", out.say("github-head-verdict"), out.say("github-head-figures")]),
    "|---|---|---|---|---|",
    ...claims.map((claim) => {
      const figures = claim.observations.map((observation) => describeObservation(observation, language)).join("\n");
      const cells = [claim.id, claimStatement(claim, language), claimText(claim, language), figures];
      return row([TEST_MARKS[judgeClaimAsTest(claim)], ...cells.map(escapeMarkdown)]);
    }),
    "",
  ];
}

function limitLines(limits: readonly Limit[], { language }: Terminal): string[] {
  return limits.length === 0 ? [] : [...limits.map((limit) => `- ${escapeMarkdown(limitText(limit, language))}`), ""];
}

/** Formats the job's summary page in GitHub's Markdown. @param out a terminal without colours */
function summary(
  report: SuiteReport,
  exitCode: number,
  { limits, rest }: { readonly limits: readonly Limit[]; readonly rest: readonly Annotation[] },
  out: Terminal,
): string {
  const { language } = out;
  const heads = (["entry", "data", "expected", "seeds", "found", "tested"] as const).map((head) =>
    out.say(head === "data" ? "data-row" : `github-head-${head}`),
  );
  const name = `Faultline: ${report.suite ?? report.options.scenario ?? ""}`;
  const unfinished = describeUnfinished(report, language);
  const isOpen = exitCode === ExitCode.AS_EXPECTED && unfinished.length > 0;
  // The count of the results covers only the scenarios that have run, so it would make the hunt look complete.
  const heading = isOpen
    ? [out.say("hunt-unfinished"), name]
    : [nameConclusion(exitCode, out), name, ...listReasons(report, exitCode, out)];
  const lines = [
    `### ${escapeMarkdown(heading.join(" · "))}`,
    "",
    ...unfinished.flatMap((sentence) => [escapeMarkdown(sentence), ""]),
    ...listOmissions(report, language).flatMap(({ text }) => [escapeMarkdown(text), ""]),
    ...limitLines(
      limits.filter(({ isMajor }) => isMajor),
      out,
    ),
    row(["", ...heads]),
    "|---|---|---|---|---|---|---|",
    ...listResults(report).map((result) => {
      const { entry } = result;
      const found = listNamed(entry.counts).map(({ seeds, smallestSeed: smallest, ...named }) => {
        const title = entry.found ? entryTitle(entry, language) : titleOfFinding(named, language);
        return out.say("why-finding", { title, seeds: counted("seed", seeds, out.language), smallest });
      });
      const cells = [
        entryName(entry),
        dataTexts(entry, language).join("\n"),
        [agreementText(entry, language), ...outOfTimeTexts(report, [entry], language)].join("\n"),
        String(entry.counts.seeds),
        [found.join("; "), ...crashTexts([entry], language)].join("\n"),
        testedText(entry.counts, language).join("\n"),
      ];
      return row([TEST_MARKS[judgeResultAsTest(result)], ...cells.map(escapeMarkdown)]);
    }),
    "",
    ...limitLines(
      limits.filter(({ isMajor }) => !isMajor),
      out,
    ),
    ...claimRows(report, out),
  ];
  if (rest.length > 0) {
    lines.push(out.say("github-more-than-shown", { count: rest.length }), "");
    for (const { title, message, commands = [] } of rest)
      lines.push(`- ${escapeMarkdown(title)}: ${escapeMarkdown([message, ...commands].join("\n"))}`);
    lines.push("");
  }
  return `${lines.join("\n")}\n`;
}

/** Formats a violation with the events that led to it, and a link that opens its run in the report page. */
function explanation(report: SuiteReport, { entry, seed, text }: ExplainedSeed, page = "", out: Terminal): string {
  const replay = `${out.say("console-replay")} ${replayOf(report, entry, seed)}`;
  const shown = [text.trimEnd(), "", replay, ...againstLines(report, entry, seed, out)].join("\n");
  const fragment = fragmentOf(report, entry, seed);
  // Only an address that Markdown cannot misread becomes a link. Otherwise readers add the fragment themselves.
  const link = /^https?:\/\/[^\s<>]+$/.test(page)
    ? `[${out.say("github-open-run")}](<${page}#${fragment}>)`
    : `${out.say("github-enter-code")} \`#${fragment}\``;
  const title = `#### ${TEST_MARKS.missed} ${escapeMarkdown(entryTitle(entry, out.language))} · ${out.say("replay-seed", { seed })}`;
  return `${[title, "", link, "", fenceText(shown), ""].join("\n")}\n`;
}

/** Returns what follows "#" in the page's address of a run. A case has its own plan, which the code of its seed would not open. */
function fragmentOf({ build }: SuiteReport, entry: SuiteReportEntry, seed: number): string {
  const { scenario, topology, case: file } = entry;
  if (file !== null) return `verdicts?${new URLSearchParams({ text: file }).toString()}`;
  return formatMomentCode({ build, scenario, topology, seed, screen: "story" });
}

function againstLines(report: SuiteReport, entry: SuiteReportEntry, seed: number, out: Terminal): string[] {
  const command = againstCommand(report, entry, seed);
  return command === undefined ? [] : [`${out.say("twin-hint")} ${command}`];
}

function row(cells: readonly string[]): string {
  return `| ${cells.join(" | ")} |`.replaceAll("|  |", "| |");
}

function escapeData(text: string): string {
  return text.replaceAll("%", "%25").split("\n").map(printable).join("%0A");
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}
