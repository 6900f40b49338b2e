import { describe, expect, test } from "vitest";
import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { readSystem, unstatedNeeds } from "../../evaluation/choice/read-system.ts";
import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { monthlyCost } from "../../evaluation/figures/cost.ts";
import { rebuildOf } from "../../evaluation/figures/rebuild.ts";
import { restoreTimeOf } from "../../evaluation/storage.ts";
import { noMeasurements, parseMeasurements } from "../../evaluation/saved/measurements.ts";
import { outlinedDesign, outlineOf } from "../../evaluation/saved/outline.ts";
import { SHIPPED, withShipped } from "../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, STANDARD_SYSTEMS, type StandardSystem } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { MILLISECOND, MINUTE, SECOND } from "../../host/time.ts";
import { alternativeTexts } from "../../report/choice/verdicts.ts";
import { pattern, saying } from "../support/saying.ts";
import { measured, named } from "./support/measured.ts";

const [BACKUP, WRITER] = [named("object-store:backup"), named("object-store:writer")];

/** Chooses for the needs of a system file, on the measurements of a standard system. */
function choose(needs: object, name: StandardSystem = "one-rack", prices = DEFAULT_SYSTEM.prices) {
  const { system, defaults } = readSystem({ needs });
  const measurements = { ...SHIPPED[name], system: { ...STANDARD_SYSTEMS[name], needs: system.needs, prices } };
  return chooseDesign(MAIN_DESIGNS, measurements, { unstated: unstatedNeeds(defaults) });
}

describe("the object store of a system file", () => {
  test("reaches the plans of the designs that use it, and of no other", () => {
    const { system } = readSystem({ objectStore: { write: { p50: "7ms" }, errors: "1%", bandwidth: "1 GB/s" } });
    const [own, other] = [WRITER, named("raft:read-index")].map((topology) =>
      EXPERIMENTS.load.plan({ system, topology, size: "quick", seed: 1 }),
    );
    expect(own.objectStore).toMatchObject({ write: 7 * MILLISECOND, errorsPerMillion: 10_000, bandwidth: 1e9 });
    const usual = { system: DEFAULT_SYSTEM, topology: named("raft:read-index"), size: "quick", seed: 1 } as const;
    expect(other).toEqual(EXPERIMENTS.load.plan(usual));
  });

  test("can be absent, but no other group can", () => {
    expect(readSystem({ objectStore: false })).toMatchObject({ system: { lacks: ["object-store"] }, mistakes: [] });
    expect(readSystem({ disk: false }).mistakes).toHaveLength(1);
  });

  test("is paid for by the request", () => {
    const extra = monthlyCost(BACKUP, DEFAULT_SYSTEM, { objectWrites: 3_600 }) - monthlyCost(BACKUP, DEFAULT_SYSTEM);
    // A month has 2,629,800 seconds, and a thousand puts cost 0.005.
    expect(extra).toBeCloseTo(13.149);
  });

  test("is also paid for the checkpoints, unless they are so frequent that a run has counted them", () => {
    const costAt = (rate: number): number =>
      monthlyCost(BACKUP, { ...DEFAULT_SYSTEM, load: { ...DEFAULT_SYSTEM.load, rate } }, { objectWrites: 3_600 });
    // 2,000 writes a second fill 4 MiB of log 376,000 times a month. A checkpoint's requests cost 0.0000358.
    expect(costAt(4_000) - costAt(40_000)).toBeCloseTo(13.5, 1);
  });

  test("prolongs the outage after a lost disk by the download of the data", () => {
    const { system } = readSystem({ load: { keys: "1G", bytes: 850 } });
    const conditions = { system, topology: BACKUP, size: "quick", seed: 1 } as const;
    const downs = [EXPERIMENTS.disk, EXPERIMENTS.machine].map(
      (experiment) => experiment.values([], conditions)["down"],
    );
    // Eight tables of 2 MiB arrive every 53.5 ms, which makes 313 MB a second.
    expect(downs.map((down) => Math.round((down! - 240 * MINUTE) / SECOND))).toEqual([2_713, 0]);
  });

  test("rebuilds a standby as fast as it restores a backup, and a user's design with one request at a time", () => {
    const { system } = readSystem({ load: { keys: "1G", bytes: 850 } });
    expect(rebuildOf(WRITER, system)?.time).toBe(restoreTimeOf(BACKUP, system));
    expect(restoreTimeOf({ ...BACKUP, id: "own" }, system)).toBe(10_000 * SECOND);
  });

  test("is remembered in the outline of a user's design", () => {
    expect(outlinedDesign(outlineOf(WRITER, DEFAULT_SYSTEM)).services).toEqual(["object-store"]);
  });
});

describe("older measurements", () => {
  test("get the default store and its prices", () => {
    const { objectStore: _, ...system } = DEFAULT_SYSTEM;
    const prices = { machineMonth: 280, gigabyteMonth: 0.08, trafficGigabyte: 0 };
    const file = { ...noMeasurements(DEFAULT_SYSTEM, "quick"), system: { ...system, prices } };
    expect(parseMeasurements(file).system).toEqual(DEFAULT_SYSTEM);
  });

  test("of a user's system are still shown, although they lack the designs on an object store", () => {
    const older = MAIN_DESIGNS.filter(({ services = [] }) => !services.includes("object-store")).map(
      ({ id }) => [id, {}] as const,
    );
    const own = measured(Object.fromEntries(older), readSystem({ load: { rate: 77 } }).system, 1);
    expect(withShipped(own)).toBe(own);
  });
});

describe("the choice", () => {
  test("is a backup only if both its loss and the wait for a new machine are allowed", { tags: ["slow"] }, () => {
    const chosen = [
      { lost: "1min", writesBackWithin: "8h" },
      { lost: "1s", writesBackWithin: "8h" },
      { lost: "1min", writesBackWithin: "1h" },
    ].map((needs) => choose(needs).fitting[0].topology === BACKUP);
    expect(chosen).toEqual([true, false, false]);
  });

  test("says what speaks against the writer where Raft meets the needs too", { tags: ["slow"] }, () => {
    // With cheap machines, the requests to the store cost more than Raft's third machine.
    const prices = { ...DEFAULT_SYSTEM.prices, machineMonth: 70 };
    const choice = choose({ lost: 0, writeP99: "1s", writesBackWithin: "1min" }, "one-rack", prices);
    expect(choice.fitting[0].topology.id).toBe("raft:read-index");
    const fits = saying("standing-also", { design: WRITER.id });
    expect(alternativeTexts(choice, "en").join("\n")).toMatch(
      pattern`${fits}.*${saying("standing-behind-assumptions")}.*${saying("standing-dearer")}`,
    );
  });

  test(
    "is the writer in two data centres, which have no majority, unless writes must be fast",
    { tags: ["slow"] },
    () => {
      const chosenWith = (writeP99: string) =>
        choose({ lost: 0, writeP99, writesBackWithin: "1min" }, "two-sites").fitting;
      expect([chosenWith("1s")[0]?.topology, chosenWith("10ms")]).toEqual([WRITER, []]);
      expect(chooseDesign(MAIN_DESIGNS, SHIPPED["two-sites"]).fitting[0]?.topology).toBe(WRITER);
    },
  );
});
