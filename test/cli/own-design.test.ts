/** Runs the bundled command line on a user's design, because Vitest would compile the TypeScript itself. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parseMeasurements } from "../../evaluation/saved/measurements.ts";
import { pattern, saying } from "../support/saying.ts";
import { faultline } from "./support/faultline.ts";

const LONG = { tags: ["long"] };
const CHAIN = readFileSync(join(import.meta.dirname, "../../cli/project/templates/designs/chain.ts"), "utf8");
const home = mkdtempSync(join(tmpdir(), "faultline-own-"));
afterAll(() => rmSync(home, { recursive: true }));

/** Writes a project whose TypeScript Node refuses for two reasons: its place and its type. Returns its design. */
function project(design: string, others: Readonly<Record<string, string>> = {}): string {
  const folder = join(mkdtempSync(join(home, "project-")), "node_modules/mine");
  mkdirSync(folder, { recursive: true });
  const files = { "package.json": '{ "type": "commonjs" }', "mine.ts": design, ...others };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return join(folder, "mine.ts");
}

const run = (design: string) => faultline(`run hazard-crash --design ${design} --seeds 2 --workers 1`);
const start = (design: string, options = "") =>
  faultline(`start ${design} --seeds 1 --workers 1 --out ${design}.out${options}`);

test("a design in TypeScript may import its parts in each way that the compiler allows", LONG, async () => {
  const design = project(CHAIN.replace("const PORT = 7500;", 'import { PORT } from "./a.ts";'), {
    "a.ts": 'export * from "./b.js";',
    "b.ts": 'import { Port, Whole } from "./c"; export const PORT: Whole = Port.Chain;',
    "c.ts": "export enum Port { Chain = 7500 }\nexport type Whole = number;",
  });
  const { code, err } = await run(design);
  expect(code, err).toBe(0);
  expect(err).not.toMatch(/warning/i);
});

test("a syntax error in an imported file is named with its line", LONG, async () => {
  const { code, err } = await run(project('import "./a.ts";', { "a.ts": "let a: number;\nlet b = );" }));
  expect(code).toBe(254);
  expect(err).toMatch(saying("scenario-unloadable", { reason: /.*a\.ts:2:9/ }));
});

test("a crash is the first finding, and is told with its error and its line", LONG, async () => {
  const { out } = await run(project(CHAIN.replace("deadline:", "timeout:")));
  const line = CHAIN.split("\n").findIndex((each) => each.includes("deadline:")) + 1;
  expect(out).toMatch(pattern`violated +2 +${saying("story-title-node-crashed")}`);
  expect(out.replaceAll(/\s+/g, " ")).toMatch(new RegExp(`mine\\.ts:${line}:.* did you mean 'deadline'`));
});

test.each([
  ["30 * SECOND", "30000", saying("warning-short-duration", { where: /.*mine\.ts: progress\.within/, key: 30000 })],
  [
    "deadline: SECOND",
    "deadline: 1000",
    saying("warning-short-duration", { where: /.*net\.request: deadline/, key: 1000 }),
  ],
  [
    "route:",
    'cores: () => [["node1"]], route:',
    saying("warning-unknown-host", { where: /.*mine\.ts: cores/, key: "node1", known: "node-1, node-2" }),
  ],
])("with '%s' changed to '%s', the design runs and gets one warning", LONG, async (right, slip, warning) => {
  const { code, err } = await run(project(CHAIN.replace(right, slip)));
  expect([0, 1, 2]).toContain(code);
  expect(err.match(new RegExp(warning, "g")), err).toHaveLength(1);
});

test("start neither measures a broken design nor recommends another, and offers a hunt", LONG, async () => {
  const design = project(CHAIN.replace("sync: true", "sync: false"));
  const { code, out } = await start(design);
  expect(code).toBe(1);
  expect(out).toMatch(
    pattern`${saying("hazard-group-own")}[^]*${saying("start-own-broken")}[^]*${saying("start-next-violation")}`,
  );
  expect(out).not.toMatch(saying("start-measuring"));
  expect(out).not.toMatch(saying("pick-title"));
  expect(out).toContain(`faultline hunt ${design}\n`);
});

test("start tells what happened to a sound design before it measures it, and then puts it first", LONG, async () => {
  const { out, err } = await start(project(CHAIN), " --json");
  expect(JSON.parse(out)).toMatchObject({ ended: "complete", measurements: { designs: [{}] } });
  const heading = saying("hazard-group-own");
  const notes = saying("start-own-no-wipe");
  // The long path of the design has a line of its own, above its cells and figures.
  const measured = pattern`${heading}\n.*mine\.ts\n.*\d ms\b`;
  const others = pattern`${saying("hazard-group-raft")}[^]*${saying("pick-title")}`;
  expect(err).toMatch(pattern`${heading}[^]*${saying("start-measuring")}[^]*${measured}[^]*${notes}[^]*${others}`);
});

test("the start of a design that uploads whole tables ends, with its throughput measured", LONG, async () => {
  const folder = join(home, "slatedb");
  const { code } = await faultline(`start examples/slatedb/repaired.ts --seeds 1 --workers 1 --out ${folder}`);
  // With a single seed, some expectations stay undecided.
  expect([0, 2]).toContain(code);
  const { batches } = parseMeasurements(JSON.parse(readFileSync(join(folder, "measurements.json"), "utf8")));
  expect(batches.find(({ experiment }) => experiment === "rate")?.values["rate"]?.[0]).toBeGreaterThan(1_000);
});
