import { symbolCircle, symbolTimes } from "d3";
import { useMemo, useRef } from "preact/hooks";
import type { StoryStep } from "../../explain/story/story.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { formatTime } from "../../messages/format.ts";
import { faultName, wordFor } from "../../messages/render.ts";
import type { PlottedOperation, RunOverview } from "../../report/hunt/shown-run.ts";
import type { FaultKind } from "../../topologies/definition/fault-model.ts";
import { Shape } from "../charts/chart-parts.tsx";
import { usePage } from "../shell/page.ts";
import { useSize } from "../shell/use-size.ts";
import { LANE_HEIGHT, layOutPlot, PIN_RADIUS, type Pin, type PlotLayout } from "./plot-layout.ts";
import "./operations-plot.css";

const OUTCOMES = ["ok", "fail", "info"] as const;
/** The faults that end a process also shade the operations. If all did, a run with many would be one grey area. */
const SHADED: ReadonlySet<string> = new Set<FaultKind>(["power-loss", "kill", "wipe"]);

interface Props {
  readonly overview: RunOverview;
  readonly steps: readonly StoryStep[];
  readonly pointedStep: number | undefined;
}

/** Plots the operations of a run by their start and latency, with the faults below and the story's steps above. */
export function OperationsPlot({ overview, steps, pointedStep }: Props) {
  const page = usePage();
  const frame = useRef<HTMLElement>(null);
  const width = useSize(frame, "clientWidth", 800);
  const layout = useMemo(() => layOutPlot(overview, steps, width), [overview, steps, width]);
  const outcomes = OUTCOMES.filter((outcome) => overview.operations.some((each) => each.outcome === outcome));
  return (
    <figure ref={frame} class="hunt-plot">
      <svg width="100%" height={layout.axis + 22} role="img" aria-label={page.say("hunt-plot-about")}>
        <Axes layout={layout} />
        <Faults layout={layout} />
        {layout.dots.map(({ x, y, operation: { name, from, to, outcome } }, place) => (
          <g key={place} class="hunt-dot" transform={`translate(${x} ${y})`}>
            <title>{`${name}: ${formatTime(to - from)}`}</title>
            <Dot outcome={outcome} />
          </g>
        ))}
        {layout.pins.map((pin, place) => (
          <StepPin key={place} pin={pin} number={place + 1} layout={layout} isPointed={place === pointedStep} />
        ))}
      </svg>
      <figcaption class="chart-legend">
        {page.say("hunt-plot-about")}
        {outcomes.map((outcome) => (
          <span key={outcome}>
            <svg viewBox="-6 -6 12 12" width="12" height="12" aria-hidden="true">
              <Dot outcome={outcome} />
            </svg>
            {page.say(`hunt-plot-${outcome}`)}
          </span>
        ))}
        {layout.laterOperations > 0 && <span>{page.say("hunt-plot-later", { count: layout.laterOperations })}</span>}
      </figcaption>
    </figure>
  );
}

function Dot({ outcome }: Pick<PlottedOperation, "outcome">) {
  return <Shape type={outcome === "fail" ? symbolTimes : symbolCircle} area={32} kind={`operation-${outcome}`} />;
}

/** Keeps all digits, because neighbouring ticks late in a run may differ only in the last one. */
function formatTick(time: number): string {
  return time < SECOND ? `${time / MILLISECOND} ms` : `${time / SECOND} s`;
}

function Axes({ layout: { left, right, axis, times, latencies } }: { readonly layout: PlotLayout }) {
  return (
    <g class="hunt-axes">
      {latencies.map(({ y, time }) => (
        <g key={time}>
          <line x1={left} x2={right} y1={y} y2={y} />
          <text x={left - 8} y={y + 4} text-anchor="end">
            {formatTime(time)}
          </text>
        </g>
      ))}
      {times.map(({ x, time }) => (
        <g key={time}>
          <line x1={x} x2={x} y1={axis} y2={axis + 5} />
          <text x={x} y={axis + 17} text-anchor="middle">
            {formatTick(time)}
          </text>
        </g>
      ))}
    </g>
  );
}

function Faults({ layout }: { readonly layout: PlotLayout }) {
  const language = usePage().language.value;
  const { top, bottom, lanes } = layout;
  const height = LANE_HEIGHT - 6;
  return lanes.map(({ name, y, spans }) => (
    <g key={name} class="hunt-lane" data-fault={name}>
      <text x={layout.left - 8} y={y + 4} text-anchor="end">
        {faultName(name, language)}
      </text>
      <rect class="hunt-track" x={layout.left} width={layout.right - layout.left} y={y - height / 2} height={height} />
      {spans.map(({ left, right }) => (
        <g key={left}>
          {SHADED.has(name) && (
            <rect class="hunt-shade" x={left - 1} width={right - left + 2} y={top} height={bottom - top} />
          )}
          <rect x={left - 1} width={right - left + 2} y={y - height / 2} height={height} rx="1" />
        </g>
      ))}
    </g>
  ));
}

interface PinProps {
  readonly pin: Pin;
  readonly number: number;
  readonly layout: PlotLayout;
  readonly isPointed: boolean;
}

/** The line of an operation's step leads to the moment of the answer, and from there back to the dot at its start. */
function StepPin({ pin: { x, labelX, wrong, dot, isNamed }, number, layout: { top, axis }, isPointed }: PinProps) {
  const language = usePage().language.value;
  const centre = PIN_RADIUS + 1;
  const end = dot === undefined ? `V${axis}` : `V${dot.y}H${dot.x}`;
  return (
    <g class="hunt-pin" data-wrong={wrong} data-pointed={isPointed}>
      <path d={`M${labelX} ${centre + PIN_RADIUS}L${x} ${top - 2}${end}`} />
      {dot && <circle class="hunt-pin-dot" cx={dot.x} cy={dot.y} r="4.5" />}
      {dot && isNamed && (
        <text class="hunt-pin-name" x={dot.x} y={dot.y + 17} text-anchor="middle">
          {wordFor("picture-op", dot.operation.name, language)}
        </text>
      )}
      <circle cx={labelX} cy={centre} r={PIN_RADIUS} />
      <text x={labelX} y={centre + 4} text-anchor="middle">
        {number}
      </text>
    </g>
  );
}
