// @module-tag slow
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { answer, bundled } from "../../cli/support/faultline.ts";
import { saying } from "../../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-ledger-"));
beforeAll(bundled);
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, scenario: object): string {
  writeFileSync(join(folder, name), `export default ${JSON.stringify(scenario)};`);
  return join(folder, name);
}

async function run(words: string) {
  const path = join(folder, "report.json");
  const { code } = await answer(`run ${words} --workers 1 --reporter json=${path}`);
  return { code, entries: (JSON.parse(readFileSync(path, "utf8")) as SuiteReport).entries };
}

const PAUSE = { fault: "pause", lasts: 20_000_000 };

test("a named fault that the fault model withholds leaves a report without any safe run", async () => {
  const scenario = save("wipe.mjs", { plan: { faults: [PAUSE, { fault: "wipe" }] } });
  const { code, entries } = await run(`${scenario} --design single --seeds 2`);
  expect(code).toBe(2);
  expect(entries[0].data).toMatchObject({ state: "untested", states: [{ state: "untested", runs: 2 }] });
  expect(entries[0].problems).toMatchObject([{ kind: "not-done", row: { name: "wipe" }, reason: "withheld" }]);
});

test("a default design owes no fault that cannot apply to it, unless that is true of all of them", async () => {
  const ofReplica = save("replica.mjs", { plan: { faults: [PAUSE, { fault: "kill", on: "replica" }] } });
  expect((await run(`${ofReplica} --seeds 1`)).code).toBe(0);
  expect((await run(`${ofReplica} --seeds 1 --design single`)).code).toBe(2);
  const lying = save("lying.mjs", { plan: { faults: [PAUSE, { fault: "lying-sync" }] } });
  expect((await run(`${lying} --seeds 1`)).code).toBe(2);
});

test("the rows of parts add up: one part injects the fault that the other misses", async () => {
  const path = join(folder, "rare.mjs");
  writeFileSync(
    path,
    `export default { plan: (random) => ({ faults: [${JSON.stringify(PAUSE)},
       { fault: "kill", at: 50_000_000, duringWrite: true, until: random("until").pick([1, 9_000_000_000]) }] }) };`,
  );
  const codes = [];
  for (let seed = 1; codes.length < 2 || codes.at(-1) === codes.at(-2); seed++)
    codes.push((await run(`${path} --design single --seed ${seed}`)).code);
  expect(new Set(codes)).toEqual(new Set([0, 2]));
  const words = `run ${path} --design single --seed-base ${codes.length - 1} --seeds 2 --workers 1`;
  for (const part of [1, 2]) await answer(`${words} --shard ${part}/2 --blob ${join(folder, `part-${part}`)}`);
  expect((await answer(`merge ${join(folder, "part-1")} ${join(folder, "part-2")}`)).code).toBe(0);
});

test.for([
  ["synk", saying("setting-misspelt", { name: "synk", meant: "sync" })],
  ["colour", saying("setting-undeclared", { name: "colour" })],
])("the setting %s, which no design declares, is refused", async ([name, said]) => {
  const scenario = save(`${name}.mjs`, { plan: { cluster: { settings: { [name]: false } } } });
  const { code, err } = await answer(`run ${scenario} --design single`);
  expect([code, err]).toEqual([254, expect.stringMatching(said)]);
});
