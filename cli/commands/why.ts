import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellWord } from "../../explain/replay-command.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { comparedBy, withShipped } from "../../evaluation/saved/shipped.ts";
import { STANDARD_NAMES } from "../../evaluation/standard-systems.ts";
import { designRows } from "../../report/designs/design-rows.ts";
import { buildHazardTable } from "../../report/hazard-table.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { topologies } from "../../topologies/families.ts";
import { comparison } from "../../scenarios/suites/comparison-suite.ts";
import { nameOfDesign } from "../compare/own-designs.ts";
import { SHORT_NAMES } from "../../scenarios/definition/short-names.ts";
import { isOwnDesign, isOwnOrVariant } from "../../topologies/definition/family.ts";
import { didYouMean, oneOf, parseArguments } from "../../terminal/arguments.ts";
import { DESIGN_ARGUMENT } from "../../terminal/syntax.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { readSavedReport, REPORT_PATH } from "../inputs/saved-report.ts";
import { findCell, isCellAddress } from "../replay/cell-run.ts";
import { defineCommand } from "../shell/command.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { findMeasurements, MEASUREMENTS_JSON } from "../compare/saved-measurements.ts";
import { measureOn } from "../why/measure-on.ts";
import { printYearlyLoss, printYearlyLossOfAll } from "../why/print-yearly-loss.ts";
import { FIGURE_NAMES, METRIC_NAMES, SCENARIO_METRICS, YEARLY_LOSS } from "../why/metric-names.ts";
import { printCell } from "../why/print-cell.ts";
import { printFigureOfAll, printMeasuredFigure } from "../why/print-measured-figure.ts";
import { printScenarioFigure } from "../why/print-scenario-figure.ts";
import { replay } from "./replay.ts";
import { isVariant } from "../../topologies/definition/variant-name.ts";
import { findTopology } from "../../loading/find-topology.ts";

/** Explains a cell or a figure of the table of hazards, or a figure of a scenario's runs. */
export const why = defineCommand({
  name: "why",
  forms: [
    {
      usage: "DESIGN METRIC",
      help: "help-why",
      options: {
        design: DESIGN_ARGUMENT,
        system: { value: "FILE", help: "help-why-system", params: { names: STANDARD_NAMES.join(", ") } },
        scenario: { value: "SCENARIO", help: "help-why-scenario" },
      },
    },
    {
      usage: "CELL",
      help: "help-why-cell",
      options: { report: { value: "REPORT.json", help: "help-report-file", params: { path: REPORT_PATH } } },
    },
  ],
  maxWords: 2,
  notes: [{ term: "METRIC", help: "help-why-metric", params: { metrics: METRIC_NAMES.join(", ") } }],

  // oxlint-disable-next-line complexity
  async run({ values, lists, words }, context) {
    const { scenario, system, report: place = REPORT_PATH } = values;
    const { out } = context;
    const report = values.report !== undefined || existsSync(place) ? readSavedReport(place) : undefined;
    const [first, metric, extra] = [...lists.design, ...words];
    if (first === undefined) throw new UsageError(text("error-why-what"), text("error-why-examples"));
    const surplus = isCellAddress(first) ? metric : extra;
    if (surplus !== undefined) throw new UsageError(text("error-extra-word", { command: "why", word: surplus }));
    if (system !== undefined && scenario !== undefined)
      throw new UsageError(text("error-exclusive", { one: "--system", other: "--scenario" }));
    if (isCellAddress(first)) {
      if (system !== undefined) throw misplaced("--system", first);
      if (scenario !== undefined) throw misplaced("--scenario", first);
      printCell(out, findCell(first, report));
      const option = values.report === undefined ? [] : ["--report", place];
      // The exit code of a replay reports a broken promise, which is no failure of an explanation.
      await replay.run(parseArguments(replay, [first, ...option]), context);
      return ExitCode.AS_EXPECTED;
    }
    const measurements = comparedBy(report ?? {});
    const ofAll = metric === undefined ? FIGURE_NAMES.get(first) : undefined;
    if (ofAll !== undefined) {
      if (scenario !== undefined)
        throw SCENARIO_METRICS.has(first)
          ? new UsageError(text("error-why-design", { metric: first }))
          : misplaced("--scenario", first);
      const all = system === undefined ? measurements : await measureOn(system, undefined, ofAll, context);
      if (ofAll === YEARLY_LOSS) printYearlyLossOfAll(out, designRows(all), all);
      else printFigureOfAll(out, ofAll, all);
      return ExitCode.AS_EXPECTED;
    }
    // A single word that names no design is meant as a metric.
    const isDesign = /^\d+$/.test(first) || isOwnOrVariant(first) || topologies.has(first) || SHORT_NAMES.has(first);
    if (metric === undefined && !isDesign && !SCENARIO_METRICS.has(first)) throw unknownMetric(first);
    if (metric === undefined || !(FIGURE_NAMES.has(metric) || SCENARIO_METRICS.has(metric)))
      throw unknownMetric(metric);
    if (system !== undefined && !FIGURE_NAMES.has(metric)) throw misplaced("--system", metric);
    if (scenario !== undefined && !SCENARIO_METRICS.has(metric)) throw misplaced("--scenario", metric);
    const design = designNamed(first, report, measurements);
    if (isVariant(design) && !isOwnDesign(design)) findTopology(design);
    const id = FIGURE_NAMES.get(metric);
    // What `compare --measure` has saved counts if the report lacks the design.
    const sources =
      system === undefined || id === undefined
        ? [measurements, withShipped(findMeasurements(join(dirname(place), MEASUREMENTS_JSON)))]
        : [await measureOn(system, design, id, context)];
    const [found] = sources.flatMap((of) =>
      designRows(of).flatMap((each) => (each.design === design ? { each, of } : [])),
    );
    const row = found?.each;
    // A name such as "write-p50" means the figure of the table, unless the report is about other runs, or only those
    // runs have the figure.
    const isOfTable = system !== undefined || (scenario === undefined && isOfStart(report) && row !== undefined);
    const ofScenario = SCENARIO_METRICS.get(metric);
    if (ofScenario !== undefined && !(isOfTable && FIGURE_NAMES.has(metric))) {
      printScenarioFigure(out, report ?? readSavedReport(place), { design, metric: ofScenario, scenario, place });
      return ExitCode.AS_EXPECTED;
    }
    if (found === undefined || id === undefined)
      throw unmeasured(design, [...topologies.keys(), ...rowDesigns(report, measurements)]);
    if (id === YEARLY_LOSS) printYearlyLoss(out, found.each, found.of);
    else printMeasuredFigure(out, found.each, id, found.of);
    return ExitCode.AS_EXPECTED;
  },
});

function isOfStart(report: SuiteReport | undefined): boolean {
  return report === undefined || report.suite === comparison.name;
}

function rowDesigns(report: SuiteReport | undefined, measurements: Measurements): string[] {
  return buildHazardTable(report, measurements).rows.map(({ topology }) => topology);
}

/** Accepts the number of a row too, because the table shows no ids. */
function designNamed(word: string, report: SuiteReport | undefined, measurements: Measurements): string {
  if (!/^\d+$/.test(word)) return nameOfDesign(word);
  return oneOf("row", word, new Map(rowDesigns(report, measurements).map((id, at) => [String(at + 1), id])));
}

/** @throws UsageError with suggestions if no known design has the name */
function unmeasured(design: string, known: readonly string[]): UsageError {
  if (!isVariant(design)) oneOf("design", design, new Map(known.map((id) => [id, id])));
  return new UsageError(text("error-unmeasured", { design }), text("error-measure-it", { design: shellWord(design) }));
}

/** Returns the error for an option that would change nothing about a cell or a metric. */
function misplaced(option: "--system" | "--scenario", subject: string): UsageError {
  const known = option === "--system" ? FIGURE_NAMES : SCENARIO_METRICS;
  const names = METRIC_NAMES.filter((name) => known.has(name)).join(", ");
  return new UsageError(text("error-why-option", { option, subject }), text("error-why-option-for", { option, names }));
}

function unknownMetric(name: string | undefined): UsageError {
  return new UsageError(
    name === undefined ? text("error-which-metric") : text("error-unknown-name", { what: "metric", name }),
    ...(name === undefined ? [] : didYouMean(name, METRIC_NAMES)),
    text("error-valid", { names: METRIC_NAMES.join(", ") }),
  );
}
