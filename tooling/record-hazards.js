// Saves the outcomes of a report of `faultline start`, which the table of hazards shows where a report has no runs of its own.
//
//     npm start && node tooling/record-hazards.js [out/report.json]
import { readFileSync, writeFileSync } from "node:fs";

/** @type {import("../report/suite-report.ts").SuiteReport} */
const report = JSON.parse(readFileSync(process.argv[2] ?? "out/report.json", "utf8"));
if (report.suite !== "comparison" || report.verdict !== "as-expected") {
  process.stderr.write(
    "record-hazards: this needs a report of `faultline start` in which everything went as expected\n",
  );
  process.exit(1);
}
const lines = report.entries.map(({ scenario, topology, case: file, counts: { seeds }, data }) =>
  JSON.stringify({
    scenario,
    topology,
    case: file,
    counts: { seeds },
    data: data && { state: data.state, harm: data.harm, runs: data.runs, smallestSeed: data.smallestSeed },
  }),
);
writeFileSync(new URL("../report/recorded-hazards.json", import.meta.url), `[\n${lines.join(",\n")}\n]\n`);
