// @module-tag slow
import { describe, expect, test } from "vitest";
import { judgementOf } from "../../../../evaluation/choice/judgements.ts";
import type { SiteAdvice } from "../../../../evaluation/choice/sites/advise.ts";
import { figureOf } from "../../../../evaluation/figures/figures.ts";
import { noMeasurements, withSeed } from "../../../../evaluation/saved/measurements.ts";
import { MILLISECOND, MINUTE, SECOND } from "../../../../host/time.ts";
import { advised, DEPLOYMENTS, readDeployment } from "../../support/advised.ts";

const chosenIn = ({ choice }: SiteAdvice): string | undefined => choice.fitting[0]?.topology.id;
const whole = (time: number): number => Math.floor(time / MILLISECOND);
const mediansIn = ({ bySite }: SiteAdvice, operation: "write" | "read"): number[] =>
  bySite.clients.map((each) => whole(each[operation].p50));
const lossesIn = ({ bySite }: SiteAdvice): string[] =>
  bySite.losses.map(({ sites, recovery, lost }) => `${sites.join("+")} ${recovery}${lost > 0 ? " loses" : ""}`);
const writesAfter = ({ bySite }: SiteAdvice, place: number): Record<string, number> =>
  Object.fromEntries(bySite.losses[place].clients.map(({ site, write }) => [site, whole(write)]));

describe("the published deployments", () => {
  test.each(DEPLOYMENTS)("%s takes at most twelve lines", (name) => {
    expect(readDeployment(name).trimEnd().split("\n").length).toBeLessThanOrEqual(12);
  });

  test("two data sites and a witness survive any site, and go on with one copy", () => {
    const advice = advised(readDeployment("witness"));
    expect(chosenIn(advice)).toBe("wal-stream:semi:supervised");
    expect(mediansIn(advice, "write")).toEqual([1]);
    expect(lossesIn(advice)).toEqual(["a automatic", "b automatic", "c unaffected"]);
    expect(advice.bySite.losses.map(({ blocker }) => blocker)).toEqual(["one-copy", "one-copy", undefined]);
  });

  test("on three continents, a write goes to the leader and on to its nearest follower", () => {
    const advice = advised(readDeployment("three-continents"));
    expect(chosenIn(advice)).toBe("raft:read-index");
    // The published means, with all sites and without Taiwan's machine.
    const published = [186, 471, 370, 309, 249, 125];
    const [clients, losses] = [advice.bySite.clients, advice.bySite.losses];
    const writes = [...clients.map(({ write }) => write.p50), ...losses[0].clients.map(({ write }) => write)];
    for (const [place, mean] of published.entries())
      expect(Math.abs(writes[place] / MILLISECOND / mean - 1)).toBeLessThan(0.01);
    expect(lossesIn(advice)).toEqual(["taiwan automatic", "finland unaffected", "carolina unaffected"]);
    expect([advice.bySite.leader, advice.leaders[0].site]).toEqual(["taiwan", "carolina"]);
  });

  test("two, two and one write in 30 ms, and in 40 ms without the east, and a lease keeps reads local", () => {
    const advice = advised(readDeployment("preferred-leader"));
    expect(chosenIn(advice)).toBe("raft:read-index");
    expect(mediansIn(advice, "write")).toEqual([30]);
    expect(lossesIn(advice)).toEqual(["east automatic", "central unaffected", "west unaffected"]);
    expect(writesAfter(advice, 0)).toEqual({ east: 70, central: 40 });
    const lease = advice.choice.fitting.find(({ topology }) => topology.id === "raft:lease");
    expect(lease.bySite.clients[0].read.p50).toBeLessThan(MILLISECOND);
  });

  test("follower reads stay in each region, and are recent enough", () => {
    const advice = advised(readDeployment("follower-reads"));
    expect(advice.choice.fitting[0].readsFrom).toBe("replica");
    expect([mediansIn(advice, "read"), mediansIn(advice, "write")]).toEqual([
      [0, 0, 0],
      [70, 140, 140],
    ]);
    expect(advice.bySite.readAge).toBeLessThan(5 * SECOND);
    expect(lossesIn(advice)).toEqual(["east automatic", "central unaffected", "west unaffected"]);
  });

  test("with a standby site, writes stay local, and an operator promotes a standby that lacks the last writes", () => {
    const advice = advised(readDeployment("standby-site"));
    expect(advice.choice.fitting[0].guarantees).toMatchObject({ failover: "automatic", durability: "keeps-writes" });
    expect(mediansIn(advice, "write")).toEqual([0]);
    expect(lossesIn(advice)).toEqual(["main person loses", "spare unaffected"]);
  });

  test("two and one survive only the small site, and need a third", () => {
    const advice = advised(readDeployment("two-data-centres"));
    expect(chosenIn(advice)).toBeUndefined();
    expect(lossesIn(advice)).toEqual(["a repair loses", "b unaffected"]);
    expect(advice.bySite.losses[0].blocker).toBe("no-majority");
    expect(advice.siteRemedy.changes).toEqual([{ kind: "move", from: "a", site: undefined }]);
  });
});

const STRICT = { objectStore: false, needs: { lost: 0, writesBackWithin: "1min" } };
const APART = { ...STRICT, roundTrip: { "node-node": "5ms" } };

describe("the smallest change", () => {
  test.each<[name: string, file: object, changes: string[]]>([
    [
      "for a pair is a witness at a third site",
      { ...APART, sites: { a: { machines: 1 }, b: { machines: 1 } } },
      ["witness"],
    ],
    [
      "for three and two is to move a machine to a third site",
      { ...APART, sites: { a: { machines: 3 }, b: { machines: 2 } } },
      ["move"],
    ],
    [
      "is another leader, if the clients are far from the preferred one",
      {
        roundTrip: { "node-node": "40ms" },
        sites: { a: { machines: 1 }, b: { machines: 1, clients: 1 }, c: { machines: 1 } },
        leader: "a",
        needs: { lost: 0, writeP99: "60ms" },
      },
      ["leader b"],
    ],
    [
      "is a standby beside an office whose reads are too slow",
      {
        roundTrip: { "node-node": "5ms" },
        sites: {
          a: { machines: 1, clients: 1 },
          b: { machines: 1 },
          c: { machines: 1 },
          office: { clients: 1, to: { a: "80ms", b: "80ms", c: "80ms" } },
        },
        needs: { lost: 0, readAge: "5s", readP99: "10ms" },
      },
      ["standby office"],
    ],
    [
      "makes distant voters standbys, if a person may take an hour for a site",
      {
        ...APART,
        sites: { a: { machines: 3 }, b: { machines: 2 } },
        needs: { ...STRICT.needs, siteLoss: { lost: "1min", writesBackWithin: "1h" } },
      },
      ["to-standbys b"],
    ],
  ])("%s", (_, file, changes) => {
    const { choice, siteRemedy } = advised(file);
    expect(choice.fitting).toEqual([]);
    expect(siteRemedy.changes.map(({ kind, site = "" }) => `${kind} ${site}`.trim())).toEqual(changes);
  });

  test("allows old reads, if only the question to the leader makes them too slow", () => {
    const sites = { a: { machines: 2, clients: 1 }, b: { machines: 2, clients: 1 }, c: { machines: 1 } };
    const needs = { ...STRICT.needs, readAge: "15s", readP99: "2ms" };
    const remedy = advised({ ...APART, sites, needs }).remedies.find(({ kind }) => kind === "old-reads");
    expect(remedy.design.id).toBe("raft:stale-reads");
  });

  test("loosens only the needs for a lost site, if machines meet theirs", () => {
    const { remedies } = advised(readDeployment("two-data-centres"));
    expect(remedies.map(({ changes }) => changes.map(({ field }) => field.path))).toContainEqual([
      "needs.siteLoss.lost",
      "needs.siteLoss.writesBackWithin",
    ]);
  });
});

test("a limit for the loss of a site rules designs out, although the usual one is a default", () => {
  const file = { ...APART, sites: { a: { machines: 2 }, b: { machines: 1 } }, needs: {} };
  expect(chosenIn(advised(file))).toBeDefined();
  expect(chosenIn(advised({ ...file, needs: { siteLoss: { writesBackWithin: "1min" } } }))).toBeUndefined();
});

test("five sites survive the loss of any two, and only the losses that the needs name count", () => {
  const sitesOf = (names: string): object => Object.fromEntries(names.split("").map((name) => [name, { machines: 1 }]));
  const choose = (sites: object, of: unknown): string | undefined =>
    chosenIn(advised({ ...APART, sites, needs: { ...STRICT.needs, siteLoss: { of } } }));
  expect([choose(sitesOf("abcde"), 2), choose(sitesOf("abc"), 2)]).toEqual(["raft:read-index", undefined]);
  expect(choose({ a: { machines: 2 }, b: { machines: 1 } }, ["b"])).toBe("raft:read-index");
});

test("semi-synchronous writes may be acknowledged within one site, so two, two and a witness take Raft", () => {
  const advice = advised({ ...APART, sites: { a: { machines: 2 }, b: { machines: 2 }, c: { witnesses: 1 } } });
  const semi = advice.choice.others.find(({ topology }) => topology.id === "wal-stream:semi:supervised");
  expect(judgementOf(semi, "lost")).toMatchObject({ is: "missed", sites: ["a"] });
  expect(chosenIn(advice)).toBe("raft:read-index");
});

test("a simulated figure replaces the estimate, and can change the choice", () => {
  const file = readDeployment("preferred-leader");
  const estimated = advised(file);
  const ways = ["power", "cut", "destroyed"].flatMap((way) =>
    [0, 1, 2].flatMap((site) => [
      [`${site}/${way}/down`, site === 0 ? 2 * MINUTE : 0],
      [`${site}/${way}/lost`, 0],
    ]),
  );
  const run = { seed: 1, build: "1234567", date: "2027-01-05", values: Object.fromEntries(ways) as never };
  const series = { design: "raft:read-index", experiment: "siteLoss" } as const;
  const { choice } = advised(file, withSeed(noMeasurements(estimated.choice.system, "quick"), series, run));
  const slow = choice.others.find(({ topology }) => topology.id === series.design);
  expect(slow.bySite.losses[0]).toMatchObject({ outage: 2 * MINUTE, source: "simulation" });
  expect(slow.bySite.clients[0].source).toBe("formula");
  expect(judgementOf(slow, "writesBackWithin").figure.source).toBe("simulation");
  expect(judgementOf(slow, "writeP99").figure.source).toBe("formula");
});

test("an estimate is no run: it has no batch, no seed and no build", () => {
  const { measurements, shown } = advised(readDeployment("preferred-leader"));
  expect(measurements.batches).toEqual([]);
  const figures = shown.judgements.flatMap((each) => ("figure" in each ? [each.figure] : []));
  expect(figures.length).toBeGreaterThan(3);
  for (const figure of figures)
    expect(figure).toMatchObject({ source: "formula", seeds: [], builds: [], runs: undefined });
});

// The expected rates are those of simulations of these systems, whose seeds differ by a fifth.
test.each([
  [2, "raft:read-index", 32_000],
  [3, "raft:read-index", 25_000],
  [3, "sharded:read-index", 79_000],
])("with %i machines at each of three sites, the throughput of %s follows the copies", (machines, design, rate) => {
  const sites = { a: { machines, clients: 1 }, b: { machines }, c: { machines } };
  const { measurements, choice } = advised({ sites, roundTrip: { "node-node": "1.2ms" } });
  const { topology } = choice.standings.find((each) => each.topology.id === design)!;
  expect(Math.abs(figureOf("highest-rate", topology, measurements).value / rate - 1)).toBeLessThan(0.2);
});

describe("roles of sites", () => {
  const sites = { near: { machines: 2, clients: 1 }, far: { machines: 2 }, third: { machines: 1 } };
  const file = { sites, roundTrip: { "node-node": "20ms" }, objectStore: false, needs: { lost: 0 } };

  test("a site that must not lead gets the leader neither at first nor after a loss", () => {
    const leadersIn = ({ bySite }: SiteAdvice) => [bySite.leader, ...bySite.losses.map(({ leader }) => leader)];
    expect(leadersIn(advised(file))).toContain("near");
    expect(leadersIn(advised({ ...file, neverLeader: "near" }))).not.toContain("near");
  });

  test("an acknowledgement from another site costs its round trip, and keeps the writes of a lost site", () => {
    const figuresWith = (more: object) => {
      const { fitting, others } = advised({ ...file, ...more }).choice;
      const { bySite } = [...fitting, ...others].find(({ topology }) => topology.id === "wal-stream:semi")!;
      return { write: whole(bySite.clients[0].write.p50), loses: bySite.losses[0].lost > 0 };
    };
    expect(figuresWith({})).toEqual({ write: 0, loses: true });
    expect(figuresWith({ acknowledge: "other-site" })).toEqual({ write: 20, loses: false });
  });
});
