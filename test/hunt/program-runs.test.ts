import { expect, test } from "vitest";
import { ProgramRuns, type ProgramBlend, type ScheduledRun } from "../../hunt/program-runs.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { total } from "../../runs/results/tested.ts";
import type { ChecklistItem } from "../../scenarios/checklist/checklist.ts";

const KINDS = ["check-write", "check-recovery", "check-stop", "check-timers"] as const;
const named = (name: string) => ({ name }) as Scenario;
const ITEMS = Array.from({ length: 200 }, (_, seed): ChecklistItem => {
  const kind = KINDS[seed % KINDS.length];
  return { kind, scenario: named(kind), seed, stage: seed < KINDS.length ? "first-round" : "rest" };
});

/** An item costs 10. Every third plan of "uneven" is very costly. */
function countWork({ scenario: { name }, seed }: ScheduledRun): number {
  return { cheap: 2, costly: 15, huge: 100, uneven: seed % 3 === 0 ? 500 : 10 }[name] ?? 10;
}

function schedule(weights: Record<string, number>, changes: Partial<ProgramBlend> = {}, items = ITEMS) {
  const scenarios = Object.entries(weights).map(([name, weight]) => ({ scenario: named(name), weight }));
  const order = new ProgramRuns(
    { scenarios, upgrade: undefined, countWork, seedAt: (index) => 1000 + index, ...changes },
    items,
  );
  const { length } = order.listWorksOfChecklist();
  const runs = Array.from({ length: length + 600 }, (_, index) => order.at(index));
  return { during: runs.slice(0, length), after: runs.slice(length) };
}

function shareOf(runs: readonly ScheduledRun[], isMeant: (run: ScheduledRun) => boolean): number {
  return total(runs.filter(isMeant), countWork) / total(runs, countWork);
}

const isRandom = ({ kind }: ScheduledRun) => kind === undefined;

test("one item of every kind comes first, and then random runs get a third of the work until all items have run", () => {
  const { during, after } = schedule({ cheap: 1, costly: 1 });
  expect(during.slice(0, 5).map(({ kind }) => kind)).toEqual([...KINDS, undefined]);
  expect(during.filter((run) => !isRandom(run))).toEqual(ITEMS);
  expect(shareOf(during.slice(KINDS.length), isRandom)).toBeCloseTo(1 / 3, 1);
  expect(after.every(isRandom)).toBe(true);
});

test("an opener takes turns with the items of the opening, after the first five", () => {
  const items = ITEMS.map((item, place): ChecklistItem => ({ ...item, stage: place < 8 ? "opening" : "rest" }));
  const { during } = schedule({ cheap: 1 }, { isCluster: true, opener: named("costly") }, items);
  expect(
    during.flatMap(({ scenario }, place) => (scenario.name === "costly" && isRandom(during[place]) ? place : [])),
  ).toEqual([5, 7, 9]);
});

test("after its opening, the random runs of a cluster get half of the work, or three quarters with an opener", () => {
  const items = ITEMS.map((item, place): ChecklistItem => ({ ...item, stage: place < 10 ? "opening" : "first-round" }));
  const { during } = schedule({ cheap: 1, costly: 1 }, { isCluster: true }, items);
  expect(during.findIndex(isRandom)).toBe(10);
  expect(shareOf(during.slice(10), isRandom)).toBeCloseTo(1 / 2, 1);
  const opened = schedule({ cheap: 1, costly: 1 }, { isCluster: true, opener: named("cheap") }, items);
  expect(shareOf(opened.during.slice(15), isRandom)).toBeCloseTo(3 / 4, 1);
});

test("once only the items for its disks are left, the random runs of a cluster get a third of the work", () => {
  const { during } = schedule({ cheap: 1, costly: 1 }, { isCluster: true });
  expect(shareOf(during.slice(KINDS.length), isRandom)).toBeCloseTo(1 / 3, 1);
});

test("scenarios share the work by their weights, however much their runs cost", () => {
  const { after } = schedule({ cheap: 1, costly: 3 }, {}, []);
  expect(shareOf(after, ({ scenario }) => scenario.name === "cheap")).toBeCloseTo(1 / 4, 1);
  expect(after.map(({ seed }) => seed)).toEqual(after.map((_, index) => 1000 + index));
});

test("a scenario with a small weight waits, unless it is meant to come first", () => {
  const findFirst = (comesFirst: boolean) => {
    const scenarios = [
      { scenario: named("costly"), weight: 1, comesFirst },
      { scenario: named("cheap"), weight: 9 },
    ];
    return schedule({}, { scenarios }).during.findIndex(({ scenario }) => scenario.name === "costly");
  };
  expect(findFirst(true)).toBe(KINDS.length);
  expect(findFirst(false)).toBeGreaterThan(30);
});

test("very costly plans wait for the end of the checklist, but no scenario is left out", () => {
  const { during, after } = schedule({ uneven: 1, huge: 1 });
  expect(new Set(during.filter(isRandom).map(countWork))).toEqual(new Set([10, 100]));
  expect(after.map(countWork)).toContain(500);
});

test("every third run is an upgrade, also during the checklist", () => {
  const { during, after } = schedule({ cheap: 1 }, { upgrade: named("upgrade") });
  const runs = [...during, ...after];
  expect(runs.map(({ scenario }) => scenario.name === "upgrade")).toEqual(runs.map((_, index) => index % 3 === 1));
});
