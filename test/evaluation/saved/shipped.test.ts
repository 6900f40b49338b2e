import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { BOUNDS, hasDefaultCost, SINGLE_VARIATIONS } from "../../../evaluation/costs.ts";
import { isSharded } from "../../../evaluation/deployment.ts";
import { figureOf } from "../../../evaluation/figures/figures.ts";
import { parseMeasurements, seedsOf, withSeed } from "../../../evaluation/saved/measurements.ts";
import { packedText, unpack } from "../../../evaluation/saved/packed.ts";
import { comparedBy, SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, STANDARD_NAMES, STANDARD_SYSTEMS } from "../../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, isMeasuredAlike } from "../../../evaluation/system.ts";
import { failoverTimeoutOf } from "../../../evaluation/timeouts.ts";
import { hasSystemLoad, isOverloaded, seedCountOf, seriesOf } from "../../../evaluation/wanted-runs.ts";
import { SECOND } from "../../../host/time.ts";
import { measured, named } from "../support/measured.ts";

test.each(STANDARD_NAMES)(
  "%s has been measured as it is defined, with every design and enough seeds",
  { tags: ["slow"] },
  (name) => {
    const measurements = SHIPPED[name];
    expect(measurements.system).toEqual(STANDARD_SYSTEMS[name]);
    expect(chooseDesign(MAIN_DESIGNS, measurements).unmeasured).toEqual([]);
    const variations = name === "one-rack" || name === "one-machine" ? SINGLE_VARIATIONS : BOUNDS;
    const lacking = MAIN_DESIGNS.flatMap((topology) =>
      seriesOf(topology, measurements.system, variations)
        .filter((series) => !isOverloaded(series, topology, measurements))
        // On twelve machines, the designs without shards have only the runs of three zones that need no particular load.
        .filter(({ experiment }) => name !== "twelve-machines" || isSharded(topology) || !hasSystemLoad(experiment))
        .filter(({ variation, experiment }) => name !== "three-regions" || !variation || hasSystemLoad(experiment))
        .filter((series) => {
          const { length } = seedsOf(measurements, series);
          if (name === "two-sites") return length === 0 && series.variation === undefined;
          return length !== seedCountOf(series, topology, measurements.system);
        }),
    );
    expect(lacking).toEqual([]);
  },
);

test.each(["raft:local-reads", "sharded:as-written"])("the sketch %s has the default seeds in one rack", (design) => {
  const [topology, rack] = [named(design), SHIPPED["one-rack"]];
  const wanted = seriesOf(topology, rack.system);
  expect(wanted.map((series) => seedsOf(rack, series).length)).toEqual(
    wanted.map((series) => seedCountOf(series, topology, rack.system)),
  );
});

test("a sketch without failover is down for the assumed time of a repair", () => {
  const outage = figureOf("writes-back", named("sharded:as-written"), SHIPPED["one-rack"]);
  expect(outage).toMatchObject({ value: DEFAULT_SYSTEM.repair.machine, assumes: "repair" });
});

test("packed measurements come back as they were, and a series of two builds is refused", () => {
  const series = { design: "single", experiment: "rate", variation: "engine-halved" } as const;
  const seed = { seed: 1, build: "1234567", date: "2026-12-23", values: { rate: 9 } };
  const all = withSeed(measured({ single: {} }), series, seed);
  expect(unpack(JSON.parse(packedText(all)))).toEqual(all);
  const partly = withSeed(all, series, { ...seed, build: "7654321" });
  expect(new Set(unpack(JSON.parse(packedText(partly))).batches)).toEqual(new Set(partly.batches));
  expect(() => packedText(withSeed(all, series, { ...seed, seed: 2, build: "7654321" }))).toThrow("several builds");
});

function readVersion(version: number) {
  return parseMeasurements(JSON.parse(readFileSync(new URL(`./version-${version}.json`, import.meta.url), "utf8")));
}

test.each([1, 2])("measurements of version %i open with the settings that they were made with", (version) => {
  const old = readVersion(version);
  const timeoutOf = (design: string) => failoverTimeoutOf(named(design), old.system)?.value;
  expect(["raft:lease", "wal-stream:semi:supervised"].map(timeoutOf)).toEqual([0.4 * SECOND, 30 * SECOND]);
  expect(figureOf("highest-rate", named("single"), old)?.value).toBeGreaterThan(0);
});

test.each([1, 2, 3])("measurements of version %i keep the machines that were the default then", (version) => {
  const old = readVersion(version);
  expect(old.system).toMatchObject({
    machines: { cores: 2 },
    costs: { request: 15_000, message: 5_000, engine: 1_000 },
    prices: { machineMonth: 70 },
  });
  // Their costs were assumed and not stated, so a figure may still depend on them.
  expect(hasDefaultCost(old.system, "all")).toBe(true);
  expect(isMeasuredAlike(old.system, DEFAULT_SYSTEM)).toBe(false);
});

test("a user's measurements of a standard system stand beside the shipped ones of other designs", () => {
  const all = comparedBy({ measurements: measured({ single: { rate: { rate: 7 } } }) });
  const rateOf = (design: string, measurements = all) => figureOf("highest-rate", named(design), measurements)?.value;
  expect([rateOf("single"), rateOf("raft:lease")]).toEqual([7, rateOf("raft:lease", SHIPPED["one-rack"])]);
});

test(
  "those of another system decide a report's recommendation only if they have every main design",
  { tags: ["slow"] },
  () => {
    const system = { ...DEFAULT_SYSTEM, load: { ...DEFAULT_SYSTEM.load, rate: 70 } };
    const all = measured(Object.fromEntries(MAIN_DESIGNS.map(({ id }) => [id, {}])), system);
    expect(comparedBy({ measurements: all })).toBe(all);
    expect(comparedBy({ measurements: measured({ single: {} }, system) })).toBe(SHIPPED["one-rack"]);
    expect(comparedBy({})).toBe(SHIPPED["one-rack"]);
  },
);
