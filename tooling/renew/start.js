/** What `faultline start` finds: the table that a page without a report shows, and the output that the manual quotes. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { COMMAND_INPUTS, faultline, generating, loadProduct, readText, RenewError, ROOT, withPart } from "./step.js";

/** The gate's test of the page opens the report in this folder too. */
const FOLDER = "out/renew/start";
const REPORT = `${FOLDER}/report.json`;

const PAGE = "docs/report.md";

/**
 * Returns a report of this build, from an earlier try if there is one.
 *
 * @param {string} build
 * @returns {import("../../report/suite-report.ts").SuiteReport}
 */
function reportOf(build) {
  const read = () => JSON.parse(readText(REPORT));
  const earlier = existsSync(join(ROOT, REPORT)) ? read() : undefined;
  if (earlier?.build === build && earlier.verdict === "as-expected") return earlier;
  const { status, stdout } = faultline(["start", "--all", "--out", FOLDER]);
  if (status !== 0) throw new RenewError(`faultline start ended with exit code ${status}:\n${stdout}`);
  return read();
}

/**
 * Keeps no fingerprints, so that the file changes only if the table, its evidence or a chart does.
 *
 * @param {ReturnType<typeof reportOf>} report
 * @param {ReadonlySet<string>} cellMetrics
 */
function recordedHazards({ entries }, cellMetrics) {
  const lines = entries
    .filter((entry) => entry.case === null)
    .map(({ scenario, topology, counts: { seeds }, data, metrics, lastWrites, staleAfterFaults }) =>
      JSON.stringify(
        {
          scenario,
          topology,
          case: null,
          counts: { seeds },
          data,
          metrics: metrics.flatMap(({ name, p50, shown }) => (cellMetrics.has(name) ? { name, p50, shown } : [])),
          lastWrites,
          staleAfterFaults,
        },
        (key, value) => (key === "fingerprint" || key === "states" ? undefined : value),
      ),
    );
  return `[\n${lines.join(",\n")}\n]\n`;
}

/** @type {import("./step.js").Step} */
export const start = {
  inputs: {
    ...COMMAND_INPUTS,
    // The quoted overview is in English, and shows neither of the records that later steps write.
    ignored: [
      ...COMMAND_INPUTS.ignored,
      "explain/story/reruns/recorded-reruns.json",
      "report/document/recorded-variants.json",
      "messages/zh-CN",
    ],
  },

  ...generating(async () => {
    const { build, CELL_METRICS, overviewOf } = await loadProduct();
    const report = reportOf(build);
    return new Map([
      ["report/recorded-hazards.json", recordedHazards(report, CELL_METRICS)],
      [PAGE, withPart(readText(PAGE), "start", `\`\`\`\n${overviewOf(report)}\n\`\`\``)],
    ]);
  }),
};
