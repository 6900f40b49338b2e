// @module-tag long
import { describe, expect, test } from "vitest";
import { requestCostOf } from "../../evaluation/costs.ts";
import { exposureOf, frequencyOf, machinesOf, multipleOf } from "../../evaluation/deployment.ts";
import { EXPERIMENT_IDS, EXPERIMENTS, type ExperimentId } from "../../evaluation/experiments.ts";
import { MAIN_DESIGNS, STANDARD_SYSTEMS } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import { P99_VALUES, quantileOf } from "../../evaluation/experiment.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../host/time.ts";
import { PreparedDatabases } from "../../runs/load/prepared-database.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { runPlanOn, type RunPlanOptions } from "../../runs/run.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { named } from "./support/measured.ts";

const databases = new PreparedDatabases();
const SMALL: System = {
  ...DEFAULT_SYSTEM,
  load: { ...DEFAULT_SYSTEM.load, keys: 500 },
  repair: { ...DEFAULT_SYSTEM.repair, process: 4 * SECOND },
};
const ZONES: System = { ...SMALL, machines: { ...SMALL.machines, zones: 3 } };

async function measure(
  id: ExperimentId,
  design: string,
  system = SMALL,
  { seed = 1, ...more }: Partial<RunPlanOptions> & { seed?: number } = {},
) {
  const conditions = { system, topology: named(design), size: "quick", seed } as const;
  const options = { drain: new NodeDrain(), databases, answersOnly: true, ...more };
  const { metrics } = await runPlanOn(conditions.topology, EXPERIMENTS[id].plan(conditions), options);
  return EXPERIMENTS[id].values(metrics, conditions);
}

describe("a system", () => {
  test("gives its own round trips and disks to the run", async () => {
    const near = await measure("rest", "single");
    const roundTrip = { ...SMALL.roundTrip, "client-primary": 3 * MILLISECOND };
    const far = await measure("rest", "single", { ...SMALL, roundTrip });
    const sync = { p50: 5 * MILLISECOND, p99: 9 * MILLISECOND };
    const slow = await measure("rest", "single", { ...SMALL, disk: { ...SMALL.disk, sync } });
    expect(near["writeP50"]).toBeLessThan(400 * MICROSECOND);
    expect(far["readP50"]).toBeGreaterThan(2.5 * MILLISECOND);
    expect(slow["writeP50"]).toBeGreaterThan(4 * MILLISECOND);
    expect(slow["readP50"]).toBeLessThan(MILLISECOND);
  });

  test("gives its object store to the designs that use one", async () => {
    const objectStore = { ...SMALL.objectStore, write: { p50: 7 * MILLISECOND, p99: 9 * MILLISECOND } };
    const usual = await measure("rest", "object-store:writer");
    const fast = await measure("rest", "object-store:writer", { ...SMALL, objectStore });
    expect(usual["writeP50"]).toBeGreaterThan(SMALL.objectStore.write.p50);
    expect(fast["writeP50"]).toBeLessThan(20 * MILLISECOND);
  });

  test("counts one upload a second for a backup", async () => {
    expect((await measure("load", "object-store:backup"))["objectWrites"]).toBe(3_600);
  });

  test("has clients that stay with the new primary while their earlier requests time out", async () => {
    const { down } = await measure("machine", "object-store:writer");
    // The takeover follows the lease of a second, and a client spends about as long on the failed node.
    expect(down).toBeLessThan(4 * SECOND);
  });

  test.each([
    ["machine", 40, 300],
    // This outage is shorter than two slow writes.
    ["process", 40, 1_000],
  ] as const)("with a slow object store shows a quick failover after a failure of the %s", async (id, p50, p99) => {
    const objectStore = { ...SMALL.objectStore, write: { p50: p50 * MILLISECOND, p99: p99 * MILLISECOND } };
    const system = { ...SMALL, objectStore, load: { ...SMALL.load, rate: 100 }, repair: DEFAULT_SYSTEM.repair };
    expect((await measure(id, "object-store:writer", system))["down"]).toBeGreaterThan(SECOND);
  });

  test("keeps distant clients away from replicas too", async () => {
    const roundTrip = { ...SMALL.roundTrip, "client-primary": 5 * MILLISECOND };
    const load = { ...SMALL.load, keys: 20, reads: 0.2 };
    const { readP50 } = await measure("replicaLoad", "wal-stream:async", { ...SMALL, roundTrip, load });
    expect(readP50).toBeGreaterThan(4 * MILLISECOND);
  });

  test("is measured in steady state: flushes, a compaction, and reads that miss the cache", async () => {
    const trace = new RetainedTrace();
    const { readP50, writeP50 } = await measure("load", "single", DEFAULT_SYSTEM, { trace });
    const count = (kind: string): number => trace.records.filter(({ data }) => data.kind === kind).length;
    expect(count("flush-finished")).toBeGreaterThanOrEqual(4);
    expect(count("compaction-finished")).toBeGreaterThanOrEqual(1);
    // The disk takes longer to read a block than to sync one.
    expect(readP50).toBeGreaterThan(writeP50 as number);
  });

  test("with slow reads does not slow down the writes of replicas, which a single node makes blindly too", async () => {
    const read = { p50: 20 * MILLISECOND, p99: 30 * MILLISECOND };
    const { writeP50 } = await measure("rest", "raft:read-index", { ...SMALL, disk: { ...SMALL.disk, read } });
    expect(writeP50).toBeLessThan(MILLISECOND);
  });

  test("has the throughput that its processors allow, however few of them are simulated", async () => {
    const { rate } = await measure("rate", "single", { ...SMALL, machines: { ...SMALL.machines, cores: 16 } });
    const limit = (16 * SECOND) / requestCostOf(SMALL);
    expect(rate).toBeLessThan(limit);
    expect(rate).toBeGreaterThan(0.75 * limit);
  });

  test("pays for a costlier request once, and not with each message", async () => {
    const costs = { ...SMALL.costs, request: 10 * SMALL.costs.request };
    const shareOf = async (system: System): Promise<number> =>
      Number((await measure("rate", "wal-stream:semi", system))["rate"]) /
      Number((await measure("rate", "single", system))["rate"]);
    expect(await shareOf(SMALL)).toBeLessThan(0.85);
    expect(await shareOf({ ...SMALL, costs })).toBeGreaterThan(0.9);
  });

  test("lets a write wait only for a replica in the same zone, if there is one", async () => {
    const roundTrip = { ...SMALL.roundTrip, "node-node": 5 * MILLISECOND };
    const inZones = (zones: number): System => ({ ...SMALL, roundTrip, machines: { ...SMALL.machines, zones } });
    expect((await measure("rest", "wal-stream:semi", inZones(2)))["writeP50"]).toBeLessThan(MILLISECOND);
    expect((await measure("rest", "wal-stream:semi", inZones(3)))["writeP50"]).toBeGreaterThan(4 * MILLISECOND);
  });

  test("with few writes has a p99 of them only from a long run, and none with hardly any", () => {
    const operationsAt = (reads: number): number => {
      const system = { ...SMALL, load: { ...SMALL.load, reads } };
      const { load } = EXPERIMENTS.load.plan({ system, topology: named("single"), size: "quick", seed: 1 });
      return (Number(load?.duration) * system.load.rate) / SECOND;
    };
    expect(operationsAt(0.98) * 0.02).toBeGreaterThan(P99_VALUES);
    expect(operationsAt(0.999)).toBeLessThan(10_000);
  });

  test("with hardly any writes has found Raft's leader before the first that counts", async () => {
    const system = { ...SMALL, load: { ...SMALL.load, reads: 0.995, rate: 20_000 } };
    const conditions = { system, topology: named("raft:lease"), size: "quick", seed: 1 } as const;
    const options = { drain: new NodeDrain(), databases, answersOnly: true };
    const { metrics } = await runPlanOn(conditions.topology, EXPERIMENTS.load.plan(conditions), options);
    expect(quantileOf(metrics, "load-write-latency", 1)).toBeLessThan(5 * MILLISECOND);
    expect(EXPERIMENTS.load.values(metrics, conditions)).toMatchObject({
      writeP99: null,
      readP99: expect.any(Number) as number,
    });
  });

  test("with more machines than its shards need lets reads find a replica at once", async () => {
    const machines = { ...SMALL.machines, count: 9, shards: 3 };
    const load = { ...SMALL.load, keys: 20, reads: 0.2 };
    const { readP99 } = await measure("replicaLoad", "sharded:read-index", { ...SMALL, machines, load });
    expect(readP99).toBeLessThan(5 * MILLISECOND);
  });

  test("gives plans that every command can read, also with a thousand machines and a million operations", () => {
    const machines = { ...ZONES.machines, count: 1_000, shards: 5_000, cores: 64 };
    const huge = { ...ZONES, machines, load: { ...ZONES.load, rate: 1_000_000, keys: 1e10 } };
    for (const system of [...Object.values(STANDARD_SYSTEMS), huge]) {
      for (const topology of MAIN_DESIGNS) {
        for (const id of EXPERIMENT_IDS.filter((each) => EXPERIMENTS[each].appliesTo(topology, system))) {
          const plan = EXPERIMENTS[id].plan({ system, topology, size: "quick", seed: 1 });
          expect(parsePlan(plan).cluster.replicas).toBeLessThan(12);
        }
      }
    }
    expect(["sharded:read-index", "raft:lease"].map((id) => machinesOf(named(id), huge))).toEqual([1_000, 3]);
  });
});

describe("a failure", () => {
  test("of a single node's process lasts until it has been restarted, and loses nothing", async () => {
    const { down, lost, everything, assumed } = await measure("process", "single");
    expect(down).toBeGreaterThan(4 * SECOND);
    expect(down).toBeLessThan(5 * SECOND);
    expect([lost, everything, assumed]).toEqual([0, 0, 0]);
  });

  test.each(["single", "shared-disk:careful"])("of the only disk leaves %s nothing but the backup", async (design) => {
    expect(await measure("disk", design)).toMatchObject({ down: SMALL.repair.machine, assumed: 1, everything: 1 });
  });

  test("of the primary waits for the operator on call, and costs asynchronous replication its lag", async () => {
    const { person, down, lost, lostTime } = await measure("machine", "wal-stream:async");
    expect(person).toBe(1);
    expect(down).toBeGreaterThanOrEqual(SMALL.repair.person);
    expect(down).toBeLessThan(SMALL.repair.person + 10 * SECOND);
    expect(lost).toBeGreaterThan(0);
    expect(lostTime).toBeGreaterThan(10 * MILLISECOND);
  });

  test("of Raft's leader is an outage even if the lag before it took up much of the election (seed 3)", async () => {
    expect((await measure("machine", "raft:lease", DEFAULT_SYSTEM, { seed: 3 }))["down"]).toBeGreaterThan(
      300 * MILLISECOND,
    );
  });

  test.each(["raft:read-index", "wal-stream:semi:supervised"])(
    "of the primary lasts as long as the system's timeout makes it, in %s",
    async (design) => {
      const timeouts = { ...SMALL.timeouts, detection: 10 * SECOND };
      expect((await measure("machine", design))["down"]).toBeLessThan(6 * SECOND);
      const { down, assumed } = await measure("machine", design, { ...SMALL, timeouts });
      expect([assumed, Number(down) > 6 * SECOND]).toEqual([0, true]);
    },
  );

  test("of one shard is not over just because 15 writes in a row go to the others (seed 2)", async () => {
    const system = STANDARD_SYSTEMS["three-regions"];
    const { down } = await measure("diskStall", "sharded:read-index", system, { seed: 2 });
    // The leader waits one timeout for its disk before it falls silent, and its followers then wait another.
    expect(down).toBeGreaterThan(2 * system.timeouts.detection);
  });

  test("costs asynchronous replication the whole lag and the one-way delay in the first seed", async () => {
    const system = { ...STANDARD_SYSTEMS["three-regions"], load: SMALL.load };
    const { lostTime } = await measure("machine", "wal-stream:async", system);
    expect(lostTime).toBeGreaterThanOrEqual(135 * MILLISECOND);
    expect(lostTime).toBeLessThan(170 * MILLISECOND);
  });

  test("costs asynchronous replication more with a longer lag", async () => {
    const replication = { ...SMALL.replication, lag: 500 * MILLISECOND };
    const { lostTime } = await measure("machine", "wal-stream:async", { ...SMALL, replication });
    expect(lostTime).toBeGreaterThan(2 * SMALL.replication.lag);
  });

  test("between regions is survived with the default lease, unlike with one of a second (seed 1)", async () => {
    const { assumed } = await measure("machine", "wal-stream:semi:supervised", STANDARD_SYSTEMS["three-regions"]);
    expect(assumed).toBe(0);
  });

  test("of a full disk counts although the first writes still fit into the last page", async () => {
    expect(await measure("diskFull", "single")).toMatchObject({ down: SMALL.repair.diskFull, assumed: 1 });
  });

  test("of a zone stops Raft only if all its machines are there", async () => {
    expect(await measure("zone", "raft:read-index")).toMatchObject({ down: SMALL.repair.zone, lost: 0 });
    expect((await measure("zone", "raft:read-index", ZONES))["down"]).toBeLessThan(3 * SECOND);
  });

  test("between distant machines is not taken for an outage without end", async () => {
    const roundTrip = { ...SMALL.roundTrip, "node-node": 150 * MILLISECOND };
    const { down, assumed } = await measure("machine", "raft:read-index", { ...ZONES, roundTrip });
    expect(assumed).toBe(0);
    expect(down).toBeLessThan(10 * SECOND);
  });

  test("hits a sharded cluster as often as it has machines that lead, and idle machines add no throughput", () => {
    const sharded = named("sharded:read-index");
    const wide = (count: number, shards: number): System => ({
      ...ZONES,
      machines: { ...ZONES.machines, count, shards },
    });
    expect(frequencyOf("machine", sharded, wide(12, 12))).toBe(12 * frequencyOf("machine", named("raft:lease"), ZONES));
    expect([multipleOf(sharded, wide(120, 3)), multipleOf(sharded, wide(120, 120))]).toEqual([1, 10]);
  });

  test("of the disk hits a shared one at its own rate", () => {
    const rates = ["single", "shared-disk:careful"].map((design) => frequencyOf("disk", named(design), SMALL));
    expect(rates).toEqual([SMALL.failuresAYear.disk, SMALL.failuresAYear.sharedDisk]);
  });

  test("hits whatever a design has", () => {
    const everywhere = ["process", "machine", "disk", "diskFull", "diskStall", "link", "zone"];
    const more = (design: string) => exposureOf(named(design), SMALL).filter((kind) => !everywhere.includes(kind));
    expect(exposureOf(named("single"), SMALL)).toEqual(everywhere);
    expect(exposureOf(named("shared-disk:careful"), SMALL)).toEqual(expect.arrayContaining(everywhere));
    expect([more("raft:lease"), more("shared-disk:careful")]).toEqual([["replica"], ["replica", "storageServer"]]);
  });
});
