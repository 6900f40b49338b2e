/** The chart of how long writes do not work after the primary's machine has lost power. */

import type { Figure } from "../../evaluation/figures/figures.ts";
import { seedsOf, type Measurements } from "../../evaluation/saved/measurements.ts";
import { say, type Language } from "../../messages/render.ts";
import { designRows, figureIn } from "../designs/design-rows.ts";
import { formatRange, selectRows, type ShownModes } from "./charted-designs.ts";

export interface OutageRow {
  readonly design: string;
  readonly figure: Figure;
  /** The writes lost in each run that could tell; Infinity if older data is gone too. */
  readonly lost: readonly number[];
}

export function outageRows(measurements: Measurements, modes: ShownModes): OutageRow[] {
  return selectRows(designRows(measurements, ["writes-back"]), modes).flatMap((row) => {
    const { design } = row;
    const figure = figureIn(row, "writes-back");
    const lost = seedsOf(measurements, { design, experiment: "machine" }).flatMap(({ values }) =>
      values["everything"] === 1 ? Infinity : (values["lost"] ?? []),
    );
    return figure === undefined ? [] : [{ design, figure, lost }];
  });
}

export function outageTitle(rows: readonly OutageRow[], language: Language): string {
  const measured = rows.filter(({ figure }) => figure.assumes === undefined).map(({ figure }) => figure.value);
  if (measured.length === 0) return say(language, "chart-outage-assumed");
  const range = formatRange(measured, "ns", language);
  return say(language, measured.length === rows.length ? "chart-outage-automatic" : "chart-outage-mixed", { range });
}

export function formatLosses({ lost }: OutageRow, language: Language): string {
  if (lost.length === 0) return say(language, "measured-untested");
  return lost.includes(Infinity) ? say(language, "measured-old-data") : formatRange(lost, "count", language);
}
