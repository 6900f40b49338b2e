import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { play, run } from "./support/play.ts";

/** The election timeout in ticks. */
const ELECTION = 6;

/**
 * How long a repaired cluster may take to commit again, in ticks. Without pre-votes, candidates that cannot win delay
 * the others.
 */
const recovery = ({ preVote = true }: { readonly preVote?: boolean }): number => (preVote ? 12 : 24) * ELECTION;

describe("a cluster of cores", () => {
  it(
    "keeps every invariant under random network faults, crashes and membership changes, and makes progress once repaired",
    { tags: ["slow"] },
    () => {
      let steps = 0;
      let commits = 0;
      let answered = 0;
      let slowest = 0;
      fc.assert(
        fc.property(run, (each) => {
          const cluster = play(each, {});
          slowest = Math.max(slowest, cluster.recover(each.seed, recovery(each.options)));
          steps += cluster.steps;
          commits += cluster.commits;
          answered += cluster.answered;
        }),
        { numRuns: Number(process.env["RAFT_RUNS"] ?? 150) },
      );
      if (process.env["RAFT_SHOW"] !== undefined) console.log({ steps, commits, answered, slowest });
      expect(steps).toBeGreaterThan(100_000);
      expect(commits).toBeGreaterThan(1_000);
      expect(answered).toBeGreaterThan(500);
    },
  );
});
