import { describe, expect, test } from "vitest";
import { NamedStream } from "../../../../sim/random.ts";
import { LeaderBalancer } from "../../../../topologies/sharded/coordinator/leader-balancer.ts";
import { planLeaderMoves } from "../../../../topologies/sharded/coordinator/leader-plan.ts";
import type { NodeReports } from "../../../../topologies/sharded/node-report.ts";

/** Each group is the letters of its nodes, with the leader first. */
type Groups = readonly string[];

const plan = (groups: Groups) =>
  planLeaderMoves(groups.map(([node, ...successors], group) => ({ group, term: 1, node, successors })));

/** The sum of the squares of the nodes' counts. */
const imbalanceOf = (leaders: readonly string[]): number =>
  leaders.reduce((sum, node) => sum + leaders.filter((other) => other === node).length, 0);

function leastImbalanceOf([group, ...rest]: Groups, chosen: readonly string[] = []): number {
  if (group === undefined) return imbalanceOf(chosen);
  return Math.min(...group.split("").map((node) => leastImbalanceOf(rest, [...chosen, node])));
}

describe("a plan", () => {
  test("leaves a difference of one group alone", () => {
    expect(plan(["ab", "ab", "ba"])).toEqual([]);
  });

  test("reaches an idle node through a third one if the busy node shares no group with it", () => {
    expect(plan(["ab", "ab", "bc"]).map(({ from, to }) => from + to)).toEqual(["ab", "bc"]);
  });

  test("always improves the balance, and is empty only for the best placement that there is", () => {
    const random = new NamedStream("groups");
    const drawGroup = (): string => [...new Set([0, 1, 2].map(() => random.pick("aabcde".split(""))))].join("");
    const imbalance = (groups: Groups): number => imbalanceOf(groups.map(([leader]) => leader));
    for (let example = 0; example < 100; example++) {
      const groups = Array.from({ length: 6 }, drawGroup);
      for (let moves = plan(groups); moves.length > 0; moves = plan(groups)) {
        const before = imbalance(groups);
        for (const { group, to } of moves) groups[group] = to + groups[group].replace(to, "");
        expect(imbalance(groups)).toBeLessThan(before);
      }
      expect(imbalance(groups)).toBe(leastImbalanceOf(groups));
    }
  });
});

describe("the balancer of leaders", () => {
  /** Node a leads both groups, and node b follows. */
  function reports(follower = {}): NodeReports {
    const replicas = [1, 2].map((group) => ({ group, term: 1, isHealthy: true, loads: [] }));
    return new Map([
      ["a", replicas.map((replica) => ({ ...replica, leads: true, successors: ["b"] }))],
      ["b", replicas.map((replica) => ({ ...replica, leads: false, successors: [], ...follower }))],
    ]);
  }

  function roundsWithMoves(count: number, reportsIn: (round: number) => NodeReports): number[] {
    const balancer = new LeaderBalancer();
    const rounds = Array.from({ length: count }, (_, index) => index + 1);
    return rounds.filter((round) => balancer.advise(reportsIn(round)).length > 0);
  }

  test("waits twice as long after each transfer that does not last", () => {
    expect(roundsWithMoves(200, () => reports())).toEqual([3, 24, 65, 146]);
  });

  test("gives nothing to a node that is unhealthy again and again", () => {
    expect(roundsWithMoves(50, (round) => reports({ isHealthy: round % 3 !== 0 }))).toEqual([]);
  });

  test("does not count a leader whose follower is in a later term", () => {
    expect(roundsWithMoves(10, () => reports({ term: 2 }))).toEqual([]);
  });
});
