const MAX_SEEDS = 200;

/**
 * Tries one seed after another, and returns the first result that meets a test's premise. A test that pinned its seed
 * instead would break whenever a change to a design or a scenario shifts the runs.
 *
 * @param premise what must happen in the run; it must not include what the test asserts, or the test could not fail
 * @param from the first seed to try. For a rare premise, a seed that is known to meet it saves the time of the search.
 */
export async function findSeed<Result>(
  run: (seed: number) => Result | Promise<Result>,
  premise: (result: Result) => boolean,
  from = 1,
): Promise<Result> {
  for (let seed = from; seed < from + MAX_SEEDS; seed++) {
    const result = await run(seed);
    if (premise(result)) return result;
  }
  throw new Error(`none of the seeds ${from} to ${from + MAX_SEEDS - 1} meets the premise of this test`);
}
