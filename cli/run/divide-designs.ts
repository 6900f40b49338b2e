import { familyOf } from "../../topologies/families.ts";

/** How many jobs a worker looks ahead for one of its own. It covers all runs of the default comparison. */
const LOOKAHEAD = 1_000;

/** Returns 1 for the designs that are built on Raft, which take about half of the time, and 0 for the others. */
function halfOf(topology: string): number {
  const family = familyOf(topology);
  return family === "raft" || family === "sharded" ? 1 : 0;
}

/**
 * Gives every second worker the jobs of one half of the designs, in their order, and those of the other half only when
 * its own have run out. Each thread compiles the code that it runs for itself, so it is quicker with fewer designs.
 *
 * @returns an iterator whose `next` takes the number of the worker that asks
 */
export function divideDesigns<Job extends { readonly topology: string }>(
  jobs: Iterator<Job, undefined>,
): Iterator<Job, undefined, number> {
  const waiting: Job[] = [];
  return {
    next(worker = 0) {
      while (waiting.length < LOOKAHEAD) {
        const { value } = jobs.next();
        if (value === undefined) break;
        waiting.push(value);
      }
      const own = waiting.findIndex(({ topology }) => halfOf(topology) === worker % 2);
      const [value] = waiting.splice(Math.max(0, own), 1);
      return value === undefined ? { done: true, value } : { done: false, value };
    },
  };
}
