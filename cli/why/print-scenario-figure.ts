/** Explains a figure of the runs of one scenario in a report. Those runs have faults. */

import { comparisonsOf, type Cell, type ComparedMode, type ModeComparison } from "../../report/comparison/compare.ts";
import { describeFormula } from "../../report/comparison/describe-formula.ts";
import { formatCell } from "../../report/comparison/format-cell.ts";
import { zeroFailureUpperBound } from "../../report/comparison/unseen.ts";
import type { MessageId } from "../../messages/english.ts";
import { seedReplay } from "../../explain/replay-command.ts";
import { scenarioWord, type SuiteReport } from "../../report/suite-report.ts";
import { oneOf } from "../../terminal/arguments.ts";
import { listNamed } from "../../runs/results/tally.ts";
import { counted, problemText, titleOfFinding } from "../../explain/describe-problem.ts";
import { dataTexts } from "../../report/describe-entry.ts";
import { topologyFound } from "../../loading/found-again.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { topologies } from "../../topologies/families.ts";
import { printRow, nameWidth } from "../shell/rows.ts";
import type { MetricName } from "./metric-names.ts";

/** The maximum number of seeds to print. */
const MAX_SEEDS = 12;

interface Question {
  readonly design: string;
  readonly metric: MetricName;
  /** Undefined for the first scenario of the report. */
  readonly scenario: string | undefined;
  /** The path of the report. */
  readonly place: string;
}

/** @throws UsageError if the report has no runs of the scenario on the design */
export function printScenarioFigure(out: Terminal, report: SuiteReport, question: Question): void {
  const { design, metric, scenario, place } = question;
  const comparisons = new Map(comparisonsOf(report).map((comparison) => [comparison.scenario, comparison]));
  const first = [...comparisons.keys()][0];
  if (first === undefined) throw new UsageError(text("error-empty-report"));
  const chosen = oneOf("scenario", scenario ?? first, comparisons);
  const modes = new Map(chosen.modes.map((mode) => [mode.topology, mode]));
  if (topologies.has(design) && !modes.has(design))
    throw new UsageError(text("error-why-no-runs", { path: place, design }), text("error-why-start-all"));
  const compared = oneOf("topology", design, modes);
  const word = scenarioWord(report, chosen.scenario);
  // Name the report's build rather than this one, so that the replay warns if the seed may now give another run.
  const replay = (seed: number): string =>
    seedReplay(word, topologyFound(compared.topology, place), seed, report.build);
  print(out, chosen, compared, metric, { build: report.build, replay });
}

/** The report that a figure comes from. */
interface Source {
  readonly build: string;
  /** Returns the command that replays a seed. */
  readonly replay: (seed: number) => string;
}

function print(
  out: Terminal,
  { scenario }: ModeComparison,
  mode: ComparedMode,
  metric: MetricName,
  { build, replay }: Source,
): void {
  const { topology, entry } = mode;
  const title = [out.bold(topology), out.say(`column-${metric}`), scenario, out.say("console-build", { build })];
  out.write(`${title.join(" · ")}\n`);
  const cell = mode.cells.find(({ column }) => column.id === metric);
  const { lines, seed } = cell === undefined ? aboutConsistency(out, mode) : aboutCell(out, cell);
  const { firstSeed: first, counts } = entry;
  const runs = counted("run", counts.seeds, out.language);
  lines.push(["why-rests-on", out.say("why-seeds", { runs, first, last: first + counts.seeds - 1 })]);
  lines.push(["why-definition", out.say(`define-${metric}`)]);
  if (cell !== undefined) lines.push(["why-worked-out", out.render(describeFormula(cell.column.formula))]);
  const { smallestSeed } = mode;
  const violating =
    smallestSeed === undefined ? out.say("why-no-violation") : out.say("why-smallest-seed", { seed: smallestSeed });
  lines.push(["why-violations", violating]);
  const width = nameWidth(lines.map(([label]) => out.say(label)));
  for (const [label, words, paint] of lines) printRow(out, out.say(label), width, words, paint);
  if (cell !== undefined) {
    out.write("\n");
    printWrapped(out, `${out.say("hunt-figures")} ${out.say("hunt-figures-instead")}`, "", out.dim);
  }
  const shown = seed ?? smallestSeed ?? first;
  out.write(`\n${out.say("console-replay")}\n  ${out.cyan(replay(shown))}\n`);
}

/** A labelled text. Its colour is applied last, because wrap() prints escape sequences as text. */
type Line = [label: MessageId, text: string, paint?: (text: string) => string];

/** The explanation of a cell, and the seed to replay if one stands out. */
interface About {
  readonly lines: Line[];
  readonly seed: number | undefined;
}

function aboutConsistency(out: Terminal, { consistency, entry }: ComparedMode): About {
  const { promised, held } = consistency;
  const { verdicts, seeds: all } = entry.counts;
  const runs = counted("run", all, out.language);
  const open = entry.problems.map((problem) => problemText(problem, out.language));
  const kept: Line = held
    ? ["why-kept", out.say("why-kept-always", { share: zeroFailureUpperBound(all) })]
    : verdicts.violated === 0
      ? ["why-kept", `${out.say("verdict-undecided")}${out.colon}${out.list(open)}`, out.yellow]
      : ["why-kept", out.say("why-not-kept", { violated: verdicts.violated, runs }), out.red];
  const found = listNamed(entry.counts).map(({ seeds, smallestSeed: smallest, ...named }): Line => {
    const title = titleOfFinding(named, out.language);
    return ["why-found", out.say("why-finding", { title, seeds: counted("seed", seeds, out.language), smallest })];
  });
  const data = dataTexts(entry, out.language).map((text): Line => ["data-row", text]);
  return { lines: [...data, ["why-promised", out.render(promised)], kept, ...found], seed: undefined };
}

/** Explains a figure. The seed to replay is the one with the worst value. */
function aboutCell(out: Terminal, { column, value, spread, seeds }: Cell): About {
  const { id, better } = column;
  const shown = (figure: number): string => formatCell(figure, id);
  const lines: Line[] = [
    value === undefined ? ["why-value", out.say("why-no-value")] : ["why-value", shown(value), out.bold],
  ];
  if (spread !== undefined && spread.count > 1) {
    const { interval } = spread;
    const range = { least: shown(spread.least), greatest: shown(spread.greatest) };
    // The figure is computed from all runs together. Without an interval, show only the range, because the median of a
    // few seeds can be far from the figure.
    const own =
      interval === undefined
        ? out.say("why-range", range)
        : out.say("why-spread", {
            ...range,
            median: shown(spread.median),
            from: shown(interval[0]),
            to: shown(interval[1]),
          });
    lines.push(["why-each-seed", own]);
  }
  const worst = [...seeds].sort(
    (a, b) => (better === "lower" ? b.value - a.value : a.value - b.value) || a.seed - b.seed,
  );
  if (worst.length > 0) {
    const listed = worst.slice(0, MAX_SEEDS).map((each) => `${each.seed}: ${shown(each.value)}`);
    if (worst.length > MAX_SEEDS) listed.push(out.say("why-more-seeds", { count: worst.length - MAX_SEEDS }));
    lines.push(["why-worst", listed.join(", ")]);
  }
  return { lines, seed: worst[0]?.seed };
}
