import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { recordRun } from "../../explain/recording/record-run.ts";
import type { CellReruns } from "../../explain/story/reruns/recorded-reruns.ts";
import type { KnownReruns } from "../../explain/experiments/rerun-results.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { planOf } from "../../report-ui/engine-room/carry-out.ts";
import { buildHazardTable, type CellRun, type HazardCell } from "../../report/hazard-table.ts";

type HarmedCell = HazardCell & { readonly run: CellRun };

/** Returns the cells of the recorded table whose stories need reruns: those that show a harm. */
export function listHarmedCells(): HarmedCell[] {
  const cells = buildHazardTable(undefined, SHIPPED["one-rack"]).rows.flatMap((row) => row.cells);
  return cells.filter((cell): cell is HarmedCell => cell.run !== undefined && cell.harm !== undefined);
}

/** Tells the story of a cell as the page does, and returns what its reruns have found. */
export async function rerunCell({ address, run, topic }: HarmedCell): Promise<CellReruns[]> {
  const drain = new NodeDrain();
  const known: KnownReruns = new Map();
  const around = { drain, build: "", now: () => 0, onProgress: () => undefined, reruns: { known } };
  await recordRun(await planOf(run, drain), "recording", around, topic);
  return [...known].map(([key, results]) => ({ cell: address, key, results }));
}
