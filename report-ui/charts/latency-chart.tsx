import { pairs, scaleLog, sort, symbolCircle, symbolSquare, symbolTriangle } from "d3";
import { Fragment } from "preact";
import { useMemo } from "preact/hooks";
import { MILLISECOND } from "../../host/time.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { formatRange } from "../../report/charts/charted-designs.ts";
import {
  DISTANCES,
  ignoresDistance,
  latencyReason,
  latencyRows,
  latencyTitle,
  roundTripOf,
  type LatencyPoint,
  type LatencyRow,
  type MeasuredSystem,
} from "../../report/charts/latency.ts";
import type { SystemName, Systems } from "../decision/question.ts";
import type { ChartMark } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { At, Chart, ChartAxis, ChartRow, MIDDLE, percent, Shape, type ChartSelection } from "./chart-parts.tsx";
import { MarkLink, MarkRuns } from "./mark-runs.tsx";

const SHAPES = [symbolCircle, symbolSquare, symbolTriangle];
/** The width of a value's label on a phone, in percent. */
const LABEL_WIDTH = 14;

export function LatencyChart({
  systems,
  source,
  modes,
  picked,
}: ChartSelection & { readonly systems: Systems; readonly source: MeasuredSystem }) {
  const page = usePage();
  const language = page.language.value;
  // Any other system differs in more than distance, so it is shown alone.
  const compared = DISTANCES.includes(source.system)
    ? [...systems.all].flatMap(([system, measurements]) => (DISTANCES.includes(system) ? { system, measurements } : []))
    : [source];
  const rows = useMemo(() => latencyRows(compared, modes), [systems, source.system, modes]);
  if (rows.length === 0) return null;
  const figures = rows.flatMap(({ points }) => points.map(({ figure }) => figure));
  const values = figures.map(({ value }) => value);
  const x = scaleLog([Math.min(MILLISECOND / 10, ...values), Math.max(100 * MILLISECOND, ...values)], [5, 93]);
  const ticks = x
    .ticks()
    .filter((time) => Number.isInteger(Math.log10(time)))
    .map((time) => ({ x: x(time), label: `${time / MILLISECOND} ms` }));
  const firstSpread = rows.find((row) => row.points.length > 1 && !ignoresDistance(row));
  const runs = figures.map(({ seeds }) => seeds.length);
  const nameSystem = (measured: MeasuredSystem): string => {
    const system = page.say(`chart-place-${measured.system}`);
    if (measured.measurements.system.machines.count === 1) return system;
    return page.say("chart-latency-apart", { system, time: roundValue(roundTripOf(measured), "ns") });
  };
  return (
    <Chart
      name="latency"
      title={latencyTitle(rows, language)}
      about={[
        page.say("chart-latency-about", { rate: source.measurements.system.load.rate }),
        latencyReason(rows, language),
      ]}
      legend={compared.map((each) => ({ mark: <DistanceShape system={each.system} />, text: nameSystem(each) }))}
      notes={[page.say("chart-latency-note", { runs: formatRange(runs, "count", language) })]}
    >
      {rows.map((row) => (
        <Fragment key={row.design}>
          <ChartRow design={row.design} picked={picked} ticks={ticks}>
            <Latencies
              row={row}
              x={x}
              current={source.system}
              namesPlaces={row === firstSpread || row.points.length < compared.length}
            />
          </ChartRow>
          {row.points.map((point) => (
            <MarkRuns key={point.system} mark={markOf(row, point, source.system)} source={point} />
          ))}
        </Fragment>
      ))}
      <ChartAxis ticks={ticks} />
    </Chart>
  );
}

function markOf({ design }: LatencyRow, { figure, system }: LatencyPoint, current: SystemName): ChartMark {
  return { id: figure.id, design, variant: system === current ? undefined : system };
}

/** Joins the marks of a design with a line. Marks that would cover each other are stacked, and share one label. */
function Latencies({
  row,
  x,
  current,
  namesPlaces,
}: {
  readonly row: LatencyRow;
  readonly x: (time: number) => number;
  readonly current: SystemName;
  readonly namesPlaces: boolean;
}) {
  const page = usePage();
  const language = page.language.value;
  const values = sort(row.points.map(({ figure }) => figure.value));
  const left = x(Math.min(...values));
  const right = x(Math.max(...values));
  // The middle one of three labels can move below the line, but the outer two need room above it.
  const isStacked = ignoresDistance(row) || (values.length > 2 && right - left < LABEL_WIDTH);
  const points = isStacked ? row.points : sort(row.points, ({ figure }) => figure.value);
  const isCrowded = pairs(values).some(([one, next]) => x(next) - x(one) < LABEL_WIDTH);
  const y = isCrowded || namesPlaces ? MIDDLE + 1 : MIDDLE + 7;
  const isLabelLeft = right > 68;
  return (
    <>
      {!isStacked && <line class="chart-link" x1={percent(left)} x2={percent(right)} y1={y} y2={y} />}
      {points.map((point, place) => {
        const text = roundValue(point.figure.value, "ns", language);
        const label = page.say(`chart-place-${point.system}`);
        const title = page.say("overview-labelled", { label, text });
        return (
          <MarkLink key={point.system} mark={markOf(row, point, current)} title={title}>
            <At x={x(point.figure.value)} y={isStacked ? MIDDLE + (place - 1) * 11 : y}>
              <DistanceShape system={point.system} />
              {!isStacked && (
                <text class="chart-value" y={isCrowded && place === 1 ? 13 : -13} text-anchor="middle">
                  {text}
                </text>
              )}
              {namesPlaces && !isCrowded && (
                <text class="chart-place" y="12" text-anchor="middle">
                  {label}
                </text>
              )}
            </At>
          </MarkLink>
        );
      })}
      {isStacked && (
        <At x={isLabelLeft ? left - 3 : right + 3}>
          <g text-anchor={isLabelLeft ? "end" : "start"}>
            <text class="chart-value" y="-7">
              {formatRange(values, "ns", language)}
            </text>
            <text y="8">{page.say("chart-latency-everywhere")}</text>
          </g>
        </At>
      )}
    </>
  );
}

function DistanceShape({ system }: { readonly system: SystemName }) {
  return <Shape type={SHAPES[DISTANCES.indexOf(system)] ?? symbolCircle} area={66} kind="run" />;
}
