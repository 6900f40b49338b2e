import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { run } from "../../../cli/commands/run.ts";
import { parseRunOptions } from "../../../cli/run/run-options.ts";
import { parseArguments } from "../../../terminal/arguments.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, faultline } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-suite-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "other"));

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const kills = file("kills.mjs", `export default { expectations: ["single"], plan: { faults: [{ fault: "kill" }] } };`);
const calm = file("calm.mjs", `export default { expectations: ["single"] };`);
const json = join(folder, "report.json");

async function entriesOf(words: string): Promise<{ code: number; out: string; entries: string[] }> {
  const { code, out } = await faultline(`run ${words} --workers 1 --reporter list --reporter json=${json}`);
  const { entries } = readSuiteReport(JSON.parse(readFileSync(json, "utf8")));
  return {
    code,
    out,
    entries: entries.map(({ scenario, topology, counts }) => `${scenario} ${topology} ${counts.seeds}`),
  };
}

test("several scenarios run together, and a failure is replayed by its file", { tags: ["slow"] }, async () => {
  const { code, out, entries } = await entriesOf(`${kills} ${calm} --design raft:as-written --seeds 2 --tries 0`);
  expect(entries).toEqual(["kills raft:as-written 2", "calm raft:as-written 2"]);
  expect(code).toBe(1);
  expect(out).toContain(`npx faultline replay ${kills} --design raft:as-written`);
});

test(
  "a suite file names scenarios relative to itself, with topologies and seeds for all or for one",
  { tags: ["long"] },
  async () => {
    const suite = { seeds: 2, scenarios: ["../kills.mjs", { scenario: "hot-key", topologies: ["single"], seeds: 3 }] };
    const expected = { code: 0, entries: ["kills single 2", "hot-key single 3"] };
    const renamed = JSON.stringify(suite).replace("topologies", "designs");
    expect(await entriesOf(`--suite ${file("other/suite.json", `\ufeff${JSON.stringify(suite)}\r\n`)}`)).toMatchObject(
      expected,
    );
    expect(await entriesOf(`--suite ${file("other/suite.mjs", `export default ${renamed};`)}`)).toMatchObject(expected);
  },
);

test("a suite says which scenario runs more seeds than it asks for", { tags: ["slow"] }, async () => {
  const designs = ["single", "shared-disk:as-written"];
  const suite = file("few.json", JSON.stringify({ designs, seeds: 4, scenarios: ["compaction-race"] }));
  const notesFor = async (...words: string[]) =>
    (await parseRunOptions(parseArguments(run, ["--suite", suite, ...words]))).notes;
  expect(await notesFor()).toMatchObject([
    { id: "run-more-seeds", params: { scenario: "compaction-race", topology: designs[1], seeds: 50, asked: 4 } },
  ]);
  expect(await notesFor("--seeds", "4")).toEqual([]);
});

test("--seeds says that it does not shorten a suite's measurements", { tags: ["slow"] }, async () => {
  const { notes } = await parseRunOptions(parseArguments(run, ["--suite", "raft", "--seeds", "1"]));
  expect(notes).toMatchObject([{ id: "run-seeds-of-measurements", params: { asked: 1 } }]);
});

test("the shards of a suite file are merged", { tags: ["long"] }, async () => {
  const suite = file("sharded.json", JSON.stringify({ seeds: 2, scenarios: ["./calm.mjs", "./kills.mjs"] }));
  const blobs = [1, 2].map((shard) => join(folder, `${shard}.blob`));
  for (const [at, blob] of blobs.entries())
    await faultline(`run --suite ${suite} --shard ${at + 1}/2 --blob ${blob} --workers 1`);
  expect((await faultline(`merge ${blobs.join(" ")} --reporter json=${json}`)).code).toBe(0);
  expect(readSuiteReport(JSON.parse(readFileSync(json, "utf8"))).scenarioFiles).toEqual({ calm, kills });
});

test(
  "one of our suites runs its general scenarios on a user's design, as far as that has their operations",
  { tags: ["long"] },
  async () => {
    const design = file("mine.mjs", `export default { operations: ["read", "write"], serve() {} };`);
    const { out, err } = await faultline(
      `run --suite ci --design ${design} --time 0.001s --workers 1 --reporter json=${json}`,
    );
    const names = readSuiteReport(JSON.parse(readFileSync(json, "utf8"))).entries.map(({ scenario }) => scenario);
    expect(names, out + err).toEqual(
      expect.arrayContaining(["register", "hot-key", "hard-failover", "repeated-failovers"]),
    );
    for (const other of ["bank", "raft-chaos", "steady-load", "stopped-clock", "operator-actions"])
      expect(names).not.toContain(other);
    const said = err.replaceAll(/\s+/g, " ");
    expect(said).toMatch(saying("run-beyond-model", { names: "stopped-clock" }));
    expect(said).toMatch(saying("run-no-engine", { names: "compaction-race, stale-manifest" }));
    expect(said).toMatch(saying("run-not-possible", { names: /[^:]*bank/ }));
  },
);

test.each([
  [
    `{ "scenario": ["register"] }`,
    pattern`suite .*bad\.json: ${saying("suite-unknown-field", { place: "scenario" })} ${saying("error-did-you-mean", { names: "'scenarios'" })}`,
  ],
  [`{ "scenarios": [{ "scenario": "register", "seeds": "9" }] }`, /scenarios\.0\.seeds/],
  [`{ "scenarios": ["register"], "seeds": 1.5 }`, saying("report-field", { place: "seeds", expected: "integer" })],
  [`{ "scenarios": [{ "seeds": 2 }] }`, saying("scenario-missing", { place: "scenarios.0.scenario" })],
  [`\n`, /bad\.json: the file is empty/],
  [`{ "scenarios": [] }`, /scenarios/],
  [`{ "scenarios": ["register", "register"] }`, saying("error-same-entry")],
  [`{ "scenarios": ["./calm.mjs", "./other/calm.mjs"] }`, saying("error-same-name", { name: "calm" })],
  [`scenarios:`, saying("system-file-syntax", { line: 1 })],
])("the suite %s is refused with the place and a remedy", async (content, expected) => {
  file("other/calm.mjs", "export default {};");
  const { code, err } = await answer(`run --suite ${file("bad.json", content)}`);
  expect(code).toBe(254);
  expect(err.replaceAll(/\s+/g, " ")).toMatch(expected);
});
