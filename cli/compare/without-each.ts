/** `faultline start --without-each`: runs the rows of a design without some of its repairs. */

import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { buildHazardTable, type HazardCell } from "../../report/hazard-table.ts";
import { judgeSuite } from "../../report/judge-suite.ts";
import { findNeededRepairs, listWorse, neededLines, type NeededRepairs } from "../../report/needed-repairs.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { repairsOf } from "../../scenarios/definition/repairs.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { plannedSeeds, type SuiteRequest } from "../run/suite-request.ts";
import { printRows } from "../shell/rows.ts";
import type { Evaluator } from "./evaluator.ts";

/** @throws UsageError unless there are designs, and each has a repair to leave out */
export function requireRepairs(designs: readonly Topology[]): void {
  const bare = designs.find((design) => repairsOf(design).names.length === 0);
  if (designs.length === 0) throw new UsageError(text("error-without-each-design"));
  if (bare !== undefined) throw new UsageError(text("error-without-each-none", { design: bare.id }));
}

/**
 * Adds the needed repairs of a design to its report, and the rows that show why they are needed.
 *
 * @param request that of the report. A reduced row gets the design's own seeds, or by default only one if that shows it worse
 */
export async function addNeededRepairs(
  report: SuiteReport,
  design: Topology,
  request: SuiteRequest,
  evaluator: Evaluator,
): Promise<SuiteReport> {
  const { err, interrupted } = evaluator.context;
  const column = request.modes.find(
    ({ scenario, topology }) => topology === design.id && HAZARDS.some((each) => each.column.name === scenario.name),
  );
  const seeds = column && plannedSeeds(column, request.options);
  const parts: SuiteReport[] = [];
  const whole = cellsIn(report, design.id);
  const needed = await findNeededRepairs(design, whole, async (variants) => {
    if (interrupted.aborted) return [];
    err.write(`${err.dim(err.say("needed-running", { designs: err.list(variants) }))}\n`);
    const rows: (readonly HazardCell[])[] = [];
    for (const variant of variants) {
      // One worse cell shows that a repair is needed, whereas only all seeds can show that it is spare.
      const first = request.options.seeds === null ? await evaluator.runHazards(variant, 1) : undefined;
      const isNeeded = first !== undefined && listWorse(cellsIn(first, variant), whole).length > 0;
      const part = isNeeded ? first : await evaluator.runHazards(variant, seeds);
      parts.push(part);
      rows.push(cellsIn(part, variant));
    }
    return rows;
  });
  if (interrupted.aborted) return { ...report, ended: "interrupted" };
  const isAdded = (mode: string): boolean =>
    needed.sets.some(({ variant }) => variant === mode) && report.entries.every(({ topology }) => topology !== mode);
  const added = parts
    .flatMap(({ entries, timings }) => entries.map((entry, at) => ({ entry, seconds: timings.entrySeconds[at] ?? 0 })))
    .filter(({ entry }) => isAdded(entry.topology));
  const entries = [...report.entries, ...added.map(({ entry }) => entry)];
  return {
    ...report,
    entries,
    // A run that could not be carried out is a failure in any row.
    verdict: judgeSuite(entries, [], report.ended) === "failed" ? "failed" : report.verdict,
    neededRepairs: [...(report.neededRepairs ?? []), needed],
    timings: {
      ...report.timings,
      seconds: parts.reduce((sum, { timings }) => sum + timings.seconds, report.timings.seconds),
      entrySeconds: [...report.timings.entrySeconds, ...added.map(({ seconds }) => seconds)],
    },
  };
}

function cellsIn(report: SuiteReport, design: string): readonly HazardCell[] {
  return buildHazardTable(report, comparedBy({})).rows.find(({ topology }) => topology === design)?.cells ?? [];
}

export function printNeededRepairs(out: Terminal, needed: NeededRepairs): void {
  out.write("\n");
  printWrapped(out, out.say("needed-title", { design: needed.design }), "", out.bold);
  printRows(
    out,
    neededLines(needed, out.language).map(({ repairs, effect }) => [repairs, effect]),
  );
}
