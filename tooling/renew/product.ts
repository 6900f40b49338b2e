/** The parts of the product that `npm run renew` uses. They are TypeScript, so they are bundled first. */
import { printOverview } from "../../cli/compare/print-overview.ts";
import { REPORT_FOLDER } from "../../cli/inputs/saved-report.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import metricsEnglish from "../../messages/en/metrics.json" with { type: "json" };
import type { SuiteReport } from "../../report/suite-report.ts";
import { metricNames, ratios } from "../../runs/metrics/catalogue.ts";

export { build } from "../../files/build.ts";
export { readMeasurements } from "../../cli/compare/saved-measurements.ts";
export { packedText, unpack } from "../../evaluation/saved/packed.ts";
export { MAIN_DESIGNS, STANDARD_NAMES } from "../../evaluation/standard-systems.ts";
export { FAILURE_KINDS } from "../../evaluation/system.ts";
export { NodeDrain } from "../../host/nodejs/drain.ts";
export { recordFilms } from "../../report-ui/film/record-films.ts";
export { GENERATED_PAGES } from "../../report/document/pages.ts";
export { listHarmedCells, rerunCell } from "./cell-reruns.ts";
export { compareRealRows } from "./compare-real-rows.ts";
export { digestClaims, digestExperiments, type ClaimDigests } from "./claim-digests.ts";
export { listFirstPlans } from "./first-plans.ts";
export { CELL_METRICS } from "../../report/hazard-table.ts";
export { RANGE_VARIANTS, recordVariants } from "./record-variants.ts";
export { digestCatalogue, digestMeasurements, digestRuns } from "./sample-runs.ts";
export { renewSeeds } from "./seeds.ts";
export { tabulateSettings } from "./setting-table.ts";
export { collectUnsupported } from "./unsupported-tables.ts";

/** Returns what `faultline start` prints about a report on Linux. */
export function overviewOf(report: SuiteReport): string {
  const out = textTerminal("en");
  printOverview(out, report, comparedBy(report), REPORT_FOLDER);
  return out.text
    .replace(/(?<=  )(open|explorer|xdg-open)\b.*report\.html.*/, "xdg-open out/report.html")
    .replace(/^\n+|\n+$/g, "");
}

/** These metrics serve the claims about built-in designs, so the page for users leaves them out. */
const CLAIM_METRIC_PREFIXES = [
  "file-changes",
  "reader-file-changes",
  "reads-before-flush",
  "opens-",
  "printed-order-",
  "design-",
  "full-syncs",
  "rewinds",
  "incomplete-manifests",
  "changes-noticed",
  "upgrade-time",
  "overlaps",
  "shard-changes",
];

function isForClaims(name: string): boolean {
  return CLAIM_METRIC_PREFIXES.some((prefix) => name.startsWith(prefix));
}

/** Returns a list in Markdown of metrics with their titles, and of ratios with their formulas. */
export function listMetrics({ forClaims }: { readonly forClaims: boolean }): string {
  const titles: Readonly<Record<string, string>> = metricsEnglish;
  const names = metricNames.filter((name) => isForClaims(name) === forClaims);
  const lines = names.map((name) => {
    const ratio = ratios.get(name);
    const meaning = ratio === undefined ? titles[`metric-${name}`] : `\`${ratio.of}\` divided by \`${ratio.to}\``;
    return `- \`${name.replace(/\/$/, "/LABEL")}\`: ${meaning?.replace("{label}", "LABEL")}`;
  });
  return lines.join("\n");
}
