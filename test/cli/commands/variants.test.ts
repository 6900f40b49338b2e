// @module-tag slow
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readSystemFile } from "../../../cli/compare/system-file.ts";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { buildHazardTable } from "../../../report/hazard-table.ts";
import { showRows } from "../../../report/shown-rows.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { saying } from "../../support/saying.ts";
import { diskDesignSource } from "../support/disk-design.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-variants-"));
const design = join(folder, "c++", "log+sync.mjs");

beforeAll(async () => {
  const source = diskDesignSource("true")
    .replace(
      "async serve(host) {",
      `settings: { syncs: true, lease: { usual: 5e9, unit: "duration", min: 1e9 }, delay: 1e9 },
      async serve(host, { settings }) {`,
    )
    .replace("isSynced === true", "settings?.syncs !== false");
  mkdirSync(join(folder, "c++"));
  writeFileSync(design, source);
  await bundled();
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

test.each([
  "start NAME",
  "run register --design NAME",
  "run --suite ci --design NAME",
  "hunt NAME",
  "replay register --seed 1 --design NAME",
  "replay register --seed 1 --design raft --against NAME",
  "shrink register --seed 1 --design NAME",
  "compare NAME",
  "compare --system one-rack NAME",
  "why NAME write-p99",
  "list NAME",
])("%s names a misspelt switch, a duration without its unit, and an impossible value", async (words) => {
  const misspelt = await answer(words.replace("NAME", "shared-disk+no-laeses"));
  expect(misspelt.code).toBe(254);
  expect(misspelt.err).toMatch(saying("error-variant-unknown", { name: "laeses" }));
  expect(misspelt.err).toContain("leases");
  const bare = await answer(words.replace("NAME", "shared-disk+lease=5"));
  expect(bare.err).toMatch(saying("error-variant-duration", { example: "lease=3s" }));
  const impossible = await answer(words.replace("NAME", "raft+tick=0"));
  expect(impossible.code).toBe(254);
  expect(impossible.err).toMatch(saying("range-between", { least: "1ms", most: "10s" }));
});

test("a user's setting keeps its range, and one without a unit takes a duration", async () => {
  expect((await answer(`list ${design}+lease=10ms`)).err).toMatch(saying("range-least", { least: "1s" }));
  expect((await answer(`list ${design}+delay=10ms`)).code).toBe(0);
});

test("a plan file and a scenario with an impossible value are refused", async () => {
  const drawn = drawPlan(scenarios.get("register"), "raft:read-index", 1);
  const cluster = { ...drawn.cluster, settings: { heartbeatTicks: 50 } };
  const [plan, scenario] = [join(folder, "plan.json"), join(folder, "scenario.mjs")];
  writeFileSync(plan, JSON.stringify({ ...drawn, cluster }));
  const steps = JSON.stringify({ cluster, clients: drawn.clients });
  writeFileSync(scenario, `export default { name: "slow-heartbeats", plan: () => (${steps}) };`);
  for (const words of [`replay ${plan}`, `run ${scenario} --design raft`]) {
    const { code, err } = await answer(words);
    expect(code).toBe(254);
    expect(err).toMatch(saying("error-setting-above", { name: "electionTicks", otherValue: 50 }));
  }
});

test.each([
  ["raft.tick=0..20ms", /1ms\b.*\b10s/s],
  ["raft.tick=20ms..10ms", saying("error-vary-range", { name: "tick" })],
  ["raft.leaseTerm=2s..30s", saying("error-vary-name", { name: "leaseTerm" })],
])("the sweep %s is refused", async (sweep, words) => {
  const { code, err } = await answer(`compare --system one-rack --sweep ${sweep}`);
  expect(code).toBe(254);
  expect(err).toMatch(words);
});

test("list folds the advanced settings away, unless it is asked for them", async () => {
  const [folded, whole] = [await answer("list raft"), await answer("list raft --settings")];
  expect(folded.out).toContain("+diskPatience=1s");
  expect(folded.out).not.toContain("+keptBytes");
  expect(whole.out).toContain("+keptBytes=256KiB");
  expect(whole.out).not.toContain("+founders");
  expect((await answer("list --settings")).code).toBe(254);
});

test("list shows the switches and settings of a user's file", async () => {
  const { topologies } = JSON.parse((await answer(`list ${design} --json`)).out) as {
    topologies: { parameters: unknown }[];
  };
  expect(topologies[0].parameters).toEqual([
    { name: "syncs", type: "switch", usual: true },
    { name: "lease", type: "duration", usual: 5e9, unit: "duration", min: 1e9 },
    { name: "delay", type: "number", usual: 1e9 },
  ]);
  expect((await answer(`list ${design}`)).out).toContain("+lease=5s");
});

test(
  "a hunt saves a case of a user's variant, which fails again, and passes on the base",
  { tags: ["long"] },
  async () => {
    const hunted = await faultline(
      `hunt ${design}+no-syncs --seed 1 --workers 1 --json --cases ${join(folder, "cases")}`,
    );
    expect(hunted.code, hunted.err).toBe(1);
    const saved = (JSON.parse(hunted.out) as { findings: { case: string }[] }).findings[0].case;
    expect((await faultline(`replay ${saved}`)).code).toBe(1);
    expect((await faultline(`replay ${saved} --design ${design}`)).code).toBe(0);
  },
);

test(
  "start shows a variant below its base, with its figures, and finds the repair that it needs",
  { tags: ["long"] },
  async () => {
    const [base, variant] = ["shared-disk:as-written", "shared-disk:as-written+deferred-deletion"];
    const out = join(folder, "start");
    const started = await faultline(`start ${variant} --without-each --seeds 1 --workers 1 --out ${out}`);
    const report = readSuiteReport(JSON.parse(readFileSync(join(out, "report.json"), "utf8")));
    const { rows } = showRows(buildHazardTable(report, comparedBy(report)), "main");
    expect(rows.filter(({ version }) => version === "sketched")).toHaveLength(1);
    const row = rows[rows.findIndex(({ topology }) => topology === base) + 1];
    expect(row).toMatchObject({ topology: variant, base, number: 17 });
    expect(row.figures.cells.get("highest-rate").value).toBeGreaterThan(0);
    expect(row.cells.find(({ hazard }) => hazard === "compaction").differs).toBe(true);
    expect(started.out).toMatch(saying("variant-differs"));
    expect(report.neededRepairs).toMatchObject([
      { design: variant, sets: [{ repairs: ["deferred-deletion"], variant: base }] },
    ]);
    const replayed = await faultline(`replay A17 --report ${join(out, "report.json")}`);
    expect(replayed.out).toContain(variant);
  },
);

test("a system file names variants, and files beside it", () => {
  const path = join(folder, "system.json5");
  writeFileSync(path, '{ variants: ["sharded+placement=ring", "./c++/log+sync.mjs+lease=1s"] }');
  expect(readSystemFile(path).variants).toEqual(["sharded+placement=ring", `${design}+lease=1s`]);
  writeFileSync(path, '{ variants: "raft" }');
  expect(() => readSystemFile(path)).toThrow();
});
