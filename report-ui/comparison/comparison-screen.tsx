import { useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { comparisonsOf } from "../../report/comparison/compare.ts";
import { COLUMN_IDS } from "../../report/comparison/columns.ts";
import { comparisonCsv, comparisonMarkdown } from "../../report/comparison/comparison-text.ts";
import { designOf } from "../../report/comparison/grades.ts";
import { scenarioSummary } from "../../report/messages/catalogue.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { Decision } from "../decision/decision.tsx";
import { CopyButton } from "../shell/copy-button.tsx";
import { usePage } from "../shell/page.ts";
import { ComparisonTable, type ChosenCell } from "./comparison-table.tsx";
import { DesignsTable } from "./designs-table.tsx";
import { SeedChart } from "./seed-chart.tsx";
import { readSorting } from "./sort-modes.ts";
import "./comparison.css";

/**
 * Answers which design to choose, and shows the evidence: what each design achieves, a table of all modes, and a chart of one
 * of its columns.
 */
export function ComparisonScreen({ report }: { readonly report: SuiteReport }) {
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
  const designs = new Set(comparisons[0]?.modes.map(({ topology }) => designOf(topology)));
  // With a single design there is nothing to choose.
  const decides = designs.size > 1;
  const Title = decides ? "h2" : "h1";
  return (
    <article class="comparison">
      {decides && <Decision comparisons={comparisons} />}
      {decides && <DesignsTable measurements={comparedBy(report)} />}
      <header class="compare-head">
        <div>
          <Title>{page.say("compare-title")}</Title>
          <p class="compare-note">
            {summary !== undefined &&
              page.say("compare-about", {
                scenario,
                summary: scenarioSummary(scenario, summary, page.language.value),
              })}{" "}
            {page.say("compare-caption")}
          </p>
        </div>
        {comparisons.length > 1 && (
          <label class="compare-scenario">
            {page.say("compare-scenario")}
            <select
              value={scenario}
              onChange={({ currentTarget: { value } }) =>
                page.set({ scenario: value === comparisons[0]?.scenario ? undefined : value })
              }
            >
              {comparisons.map(({ scenario: name, modes }) => (
                <option key={name} value={name}>
                  {page.say("compare-scenario-of", { scenario: name, modes: modes.length })}
                </option>
              ))}
            </select>
          </label>
        )}
      </header>
      <ComparisonTable key={scenario} comparison={comparison} chosen={chosen} />
      <p class="compare-copy">
        <CopyButton
          label={page.say("compare-copy-markdown")}
          text={() => comparisonMarkdown(comparison, page.language.value)}
        />
        <CopyButton label={page.say("compare-copy-csv")} text={() => comparisonCsv(comparison)} />
      </p>
      <SeedChart comparison={comparison} chosen={chosen} />
    </article>
  );
}
