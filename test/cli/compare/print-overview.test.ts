// @module-tag slow
import { expect, test } from "vitest";
import { printOverview } from "../../../cli/compare/print-overview.ts";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { say } from "../../../messages/render.ts";
import type { EntryRun } from "../../../report/entry-record.ts";
import type { ShownRows } from "../../../report/shown-rows.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { holding, reportOf, shared, single, violating } from "../../report/support/suite-reports.ts";
import { pattern, saying } from "../../support/saying.ts";

const RAFT = saying("headline-mode", { design: "Raft", mode: say("en", "hazard-label-raft:read-index") });
const AUTOMATIC = pattern`${saying("pick-if-automatic")} +${RAFT}`;

/** Returns the overview of a report with one run of Raft. */
function overviewAfter(run: EntryRun, shown: ShownRows = "main"): string {
  const out = textTerminal("en", false);
  const report = reportOf([[{ ...single, topology: "raft:read-index" }, [run]]]);
  printOverview(out, report, comparedBy({}), "out", shown);
  return out.text;
}

test("the picks name the default, and their prices", () => {
  const text = overviewAfter(holding(1));
  expect(text).toMatch(saying("pick-if-unsure", { design: RAFT }));
  expect(text).toMatch(pattern`${AUTOMATIC}.*${saying("pick-no-loss")}, ${saying("pick-outage-brief")}`);
  expect(text).toMatch(pattern`${saying("pick-needs-standby")}\s+${AUTOMATIC}`);
  const ratio = saying("pick-throughput-brief", { ratio: /\d+\.\d/ });
  expect(text).toMatch(pattern`${say("en", "pick-machines", { count: 12 })},\s+${ratio}`);
});

test("a design that broke a promise in the report is not the default, and has a warning instead of its promises", () => {
  const text = overviewAfter(violating(1, { kind: "lost-write" }));
  expect(text).not.toMatch(saying("pick-if-unsure"));
  expect(text).toMatch(pattern`${AUTOMATIC}\n${saying("decide-warning", { design: "raft:read-index" })}`);
});

test("the first table has no addresses, and the table of all rows has them in order", () => {
  const [main = "", all = ""] = (["main", "all"] as const).map((shown) => overviewAfter(holding(1), shown));
  const numbers = [main, all].map((text) => text.match(/^[ \d]\d /gm)?.map(Number));
  expect(numbers).toEqual([undefined, Array.from({ length: 16 }, (_, at) => at + 1)]);
  expect([main, all].map((text) => text.includes("replay D4"))).toEqual([false, true]);
  expect([main, all].map((text) => text.includes("start --all"))).toEqual([true, false]);
});

test("the advice names only designs that the table shows", () => {
  expect(overviewAfter(holding(1))).not.toMatch(saying("pick-if-backup"));
  expect(overviewAfter(holding(1), "all")).toMatch(saying("pick-if-backup"));
});

test("the command for all rows names the folder, so that it finds the report", () => {
  const out = textTerminal("en", false);
  printOverview(out, reportOf([[single, [holding(1)]]]), comparedBy({}), "elsewhere");
  expect(out.text).toContain("npx faultline start --all --out elsewhere\n");
});

test("an undecided expectation is named, with the number of seeds that it needs", () => {
  const out = textTerminal("en", false, 200);
  const report = reportOf([[{ ...shared, planned: 1 }, [holding(1)]]]);
  printOverview(out, report, comparedBy({}), "out");
  const problem = saying("problem-too-few-seeds", { seeds: 1, needed: 30 });
  expect(out.text).toMatch(
    saying("start-undecided-entry", { entry: /compaction-race.*shared-disk:as-written/, problem }),
  );
  expect(out.text).toMatch(saying("start-more-seeds", { seeds: 30 }));
  expect(overviewAfter(holding(1))).not.toMatch(saying("start-more-seeds"));
  printOverview(out, { ...report, options: { ...report.options, seeds: 1 } }, comparedBy({}), "out");
  expect(out.text).toMatch(saying("start-usual-seeds", { seeds: 30 }));
});
