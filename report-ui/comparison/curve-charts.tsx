import { pairs, scaleLinear, scaleLog } from "d3";
import { useEffect, useRef } from "preact/hooks";
import { DISTURBANCE_KINDS, DISTURBANCE_LENGTHS } from "../../evaluation/disturbances.ts";
import { rtoOf } from "../../evaluation/figures/definitions.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import { findLongestOutage, findMostLost } from "../../evaluation/figures/worst-runs.ts";
import { noMeasurements, type Measurements } from "../../evaluation/saved/measurements.ts";
import type { System } from "../../evaluation/system.ts";
import { formatCommand } from "../../explain/replay-command.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { followersText } from "../../report/choice/evidence.ts";
import { planOfRun } from "../../report/designs/figure-runs.ts";
import { writeValue } from "../../scenarios/definition/parameters.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { At, ChartAxis, percent } from "../charts/chart-parts.tsx";
import { Limit } from "../decision/needs-form.tsx";
import { currentSettings, withNeeds, type SystemName } from "../decision/question.ts";
import { linkTo, measuredRunAddress, planAddress } from "../shell/links.ts";
import { usePage, type Page } from "../shell/page.ts";
import { listMissingSeries, type Curve } from "./curve.ts";
import "../charts/charts.css";

const HEIGHT = 130;

/** A figure at one value, and the address of its run. */
interface Mark {
  readonly value: number;
  readonly address: string | undefined;
}

interface Plot {
  readonly name: "outage" | "lost" | "needless";
  readonly unit: "ns" | "count";
  /** The reader's need, or else the value at the top of the plot. */
  readonly limit?: number;
  readonly top: number;
  readonly markOf: (variant: Topology) => Mark | undefined;
}

interface Props {
  readonly curve: Curve;
  readonly system: System;
  readonly systemName: SystemName;
}

/** Simulates a setting at several values, and draws the outage, the lost writes and the needless failovers against it. */
export function CurveCharts({ curve, system, systemName }: Props) {
  const page = usePage();
  const section = useRef<HTMLElement>(null);
  const { measured, progress, refusal } = page.curve;
  const known = measured.value?.system === system ? measured.value : noMeasurements(system, "quick");
  const { design, setting, range } = curve;
  useEffect(() => {
    section.current?.scrollIntoView({ block: "nearest" });
    void page.curve.simulate(known, (now) => listMissingSeries(curve, now));
    return () => page.curve.cancel();
  }, [design.id, setting.name, range, system]);
  const status =
    progress.value === undefined ? page.say("curve-done") : page.say("curve-running", { ...progress.value });
  const file = systemName === "report" ? "FILE" : systemName;
  return (
    <section
      class="curve"
      ref={section}
      aria-label={page.say("curve-title", { design: design.id, name: setting.name })}
    >
      <p class="what-if-actions">
        <b>{page.say("curve-title", { design: design.id, name: setting.name })}</b>
        <label>
          {page.say("needs-rto")} <Limit name="rto" system={system} store={(changes) => page.set(changes)} />
        </label>
        <button type="button" onClick={() => page.set({ curve: undefined })}>
          {page.say("what-if-remove")}
        </button>
      </p>
      <div class="curve-plots">
        {listPlots(known, withNeeds(system, currentSettings(page.settings)).needs).map((plot) => (
          <CurvePlot key={plot.name} curve={curve} plot={plot} />
        ))}
      </div>
      <p class="what-if-actions">
        <span role="status" class={refusal.value === undefined ? "hint" : "bad"}>
          {followersText({ topology: design, system }, setting.name, page.language.value)}{" "}
          {refusal.value === undefined ? status : page.say("what-if-refused", { reason: refusal.value })}
        </span>
        <code>{formatCommand("tune", design.id, "--system", file, "--vary", `${setting.name}=${range}`)}</code>
      </p>
    </section>
  );
}

function listPlots(measured: Measurements, needs: System["needs"]): Plot[] {
  const markOfWorst = (find: typeof findMostLost, isLoss: boolean) => (variant: Topology) => {
    const worst = find(variant, measured);
    const plan = worst && planOfRun(variant, worst, measured);
    const figure = worst && ({ id: isLoss ? "lost-writes" : rtoOf(worst.experiment), value: worst.value } as const);
    return worst && { value: worst.value, address: plan && figure && measuredRunAddress(plan, figure) };
  };
  const markOfNeedless = (variant: Topology): Mark | undefined => {
    const figure = figureOf("needless-failovers", variant, measured);
    const plan = figure && planOfRun(variant, { experiment: "disturbances", seed: 1 }, measured);
    return figure && { value: figure.value, address: plan && planAddress(plan) };
  };
  const { writesBackWithin, lost, lostTime } = needs;
  return [
    {
      name: "outage",
      unit: "ns",
      limit: writesBackWithin,
      top: writesBackWithin,
      markOf: markOfWorst(findLongestOutage, false),
    },
    {
      name: "lost",
      unit: "count",
      // An RPO that is a time is no line among numbers of writes.
      ...(lostTime === 0 && { limit: lost }),
      top: Math.max(1, lost),
      markOf: markOfWorst(findMostLost, true),
    },
    {
      name: "needless",
      unit: "count",
      top: DISTURBANCE_KINDS.length * DISTURBANCE_LENGTHS.length,
      markOf: markOfNeedless,
    },
  ];
}

function textOf(page: Page, value: number, { unit }: Plot): string {
  return value === Infinity ? page.say("measured-everything") : roundValue(value, unit, page.language.value);
}

function CurvePlot({ curve: { points, setting }, plot }: { readonly curve: Curve; readonly plot: Plot }) {
  const page = usePage();
  const { name, limit, top, markOf } = plot;
  const ends = [points[0]?.value ?? 0, points.at(-1)?.value ?? 0] as const;
  const x = (ends[0] > 0 && ends[1] >= 5 * ends[0] ? scaleLog : scaleLinear)(ends, [8, 92]);
  const marks = points.flatMap(({ value, variant }) => {
    const mark = markOf(variant);
    return mark === undefined ? [] : { ...mark, at: value };
  });
  const finite = marks.map(({ value }) => value).filter(Number.isFinite);
  const y = scaleLinear([0, Math.max(top, ...finite)], [HEIGHT - 8, 26]).clamp(true);
  const title = page.say(`sweep-column-${name}`);
  return (
    <figure data-curve={name}>
      <figcaption>
        {title} {limit !== undefined && <small>{page.say("curve-need", { limit: textOf(page, limit, plot) })}</small>}
      </figcaption>
      <svg class="chart-plot" height={HEIGHT}>
        {limit !== undefined && <line class="curve-need" x2="100%" y1={y(limit)} y2={y(limit)} />}
        {pairs(marks).map(([from, to]) => (
          <line
            key={from.at}
            class="curve-line"
            x1={percent(x(from.at))}
            y1={y(from.value)}
            x2={percent(x(to.at))}
            y2={y(to.value)}
          />
        ))}
        {marks.map(({ at, value, address }) => (
          <a
            key={at}
            {...linkTo(address)}
            aria-label={`${setting.name}=${writeValue(setting, at)}: ${title} ${textOf(page, value, plot)}`}
          >
            <At x={x(at)} y={y(value)}>
              <circle class="chart-target" r="14" />
              <circle class={limit !== undefined && value > limit ? "curve-missed" : "curve-met"} r="4.5" />
              <text class="chart-value" y="-15" text-anchor="middle">
                {textOf(page, value, plot)}
              </text>
            </At>
          </a>
        ))}
      </svg>
      <ChartAxis ticks={points.map(({ value }) => ({ x: x(value), label: writeValue(setting, value) }))} />
    </figure>
  );
}
