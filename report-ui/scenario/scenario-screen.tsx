import { useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { COLUMN_IDS } from "../../report/comparison/columns.ts";
import { comparisonsOf } from "../../report/comparison/compare.ts";
import { scenarioSummary } from "../../report/messages/catalogue.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { usePage } from "../shell/page.ts";
import { ScenarioTable, type ChosenCell } from "./scenario-table.tsx";
import { SeedChart } from "./seed-chart.tsx";
import { readSorting } from "./sort-modes.ts";
import "./scenario.css";

/** Shows what happened in the runs of one scenario, to find those worth opening. Its figures do not compare designs. */
export function ScenarioScreen({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const comparisons = useMemo(() => comparisonsOf(report), [report]);
  const asked = page.settings["scenario"];
  const comparison = comparisons.find(({ scenario }) => scenario === asked) ?? comparisons[0];
  const { by } = readSorting(page.settings["sort"]);
  const column = COLUMN_IDS.find((id) => id === by) ?? "write-p50";
  const chosen = useSignal<ChosenCell>({ column, topology: undefined });
  if (comparison === undefined) return <p class="faint">{page.say("compare-nothing")}</p>;
  const { scenario } = comparison;
  const summary = scenarios.get(scenario)?.summary;
  return (
    <article class="scenario">
      <header class="compare-head">
        <div>
          <h1>{page.say("scenario-title", { scenario })}</h1>
          {summary !== undefined && <p class="lead">{scenarioSummary(scenario, summary, page.language.value)}</p>}
        </div>
        {comparisons.length > 1 && (
          <label class="compare-scenario">
            {page.say("compare-scenario")}
            <select value={scenario} onChange={({ currentTarget: { value } }) => page.set({ scenario: value })}>
              {comparisons.map(({ scenario: name, modes }) => (
                <option key={name} value={name}>
                  {page.say("compare-scenario-of", { scenario: name, modes: modes.length })}
                </option>
              ))}
            </select>
          </label>
        )}
      </header>
      <p class="scenario-caution">
        {page.say("hunt-figures")} <a href={page.linkTo("comparison")}>{page.say("scenario-to-comparison")}</a>
      </p>
      <p class="compare-note">{page.say("compare-caption")}</p>
      <ScenarioTable key={scenario} comparison={comparison} chosen={chosen} />
      <SeedChart comparison={comparison} chosen={chosen} />
    </article>
  );
}
