// @module-tag slow
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { assertHolds } from "../../library/test/index.ts";
import { parseCase, type Case } from "../../runs/plans/case.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { answer, bundled } from "../cli/support/faultline.ts";
import { saying } from "../support/saying.ts";

const home = mkdtempSync(join(tmpdir(), "faultline-make-case-"));
beforeAll(bundled, 120_000);
afterAll(() => rmSync(home, { recursive: true }));

function write(name: string, content: string): string {
  writeFileSync(join(home, name), content);
  return join(home, name);
}

const read = (path: string): Case => parseCase(JSON.parse(readFileSync(path, "utf8")));
const casesIn = (folder: string): Case[] => readdirSync(folder).map((name) => read(join(folder, name)));

/** One client writes the keys 1 to 8 in turn. */
const scenario = write(
  "writes.mjs",
  `const steps = [..."12345678"].map((key) => ({ wait: 0, operation: { op: "write", key, value: key, bytes: 0 } }));
   export default { plan: { cluster: { replicas: 0 }, healing: undefined, clients: [{ name: "writer", workload: "register", steps }] } };`,
);

/** Writes a design that runs `onWrite` after it has counted a write, and has an invariant for each limit. */
const writeDesign = (name: string, onWrite: string, limits = {}): string =>
  write(
    name,
    `const demand = (condition, message) => { if (!condition) throw new Error(message); };
     export default {
       promises: ["values-written"],
       operations: ["read", "write"],
       invariants: Object.entries(${JSON.stringify(limits)}).map(([name, limit]) => ({
         name,
         watch: () => ({ check(nodes) { for (const [, { fields }] of nodes) if (fields.writes >= limit) return { kind: "too-many" }; } }),
       })),
       async serve(host, config, report) {
         let writes = 0;
         return async ({ op, key }) => {
           if (op === "write") { report({ writes: ++writes }); ${onWrite} }
           return { ok: true, value: null };
         };
       },
     };`,
  );

const twoInvariants = writeDesign("invariants.mjs", "", { shallow: 1, deep: 5 });

test("shrinking keeps the chosen invariant, also when its case is shrunk again", { tags: ["long"] }, async () => {
  const file = join(home, "deep.json");
  await answer(`shrink ${scenario} --design ${twoInvariants} --seed 1 --finding deep --tries 1 --out ${file}`);
  await answer(`shrink ${file} --tries 150 --out ${file}`);
  expect(read(file)).toMatchObject({ shows: { finding: "invariant-broken", detail: "deep" }, scenarioFile: scenario });
  expect(planSize(read(file).plan)).toBe(5);
});

test(
  "shrinking a case without --out writes into the current folder, and says how to replace the case",
  { tags: ["long"] },
  async () => {
    const cwd = join(home, "project");
    const original = "cases/old.json";
    const path = join(cwd, original);
    await answer(`shrink ${scenario} --design ${twoInvariants} --seed 1 --tries 1 --out ${path}`);
    const before = read(path);
    const launcher = join(import.meta.dirname, "../../cli/faultline.js");
    const words = [launcher, "shrink", original, "--tries", "5", "--lang", "en"];
    const { stdout } = spawnSync(process.execPath, words, { cwd, encoding: "utf8" });
    const file = "writes-invariants-1.json";
    expect(stdout.replaceAll(/\s+/g, " ")).toMatch(saying("shrink-original-kept", { file, original, word: original }));
    expect(planSize(read(join(cwd, file)).plan)).toBeLessThan(planSize(before.plan));
    expect(read(path)).toEqual(before);
  },
);

test.each([
  ["error", `demand(writes < 5 && key == writes, writes < 5 ? "a gap" : "full");`],
  ["line", `if (key != writes) throw new Error("no");\nif (writes === 5) throw new Error("no");`],
  ["caller", `demand(key == writes);\ndemand(writes < 5);`],
])("shrinking does not swap a crash for a simpler one with another %s", async (name, onWrite) => {
  const file = join(home, `${name}.json`);
  await answer(`shrink ${scenario} --design ${writeDesign(`${name}.mjs`, onWrite)} --seed 1 --tries 30 --out ${file}`);
  // The first smaller plan lacks the first four writes, and has the other crash.
  const writes = read(file).plan.clients.flatMap(({ steps }) => steps.map(({ operation }) => operation));
  expect(writes.slice(0, 5)).toMatchObject(["1", "2", "3", "4", "5"].map((key) => ({ key })));
});

test("run saves a case for each invariant, and no further one while these fail", async () => {
  const folder = join(home, "run");
  const words = `run ${scenario} --design ${twoInvariants} --seeds 2 --workers 1 --cases ${folder}`;
  await answer(`${words} --tries 20`);
  await answer(words);
  expect(
    casesIn(folder)
      .map(({ shows }) => String(shows.detail))
      .sort(),
  ).toEqual(["deep", "shallow"]);
});

test("a test leaves the case of another bug that the same seed has found", async () => {
  const cases = join(home, "test");
  for (const [folder, limits] of [
    ["one", { first: 1 }],
    ["two", { second: 1 }],
  ] as const) {
    mkdirSync(join(home, folder));
    const design = writeDesign(`${folder}/same.mjs`, "", limits);
    await expect(assertHolds(scenario, { design, seeds: 1, tries: 5, cases })).rejects.toThrow("Replay it");
  }
  expect(
    casesIn(cases)
      .map(({ shows }) => String(shows.detail))
      .sort(),
  ).toEqual(["first", "second"]);
});
