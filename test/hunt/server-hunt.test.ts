// @module-tag slow
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { GitHubReporter } from "../../cli/reporters/github.ts";
import { JUnitReporter } from "../../cli/reporters/junit.ts";
import { printToConsole, warnings } from "../../host/warnings.ts";
import { listAdvice } from "../../hunt/advice.ts";
import { printHunt } from "../../hunt/describe-hunt.ts";
import { huntDesign, type HuntOutcome, type HuntRequest } from "../../hunt/hunt-design.ts";
import { huntJson, huntReport } from "../../hunt/hunt-report.ts";
import { drawItems, keepFirstOfKinds } from "../../hunt/hunt-part.ts";
import { forgetResults, NEW_HUNT } from "../../hunt/hunt-state.ts";
import { runOnThisThread, thisThread, type PlanRunner } from "../../hunt/plan-runner.ts";
import { huntSchedule } from "../../hunt/schedule.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { sumChecklist } from "../../report/hunt/checklist-result.ts";
import { mergeHunts } from "../../report/hunt/merge-hunts.ts";
import { readSuiteReport } from "../../report/suite-report.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { findOpenRows } from "../../runs/results/ledger.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { faultFreePlan } from "../../scenarios/profile/profile-plan.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { designOf, SAVE, storeSource } from "../programs/node/hosted/support.ts";
import { folderWith } from "../programs/node/support/programs.ts";
import { pattern, saying } from "../support/saying.ts";

const createStore = (save = SAVE.synchronous) => checkedTopology("store", designOf(storeSource({ save })));
const runSerial: ReturnType<typeof runOnThisThread> = (...given) => runOnThisThread(createStore())(...given);
let profiled: ReturnType<typeof runSerial> | undefined;
const profileSerial = () => (profiled ??= runSerial(faultFreePlan(createStore()), undefined, { profiles: "basic" }));

let crashed: ReturnType<typeof runSerial> | undefined;

/** If only the order of the runs matters, one real run with a kill and a power loss stands for all. */
async function runAlike({ seed }: Plan) {
  crashed ??= profileSerial().then(({ profile }) => {
    const design = createStore();
    const { items = [] } = huntSchedule(design, profile).planChecklist(1) ?? {};
    const [item] = items.filter(({ kind }) => kind === "check-recovery");
    return runSerial(drawPlan(item.scenario, design.id, item.seed));
  });
  return { ...(await crashed), seed };
}

function hunt(runs: number, run: PlanRunner = runSerial, workers = 1, more: Partial<HuntRequest> = {}) {
  warnings.printWith(() => undefined);
  onTestFinished(() => warnings.printWith(printToConsole));
  return huntDesign({
    design: createStore(),
    word: "./store.mjs",
    seed: 1,
    cases: folderWith({}),
    workers,
    search: { runs, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    run: (plan, _, options) => (options?.profiles ? profileSerial() : run(plan)),
    ...more,
  });
}

const listOpen = ({ ledger }: HuntOutcome): string[] => findOpenRows(ledger).map(({ name }) => name);

test(
  "only a server whose requests overlap gets its races early, but every server gets stalled disks",
  { tags: ["long"] },
  async () => {
    const [serial, overlapping] = [createStore(), createStore(SAVE.asynchronous)];
    const profiles = [(await profileSerial()).profile, await profileDesign(overlapping, thisThread)];
    expect(profiles.map((profile) => profile?.traffic?.requestsOverlap)).toEqual([undefined, true]);
    const [ofSerial, ofOverlapping] = [serial, overlapping].map((design, place) => {
      const { runAt } = huntSchedule(design, profiles[place]);
      const runs = Array.from({ length: 120 }, (_, index) => runAt(index, 1));
      return runs.flatMap(({ scenario, kind }) => (kind === undefined ? scenario.name : [])).slice(0, 6);
    });
    expect(ofSerial).toContain("stalled-disk");
    expect(ofSerial).not.toContain("busy-clients");
    expect(ofOverlapping[0]).toBe("busy-clients");
  },
);

test("parts with different first seeds try each item once, and those with the same seed share no random run", async () => {
  const [design, { profile }] = [createStore(), await profileSerial()];
  const parts = [1, 2, 3].map((index) => huntSchedule(design, profile, { shard: { index, of: 3 } }));
  const ids = parts.flatMap((part, place) => part.planChecklist(100 * place).items.map(({ id }) => id));
  const whole = huntSchedule(design, profile).planChecklist(7).items;
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.toSorted()).toEqual(whole.map(({ id }) => id).toSorted());
  const runs = parts.flatMap(({ runAt }) => Array.from({ length: 60 }, (_, index) => runAt(index, 1)));
  const seeds = runs.flatMap(({ kind, seed }) => (kind === undefined ? seed : []));
  expect(seeds.length).toBeGreaterThan(0);
  expect(new Set(seeds).size).toBe(seeds.length);
});

test("after a change of the server, each basic kind comes first, and then the items that were tried longest ago", async () => {
  const [design, { profile }] = [createStore(), await profileSerial()];
  const listed = huntSchedule(design, profile).planChecklist(1).items.toReversed();
  const ids = listed.map(({ id }) => id);
  const basic = keepFirstOfKinds(listed.filter(({ isBasic }) => isBasic)).map(({ id }) => id);
  const items = Object.fromEntries(ids.map((id, place) => [id, { run: place + 1, result: "passed" }]));
  const { runAt } = huntSchedule(design, profile, { earlier: forgetResults({ ...NEW_HUNT, runs: ids.length, items }) });
  const tried = Array.from({ length: 30 }, (_, index) => runAt(index, 1)).flatMap(({ id }) => id ?? []);
  expect(tried.length).toBeGreaterThan(basic.length + 3);
  expect(tried).toEqual([...new Set([...basic, ...ids])].slice(0, tried.length));
});

test("short hunts with new seeds reach every item", async () => {
  const [design, { profile }] = [createStore(), await profileSerial()];
  const items = huntSchedule(design, profile).planChecklist(1)?.items ?? [];
  expect(items.length).toBeGreaterThan(4);
  const firsts = Array.from({ length: 2 * items.length }, (_, seed) => drawItems(items, seed).slice(0, 4));
  expect(new Set(firsts.flat())).toEqual(new Set(items));
  const [one, other] = [1, 777].map((seed) => huntSchedule(design, profile).runAt(2, seed).id);
  expect(one).not.toBe(other);
});

test("a hunt whose default limit ends it within its checklist is undecided, also after a merge", async () => {
  const outcome = await hunt(2, runSerial, 1, { hasDefaultLimit: true });
  expect(outcome).toMatchObject({ verdict: "undecided", pending: [{ id: "hunt-pending-checklist" }] });
  expect(mergeHunts([{ name: "part", report: huntReport(outcome, new Date()) }]).report.verdict).toBe("undecided");
});

test("a hunt is undecided until it has tried each basic kind, and says how many runs that takes", async () => {
  const short = await hunt(2, runAlike);
  expect(short.verdict).toBe("undecided");
  expect(listOpen(short)).toContain("check-write");
  expect(listAdvice(short, false)).toContainEqual({
    message: { id: "hunt-next-basic", params: {} },
    lines: [`npx faultline hunt ./store.mjs --seed 1 --runs ${short.basicRuns}`],
  });
  const almost = await hunt(short.basicRuns - 3, runAlike, 1, { earlier: short.state });
  expect([almost.verdict, listOpen(almost).length]).toEqual(["undecided", 1]);
  expect((await hunt(1, runAlike, 1, { earlier: almost.state })).verdict).toBe("nothing-found");
});

test("parts with different seeds begin with their own basic items, which add up to all basic kinds", async () => {
  const parts = [];
  for (const index of [1, 2]) {
    const part = { shard: { index, of: 2 }, seed: 100 * index };
    const { basicRuns } = await hunt(1, runAlike, 1, part);
    parts.push({ name: `part ${index}`, report: huntReport(await hunt(basicRuns, runAlike, 1, part), new Date()) });
  }
  const { verdict, ledger } = mergeHunts(parts).report;
  expect(verdict).toBe("as-expected");
  const listKinds = (rows = ledger) => rows.flatMap(({ kind, name }) => (kind === "checklist" ? name : []));
  expect(listKinds()).toEqual(listKinds((await hunt(1, runAlike)).ledger));
});

test("a hunt that ends within its checklist says how to reach the end", async () => {
  const outcome = await hunt(2);
  const { checklist, request } = outcome;
  const { items, ...counts } = sumChecklist(checklist);
  expect(counts).toEqual({ tried: 2, passed: 2, failed: 0, notReached: items - 2 });
  expect(JSON.parse(huntJson(outcome, "en"))).toMatchObject({ verdict: "undecided", checklist });
  expect(readSuiteReport(JSON.parse(JSON.stringify(huntReport(outcome, new Date())))).hunt.checklist).toEqual(
    checklist,
  );
  const out = textTerminal();
  printHunt(out, outcome);
  expect(out.text).toMatch(saying("hunt-checklist-unfinished", { tried: 2, items, passed: 2 }));
  expect(out.text).toContain(`--seed 1 --runs ${checklist.runsNeeded}\n`);

  const timed = { ...request, search: { runs: Infinity, seconds: 120 } };
  expect(listAdvice({ ...outcome, request: timed, checklistSeconds: { spent: 120, left: 180 } }, false)).toContainEqual(
    {
      message: { id: "hunt-next-checklist", params: { time: "3 min" } },
      lines: ["npx faultline hunt ./store.mjs --time 7m"],
    },
  );
});

test("a hunt accounts for every item that it tried, and says how to replay a run that left the data untested", async () => {
  const data = { state: "untested", reason: "no-final-reads", harms: [] } as const;
  const outcome = await hunt(2, async (...given) => ({ ...(await runSerial(...given)), data }));
  const out = textTerminal();
  printHunt(out, outcome);
  expect(out.text).toMatch(saying("hunt-checklist-not-passed", { failed: 0, undecided: 2 }));
  const [first] = outcome.untestedAttempts;
  expect(listAdvice(outcome, false)).toContainEqual({
    message: { id: "hunt-next-untested", params: {} },
    lines: [`npx faultline replay ${first.plan.scenario} --design ./store.mjs --seed ${first.plan.seed}`],
  });
  const avoiding = { ...outcome, untestedAttempts: [{ ...first, avoided: ["strict-posix" as const] }] };
  const ids = listAdvice(avoiding, false).map(({ message }) => message.id);
  expect(ids.filter((id) => id.startsWith("hunt-next-untested"))).toEqual(["hunt-next-untested-avoided"]);
});

test("JUnit and GitHub's summary say that a hunt has ended within its checklist", async () => {
  const { basicRuns: tried } = await hunt(1, runAlike);
  const report = huntReport(await hunt(tried, runAlike), new Date());
  const unfinished = saying("hunt-checklist-unfinished", { tried });
  const [junit, annotations] = [textTerminal(), textTerminal()];
  new JUnitReporter(junit).end(report);
  expect(junit.text.match(/<skipped [^>]*type="unfinished"/g)).toHaveLength(1);
  expect(junit.text).toMatch(unfinished);
  const file = join(folderWith({}), "summary.md");
  new GitHubReporter(annotations, file).end(report);
  expect(annotations.text).toMatch(unfinished);
  const summary = readFileSync(file, "utf8");
  expect(summary).toMatch(pattern`^### ${saying("hunt-unfinished")}.*\n\n${unfinished}`);
});

test("the suggested number of runs reaches the last item, with any number of workers", async () => {
  const { checklist } = await hunt(1);
  // Only the order of the runs matters here, so one real result stands for all.
  const result = await runSerial(faultFreePlan(createStore()));
  const run: PlanRunner = ({ seed }) => Promise.resolve({ ...result, seed });
  expect(sumChecklist((await hunt(checklist.runsNeeded - 1, run)).checklist).notReached).toBe(1);
  const whole = await hunt(checklist.runsNeeded, run);
  expect(sumChecklist(whole.checklist).notReached).toBe(0);
  expect(whole.checklistSeconds).toBeUndefined();
  expect(huntJson(await hunt(checklist.runsNeeded, run, 3), "en")).toBe(huntJson(whole, "en"));
});

test("an item whose fault never hits is tried, but has not passed", async () => {
  const trigger = { step: { call: "link", edge: "begins" }, nth: 1 } as const;
  const { checklist } = await hunt(1, (plan) =>
    runSerial({ ...plan, faults: [...plan.faults, { ...plan.faults[0], trigger }] }),
  );
  expect(sumChecklist(checklist)).toMatchObject({ tried: 1, passed: 0, failed: 0 });
});
