import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { estimateYearlyLoss, type LossCause } from "../../evaluation/figures/yearly-loss.ts";
import { findVerdict } from "../../evaluation/choice/judge-verdict.ts";
import { chanceText, lossCauseText, verdictText } from "../../report/choice/evidence.ts";
import { figureIn, type DesignRow } from "../../report/designs/design-rows.ts";
import { systemText } from "../../report/designs/notes.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { printRows, type Row } from "../shell/rows.ts";

/** Returns undefined unless each of the design's failures has been measured. */
function designOf(row: DesignRow): Topology | undefined {
  return figureIn(row, "minutes-a-year") && row.topology;
}

export function printYearlyLossOfAll(out: Terminal, rows: readonly DesignRow[], measurements: Measurements): void {
  out.write(`${out.bold(out.say("yearly-title"))}\n`);
  printWrapped(out, systemText(measurements.system, out.language), "", out.dim);
  const lines = rows.flatMap((row): Row[] => {
    const topology = designOf(row);
    if (topology === undefined) return [];
    const { chance, causes } = estimateYearlyLoss(topology, measurements);
    const cause = causes.slice(0, 1).map((each) => lossCauseText(each, out.language));
    return [[row.design, [chanceText(chance, out.language), ...cause].join(out.say("list-semicolon"))]];
  });
  printRows(out, lines);
  printWrapped(out, out.say("yearly-assumptions"));
}

/** Prints the chance with the failures, and the sets of failures, that cause it. */
export function printYearlyLoss(out: Terminal, row: DesignRow, measurements: Measurements): void {
  const [topology, { system }] = [designOf(row), measurements];
  out.write(`${out.bold(row.design)} · ${out.say("yearly-title")}\n`);
  if (topology === undefined) {
    printRows(out, [[out.say("why-value"), out.say("measured-untested")]]);
    return;
  }
  const { chance, causes } = estimateYearlyLoss(topology, measurements);
  const verdict = findVerdict(topology, measurements);
  printRows(out, [
    [out.say("why-value"), verdict?.is === "broken" ? out.say("yearly-unknown") : chanceText(chance, out.language)],
    [out.say("why-system"), systemText(system, out.language, [topology])],
    ...causes.map((cause): Row => [out.say("yearly-cause"), describeCause(out, cause)]),
    [out.say("why-method"), out.say("yearly-assumptions")],
    [out.say("answer-tested").toLowerCase(), verdictText({ topology, system, verdict }, out.language)],
  ]);
}

function describeCause(out: Terminal, cause: LossCause): string {
  const { rate } = cause;
  const params = { cause: lossCauseText(cause, out.language), count: roundValue(rate < 1 ? 1 / rate : rate, "count") };
  const often = out.say(rate < 1 ? "yearly-once-in" : "yearly-times", params);
  if (cause.kind !== "single") return often;
  const { showing, runs } = cause;
  return out.say(showing === 0 ? "yearly-unpromised" : "yearly-shown", { often, showing, runs });
}
