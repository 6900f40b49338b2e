import { describe, expect, test } from "vitest";
import { condition, type Claim, type Observation } from "../../../scenarios/claims/claim.ts";
import { coveredBy, entriesFor, withClaims } from "../../../scenarios/claims/entries-for.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { modesOf } from "../../../runs/suite.ts";

const SHARED = "shared-disk:as-written";

function claimOf(id: string, ...needs: readonly Partial<Observation>[]): Claim {
  const observations = needs.map((need): Observation => ({
    condition: condition("mounts-seldom-stale"),
    scenario: "compaction-race",
    topology: SHARED,
    seeds: 50,
    measure: { of: "finding", finding: "table-vanished" },
    threshold: { is: "above", than: { value: 0 } },
    ...need,
  }));
  return { id, words: "", observations };
}

const claims = [
  claimOf("a", { baseline: { topology: "single" } }),
  claimOf("b", { seeds: 80 }, { scenario: "stale-manifest", baseline: { topology: "single", scenario: "register" } }),
];

describe("the runs that claims need", () => {
  test("include each scenario on each topology once, also for baselines, with the largest number of seeds needed", () => {
    expect(entriesFor(claims)).toEqual([
      { scenario: "compaction-race", topologies: [SHARED], seeds: 80 },
      { scenario: "compaction-race", topologies: ["single"], seeds: 50 },
      { scenario: "stale-manifest", topologies: [SHARED], seeds: 50 },
      { scenario: "register", topologies: ["single"], seeds: 50 },
    ]);
  });

  test("have as many seeds for one claim as for all, so that it repeats its recorded totals", () => {
    expect(entriesFor(claims.slice(0, 1), claims)).toEqual([
      { scenario: "compaction-race", topologies: [SHARED], seeds: 80 },
      { scenario: "compaction-race", topologies: ["single"], seeds: 50 },
    ]);
  });

  test("are merged with a suite's own entries, which keep their expectations and larger numbers of seeds", () => {
    const own = [
      { scenario: "compaction-race", seeds: 60 },
      { scenario: "register", topologies: ["single"], seeds: 500, expectation: { kind: "holds" } as const },
    ];
    const entries = withClaims(own, claims, scenarios);
    const modes = modesOf({ name: "test", summary: "", entries, cases: [] }, scenarios);
    expect(modes.map(({ scenario, topology, seeds }) => `${scenario.name} ${topology} ${seeds}`)).toEqual([
      `compaction-race ${SHARED} 80`,
      "compaction-race single 60",
      "compaction-race shared-disk:careful 60",
      "compaction-race wal-stream:async 60",
      "compaction-race raft:read-index 60",
      "compaction-race sharded:read-index 60",
      "compaction-race raft:as-written 60",
      "register single 500",
      `stale-manifest ${SHARED} 50`,
    ]);
    expect(entries[7]?.expectation).toEqual({ kind: "holds" });
  });

  test("determine which claims a set of modes covers", () => {
    const modes = [
      { scenario: "compaction-race", topology: SHARED, seeds: 1000 },
      { scenario: "compaction-race", topology: "single", seeds: 1000 },
    ];
    expect(coveredBy(claims, modes).map(({ id }) => id)).toEqual(["a"]);
    // With fewer seeds than the claim needs, it could not be decided.
    expect(coveredBy(claims, [...modes.slice(1), { scenario: "compaction-race", topology: SHARED, seeds: 1 }])).toEqual(
      [],
    );
    expect(coveredBy(claims, modes.slice(1))).toEqual([]);
  });
});
