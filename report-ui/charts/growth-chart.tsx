import { pairs, scaleLinear, symbolCircle, symbolSquare, symbolTriangle } from "d3";
import { useMemo } from "preact/hooks";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { STANDARD_SYSTEMS } from "../../evaluation/standard-systems.ts";
import { fullName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { formatCount } from "../../messages/format.ts";
import { formatRange, MAIN_MODES } from "../../report/charts/charted-designs.ts";
import type { MeasuredSystem } from "../../report/charts/latency.ts";
import { findShardingLoad, growthLines, growthTitle, type GrowthLine } from "../../report/charts/growth.ts";
import { familyOf } from "../../topologies/families.ts";
import type { ChartMark } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { At, Chart, ChartAxis, percent, ROW_HEIGHT, Shape } from "./chart-parts.tsx";
import { MarkLink, MarkRuns } from "./mark-runs.tsx";

/** As high as the rows of the chart beside it, with their borders. */
const HEIGHT = MAIN_MODES.length * (ROW_HEIGHT + 1);

const ABOVE = { x: 6, y: -19, "text-anchor": "end" } as const;

/** The labels of the lines stand on different sides, because the lines begin close to each other. */
const STYLES = {
  sharded: { shape: symbolCircle, label: ABOVE },
  raft: { shape: symbolSquare, label: { x: 0, y: 15, "text-anchor": "middle" } },
  own: { shape: symbolTriangle, label: { x: 12, y: 0, "text-anchor": "start" } },
} as const;

function kindOf(design: string): keyof typeof STYLES {
  const family = familyOf(design);
  return family === "sharded" || family === "raft" ? family : "own";
}

/** @param measurements those in three zones */
export function GrowthChart({
  measurements,
  chosen,
}: {
  readonly measurements: Measurements;
  /** The reader's system. The advice is about it, so that it agrees with the form of needs. */
  readonly chosen: MeasuredSystem;
}) {
  const page = usePage();
  const language = page.language.value;
  const lines = useMemo(() => growthLines(measurements), [measurements]);
  const load = useMemo(() => findShardingLoad(chosen.measurements), [chosen.measurements]);
  const system = page.say(`needs-system-${chosen.system}`);
  const advice =
    load === undefined ? load : page.say("chart-growth-advice", { system, rate: roundValue(load, "per-second") });
  const points = lines.flatMap((line) => line.points);
  const counts = [...new Set(points.map(({ machines }) => machines))];
  const rates = points.flatMap(({ figure }) => figure.seeds.map(({ value }) => value));
  const x = scaleLinear([0, Math.max(...counts)], [8, 96]);
  const y = scaleLinear([0, Math.max(...rates)], [HEIGHT, 44]);
  const runs = points.map(({ figure }) => figure.seeds.length);
  return (
    <Chart
      name="growth"
      title={growthTitle(lines, language)}
      about={[page.say("chart-growth-about"), advice]}
      legend={lines.map(({ design }) => ({ mark: <LineShape design={design} />, text: fullName(design, language) }))}
      notes={[page.say("chart-growth-note", { runs: formatRange(runs, "count", language) })]}
    >
      <svg class="chart-plot" height={HEIGHT}>
        {y.ticks(4).map((rate) => (
          <g key={rate} transform={`translate(0 ${y(rate)})`} aria-hidden="true">
            <line class="chart-grid" x2="100%" />
            <text y="-9">{formatCount(rate)}</text>
          </g>
        ))}
        {lines.map((line) => (
          <Line key={line.design} line={line} x={x} y={y} />
        ))}
      </svg>
      <ChartAxis
        ticks={counts.map((count) => ({ x: x(count), label: String(count) }))}
        title={page.say("chart-growth-machines")}
      />
      {lines.flatMap((line) =>
        line.points.map((point) => (
          <MarkRuns
            key={`${line.design} ${point.machines}`}
            mark={markOf(line, point.machines)}
            source={sourceOf(point.measurements)}
          />
        )),
      )}
    </Chart>
  );
}

/** The larger clusters are no standard systems, so a reader needs their system files to repeat the runs. */
function sourceOf(measurements: Measurements): MeasuredSystem {
  const isStandard = measurements.system.machines.count === STANDARD_SYSTEMS["three-zones"].machines.count;
  return { system: isStandard ? "three-zones" : "report", measurements };
}

function markOf({ design }: GrowthLine, machines: number): ChartMark {
  return { id: "highest-rate", design, variant: String(machines) };
}

function Line({
  line,
  x,
  y,
}: {
  readonly line: GrowthLine;
  readonly x: (machines: number) => number;
  readonly y: (rate: number) => number;
}) {
  const page = usePage();
  const { design, points } = line;
  const kind = kindOf(design);
  const name = { sharded: page.say("design-name-sharded"), raft: page.say("chart-growth-group"), own: design }[kind];
  return (
    <g>
      {pairs(points).map(([from, to]) => (
        <line
          key={from.machines}
          class={`growth-${kind}`}
          x1={percent(x(from.machines))}
          y1={y(from.figure.value)}
          x2={percent(x(to.machines))}
          y2={y(to.figure.value)}
        />
      ))}
      {points.map(({ machines, figure }, place) => {
        const rate = roundValue(figure.value, "per-second");
        const isLast = place === points.length - 1;
        // A line may end too near the axis for a label below it.
        const label = isLast && place > 0 ? ABOVE : STYLES[kind].label;
        return (
          <MarkLink
            key={machines}
            mark={markOf(line, machines)}
            title={page.say("chart-growth-point", { name, machines, rate })}
          >
            <At x={x(machines)} y={y(figure.value)}>
              {figure.seeds.map(({ seed, value }) => (
                <path key={seed} class="chart-run" d={`M-8 ${y(value) - y(figure.value)}h16`} />
              ))}
              <LineShape design={design} />
              <text {...label}>
                {isLast && name} <tspan class="chart-value">{rate}</tspan>
              </text>
            </At>
          </MarkLink>
        );
      })}
    </g>
  );
}

function LineShape({ design }: { readonly design: string }) {
  const kind = kindOf(design);
  return <Shape type={STYLES[kind].shape} area={72} kind={kind === "sharded" ? "run" : "other"} />;
}
