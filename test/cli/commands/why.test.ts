import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { SECOND } from "../../../host/time.ts";
import { buildHazardTable, type HazardFigure, type HazardRow } from "../../../report/hazard-table.ts";
import { rowFigure } from "../../../report/hazard-text.ts";
import { Distribution } from "../../../runs/metrics/distribution.ts";
import { holding, reportOf, single } from "../../report/support/suite-reports.ts";
import { answer } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-why-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Explains the recovery of runs of which each took one more second than the last. @returns the line about the seeds */
async function aboutSeeds(count: number): Promise<string | undefined> {
  const runs = Array.from({ length: count }, (_, index) => {
    const values = new Distribution();
    values.add((index + 1) * SECOND);
    return { ...holding(index + 1), metrics: [{ name: "failover-time", values: values.data }] };
  });
  const path = join(folder, `${count}.json`);
  writeFileSync(path, JSON.stringify(reportOf([[{ ...single, listed: true }, runs]])));
  const { out } = await answer(`why recovery --design single --report ${path}`);
  return out.split("\n").find((line) => line.includes("each seed alone"));
}

test("faultline why names the median of the seeds only if there are enough of them", async () => {
  expect(await aboutSeeds(1)).toBeUndefined();
  expect(await aboutSeeds(2)).toMatch(/alone +smallest 1\.0 s, largest 2\.0 s$/);
  expect(await aboutSeeds(9)).toMatch(
    /alone +median 5\.0 s \(95 %: 2\.0 s to 8\.0 s\), smallest 1\.0 s, largest 9\.0 s$/,
  );
});

const start = join(folder, "start.json");
writeFileSync(start, JSON.stringify({ ...reportOf([]), suite: "comparison" }));

/** Returns a figure of one rack as the table shows it. */
function inTable(design: string, id: HazardFigure): string {
  const { rows } = buildHazardTable(undefined, SHIPPED["one-rack"]);
  return rowFigure(rows.find(({ topology }) => topology === design) as HazardRow, id, "en");
}

test.each([
  ["raft:read-index write-p50", "write-under-load"],
  ["9 rto", "writes-back"],
  ["raft:read-index throughput", "highest-rate"],
] as const)("faultline why %s explains the figure of the table, with each of its runs", async (words, id) => {
  const { code, out } = await answer(`why ${words} --report ${start}`);
  expect([code, /value +([^;\n]+)/.exec(out)?.[1]]).toEqual([0, inTable("raft:read-index", id)]);
  expect(out).toContain("(seeds 1 to 6)");
});

test("the run that faultline why offers for a loss does lose writes", { tags: ["slow"] }, async () => {
  const { out } = await answer(`why wal-stream:async rpo --system three-zones --report ${start}`);
  const { out: replayed } = await answer(/npx faultline (replay .*)/.exec(out)?.[1] ?? "");
  expect(replayed).toMatch(/acknowledged writes were lost/);
});

test.each([
  ["wal-stream:standby", "two-sites"],
  ["raft:read-index", "twelve-machines"],
])("a figure of %s that %s takes from three zones offers the run that was made there", async (design, system) => {
  const explain = async (name: string) => {
    const { out } = await answer(`why ${design} throughput --system ${name} --report ${start}`);
    const plan = readFileSync(/npx faultline replay (\S+)/.exec(out)?.[1] ?? "", "utf8");
    return { plan, namesSource: /measured on +.* 3 zones/.test(out) };
  };
  const original = await explain("three-zones");
  expect(original.namesSource).toBe(false);
  expect(await explain(system)).toEqual({ plan: original.plan, namesSource: true });
});

test("without a design, faultline why lists the figure of each, with its cause", async () => {
  const { out } = await answer(`why rto --report ${start}`);
  expect(out).toMatch(/wal-stream:standby +15 min; by a person; assumed in repair.person\n/);
  expect(out).toMatch(/raft:read-index +.* timeout 1 s\n/);
});

test("a cell is explained by its hazard, its runs and the story of the worst", { tags: ["slow"] }, async () => {
  const { code, out } = await answer(`why D5 --report ${start}`);
  expect(code).toBe(0);
  expect(out).toMatch(/^D5 .* crash\n[^]*loses some, in \d of 5 runs[^]*An acknowledged write was lost/);
});

test.each([
  ["", "which cell or figure?"],
  ["D4 rto", "rto"],
  ["99 rto", "unknown row '99'"],
  ["raft:leas rto", "unknown design 'raft:leas'"],
  ["raft:leader rto", "no figures of raft:leader"],
  ["single rot", "unknown metric 'rot'"],
  ["9 rto --scenario primary-crash", "--scenario does not apply to rto"],
  ["rto --scenario primary-crash", "--scenario does not apply to rto"],
  ["write-p50 --scenario primary-crash", "--scenario needs a design"],
  ["single recovery --system three-zones", "--system does not apply to recovery"],
  ["D4 --system three-zones", "--system does not apply to D4"],
  ["D4 --scenario primary-crash", "--scenario does not apply to D4"],
  ["single rto --system four-racks", "four-racks"],
])("faultline why %s is refused with its reason", async (words, reason) => {
  const { code, err } = await answer(`why --report ${start} ${words}`.trim());
  expect([code, err]).toEqual([254, expect.stringContaining(reason)]);
});
