import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ownPlans } from "../../../cli/reporters/own-plans.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { holding, reportOf, single, violating } from "../../report/support/suite-reports.ts";
import { pattern, saying } from "../../support/saying.ts";

const report = reportOf([[single, [holding(1), holding(2), violating(3, { kind: "stale-read", claim: undefined })]]]);

test("the report page gets the plans of a user's own scenario, those of violations first", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-own-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "mine.mjs");
  writeFileSync(file, `export default { plan: { faults: [{ fault: "pause" }] } };`);
  const err = textTerminal();
  const own = { ...report, options: { ...report.options, scenario: file } };
  const plans = await ownPlans(own, err);
  expect(plans.map(({ scenario, seed }) => [scenario, seed])).toEqual([
    ["mine", 3],
    ["mine", 1],
    ["mine", 2],
  ]);
  expect(err.text).toBe("");
  expect(await ownPlans({ ...own, options: { ...own.options, scenario: join(folder, "gone.mjs") } }, err)).toEqual([]);
  expect(err.text).toMatch(pattern`^note: ${saying("report-no-plans", { reason: /.*gone\.mjs/ })}`);
});

test("a scenario of this build needs no plans", async () => {
  const named = { ...report, options: { ...report.options, scenario: "failover" } };
  for (const each of [report, named]) expect(await ownPlans(each, textTerminal())).toEqual([]);
});
