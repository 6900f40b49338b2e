import { expect, test } from "vitest";
import { FollowUps } from "../../hunt/follow-ups.ts";
import type { SearchedRun } from "../../hunt/plan-runner.ts";
import { isReplayedBySeed, runInOrder, Search, type Attempt } from "../../hunt/search.ts";
import type { HintKind } from "../../runs/copies/hints.ts";
import type { Plan } from "../../runs/plans/plan.ts";

const HOLDS = {
  verdict: "holds",
  findings: [],
  faults: [],
  metrics: [],
  fingerprint: "a",
  nodeDigest: "a",
  events: 10,
};
const LOSS = { verdict: "violated", findings: [{ kind: "lost-write" }] };

interface Schedule {
  readonly runs: number;
  readonly workers?: number;
  readonly hintsOf: (seed: number) => readonly HintKind[];
  /** The seed whose follow-up loses a write. */
  readonly failing?: number;
}

/** Later runs end first. A follow-up has a salt. Returns the seeds that were followed up. */
async function hunt({ runs, workers = 1, hintsOf, failing }: Schedule) {
  const search = new Search();
  const followed: number[] = [];
  const run = async (plan: Plan) => {
    const { seed, salt } = plan;
    for (let turn = seed % 7; turn < 7; turn++) await Promise.resolve();
    if (salt !== undefined) followed.push(seed);
    const followUps = hintsOf(seed).map((hint) => ({ hint, plan: { ...plan, salt: 1 } }));
    const outcome = salt === undefined ? { followUps } : seed === failing && LOSS;
    return { ...HOLDS, seed, ...outcome } as unknown as SearchedRun;
  };
  const followUps = new FollowUps(run, search.known);
  await search.run({
    runs,
    workers,
    isTimeUp: () => false,
    onCounted: undefined,
    ...runInOrder((seed) => ({ scenario: "any", topology: "single", seed }) as Plan, run),
    followUp: (attempt) => followUps.follow(attempt),
  });
  return { search, followed };
}

test("follow-ups get at most a quarter of the work, and ever less if they never fail", async () => {
  const { followed } = await hunt({ runs: 400, hintsOf: () => ["few"] });
  const countWithin = (from: number, to: number) => followed.filter((seed) => seed >= from && seed < to).length;
  expect(followed[0]).toBe(0);
  expect(countWithin(0, 24)).toBeLessThanOrEqual(24 / 3);
  expect(countWithin(300, 400)).toBeGreaterThan(0);
  expect(countWithin(300, 400)).toBeLessThan(countWithin(0, 100) / 2);
});

test("a rare kind of hint is followed up although another kind has been in vain all along", async () => {
  const { followed } = await hunt({ runs: 60, hintsOf: (seed) => (seed % 25 === 24 ? ["few", "gap"] : ["few"]) });
  expect(followed).toEqual(expect.arrayContaining([24, 49]));
});

test("a failed follow-up takes the place of its run, with any number of workers", async () => {
  const schedule = { runs: 40, hintsOf: (seed: number) => (seed % 2 === 0 ? (["few"] as const) : []) };
  const failing = Number((await hunt(schedule)).followed[3]);
  const one = await hunt({ ...schedule, failing });
  const several = await hunt({ ...schedule, failing, workers: 5 });
  expect(several.followed).toEqual(one.followed);
  for (const { search } of [one, several]) {
    expect(search.decisive).toMatchObject({ number: failing + 1, followsUp: "few", plan: { salt: 1 } });
    expect([isReplayedBySeed(search.decisive as Attempt), search.summarize().counts.seeds]).toEqual([
      false,
      failing + 1,
    ]);
  }
});
