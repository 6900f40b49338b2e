import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { GitHubReporter } from "../../../cli/reporters/github.ts";
import { JUnitReporter } from "../../../cli/reporters/junit.ts";
import { ListReporter } from "../../../cli/reporters/list.ts";
import { displayWidth, textTerminal } from "../../../terminal/terminal.ts";
import { english } from "../../../messages/english.ts";
import { render, say, type Language } from "../../../messages/render.ts";
import { readSuiteReport, type SuiteReport } from "../../../report/suite-report.ts";
import { condition, type Claim, type ClaimVerdict } from "../../../scenarios/claims/claim.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import type { Measure } from "../../../runs/metrics/measure.ts";
import { metricsOf } from "../../runs/support/runs-of-mode.ts";
import { holding, reportOf, shared, single, violating } from "../../report/support/suite-reports.ts";
import { pattern, saying } from "../../support/saying.ts";

const vanished = { kind: "table-vanished", claim: "SD-2" } as const;
const metrics = metricsOf({
  "write-latency": [2_000_000, 3_000_000],
  "most-stored-bytes": [1_500_000],
  "writes-ok": [2],
});
const MEASURES: readonly Measure[] = [
  { of: "metric", metric: "reads-refused/table-missing", take: "total" },
  { of: "metric", metric: "write-latency", take: "p99" },
  { of: "metric", metric: "most-stored-bytes", take: "greatest" },
  { of: "metric", metric: "failover-time", take: "p50" },
  { of: "finding", finding: "table-vanished" },
  { of: "ratio", ratio: "write-availability-in-faults" },
  { of: "metric", metric: "lost-writes", take: "shown" },
];

function claimOf(changes: Partial<Claim> = {}, seeds = 4): Claim {
  const [observation] = ledger.get("SD-2")?.observations ?? [];
  if (observation === undefined) throw new Error("SD-2 is gone");
  // These runs are made up: the outcomes recorded for the real ones do not apply.
  const made = { ...observation, expected: undefined };
  const other = { ...made, condition: condition("mounts-stale-for-seconds"), topology: "single" };
  return { id: "SD-2", words: "文件可能被主节点删除了", observations: [{ ...made, seeds }, other], ...changes };
}

/** A report in which six of twelve seeds show the finding on the shared disk, and none on a single node. */
function reported(claim: Claim, shard?: { readonly index: number; readonly of: number }): SuiteReport {
  const seeds = Array.from({ length: 12 }, (_, at) => at + 1);
  const entries = [
    [single, seeds.map((seed) => ({ ...holding(seed), metrics }))],
    [shared, seeds.map((seed) => ({ ...(seed > 2 && seed < 9 ? violating(seed, vanished) : holding(seed)), metrics }))],
  ] as const;
  const title = { id: "table-ablation", params: {} };
  const topologies = ["single", "shared-disk:as-written", "shared-disk:no-such"];
  const tables = [{ title, scenario: single.scenario, topologies, measures: MEASURES }];
  const few = {
    ...claim,
    observations: claim.observations.map((each) => ({ ...each, seeds: Math.min(each.seeds, 19) })),
  };
  return reportOf(entries, shard, {}, { claims: [few], tables });
}

function listed(report: SuiteReport, language: Language = "en"): string {
  const buffer = textTerminal(language);
  new ListReporter(buffer).end(report);
  for (const line of buffer.text.split("\n")) expect(displayWidth(line)).toBeLessThanOrEqual(100);
  return buffer.text;
}

const pinned = (expected: ClaimVerdict): Claim => {
  const claim = claimOf({ expected });
  return { ...claim, observations: claim.observations.map((each) => ({ ...each, seeds: 4 })) };
};

describe("the list reporter", () => {
  test("prints the verdict of each claim, the figures behind it, and a seed to look at", () => {
    const text = listed(reported(pinned("qualified")));
    expect(text).toMatch(pattern`\n✔ SD-2 +qualified · ${saying("claim-expected", { verdict: "qualified" })}\n`);
    expect(text).toContain("文件可能被主节点删除了");
    expect(text).toMatch(
      pattern`· ${saying("outcome-supports")}: [^·]*:\s+${saying("figure-interval", { figure: "50 %" })}`,
    );
    expect(text).toMatch(
      /replay compaction-race --design shared-disk:as-written --seed 3 --finding \\\n +table-vanished\n/,
    );
    expect(text).toMatch(pattern`· ${saying("outcome-contradicts")}: [^·]*:\s+0 %`);
    expect(text).not.toContain("✘");
    expect(listed(reported(pinned("refuted")))).toContain("\n✘ SD-2 ");
    expect(listed(reported(pinned("qualified")), "zh-CN")).toContain("有条件成立 · 预期：有条件成立");
  });

  test("marks a claim that disagrees with the literature, without changing the suite's verdict", () => {
    const claim = { ...pinned("qualified"), expected: undefined, literature: "confirmed" } as const;
    const report = reported(claim);
    expect(listed(report)).toContain(
      `qualified · ${render({ id: "claim-examine", params: { verdict: "confirmed" } })}`,
    );
    expect(report.verdict).toBe("as-expected");
    expect(reported(pinned("refuted")).verdict).toBe("unexpected");
  });

  test("prints a table of topologies, and continues below if the columns do not fit", () => {
    const text = listed(reported(claimOf()));
    expect(text).toContain(`${english["table-ablation"]} · compaction-race`);
    expect(text).toMatch(/shared-disk:as-written +0 +2\.982 ms +1\.4 MiB/);
    expect(text).toMatch(/shared-disk:no-such +– +– +–/);
    expect(text.match(/^ {2}single /gm)?.length).toBeGreaterThan(1);
  });

  test("prints neither claims nor tables for a single shard", () => {
    const text = listed(reported(claimOf(), { index: 1, of: 2 }));
    expect(text).not.toContain("SD-2    ");
    expect(text).not.toContain("no mitigation");
  });
});

test("a report with claims and tables does not change when it is written and read", () => {
  for (const report of [reported(claimOf()), reported(pinned("refuted")), reported(claimOf(), { index: 1, of: 2 })]) {
    const text = JSON.stringify(report);
    expect(JSON.stringify(readSuiteReport(JSON.parse(text)))).toBe(text);
  }
  const report = reported(claimOf());
  const [claim] = report.claims;
  // Reports of version 2 were first written without intervals and recorded outcomes.
  const older = claim?.observations.map(({ interval: _, expected: __, ...observation }) => observation) ?? [];
  const old = { ...report, claims: [{ ...claim, observations: older }] };
  expect(claim?.observations[0]?.interval).toBeDefined();
  expect(JSON.stringify(readSuiteReport(old))).toBe(JSON.stringify(old));
  expect(listed(readSuiteReport(old))).toMatch(/:\s+50 %;/);
  expect(() => readSuiteReport({ ...report, claims: [{ ...claim, verdict: "true" }] })).toThrow(
    /^claims\.0\.verdict: /,
  );
  const [entry, ...rest] = report.entries;
  const [metric] = entry?.metrics ?? [];
  const entries = [{ ...entry, metrics: [{ ...metric, buckets: "7" }] }, ...rest];
  expect(() => readSuiteReport({ ...report, entries })).toThrow(
    pattern`^${saying("report-distribution", { place: "entries.0.metrics.0" })}`,
  );
});

test("JUnit has a case for each claim, which is skipped if undecided and failed if not as expected", () => {
  const xmlOf = (report: SuiteReport): string => {
    const buffer = textTerminal();
    new JUnitReporter(buffer).end(report);
    return buffer.text;
  };
  const caseOf = (report: SuiteReport) => /<testcase classname="claims"[^]*?<\/testcase>/.exec(xmlOf(report))?.[0];
  expect(caseOf(reported(pinned("qualified")))).not.toMatch(/<(failure|skipped|error)/);
  expect(caseOf(reported(pinned("refuted")))).toContain(
    '<failure type="unexpected" message="qualified (expected: refuted)"',
  );
  expect(caseOf(reported(claimOf({}, 19)))).toContain('<skipped type="undecided" message="undecided: too few runs: 19');
  expect(caseOf(reported(claimOf(), { index: 1, of: 2 }))).toBeUndefined();
});

test("GitHub shows an annotation for each claim that is undecided or not as expected, and all claims in the summary", () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-claims-"));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  const annotations = (report: SuiteReport, file?: string): string => {
    const buffer = textTerminal();
    new GitHubReporter(buffer, file).end(report);
    return buffer.text
      .split("\n")
      .filter((line) => line.includes("claim SD-2"))
      .join("\n");
  };
  const file = join(folder, "summary.md");
  expect(annotations(reported(pinned("qualified")), file)).toBe("");
  const verdict = `qualified (${say("en", "claim-expected", { verdict: "qualified" })})`;
  expect(readFileSync(file, "utf8")).toContain(`| ✔ | SD-2 | ${say("en", "claim-SD-2")} | ${verdict} |`);
  expect(annotations(reported(pinned("confirmed")))).toMatch(
    pattern`^::error title=✘ claim SD-2::qualified \(${saying("claim-expected", { verdict: "confirmed" })}\)`,
  );
  expect(annotations(reported(claimOf({}, 19)))).toMatch(
    pattern`^::warning title=\? claim SD-2::undecided: ${saying("open-too-few-seeds", { seeds: 19 })}`,
  );
});
