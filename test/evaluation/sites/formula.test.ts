import { describe, expect, test } from "vitest";
import { readSystem } from "../../../evaluation/choice/read-system.ts";
import { estimateSites, type Arrangement, type Estimate } from "../../../evaluation/sites/formula.ts";
import { leaderSitesOf, lossesOf, placedMembersOf, siteLossNeedsOf, sitesOf } from "../../../evaluation/sites/sites.ts";
import { STANDARD_SYSTEMS } from "../../../evaluation/standard-systems.ts";
import { isMeasuredAlike, type System } from "../../../evaluation/system.ts";
import { MILLISECOND, MINUTE } from "../../../host/time.ts";

function systemOf(file: object): System {
  const { system, mistakes } = readSystem(file);
  expect(mistakes).toEqual([]);
  return system;
}

function estimate(system: System, lost: readonly string[] = [], changes: Partial<Arrangement> = {}): Estimate {
  return estimateSites(
    system,
    { members: placedMembersOf(system), writeQuorum: "majority", reads: "leader", ...changes },
    lost,
  );
}

/** Returns the whole milliseconds of an operation at each site. */
const millisecondsOf = ({ service }: Estimate, kind: "write" | "read" = "write") =>
  service?.sites.map((site) => Math.floor(site[kind] / MILLISECOND));

const REGIONS = {
  taiwan: { machines: 1, clients: 1, to: { finland: "282.8ms", carolina: "184.9ms" } },
  finland: { machines: 1, clients: 1, to: { carolina: "124.6ms" } },
  carolina: { machines: 1, clients: 1 },
};

const TWO_TWO_ONE = {
  east: { machines: 2, clients: "100%", to: { central: "30ms", west: "60ms" } },
  central: { machines: 2, to: { west: "40ms" } },
  west: { machines: 1 },
};

// Vitor Enes and others measured Paxos in three regions of Google Cloud for Atlas (EuroSys 2020). The means follow from
// their rates in fantoch_plot/eurosys20_data/recovery/fpaxos.dat of https://github.com/vitorenesduarte/fantoch.
test.each([
  { lost: [], leader: "taiwan", published: [186, 471, 370] },
  { lost: ["taiwan"], leader: "carolina", published: [309, 249, 125] },
])("with the leader in $leader, writes are within 1 % of published measurements", ({ lost, leader, published }) => {
  const { service } = estimate(systemOf({ sites: REGIONS, leader: ["taiwan", "carolina"] }), lost);
  expect(service?.leader).toBe(leader);
  const errors = published.map((mean, site) => Math.abs((service?.sites[site]?.write ?? 0) / MILLISECOND / mean - 1));
  expect(Math.max(...errors)).toBeLessThan(0.01);
});

describe("after the loss of a site", () => {
  test("two, two and one keep every write, and the next leader waits for the far site", () => {
    const system = systemOf({ sites: TWO_TWO_ONE, leader: ["east", "central"] });
    expect(millisecondsOf(estimate(system))).toEqual([30, 60, 90]);
    const after = estimate(system, ["east"]);
    expect(after).toMatchObject({ hasQuorum: true, keepsWrites: true, service: { leader: "central" } });
    expect(millisecondsOf(after)).toEqual([70, 40, 80]);
    expect(estimate(system, ["east", "west"])).toMatchObject({ hasQuorum: false, keepsWrites: false });
    // The one replica that a write waits for may be beside the leader.
    expect(estimate(system, ["east"], { writeQuorum: "two" }).keepsWrites).toBe(false);
  });

  test("two and one outlast only the small site", () => {
    const system = systemOf({ sites: { a: { machines: 2, clients: 1, to: { b: "12ms" } }, b: { machines: 1 } } });
    expect(millisecondsOf(estimate(system))).toEqual([0, 12]);
    expect(estimate(system, ["b"])).toMatchObject({ hasQuorum: true, keepsWrites: true, losesLeader: false });
    expect(estimate(system, ["a"])).toMatchObject({ hasQuorum: false, keepsWrites: false, service: { leader: "b" } });
    expect(estimate(system, ["a", "b"]).service).toBeUndefined();
  });

  test("a witness completes the quorum, but is no copy", () => {
    const sites = { a: { machines: 1, to: { b: "1.2ms" } }, b: { machines: 1 }, c: { witnesses: 1 } };
    const system = systemOf({ sites, roundTrip: { "node-node": "20ms" } });
    expect(millisecondsOf(estimate(system, [], { writeQuorum: "two" }))?.[0]).toBe(1);
    const alone = { hasQuorum: true, keepsWrites: true, canAcknowledge: false };
    expect(estimate(system, ["a"], { writeQuorum: "two" })).toMatchObject(alone);
    // The leader and the witness are a majority, so the other copy may lack a write.
    expect(estimate(system, ["a"]).keepsWrites).toBe(false);
  });

  test("a standby may lack writes, because none waits for it", () => {
    const system = systemOf({ sites: { main: { machines: 3, to: { spare: "70ms" } }, spare: { standbys: 1 } } });
    expect(millisecondsOf(estimate(system, [], { writeQuorum: "all" }))).toEqual([0, 70]);
    expect(estimate(system, ["main"])).toMatchObject({
      hasQuorum: false,
      keepsWrites: false,
      service: { leader: "spare" },
    });
    const members = placedMembersOf(system);
    const withoutLeader = estimateSites(
      system,
      { members, writeQuorum: "majority", reads: "leader" },
      members.slice(0, 1),
    );
    expect(withoutLeader).toMatchObject({ hasQuorum: true, keepsWrites: true, service: { leader: "main" } });
  });

  test("reads at the nearest copy go to the next site", () => {
    const system = systemOf({ sites: TWO_TWO_ONE });
    expect(millisecondsOf(estimate(system, [], { reads: "nearest" }), "read")).toEqual([0, 0, 0]);
    expect(millisecondsOf(estimate(system, ["west"], { reads: "nearest" }), "read")).toEqual([0, 0, 40]);
  });

  test("looser needs apply, if the file has any", () => {
    const needs = { lost: 5, writesBackWithin: "1min", siteLoss: { lost: "2min" } };
    const system = systemOf({ sites: TWO_TWO_ONE, needs });
    expect(siteLossNeedsOf(system)).toMatchObject({ lost: 0, lostTime: 2 * MINUTE, writesBackWithin: MINUTE });
    expect(lossesOf(system)).toEqual([["east"], ["central"], ["west"]]);
    expect(lossesOf(systemOf({ sites: { only: { machines: 3 } } }))).toEqual([]);
  });
});

describe("the best site for the leader", () => {
  test("has the quickest writes on average", () => {
    expect(leaderSitesOf(systemOf({ sites: REGIONS }))).toEqual(["carolina", "finland", "taiwan"]);
    expect(leaderSitesOf(systemOf({ sites: REGIONS, leader: "taiwan" }))).toEqual(["taiwan", "carolina", "finland"]);
  });

  test("gives way to one from which all clients meet the need, and that takes other runs", () => {
    const sites = { ...TWO_TWO_ONE, east: { ...TWO_TWO_ONE.east, clients: 9 }, west: { machines: 1, clients: 1 } };
    const needing = (writeP99: string): System => systemOf({ sites, needs: { writeP99 } });
    expect(["100ms", "80ms"].map((limit) => leaderSitesOf(needing(limit))[0])).toEqual(["east", "central"]);
    expect(isMeasuredAlike(needing("100ms"), needing("200ms"))).toBe(true);
    expect(isMeasuredAlike(needing("100ms"), needing("80ms"))).toBe(false);
  });
});

test("zones become sites, and distant clients get one of their own", () => {
  const placed = (system: System) => sitesOf(system).map(({ machines, clients }) => [machines, clients]);
  expect(placed(STANDARD_SYSTEMS["one-rack"])).toEqual([[3, 1]]);
  const far = systemOf({ machines: { count: 5 }, roundTrip: { "node-node": "20ms", "client-primary": "5ms" } });
  expect(placed(far)).toEqual([
    [2, 0],
    [2, 0],
    [1, 0],
    [0, 1],
  ]);
  expect(millisecondsOf(estimate(far))?.[3]).toBe(25);
});
