import { existsSync } from "node:fs";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { shellWord, withoutDownload } from "../../explain/replay-command.ts";
import { build } from "../../files/build.ts";
import { writeOutput } from "../../files/output-file.ts";
import { changedSince } from "../../loading/sources.ts";
import { escapeMarkdown, fenceText } from "../../messages/markdown.ts";
import { say, type Language } from "../../messages/render.ts";
import { designRows } from "../../report/designs/design-rows.ts";
import { candidatesMarkdown } from "../../report/review/candidate-markdown.ts";
import {
  buildHazardTable,
  HAZARD_FIGURES,
  type CellRun,
  type HazardRow,
  type HazardTable,
} from "../../report/hazard-table.ts";
import {
  answerMarkdown,
  assumptionsMarkdown,
  picksMarkdown,
  type SystemChoice,
} from "../../report/review/choice-markdown.ts";
import { hazardsMarkdown, repairsMarkdown, replaysMarkdown } from "../../report/review/hazard-markdown.ts";
import { showRows, type ShownRows } from "../../report/shown-rows.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { comparison } from "../../scenarios/suites/comparison-suite.ts";
import type { Option } from "../../terminal/syntax.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { timeoutNote } from "../compare/print-hazards.ts";
import { replayCommand } from "../inputs/choose.ts";
import { readSavedReport } from "../inputs/saved-report.ts";
import type { ExaminedCandidate } from "./examine-candidates.ts";
import { findCommit, type ReviewedCommit } from "./find-commit.ts";

export const MARKDOWN_OPTION = { value: "FILE", writes: "review", help: "help-markdown" } as const satisfies Option;

export interface Review {
  /** Without a report, the table has only the runs that were recorded with Faultline. */
  readonly report: SuiteReport | undefined;
  readonly measurements: Measurements;
  readonly shown?: ShownRows;
  /** The designs that the user has named. Like the recommended ones, they get their rows whichever rows are shown. */
  readonly named?: readonly string[];
  /** Without it, the review has the picks of `start`. */
  readonly answer?: Omit<SystemChoice, "candidates"> & { readonly candidates: readonly ExaminedCandidate[] };
  /** Whether the user has stopped the command before all runs were made. */
  readonly isInterrupted: boolean;
  /** The tables of all figures, as Markdown. */
  readonly figures?: string;
}

/** Writes a comparison as Markdown for a design review. @throws OutputError */
export function writeReview(path: string, review: Review, out: Terminal): void {
  const { report, measurements, shown = "main", named = [], answer, figures } = review;
  const { language } = out;
  const { chosen, blocks } =
    answer === undefined
      ? picksMarkdown(report, measurements, language)
      : { chosen: [], blocks: answerMarkdown(answer, report, measurements, language) };
  const table =
    answer === undefined
      ? keepRows(buildHazardTable(report, measurements), shown, [...named, ...chosen])
      : tabulateCandidates(answer.candidates, measurements);
  const reports = answer?.candidates.flatMap(({ hazards }) => hazards ?? []) ?? (report === undefined ? [] : [report]);
  const sections = {
    choice: blocks,
    candidates: answer === undefined ? [] : candidatesMarkdown(answer.candidates, answer.choice, language),
    hazards:
      table.rows.length === 0
        ? []
        : [
            ...hazardsMarkdown(table, measurements.system.load.rate, language),
            ...timeoutNote(out, table).map(escapeMarkdown),
            ...(answer === undefined ? explainMissingRows(table, [...named, ...chosen], language) : []),
            ...(report?.neededRepairs ?? []).flatMap((needed) => repairsMarkdown(needed, language)),
          ],
    figures: figures === undefined ? [] : [figures.trimEnd()],
    assumptions: assumptionsMarkdown(measurements, answer, language),
    replays: listReplays(table.rows, reports, language),
  };
  const body = (["choice", "candidates", "hazards", "figures", "assumptions", "replays"] as const).flatMap((name) =>
    sections[name].length === 0 ? [] : [`## ${say(language, `review-heading-${name}`)}`, ...sections[name]],
  );
  // By the first line, a later command knows that it may replace the file.
  const head = [`<!-- faultline review, build ${build} -->`, `# ${say(language, "pick-title")}`];
  const warning = review.isInterrupted ? [`**${escapeMarkdown(say(language, "review-interrupted"))}**`] : [];
  writeOutput(path, withoutDownload(`${[...head, ...warning, ...body].join("\n\n")}\n`));
}

/** Returns the runs that `start` has saved for the named designs, unless their files or Faultline have changed since. */
export function findCurrentRuns(path: string, named: readonly string[]): SuiteReport | undefined {
  if (named.length === 0 || !existsSync(path)) return undefined;
  const report = readSavedReport(path);
  const isWhole = report.suite === comparison.name && report.ended === "complete" && report.shard === null;
  if (!isWhole || report.build !== build || changedSince({ name: path, report }) !== undefined) return undefined;
  return { ...report, entries: report.entries.filter(({ topology }) => named.includes(topology)) };
}

function keepRows(whole: HazardTable, shown: ShownRows, designs: readonly string[]): HazardTable {
  const usual = showRows(whole, shown).rows.map(({ topology }) => topology);
  const rows = whole.rows.filter(({ topology }) => usual.includes(topology) || designs.includes(topology));
  return showRows({ ...whole, rows }, "all");
}

/** Returns the rows of the candidates alone. A row that was run has the name of the variant with all its settings. */
function tabulateCandidates(candidates: readonly ExaminedCandidate[], measurements: Measurements): HazardTable {
  const whole = buildHazardTable(
    { entries: candidates.flatMap(({ hazards }) => hazards?.entries ?? []) },
    measurements,
  );
  const figures = designRows(measurements, HAZARD_FIGURES);
  const rows = candidates.flatMap(({ candidate: { topology }, hazards }) => {
    const row = whole.rows.find((each) => each.topology === (hazards?.entries[0]?.topology ?? topology.id));
    const cells = row?.cells.map((cell) => ({ ...cell, differs: false })) ?? [];
    const own = { topology: topology.id, version: undefined, cells };
    return row === undefined ? [] : { ...row, ...own, figures: figures.find(({ design }) => design === topology.id) };
  });
  return { ...whole, rows, recorded: rows.some(({ cells }) => cells.some(({ recorded }) => recorded)) };
}

function explainMissingRows({ rows }: HazardTable, designs: readonly string[], language: Language): string[] {
  const missing = [...new Set(designs)].filter((design) => rows.every(({ topology }) => topology !== design));
  if (missing.length === 0) return [];
  // A new report replaces the last one, so the command must also name the designs that have their rows from that.
  const all = rows.filter(({ cells }) => cells.some(({ run, recorded }) => run !== undefined && !recorded));
  const words = [...all.map(({ topology }) => topology), ...missing].map(shellWord);
  const sentence = say(language, "review-no-row", { designs: missing.join(say(language, "list-comma")) });
  return [`**${escapeMarkdown(sentence)}**`, fenceText(`npx faultline start ${words.join(" ")}`)];
}

function listReplays(rows: readonly HazardRow[], reports: readonly SuiteReport[], language: Language): string[] {
  const sources = reports.flatMap((report) => report.sources ?? []).flatMap(({ path, part }) => (part ? [] : path));
  const found = rows.some(({ topology }) => isOwnDesign(topology)) ? findCommit(sources) : undefined;
  const commandOf = ({ scenario, topology, seed }: CellRun): string => {
    const command = replayCommand(scenario, topology, seed);
    return found?.is === "complete" && isOwnDesign(topology) ? `${command} --at-build ${found.commit}` : command;
  };
  const commands = rows.flatMap((row) => replaysMarkdown(row, commandOf, language));
  if (commands.length === 0) return [];
  return [
    escapeMarkdown(say(language, "review-replays", { build })),
    ...(found === undefined ? [] : [escapeMarkdown(describeCommit(found, language))]),
    ...commands,
  ];
}

function describeCommit(found: ReviewedCommit, language: Language): string {
  return say(language, `review-commit-${found.is}`, {
    commit: found.is === "missing" ? "" : found.commit,
    files: found.is === "changed" ? found.files.join(say(language, "list-comma")) : "",
  });
}
