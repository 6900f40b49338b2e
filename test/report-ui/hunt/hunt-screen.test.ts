import { h } from "preact";
import { assert, expect, test } from "vitest";
import { HuntScreen } from "../../../report-ui/hunt/hunt-screen.tsx";
import type { EntryRun } from "../../../report/entry-record.ts";
import { say } from "../../../messages/render.ts";
import type { HuntDetails } from "../../../report/hunt/hunt-schema.ts";
import { isHunt } from "../../../report/hunt/hunt-summary.ts";
import { readSuiteReport, type SuiteReport } from "../../../report/suite-report.ts";
import { NOTHING_TESTED, type Tested } from "../../../runs/results/tested.ts";
import { holding, losing, reportOf, single, violating } from "../../report/support/suite-reports.ts";
import { saying } from "../../support/saying.ts";
import { draw } from "../support/drawn.ts";

const DETAILS: HuntDetails = {
  program: "store.mjs",
  findings: [],
  hasEndedAtFinding: false,
  problems: [],
  tolerated: ["power-loss", "partition"],
  untried: [],
  untestedActions: [],
  advice: [],
  repeat: "npx faultline hunt ./design.mjs --seed 1 --runs 1",
};

function huntOf(runs: EntryRun[], details: Partial<HuntDetails> = {}, changes: Partial<SuiteReport> = {}): SuiteReport {
  return reportOf([[single, runs]], undefined, { suite: "hunt", hunt: { ...DETAILS, ...details }, ...changes });
}

function read(report: SuiteReport, part: string, address = "#verdicts"): string[] {
  assert(isHunt(report));
  return draw(h(HuntScreen, { report }), address)
    .all(part)
    .map(({ text }) => text);
}

function judging(...properties: string[]): Tested {
  return { ...NOTHING_TESTED, promises: properties.map((property) => ({ property, status: "judged", runs: 1 })) };
}

test.each<[Partial<SuiteReport>, string]>([
  [{ verdict: "as-expected" }, "nothing found in"],
  [{ verdict: "as-expected", known: [{ case: "a.json", kind: "lost-write", runs: 1 }] }, "only known findings in"],
  [{ verdict: "undecided" }, "undecided after"],
  [{ verdict: "undecided", ended: "interrupted" }, "interrupted after"],
  [{ verdict: "failed" }, "no reliable result after"],
])("the headline of a hunt with %j says '%s'", (changes, words) => {
  expect(read(huntOf([holding(1)], {}, changes), "h1")).toEqual([`store.mjs: ${words} 1 run`]);
});

test("a pass names the harm that the design allows", () => {
  expect(read(huntOf([losing(1)]), ".hunt-notes")[0]).toMatch(/In 1 run: loses writes/);
});

test("the gravest finding comes first, and the address can choose another, even one without a saved case", () => {
  const findings = [
    { kind: "nonlinearizable", case: null, runs: 2, scenario: "hot-key", seed: 1 },
    { kind: "lost-write", case: "lost.json", runs: 1, scenario: "blackouts", seed: 2 },
  ] as const;
  const report = huntOf([violating(1, findings[0]), violating(2, ...findings)], { findings });
  expect(read(report, ".hunt-card-runs")).toEqual(["1 run", "2 runs"]);
  expect(read(report, "code")).toEqual(["npx --no-install faultline replay lost.json"]);
  expect(read(report, "code", "#verdicts?entry=0")[0]).toMatch(/replay hot-key .* --seed 1/);
});

test("the card of a crash without a message marks the values that it leaves out", () => {
  const findings = [
    { kind: "node-crashed", detail: "exited with status #", case: null, runs: 1, scenario: "hot-key", seed: 1 },
  ] as const;
  const report = huntOf([violating(1, ...findings)], { findings });
  expect(read(report, ".hunt-card-detail")).toEqual(["exited with status …"]);
});

test("the report of an older hunt shows its case as a finding, and does not count it as a run", () => {
  const lost = violating(2, { kind: "lost-write" });
  const stored = reportOf(
    [
      [{ ...single, case: "lost.json" }, [lost]],
      [single, [holding(1), lost]],
    ],
    undefined,
    { suite: "hunt" },
  );
  const report = readSuiteReport(stored);
  expect(read(report, "h1")[0]).toContain("1 finding in 2 runs");
  expect(read(report, ".hunt-card-title")).toEqual(["An acknowledged write was lost"]);
});

/** Returns the signs of the promises after one run with a finding, in a report that was saved and read again. */
function readSigns(promises: readonly string[], blamed: EntryRun["blamed"]): string {
  const report = huntOf([{ ...violating(1, { kind: "lost-write" }), blamed, tested: judging(...promises) }]);
  const [text] = read(readSuiteReport(JSON.parse(JSON.stringify(report))), ".hunt-promises");
  return text.replaceAll(/[^✘✔?]/g, "");
}

test.each([
  ["durable", ["durable", "progress"], "✘✔"],
  ["loss-bounded", ["durable", "loss-bounded"], "✘✔"],
  ["no-crash", ["durable"], "✘✔"],
  ["workload", ["workload"], "✘"],
] as const)("after a finding that breaks %s, the promises %j get the signs %s", (promise, promises, signs) => {
  expect(readSigns(promises, { broken: [promise], doubted: [] })).toBe(signs);
});

test("a promise that a finding puts in doubt is not ticked", () => {
  const blamed = { broken: ["linearizable"], doubted: ["durable"] };
  expect(readSigns(["durable", "linearizable", "progress"], blamed)).toBe("✘?✔");
});

test("an older report, which does not say what its findings break, ticks no promise", () => {
  expect(readSigns(["durable", "progress"], undefined)).toBe("??");
});

test("all that was not tested comes with its remedy, and a fault that hit is not among it", () => {
  const tested: Tested = {
    ...NOTHING_TESTED,
    promises: [{ property: "reads-whole", status: "no-occasion", runs: 1 }],
    operations: [{ op: "scan", readOnly: true, attempted: 0, succeeded: 0, skipped: 3 }],
    missedFaults: [{ class: "power-loss", reason: "not-due", lacks: "", count: 1 }],
  };
  const run = { ...holding(1), tested, faults: [{ class: "power-loss", planned: 2, fired: 1 }] };
  const unreached = { functions: { total: 9, uncalled: [{ name: "compact", file: "store.mjs", line: 7 }] } };
  const [text] = read(huntOf([run], { unreached }), ".hunt-untested");
  expect(text).toMatch(
    /compact \(store.mjs:7\)Lower.*reads-whole.*a partitionIf .*hunt for longer.*a lost diskIf .*faultModel.*scanIf /,
  );
  expect(text).not.toContain("power");
});

test("after a finding, the remedy for what was not reached is a repair, and not a longer hunt", () => {
  const tested: Tested = { ...NOTHING_TESTED, promises: [{ property: "reads-whole", status: "no-occasion", runs: 1 }] };
  const findings = [{ kind: "lost-write", case: null, runs: 1, scenario: "crashes", seed: 1 }] as const;
  const [text] = read(huntOf([{ ...holding(1), tested }], { findings }), ".hunt-untested");
  expect(text).toContain("reads-whole");
  expect(text).toContain(say("en", "hunt-page-repair-first"));
  expect(text).not.toContain(say("en", "hunt-gap-remedy-faults-missed"));
  expect(text).not.toContain(say("en", "hunt-gap-remedy-promises"));
});

test("a checklist whose profile is partial says that further items are not counted", () => {
  const whole = { kinds: [{ kind: single.scenario, tried: 1, passed: 1, failed: 0, notReached: 4 }], runsNeeded: 5 };
  const show = (checklist: object): string => read(huntOf([holding(1)], { checklist }), ".hunt-checklist").join();
  const partial = show({ ...whole, isPartial: true });
  expect(partial).toMatch(saying("hunt-page-checklist-partial"));
  expect(partial).not.toMatch(saying("hunt-page-checklist-all"));
  expect(show(whole)).toMatch(saying("hunt-page-checklist-all"));
  expect(show(whole)).not.toMatch(saying("hunt-page-checklist-partial"));
});

test("the checklist has a row for each kind, and its scenarios are not listed a second time", () => {
  const kinds = [
    { kind: single.scenario, tried: 3, passed: 2, failed: 0, notReached: 4 },
    { kind: "check-of-another-version", tried: 0, passed: 0, failed: 0, notReached: 1 },
  ];
  const report = huntOf([holding(1), holding(2), holding(3)], { checklist: { kinds, runsNeeded: 11 } });
  expect(read(report, ".hunt-checklist-figure")).toEqual(["3", "2", "4", "0", "0", "1", "3", "2", "5"]);
  expect(read(report, ".hunt-notes")[0]).toMatch(
    saying("hunt-checklist-unfinished", { tried: 3, items: 8, passed: 2 }),
  );
  expect(read(report, ".hunt-scenarios")).toEqual([]);
});
