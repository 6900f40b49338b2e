import { useMemo } from "preact/hooks";
import { MAIN_MODES } from "../../report/charts/charted-designs.ts";
import type { MeasuredSystem } from "../../report/charts/latency.ts";
import type { HazardEntry } from "../../report/hazard-table.ts";
import type { Systems } from "../decision/question.ts";
import { findMarkedDesign } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { ChartSwitch } from "./chart-parts.tsx";
import { FatesChart } from "./fates-chart.tsx";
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
  picked,
}: {
  readonly entries: readonly HazardEntry[];
  readonly systems: Systems;
  readonly source: MeasuredSystem;
  readonly picked: readonly string[];
}) {
  const page = usePage();
  const shown = page.settings["modes"] === "all" ? "all" : "main";
  // A link may name a mode that the charts show only on request.
  const added = picked.concat(findMarkedDesign(page.settings) ?? []);
  const main = useMemo(() => [...MAIN_MODES, ...added], [added.join()]);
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
        <FatesChart entries={entries} modes={modes} picked={picked} />
        <OutageChart source={source} modes={modes} picked={picked} />
        <LatencyChart systems={systems} source={source} modes={modes} picked={picked} />
        <ThroughputChart source={source} modes={modes} picked={picked} />
        {zones && <GrowthChart measurements={zones} chosen={source} />}
      </div>
    </>
  );
}
