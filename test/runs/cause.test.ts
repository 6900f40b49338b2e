import { expect, test } from "vitest";
import { failingRun, findCause } from "../../runs/cause.ts";
import { single } from "../../topologies/single/single.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { clientDoing, planOf, read, runOn, write } from "./support/scripted.ts";

const ROUNDS = Array.from({ length: 10 }, (_, round) => [write("k", `v${round}`), read("k")]).flat();
const plan = planOf([clientDoing("client", ROUNDS)], {});

async function eventsOf(branch?: { at: number; salt: number }) {
  const trace = new RetainedTrace();
  const { time } = await runOn(single, branch === undefined ? plan : { ...plan, branch }, { trace });
  return { time, events: trace.records.map((record) => [record.time, record.host, record.data.kind]) };
}

test("a branch has the same past and another future", async () => {
  const whole = await eventsOf();
  const at = Math.floor(whole.time / 2);
  const [one, again, other] = [
    await eventsOf({ at, salt: 1 }),
    await eventsOf({ at, salt: 1 }),
    await eventsOf({ at, salt: 2 }),
  ];
  const before = ({ events }: typeof whole) => events.filter(([time]) => Number(time) < at);
  expect(before(whole).length).toBeGreaterThan(5);
  expect(before(one)).toEqual(before(whole));
  expect(one).toEqual(again);
  expect(one.events).not.toEqual(whole.events);
  expect(one.events).not.toEqual(other.events);
});

test("the cause lies where the share of failing futures rises, and is narrowed down", async () => {
  const search = (failsFrom: number) =>
    findCause(plan, {
      from: 0,
      to: 100_000,
      injections: [40_000],
      futures: 4,
      countFailing: (groups) =>
        Promise.resolve(groups.map((plans) => plans.filter(({ branch }) => (branch?.at ?? 0) >= failsFrom).length)),
    });
  const { curve, turn } = await search(61_234);
  expect(turn?.[0].at).toBeLessThan(61_234);
  expect(turn?.[1].at).toBeGreaterThanOrEqual(61_234);
  expect((turn?.[1].at ?? Infinity) - (turn?.[0].at ?? 0)).toBeLessThan(300);
  expect(curve.map(({ at }) => at)).toEqual(expect.arrayContaining([0, 39_999, 40_001, 100_000]));
  // The plan alone decides: every future fails.
  expect((await search(0)).turn).toBeUndefined();
});

test("shares that differ by chance show no cause", async () => {
  const search = (futures: number, failing: (moment: number) => number) => {
    let moment = 0;
    const countFailing = (groups: readonly unknown[]) => Promise.resolve(groups.map(() => failing(moment++)));
    return findCause(plan, { from: 0, to: 100_000, injections: [], futures, countFailing });
  };
  // Half of 20 futures fail wherever chance decides, give or take three or four.
  expect((await search(20, (moment) => (moment % 2 === 0 ? 7 : 14))).turn).toBeUndefined();
  expect((await search(2, (moment) => moment % 2)).turn).toBeUndefined();
  expect((await search(20, (moment) => (moment < 6 ? 0 : 7))).turn).toBeDefined();
});

test("a search that is stopped keeps the moments that it has finished", async () => {
  const countFailing = (groups: readonly unknown[]) =>
    Promise.resolve(groups.map((_, at) => (at < 8 ? at && 10 : undefined)));
  const { curve, turn, cutShort } = await findCause(plan, {
    from: 0,
    to: 1_100,
    injections: [],
    futures: 10,
    countFailing,
  });
  expect(curve.map(({ at }) => at)).toEqual([0, 100, 200, 300, 400, 500, 600, 700]);
  expect(turn?.map(({ at }) => at)).toEqual([0, 100]);
  expect(cutShort).toBe(true);
});

test("futures branch off from the run that shows the findings, without the faults that hid them", async () => {
  const fair = { ...plan, seed: plan.seed + 1 };
  const run = (each: typeof plan) => Promise.resolve(each === plan ? { shownBy: fair } : {});
  expect(await failingRun(plan, run)).toEqual({ plan: fair, report: {} });
  expect(await failingRun(fair, run)).toEqual({ plan: fair, report: {} });
});
