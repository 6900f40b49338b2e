import { expect, test } from "vitest";
import { Search } from "../../hunt/search.ts";
import type { Plan } from "../../runs/plan.ts";
import type { SearchedRun } from "../../cases/plan-runner.ts";

const HOLDS = { verdict: "holds", findings: [], faults: [], metrics: [], fingerprint: "a", nodeDigest: "a" } as const;
const STALL = { verdict: "violated", findings: [{ kind: "no-recovery" }] } as const;
const LOSS = { verdict: "violated", findings: [{ kind: "lost-write" }] } as const;

/** Later runs end first. A run that is undefined was interrupted. */
async function searchThrough(runs: readonly (Partial<SearchedRun> | undefined)[], workers: number): Promise<Search> {
  const search = new Search();
  await search.run({
    runs: runs.length,
    workers,
    isTimeUp: () => false,
    onCounted: undefined,
    planAt: (seed) => ({ scenario: "any", topology: "single", seed }) as Plan,
    async run({ seed }) {
      for (let turn = 10 * seed; turn < 100; turn++) await Promise.resolve();
      return runs[seed] && { ...HOLDS, seed, failure: undefined, ...runs[seed] };
    },
  });
  return search;
}

test.each([1, 5])(
  "%i workers search on after a stall, and stop at the first loss in the order of plans",
  async (workers) => {
    const search = await searchThrough([{}, STALL, {}, LOSS, LOSS], workers);
    expect([search.stalled?.number, search.decisive?.number, search.summarize().counts.seeds]).toEqual([2, 4, 4]);
  },
);

test("a finding counts although an earlier run was interrupted", async () => {
  expect((await searchThrough([undefined, LOSS], 2)).decisive?.number).toBe(2);
});

test("one run without an answer leaves the search undecided", async () => {
  const search = await searchThrough([{}, { verdict: "unknown" }, {}], 1);
  expect(search.summarize().problems).toEqual([{ kind: "unknown-verdicts", runs: 1 }]);
});
