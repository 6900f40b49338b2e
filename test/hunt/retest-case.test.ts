// @module-tag slow
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { changeSource } from "../../bench/flaws/designs.ts";
import { runOnThisThread } from "../../hunt/plan-runner.ts";
import { MILLISECOND } from "../../host/time.ts";
import { problemsOfCase, retestCase } from "../../hunt/retest-case.ts";
import { assertCases } from "../../library/test/index.ts";
import { readSuiteReport, type SuiteReportEntry } from "../../report/suite-report.ts";
import { parseCase, type Case } from "../../runs/plans/case.ts";
import type { ClientStep, Plan } from "../../runs/plans/plan.ts";
import { topologyOf } from "../../scenarios/definition/run-plan.ts";
import { answer, bundled, faultline } from "../cli/support/faultline.ts";
import { planOf } from "../explain/story/told.ts";
import { pattern, saying } from "../support/saying.ts";
import fixture from "./fixtures/kafka-1.0.0.json" with { type: "json" };

const VOLATILE = "./test/cli/fixtures/volatile-design.mjs";
const released = parseCase(fixture);
const home = mkdtempSync(join(tmpdir(), "faultline-retest-"));
beforeAll(bundled, 120_000);
afterAll(() => rmSync(home, { recursive: true }));

function write(name: string, content: string): string {
  const path = join(home, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

const writeCase = (name: string, plan: Partial<Plan>, more: Partial<Case> = {}): string =>
  write(`${name}/case.json`, JSON.stringify({ ...released, ...more, plan: { ...released.plan, ...plan } }));

async function report(words: string, command: (words: string) => ReturnType<typeof answer> = answer) {
  const path = join(home, "report.json");
  const { code, out } = await command(`${words} --reporter list --reporter json=${path}`);
  const entry = readSuiteReport(JSON.parse(readFileSync(path, "utf8"))).entries[0] as SuiteReportEntry;
  const replay = [...out.matchAll(/npx faultline (replay .*)/g)].at(-1)?.[1] ?? "";
  return { code, entry, replay, text: out.replaceAll(/\s+/g, " ") };
}

describe("after Kafka's timer has changed, a released case", () => {
  const slower = ["200 * MILLI", "240 * MILLI"] as const;
  const flaw = ['kafka("leader-epoch")', 'kafka("high-watermark")'] as const;

  test(
    "fails by the same variant with any number of workers, and its replay repeats that run",
    { tags: ["long"] },
    async () => {
      const file = writeCase("flawed", { topology: write("flawed.ts", changeSource("kafka", [slower, flaw])) });
      const { code, entry, replay, text } = await report(`run ${file} --workers 1`, faultline);
      expect(code).toBe(1);
      expect(text).toMatch(saying("case-variant-failed"));
      expect((await report(`run ${file} --workers 2`, faultline)).entry).toEqual(entry);
      const replayed: unknown = JSON.parse((await faultline(`${replay} --json`)).out);
      expect(replayed).toMatchObject({ verdict: "violated", fingerprint: entry.unexpected[0]?.fingerprint });
    },
  );

  test("passes on the repaired design, and says how much was tried", { tags: ["long"] }, async () => {
    const file = writeCase("repaired", { topology: write("repaired.ts", changeSource("kafka", [slower])) });
    const { code, entry, text } = await report(`run ${file} --workers 1 --variants 8`, faultline);
    expect([code, entry.retest]).toMatchObject([0, { variants: 8, original: { runs: 1 }, problems: [] }]);
    expect(text).toMatch(saying("case-variants-passed", { variants: saying("count-variant", { count: 8 }) }));
  });
});

test("a case that is too small to show its bug fails by the seed from which it was shrunk", async () => {
  const file = writeCase("small", { scenario: "primary-crash", topology: VOLATILE, faults: [] });
  const { code, entry, replay } = await report(`run ${file} --workers 1 --variants 2`);
  expect([code, entry.retest]).toMatchObject([1, { variants: 2, original: { scenario: "primary-crash" } }]);
  expect(replay).toContain(`replay primary-crash --design ${VOLATILE} --seed ${released.plan.seed}`);
});

describe("a passing case whose only read times out", () => {
  const crash = planOf("primary-crash", "single", 1);
  const [client] = crash.clients;
  const faults = crash.faults.slice(-1);
  const read: ClientStep = { wait: 0, at: faults[0].at + MILLISECOND, operation: { op: "read", key: "a" } };
  const plan = { ...crash, faults, clients: [{ ...client, steps: [client.steps[0], read] }] };

  test("takes its data from the seed from which it was shrunk, and says so", async () => {
    const { code, entry, text } = await report(`run ${writeCase("unread", plan)} --workers 1 --variants 1`);
    expect([code, entry.retest?.run]).toEqual([0, { scenario: "primary-crash", seed: plan.seed }]);
    expect(entry.data?.state).not.toBe("untested");
    expect(text).toMatch(saying("case-replaced"));
  });

  test("stays untested if no other run is made", async () => {
    const { code, entry } = await report(`run ${writeCase("unread", plan)} --workers 1 --variants 0`);
    expect([code, entry.data?.state]).toEqual([0, "untested"]);
  });
});

describe("a case whose faults wait for a message that is gone", () => {
  const trigger = { step: { message: "Join", edge: "sent" }, nth: 1 } as const;
  const outdated = { scenario: "primary-crash", faults: released.plan.faults.map((fault) => ({ ...fault, trigger })) };
  const flawed = { ...outdated, topology: VOLATILE };
  const repaired = { ...outdated, topology: "single" };

  test("fails by a seed of its scenario, which becomes a new case once", { tags: ["long"] }, async () => {
    const folder = dirname(writeCase("renamed", flawed));
    const words = `run --cases ${folder} --workers 1 --variants 2`;
    const { code, entry, text } = await report(words);
    expect([code, entry.retest?.search?.scenario]).toEqual([1, "primary-crash"]);
    expect(text).toMatch(saying("case-unfit-awaits", { awaits: "Join" }));
    expect(text).toContain(`replay primary-crash --design ${VOLATILE} --seed ${entry.unexpected[0]?.seed}`);
    const heading = saying("run-first-failure-of-other-run", { file: join(folder, "case.json") });
    const added = join(folder, readdirSync(folder).find((name) => name !== "case.json") ?? "");
    expect(text).toMatch(pattern`${heading} npx faultline replay ${added} .* 1 .*●`);
    expect((await answer(words)).out).toMatch(/\n +1 .*●/);
    expect(readdirSync(folder)).toHaveLength(2);
  });

  test("says first if that seed has another finding than the case, and how to replay the story", async () => {
    const run = (finding: Case["shows"]["finding"]) =>
      report(`run ${writeCase(finding, flawed, { shows: { finding } })} --workers 1 --variants 1`);
    const { entry, text, replay } = await run("node-crashed");
    expect(entry.retest?.hasOtherFinding).toBe(true);
    expect(text).toMatch(pattern`${saying("case-other-finding")}.*${saying("run-is-violated")}`);
    expect(replay).toMatch(/^replay primary-crash --design \S+ --seed \d+$/);
    expect((await run(entry.counts.findings[0].kind)).entry.retest).not.toHaveProperty("hasOtherFinding");
  });

  test("passes if the bug is gone too, also through a merge of shards", async () => {
    const words = `run ${writeCase("removed", repaired)} --workers 1 --variants 2`;
    for (const shard of [1, 2]) await answer(`${words} --shard ${shard}/2 --blob ${home}/${shard}.blob`);
    const { code, text } = await report(`merge ${home}/1.blob ${home}/2.blob`);
    const passed = saying("case-search-passed", { runs: saying("count-run", { count: 4 }) });
    expect([code, text]).toEqual([0, expect.stringMatching(passed)]);
  });

  test("searches the user's scenario that it names", async () => {
    const scenarioFile = write("kills.mjs", `export default { plan: { faults: [{ fault: "kill" }] } };`);
    const failing = assertCases(writeCase("own", flawed, { scenarioFile }), { variants: 2 });
    await expect(failing).rejects.toThrow(`replay ${scenarioFile} --design ${VOLATILE} --seed`);
  });

  test.each([
    ["is gone", join(home, "gone.mjs")],
    [
      "waits for that message too",
      write(
        "old.mjs",
        `export default ${JSON.stringify({ plan: { faults: [...outdated.faults, { fault: "pause" }] } })};`,
      ),
    ],
  ])("hunts if its scenario %s", async (_, scenarioFile) => {
    const failing = assertCases(writeCase("hunted", flawed, { scenarioFile }), { variants: 3 });
    await expect(failing).rejects.toThrow(
      pattern`${saying("case-search-failed")}[^]*Replay it: npx faultline replay [a-z-]+ --design`,
    );
  });

  test("is undecided without variants", async () => {
    await expect(assertCases(writeCase("exact", repaired), { variants: 0 })).rejects.toThrow("is undecided");
  });

  test("needs no search for a fault that did not hit when the case was saved", async () => {
    const plan = { ...repaired, faults: [...outdated.faults, ...released.plan.faults.slice(0, 1)] };
    const idleFaults = [...outdated.faults.keys()];
    expect(await assertCases(writeCase("idle", plan, { idleFaults }), { variants: 1 })).toMatchObject([
      { searched: 0 },
    ]);
    expect(await assertCases(writeCase("idle", plan), { variants: 1 })).toMatchObject([{ searched: 2 }]);
  });
});

test("a case that a checker cannot decide stays undecided, although its variant passes", async () => {
  const plan = planOf("primary-crash", "single", 1);
  const design = topologyOf(plan);
  const run = runOnThisThread(design);
  const exact = { ...(await run(plan)), verdict: "unknown" } as const;
  const subject = { source: "case.json", plan };
  const here = { run, workers: 1, profileDesign: () => Promise.resolve(undefined), isTimeUp: () => false };
  const { attempt } = await retestCase({ ...subject, ...here, design, exact, variants: 1 });
  expect(problemsOfCase(subject, attempt?.run ?? exact)).not.toEqual([]);
});
