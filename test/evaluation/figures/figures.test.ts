import { describe, expect, test } from "vitest";
import { monthlyCost } from "../../../evaluation/figures/cost.ts";
import type { FigureId } from "../../../evaluation/figures/definitions.ts";
import { compareFigures, figureOf, type Figure } from "../../../evaluation/figures/figures.ts";
import { noMeasurements, parseMeasurements, seedsOf, withSeed } from "../../../evaluation/saved/measurements.ts";
import { DEFAULT_SYSTEM, type FailureKind } from "../../../evaluation/system.ts";
import type { SeedValues } from "../../../evaluation/experiment.ts";
import type { ExperimentId } from "../../../evaluation/experiments.ts";
import { MINUTE, SECOND } from "../../../host/time.ts";
import { raftReadIndex } from "../../../topologies/raft/raft.ts";
import { shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import { shardedWalStream } from "../../../topologies/sharded/wal-stream/sharded-wal-stream.ts";
import { sharedDiskCareful } from "../../../topologies/shared-disk/careful.ts";
import { single } from "../../../topologies/single/single.ts";
import { measured } from "../support/measured.ts";

const none = noMeasurements(DEFAULT_SYSTEM, "quick");
const source = { build: "1234567", date: "2026-12-23" };

/** Saves the values that `valuesOf` gives for each of some seeds. */
function saved(experiment: ExperimentId, seeds: number, valuesOf: (seed: number) => SeedValues, to = none) {
  const series = { design: "single", experiment };
  return Array.from({ length: seeds }, (_, index) => index + 1).reduce(
    (all, seed) => withSeed(all, series, { seed, ...source, values: valuesOf(seed) }),
    to,
  );
}

/** The latency of a seed varies more from seed to seed than designs differ. */
const latency = (factor: number) => (seed: number) => ({ writeP50: 1_000 * factor * (1 + ((seed * 7) % 5)) });

const atRest = (seeds: number, factor: number) =>
  figureOf("write-at-rest", single, saved("rest", seeds, latency(factor))) as Figure;

describe("two designs", () => {
  test("are told apart on the same seeds, although each varies more than they differ", () => {
    const [plain, slower] = [atRest(12, 1), atRest(12, 1.25)];
    expect(slower.interval?.low).toBeLessThan(plain.interval?.high as number);
    expect(compareFigures(slower, plain)).toMatchObject({ is: "worse", ratio: { low: 1.25, high: 1.25 } });
    expect(compareFigures(plain, slower).is).toBe("better");
  });

  test("cannot be told apart if the difference does not matter, or with few seeds", () => {
    expect(compareFigures(atRest(12, 1.1), atRest(12, 1)).is).toBe("same");
    expect(compareFigures(atRest(3, 2), atRest(3, 1)).is).toBe("open");
    expect(atRest(3, 1).interval).toBeUndefined();
  });
});

describe("failures", () => {
  const kinds: readonly FailureKind[] = ["process", "machine", "disk", "diskFull", "diskStall", "link", "zone"];
  const failures = (valuesOf: (kind: FailureKind) => SeedValues) =>
    kinds.reduce((all, kind) => saved(kind, 12, () => valuesOf(kind), all), none);

  test("add up to minutes in a year by how often each hits", () => {
    const figure = figureOf(
      "minutes-a-year",
      single,
      failures(() => ({ down: 2 * MINUTE })),
    );
    expect(figure?.value).toBeCloseTo(2 * (12 + 1 + 0.02 + 0.2 + 0.5 + 2 + 0.1));
  });

  test("that lost nothing in 84 runs may still lose something in up to 3.5 % of them", () => {
    const figure = figureOf(
      "lost-writes",
      single,
      failures(() => ({ down: SECOND, lost: 0, everything: 0 })),
    );
    expect(figure?.runs).toEqual({ showing: 0, of: 84 });
    expect(figure?.interval?.high).toBeCloseTo(0.035, 3);
  });

  test("prove with a single run that a design can lose everything", () => {
    const lost = (everything: number) =>
      figureOf(
        "lost-writes",
        single,
        failures((kind) => ({ lost: 0, everything: kind === "disk" ? everything : 0 })),
      );
    const [all, nothing] = [lost(1) as Figure, lost(0) as Figure];
    expect(all.value).toBe(Infinity);
    expect([compareFigures(all, nothing).is, compareFigures(nothing, all).is]).toEqual(["worse", "better"]);
  });

  test("name the input that causes their figure", () => {
    const values = { down: 20 * MINUTE, person: 1, lost: 3, lostTime: SECOND, everything: 0 };
    const settingOf = (id: FigureId, changes: SeedValues) =>
      figureOf(
        id,
        single,
        failures(() => ({ ...values, ...changes })),
      )?.setting?.path;
    expect(settingOf("writes-back", {})).toBe("repair.person");
    expect(settingOf("rto-link", { assumed: 1 })).toBe("repair.link");
    expect(settingOf("lost-time", { lostTime: SECOND / 20 })).toBe("replication.lag");
    expect(settingOf("lost-time", {})).toBeUndefined();
    expect(settingOf("lost-time", { lost: 0, lostTime: 0 })).toBeUndefined();
    expect(figureOf("writes-back", raftReadIndex, measured({ [raftReadIndex.id]: {} }))?.setting).toEqual({
      path: "timeouts.detection",
      value: SECOND,
    });
  });

  test("have no figure before each kind has been measured", () => {
    expect(
      figureOf(
        "minutes-a-year",
        single,
        saved("process", 12, () => ({ down: SECOND })),
      ),
    ).toBeUndefined();
  });
});

test("seeds of a newer build replace the same seeds of an older one, and the others stay", () => {
  const old = saved("rest", 3, latency(1));
  const series = { design: "single", experiment: "rest" } as const;
  const newer = { seed: 2, build: "7654321", date: "2026-12-24", values: { writeP50: 5 } };
  const mixed = withSeed(old, series, newer);
  expect(seedsOf(mixed, series).map(({ seed, build }) => [seed, build])).toEqual([
    [1, "1234567"],
    [2, "7654321"],
    [3, "1234567"],
  ]);
  expect(parseMeasurements(JSON.parse(JSON.stringify(mixed)))).toEqual(mixed);
  expect(figureOf("write-at-rest", single, mixed)?.builds).toHaveLength(2);
  expect(() => parseMeasurements({ ...mixed, batches: [{ ...mixed.batches[0], seeds: [1] }] })).toThrow("entries");
});

test("a design that shares the data out pays for its copies, however many machines it has", () => {
  const machines = { ...DEFAULT_SYSTEM.machines, count: 9, copies: 5, shards: 9 };
  const prices = { ...DEFAULT_SYSTEM.prices, machineMonth: 0, gigabyteMonth: 1, trafficGigabyte: 0 };
  const load = { ...DEFAULT_SYSTEM.load, keys: 1_000_000, bytes: 1_000 };
  const system = { ...DEFAULT_SYSTEM, machines, prices, load };
  const costs = [raftReadIndex, shardedReadIndex, shardedWalStream, sharedDiskCareful, single].map((topology) =>
    monthlyCost(topology, system),
  );
  expect(costs).toEqual([5, 5, 5, 1, 1]);
});

test("the server of a shared disk has a price", () => {
  const prices = { ...DEFAULT_SYSTEM.prices, machineMonth: 1, gigabyteMonth: 0, trafficGigabyte: 0 };
  const costs = [raftReadIndex, sharedDiskCareful].map((each) => monthlyCost(each, { ...DEFAULT_SYSTEM, prices }));
  expect(costs).toEqual([3, 4]);
});
