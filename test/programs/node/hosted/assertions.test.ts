// @module-tag slow
import { expect, onTestFinished, test } from "vitest";
import { runOnThisThread } from "../../../../hunt/plan-runner.ts";
import { printToConsole, warnings } from "../../../../host/warnings.ts";
import { printHunt } from "../../../../hunt/describe-hunt.ts";
import { huntDesign } from "../../../../hunt/hunt-design.ts";
import { huntJson } from "../../../../hunt/hunt-report.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { textTerminal } from "../../../../terminal/terminal.ts";
import type { Design } from "../../../../topologies/definition/design.ts";
import { saying } from "../../../support/saying.ts";
import { lineOf } from "../../server/assertions/records.ts";
import { folderWith } from "../support/programs.ts";
import { designOf, fault, run, SAVE, storeSource } from "./support.ts";

/** Returns a statement that writes a text to the file of assertions. */
const emit = (text: string): string => `fs.writeSync(sdk, ${JSON.stringify(text)}); fs.fsyncSync(sdk);`;

function storeWith({ start = "", save = "" }): Design {
  const open = 'const sdk = fs.openSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, "w");';
  return designOf(storeSource({ start: open + start, save: save + SAVE.synchronous }));
}

async function hunt(store: Design, runs: number, known?: []) {
  const design = checkedTopology("store", store);
  warnings.printWith(() => undefined);
  onTestFinished(() => warnings.printWith(printToConsole));
  const outcome = await huntDesign({
    design,
    word: "./store.mjs",
    seed: 1,
    cases: folderWith({}),
    known,
    workers: 1,
    search: { runs, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    run: runOnThisThread(design),
  });
  const out = textTerminal();
  printHunt(out, outcome);
  return { text: out.text, json: JSON.parse(huntJson(outcome, "en")) as Record<string, unknown> };
}

test("assertions outlast restarts, and their file is no part of the disk", async () => {
  const warned: string[] = [];
  warnings.printWith(({ kind }) => warned.push(kind));
  onTestFinished(() => warnings.printWith(printToConsole));
  const start = `if (data.has("/k1")) { ${emit(lineOf("Unreachable", "recovers", false))} }`;
  const faults = [fault(100, 10, { kind: "power-loss" }), fault(200, 10, { kind: "power-loss" })];
  const { kinds, events } = await run(storeWith({ start }), faults);
  expect(kinds).toEqual(["assertion-broken"]);
  expect(JSON.stringify(events)).not.toContain("antithesis");
  expect(warned).toEqual([]);
});

test("an assertion is reported before the crash that follows it, even at the first start", async () => {
  const start = `${emit(lineOf("Always", "starts", false))} process.exit(1);`;
  const { kinds } = await run(storeWith({ start }));
  expect(kinds.slice(0, 2)).toEqual(["assertion-broken", "node-crashed"]);
});

test.each([
  [{ kind: "wipe" }, ["k1"], 1],
  // The store ends at the error, and it is its next process that breaks the assertion.
  [{ kind: "disk-full" }, ["k1", "k0"], 0],
] as const)("with %j beyond the fault model, the assertions %j count", async (beyond, counted, excused) => {
  const save = `if (key === "/k1") { ${emit(lineOf("Always", "k1", false))} }`;
  const start = `setTimeout(() => { ${emit(lineOf("Always", "k0", false))} }, 200);`;
  const { findings, tested } = await run(storeWith({ start, save }), [fault(18, 10, beyond)]);
  expect(findings.map(({ message }) => message.params["assertion"])).toEqual(counted);
  expect(tested.assertions?.[0]).toMatchObject({ id: "k0", excused });
});

test.each([
  [
    emit(`${lineOf("Always", "first", false)}oops\n`),
    /no JSON object.*“oops”; before that, the assertion “first” broke/,
  ],
  ['fs.writeSync(sdk, "{" + " ".repeat(2 ** 20));', /a line of more than 1 MiB/],
  [
    `for (let id = 0; id <= 10000; id++) fs.writeSync(sdk, ${JSON.stringify(lineOf("Reachable", "ID"))}.replace("ID", id));`,
    /more than 10000 different assertions/,
  ],
])("a malformed or boundless output ends the run without a verdict: %#", async (start, reason) => {
  const { verdict, failure } = await run(storeWith({ start }));
  expect(verdict).toBe("failed");
  expect(failure?.message).toMatch(reason);
});

test("a hunt lists the assertions that it has not satisfied, and passes", async () => {
  const catalog = (["Always", "AlwaysOrUnreachable", "Reachable", "Unreachable"] as const).map((type) =>
    lineOf(type, type),
  );
  const save = emit(lineOf("Sometimes", "rare", false) + lineOf("Sometimes", "usual", true));
  const { text, json } = await hunt(storeWith({ start: emit(catalog.join("")), save }), 2);
  expect(text).toMatch(
    saying("hunt-assertion-never-held", { type: "Sometimes", statement: "rare", place: "commit (store.go:51)" }),
  );
  expect(json).toMatchObject({
    findings: [],
    tested: { assertions: expect.arrayContaining([expect.objectContaining({ id: "usual", held: 2 })]) as unknown },
    unmetAssertions: [
      { id: "Always", reason: "never-reached" },
      { id: "Reachable", reason: "never-reached" },
      { id: "rare", reason: "never-held" },
    ],
  });
});

test("a hunt that keeps going tells assertions apart, and finds one that only its profile breaks", async () => {
  const ofProfile = `if (data.size > 0 && key.includes("survey")) { ${emit(lineOf("Always", "surveyed", false))} }`;
  const save = emit(lineOf("Unreachable", "writes", false)) + ofProfile;
  const { json } = await hunt(storeWith({ save }), 3, []);
  expect(json["findings"]).toMatchObject([
    { assertion: { id: "writes", type: "Unreachable", file: "/src/store.go", line: 51, node: "n0" } },
    { assertion: { id: "surveyed" }, run: { scenario: "survey" } },
  ]);
});
