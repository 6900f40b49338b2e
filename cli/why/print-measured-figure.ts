/** Explains a figure of `evaluation/`, which the table of hazards and `faultline compare` show. */

import { join } from "node:path";
import { isFailure } from "../../evaluation/experiments.ts";
import { concurrencyOf } from "../../evaluation/figures/concurrency.ts";
import { rtoOf, type FigureId } from "../../evaluation/figures/definitions.ts";
import type { Figure } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { systemOfRuns } from "../../evaluation/saved/shipped.ts";
import { FAILURE_KINDS } from "../../evaluation/system.ts";
import { fileReplay } from "../../explain/replay-command.ts";
import { writeOutput } from "../../files/output-file.ts";
import type { MessageId } from "../../messages/english.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { conditionNotes } from "../../report/designs/conditions.ts";
import { designRows, designsOf, figureIn, type DesignRow } from "../../report/designs/design-rows.ts";
import { planOfRun, runsBehind, type ExperimentRuns } from "../../report/designs/figure-runs.ts";
import { cellText, settingText } from "../../report/designs/figure-text.ts";
import { systemText } from "../../report/designs/notes.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { REPORT_FOLDER } from "../inputs/saved-report.ts";
import { nameWidth, printRow, printRows } from "../shell/rows.ts";

/** Prints a figure of every design, each with the input that causes it. */
export function printFigureOfAll(out: Terminal, id: FigureId, measurements: Measurements): void {
  const rows = designRows(measurements);
  out.write(`${out.bold(out.say(`measured-${id}`))}\n`);
  printWrapped(out, systemText(measurements.system, out.language), "", out.dim);
  printRows(
    out,
    rows.map((row) => [row.design, valueText(out, row, id)]),
  );
  for (const note of conditionNotes(designsOf(rows), measurements.system, out.language))
    printWrapped(out, note, "", out.dim);
  const figures = rows.flatMap((row) => figureIn(row, id) ?? []);
  for (const method of new Set(figures.flatMap(methodOf))) printWrapped(out, out.say(method));
  out.write(
    `\n${out.say("why-one-design")}\n  ${out.cyan(`npx faultline why ${rows[0]?.design ?? "DESIGN"} ${id}`)}\n`,
  );
}

/** Prints a figure of a design with its method and its runs, and saves the plan of the worst run for a replay. */
export function printMeasuredFigure(out: Terminal, row: DesignRow, id: FigureId, measurements: Measurements): void {
  const { design, topology } = row;
  const figure = figureIn(row, id);
  const builds = figure?.builds.map(({ build }) => out.say("console-build", { build })) ?? [];
  out.write(`${[out.bold(design), out.say(`measured-${id}`), ...builds].join(" · ")}\n`);
  const lines: (readonly [label: string, words: string])[] = [
    [out.say("why-value"), valueText(out, row, id)],
    [out.say("why-system"), systemText(measurements.system, out.language, [topology])],
  ];
  const experiments = figure && topology ? runsBehind(id, topology, measurements) : [];
  if (figure !== undefined && topology !== undefined) {
    const method = methodOf(figure).map((sentence) => out.say(sentence));
    lines.push([out.say("why-method"), method.join(out.language === "zh-CN" ? "" : " ")]);
    const count =
      id === "highest-rate" || id === "replica-rate" ? concurrencyOf(topology, measurements, id) : undefined;
    if (count !== undefined) lines.push([out.say("why-holds-for"), out.say("why-in-progress", { count })]);
    const sources = new Set(experiments.map(({ experiment }) => systemOfRuns(measurements, { design, experiment })));
    for (const system of sources) {
      if (system !== measurements.system)
        lines.push([out.say("why-measured-on"), systemText(system, out.language, [topology])]);
    }
    lines.push(...experiments.map((each) => runsLine(out, each, figure)));
  }
  const width = nameWidth(lines.map(([label]) => label));
  for (const [label, words] of lines) printRow(out, label, width, words);
  const path = figure && topology && saveWorstRun(experiments, figure, topology, measurements);
  if (path !== undefined) out.write(`\n${out.say("why-worst-run")}\n  ${out.cyan(fileReplay(path))}\n`);
}

/** Formats a figure with its interval, and with the setting or the assumption that causes it. */
function valueText(out: Terminal, row: DesignRow, id: FigureId): string {
  const [{ value, below }, figure] = [cellText(row, id, out.language), figureIn(row, id)];
  const field = figure?.setting && out.say("why-assumed-in", { field: figure.setting.path });
  const setting = figure?.assumes === undefined ? figure && settingText(figure, out.language) : field;
  const remarks = [...new Set([below, setting ?? ""])].filter((remark) => remark !== "");
  return [value, ...remarks].join(out.say("list-semicolon"));
}

function methodOf({ id, unit, assumes }: Figure): MessageId[] {
  if (id === "needless-failovers") return ["why-method-needless"];
  if (id === "lost-time" || unit === "count") return ["why-method-loss"];
  if (unit !== "ns") return [`why-method-${unit}`];
  if (id === "replica-age") return ["why-method-age"];
  if (!FAILURE_KINDS.some((kind) => rtoOf(kind) === id)) return ["why-method-latency"];
  return assumes === undefined ? ["why-method-outage"] : ["why-method-outage", "why-method-assumed-outage"];
}

function runsLine(out: Terminal, { experiment, runs }: ExperimentRuns, { unit }: Figure): [string, string] {
  const shown = (value: number | undefined): string => {
    if (value === undefined) return out.say("measured-untested");
    return value === Infinity ? out.say("measured-everything") : roundValue(value, unit, out.language);
  };
  const values = runs.map(({ value }) => shown(value));
  const seeds = { first: runs[0]?.seed ?? 0, last: runs.at(-1)?.seed ?? 0 };
  return [
    out.say(isFailure(experiment) ? `failure-${experiment}` : "why-runs"),
    out.say("why-by-seed", { values: out.list(values), ...seeds }),
  ];
}

/** @returns the path; undefined if no plan repeats the run */
function saveWorstRun(
  experiments: readonly ExperimentRuns[],
  { better }: Figure,
  topology: Topology,
  measurements: Measurements,
): string | undefined {
  const sign = better === "lower" ? 1 : -1;
  const [worst] = experiments
    .flatMap(({ experiment, runs }) => runs.map(({ seed, value = 0 }) => ({ experiment, seed, badness: sign * value })))
    .sort((a, b) => b.badness - a.badness);
  const plan = worst && planOfRun(topology, worst, measurements);
  if (worst === undefined || plan === undefined) return undefined;
  const path = join(
    REPORT_FOLDER,
    "why",
    `${topology.id.replaceAll(":", "-").slice(0, 200)}-${worst.experiment}-${worst.seed}.json`,
  );
  writeOutput(path, `${JSON.stringify(plan)}\n`);
  return path;
}
