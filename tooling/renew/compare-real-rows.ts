/** Compares the rows of real systems in the table of hazards with those of their models. */
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { say } from "../../messages/render.ts";
import { buildHazardTable, type HazardRow } from "../../report/hazard-table.ts";
import { cellWords } from "../../report/hazard-text.ts";
import type { SuiteReport } from "../../report/suite-report.ts";

interface RealSystem {
  readonly name: string;
  /** Its id in the report. */
  readonly design: string;
  /** The built-in mode that it stands for. */
  readonly model: string;
}

/**
 * Returns a table in Markdown with each system below its model, and the addresses of the cells that differ, which are bold.
 * The table leaves out the outages, because they vary with the build of a server, and so could not be checked on another machine.
 */
export function compareRealRows(
  report: SuiteReport,
  systems: readonly RealSystem[],
): { table: string; differences: string[] } {
  const { hazards, rows } = buildHazardTable(report, comparedBy(report));
  const findRow = (design: string): HazardRow => {
    const row = rows.find(({ topology }) => topology === design);
    if (row === undefined) throw new Error(`the table has no row for ${design}`);
    return row;
  };
  const pairs = systems.map(({ name, design, model }) => ({ name, real: findRow(design), model: findRow(model) }));
  const differences = pairs.flatMap(({ real, model }) =>
    real.cells.filter(({ result }, at) => result !== model.cells[at]?.result).map(({ address }) => address),
  );
  const writeRow = (name: string, row: HazardRow): string[] => [
    `${row.number}`,
    name,
    ...row.cells.map((cell) =>
      differences.includes(cell.address) ? `**${cellWords(cell, "en")}**` : cellWords(cell, "en"),
    ),
  ];
  const head = ["row", "system", ...hazards.map(({ id, letter }) => `${letter} ${say("en", `hazard-column-${id}`)}`)];
  const body = pairs.flatMap(({ name, real, model }) => [
    writeRow(`\`${model.topology}\``, model),
    writeRow(name, real),
  ]);
  return { table: alignTable(head, body), differences };
}

/** Pads the columns as the formatter does, which would otherwise change the generated text. */
function alignTable(head: readonly string[], body: readonly (readonly string[])[]): string {
  const widths = head.map((title, at) => Math.max(title.length, ...body.map((row) => row[at]?.length ?? 0)));
  return [head, widths.map((width) => "-".repeat(width)), ...body]
    .map((row) => `| ${row.map((text, at) => text.padEnd(widths[at] ?? 0)).join(" | ")} |`)
    .join("\n");
}
