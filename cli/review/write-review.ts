import { existsSync } from "node:fs";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { shellWord, withoutDownload } from "../../explain/replay-command.ts";
import { build } from "../../files/build.ts";
import { writeOutput } from "../../files/output-file.ts";
import { changedSince } from "../../loading/sources.ts";
import { escapeMarkdown, fenceText } from "../../messages/markdown.ts";
import { say, type Language } from "../../messages/render.ts";
import { buildHazardTable, type CellRun, type HazardRow, type HazardTable } from "../../report/hazard-table.ts";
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
  readonly answer?: SystemChoice;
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
      : answerMarkdown(answer, report, measurements, language);
  const table = keepRows(buildHazardTable(report, measurements), shown, [...named, ...chosen]);
  const sections = {
    choice: blocks,
    hazards: [
      ...hazardsMarkdown(table, measurements.system.load.rate, language),
      ...timeoutNote(out, table).map(escapeMarkdown),
      ...explainMissingRows(table, [...named, ...chosen], language),
      ...(report?.neededRepairs ?? []).flatMap((needed) => repairsMarkdown(needed, language)),
    ],
    figures: figures === undefined ? [] : [figures.trimEnd()],
    assumptions: assumptionsMarkdown(measurements, answer?.defaults, language),
    replays: listReplays(table.rows, report, language),
  };
  const body = (["choice", "hazards", "figures", "assumptions", "replays"] as const).flatMap((name) =>
    sections[name].length === 0 ? [] : [`## ${say(language, `review-heading-${name}`)}`, ...sections[name]],
  );
  // By the first line, a later command knows that it may replace the file.
  const head = [`<!-- faultline review, build ${build} -->`, `# ${say(language, "pick-title")}`];
  writeOutput(path, withoutDownload(`${[...head, ...body].join("\n\n")}\n`));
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

function explainMissingRows({ rows }: HazardTable, designs: readonly string[], language: Language): string[] {
  const missing = [...new Set(designs)].filter((design) => rows.every(({ topology }) => topology !== design));
  if (missing.length === 0) return [];
  // A new report replaces the last one, so the command must also name the designs that have their rows from that.
  const all = rows.filter(({ cells }) => cells.some(({ run, recorded }) => run !== undefined && !recorded));
  const words = [...all.map(({ topology }) => topology), ...missing].map(shellWord);
  const sentence = say(language, "review-no-row", { designs: missing.join(say(language, "list-comma")) });
  return [`**${escapeMarkdown(sentence)}**`, fenceText(`npx faultline start ${words.join(" ")}`)];
}

function listReplays(rows: readonly HazardRow[], report: SuiteReport | undefined, language: Language): string[] {
  const sources = report?.sources?.flatMap(({ path, part }) => (part === undefined ? path : [])) ?? [];
  const found = rows.some(({ topology }) => isOwnDesign(topology)) ? findCommit(sources) : undefined;
  const commandOf = ({ scenario, topology, seed }: CellRun): string => {
    const command = replayCommand(scenario, topology, seed);
    return found?.is === "complete" && isOwnDesign(topology) ? `${command} --at-build ${found.commit}` : command;
  };
  return [
    escapeMarkdown(say(language, "review-replays", { build })),
    ...(found === undefined ? [] : [escapeMarkdown(describeCommit(found, language))]),
    ...rows.flatMap((row) => replaysMarkdown(row, commandOf, language)),
  ];
}

function describeCommit(found: ReviewedCommit, language: Language): string {
  return say(language, `review-commit-${found.is}`, {
    commit: found.is === "missing" ? "" : found.commit,
    files: found.is === "changed" ? found.files.join(say(language, "list-comma")) : "",
  });
}
