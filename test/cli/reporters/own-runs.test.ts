import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { loadTopology } from "../../../loading/load-topology.ts";
import { callLocatorOf } from "../../../loading/user-frames.ts";
import { recordUserDesignRuns } from "../../../cli/reporters/own-runs.ts";
import { readSavedReport } from "../../../cli/inputs/saved-report.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { ownDesignsIn } from "../../../report/choice/own-designs.ts";
import { buildHazardTable } from "../../../report/hazard-table.ts";
import { Film } from "../../../explain/picture/film.ts";
import { recordRun } from "../../../explain/recording/record-run.ts";
import { outcomeAbout, parseSavedRun } from "../../../explain/recording/saved-run.ts";
import { unpackText } from "../../../report-ui/shell/embedded.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-own-runs-"));
const [design, scenario, path] = ["design.mjs", "restart.mjs", "report.json"].map((name) => join(folder, name)) as [
  string,
  string,
  string,
];
afterAll(() => rmSync(folder, { recursive: true }));

// The design keeps its data in memory, and promises to survive a restart.
const SOURCE = readFileSync(join(import.meta.dirname, "../fixtures/memory-design.mjs"), "utf8").replace(
  '"pause"',
  '"kill"',
);
const SCENARIO = `export default { plan: {
  clients: [{ name: "client", workload: "register", steps: [
    { wait: 0, operation: { op: "write", key: "k", value: "v", bytes: 8 } },
    { wait: 900e6, operation: { op: "read", key: "k" } },
  ] }],
  faults: [{ fault: "kill", on: { role: "node", choice: 0 }, at: 300e6, lasts: 100e6 }],
} };`;

beforeAll(async () => {
  await bundled();
  writeFileSync(design, SOURCE);
  writeFileSync(scenario, SCENARIO);
  const { code, err } = await answer(
    `run ${scenario} --design ${design} --seeds 2 --workers 1 --reporter json=${path}`,
  );
  if (code !== 1) throw new Error(err);
});

async function record() {
  const err = textTerminal();
  const runs = await recordUserDesignRuns(
    readSavedReport(path),
    { err, interrupted: new AbortController().signal },
    path,
  );
  return { runs, note: err.text };
}

test(
  "a page gets the failing run of a user's design, as the worker would have recorded it",
  { tags: ["slow"] },
  async () => {
    const { runs, note } = await record();
    expect([runs.map(({ topology, seed }) => [topology, seed]), note]).toEqual([[[design, 1]], ""]);
    const saved = outcomeAbout(parseSavedRun(await unpackText(runs[0]?.packed ?? "")), "nonlinearizable");
    expect(saved.fingerprint).toBe(readSavedReport(path).entries[0]?.counts.findings[0]?.fingerprint);
    expect(saved.recording?.story?.finding).toBe("nonlinearizable");
    expect(saved.recording?.contents?.map(({ body }) => body)).toContainEqual({ op: "write", key: "k", value: "v" });
    const around = { drain: new NodeDrain(), build: saved.build, now: () => 0, onProgress: () => undefined };
    const { outcome } = await recordRun(
      saved.plan,
      "recording",
      { ...around, locateCall: callLocatorOf(design) },
      "nonlinearizable",
    );
    expect({ ...saved, elapsed: 0 }).toEqual(outcome);
  },
);

test(
  "a promise broken outside the hazards shows in the design's row, and keeps it out of the choice",
  { tags: ["slow"] },
  () => {
    const report = readSavedReport(path);
    const row = buildHazardTable(report, SHIPPED["one-rack"]).rows.at(-1);
    expect(row?.cells.map(({ result }) => result)).toEqual([
      "untested",
      "untested",
      "untested",
      "untested",
      "untested",
      "untested",
    ]);
    expect(row?.elsewhere).toMatchObject({ isBroken: true, run: { scenario: "restart", topology: design, seed: 1 } });
    expect(ownDesignsIn(report, SHIPPED["one-rack"])).toEqual([{ id: design, is: "broken" }]);
  },
);

test("a picture shows the values of clients, and not the records that wrap them", { tags: ["slow"] }, async () => {
  // This design stores each value, and each deletion, with its version in MessagePack.
  const topology = join(import.meta.dirname, "../../../cli/project/templates/designs/chain.ts");
  await loadTopology(topology);
  const plan = { ...drawPlan(scenarios.get("register"), "raft:read-index", 1), topology, faults: [] };
  const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
  const { recording } = (await recordRun(plan, "recording", around)).outcome;
  const stored = recording.stateSamples.stores.flatMap(({ writes }) => writes.flat().map(({ value }) => value));
  const written = new Film(recording).operations.flatMap(({ op, value }) => (op === "write" ? value : []));
  expect(stored).toContain(null);
  expect(stored).toEqual(expect.arrayContaining(written));
});

test("a design that has changed since the report is not recorded", { tags: ["slow"] }, async ({ onTestFinished }) => {
  onTestFinished(() => writeFileSync(design, SOURCE));
  writeFileSync(design, `${SOURCE}// repaired\n`);
  const { runs, note } = await record();
  expect(runs).toEqual([]);
  expect(note).toMatch(saying("report-source-changed", { path: /design\.mjs/ }));
});
