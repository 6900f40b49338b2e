import { useMemo } from "preact/hooks";
import { MAIN_MODES } from "../../report/charts/charted-designs.ts";
import { fateRows } from "../../report/charts/fates.ts";
import type { MeasuredSystem } from "../../report/charts/latency.ts";
import type { HazardEntry } from "../../report/hazard-table.ts";
import type { Systems } from "../decision/question.ts";
import { usePage } from "../shell/page.ts";
import { ChartSwitch, ROW_HEIGHT } from "./chart-parts.tsx";
import { FatesChart, WriteMarks } from "./fates-chart.tsx";
import { GrowthChart } from "./growth-chart.tsx";
import { LatencyChart } from "./latency-chart.tsx";
import { OutageChart } from "./outage-chart.tsx";
import { ThroughputChart } from "./throughput-chart.tsx";
import "./charts.css";

/** Shows the five charts, with the choices that they share. A chart without data is left out. */
export function Charts({
  entries,
  systems,
  source,
  chosen,
}: {
  readonly entries: readonly HazardEntry[];
  readonly systems: Systems;
  readonly source: MeasuredSystem;
  readonly chosen: string | undefined;
}) {
  const page = usePage();
  const shown = page.settings["modes"] === "all" ? "all" : "main";
  const main = useMemo(() => MAIN_MODES.concat(chosen ?? []), [chosen]);
  const modes = shown === "all" ? shown : main;
  const options = (["main", "all"] as const).map((value) => ({ value, text: page.say(`chart-modes-${value}`) }));
  const zones = systems.all.get("three-zones");
  return (
    <>
      <header class="charts-head">
        <div>
          <h1>{page.say("chart-title")}</h1>
          <p class="hint screen-only">{page.say("chart-about")}</p>
        </div>
        <select
          name="system"
          aria-label={page.say("needs-system")}
          value={source.system}
          onChange={({ currentTarget }) => page.set({ system: currentTarget.value, mark: undefined })}
        >
          {[...systems.all.keys()].map((system) => (
            <option key={system} value={system}>
              {page.say(`needs-system-${system}`)}
            </option>
          ))}
        </select>
        <ChartSwitch setting="modes" label={page.say("chart-modes")} options={options} current={shown} />
      </header>
      <div class="charts">
        <FatesChart entries={entries} modes={modes} chosen={chosen} />
        <OutageChart source={source} modes={modes} chosen={chosen} />
        <LatencyChart systems={systems} source={source} modes={modes} chosen={chosen} />
        <ThroughputChart source={source} modes={modes} chosen={chosen} />
        {zones && <GrowthChart measurements={zones} />}
      </div>
    </>
  );
}

/** Leads from the first screen to the charts, with two rows of the first chart as a preview. */
export function ChartsLink({ entries }: { readonly entries: readonly HazardEntry[] }) {
  const page = usePage();
  const rows = fateRows(entries, "crash", ["wal-stream:async", "raft:read-index"]).slice(-2);
  return (
    <a class="charts-link" href="#figures">
      <span aria-hidden="true">
        {rows.map((row) => (
          <svg key={row.design} class="chart-plot" viewBox={`0 0 400 ${ROW_HEIGHT}`}>
            <WriteMarks row={row} />
          </svg>
        ))}
      </span>
      {page.say("chart-invitation")} →
    </a>
  );
}
