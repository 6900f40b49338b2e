import { scaleLinear, scaleLog } from "d3";
import type { Bar, Chart } from "../../report/designs/charts.ts";
import { familyOf } from "../../report/designs/family.ts";
import { shortName } from "../../report/designs/names.ts";
import { figureAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { currentSettings } from "./question.ts";

/** The length of the longest bar, in per cent of its row. The rest is for its label. */
const LONGEST = 65;

/** Draws a figure of several designs as sorted bars. Each leads to its runs. @param chosen the recommended mode */
export function BarChart({ chart, chosen }: { readonly chart: Chart; readonly chosen: string | undefined }) {
  const page = usePage();
  const { id, title, bars } = chart;
  const lengthOf = scaleOf(chart);
  return (
    <li class="bar-chart" data-figure={id}>
      <h2>{title}</h2>
      <p class="chart-measure">{page.say(`chart-measure-${id}`)}</p>
      <ol>
        {bars.map((bar) => (
          <li key={bar.design} data-design={familyOf(bar.design)} class={bar.design === chosen ? "chosen" : ""}>
            <a href={figureAddress(id, bar.design, currentSettings(page.settings))} title={bar.design}>
              <span>{shortName(bar.design, page.language.value)}</span>
              <Shape bar={bar} length={lengthOf(bar.figure?.value ?? 0)} />
            </a>
          </li>
        ))}
      </ol>
    </li>
  );
}

function Shape({ bar: { figure, label }, length }: { readonly bar: Bar; readonly length: number }) {
  const page = usePage();
  const width = `${Math.max(length, 1.2)}%`;
  return (
    <svg height={16}>
      {figure !== undefined && (
        <rect class={figure.assumes === undefined ? "" : "assumed"} y={1} width={width} height={14} rx={2} />
      )}
      <text x={width} dx={5} y={12}>
        {label}
      </text>
      {figure?.assumes !== undefined && <desc>{page.say(`measured-assumes-${figure.assumes}`)}</desc>}
    </svg>
  );
}

function scaleOf({ id, bars }: Chart): (value: number) => number {
  const values = bars.flatMap(({ figure }) => figure?.value ?? []).filter((value) => value > 0);
  const finite = values.filter(Number.isFinite);
  const [least, greatest] = [Math.min(...finite), Math.max(...finite)];
  // Outages last from a fraction of a second to hours. "All data" is off any scale, and must dwarf the other losses.
  const scale =
    id === "writes-back"
      ? scaleLog([least / 4, greatest], [0, LONGEST])
      : scaleLinear([0, greatest], [0, finite.length < values.length ? LONGEST / 5 : LONGEST]);
  return (value) => (value === 0 ? 0 : value === Infinity ? LONGEST : scale(value));
}
