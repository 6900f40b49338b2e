import { describe, expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import type { Fault, PlannedFault } from "../../../runs/faults/fault.ts";
import { sharedDiskAsWritten } from "../../../topologies/shared-disk/as-written.ts";
import { single } from "../../../topologies/single/single.ts";
import { planned, FaultyCluster } from "../support/faulty-cluster.ts";

const CORE = ["primary", "disk"];
const EVERYBODY = { role: "node", choice: 0, count: 3 } as const;

/** Hits at 10 ms and heals at 50 ms. Without the healing, the faults would last until 200 ms. */
async function healed(faults: readonly PlannedFault[], then: (world: FaultyCluster) => Promise<void>): Promise<void> {
  const world = new FaultyCluster(sharedDiskAsWritten, faults);
  await world.run(async () => {
    await world.until(50);
    world.nemesis.heal(CORE);
    await world.until(60);
    await then(world);
    // Check when the faults would have ended, and long after.
    await world.until(300);
    await then(world);
  });
}

const on = (fault: Fault, subject: PlannedFault["on"] = EVERYBODY): PlannedFault =>
  planned(fault, { at: 10, lasts: 190, on: subject });

describe("a healing", () => {
  test("starts the machines of the core, and leaves the others down for good", async () => {
    for (const kind of ["kill", "power-loss"] as const) {
      await healed([on({ kind })], async ({ cluster }) => {
        const up = [...cluster.machines.values()].filter(({ running }) => running).map(({ name }) => name);
        expect(up).toEqual(["primary"]);
      });
    }
  });

  test("resumes the core, and leaves the others paused", async () => {
    await healed([on({ kind: "pause" })], async ({ cluster }) => {
      const still = [...cluster.machines.values()].filter(({ paused }) => paused).map(({ name }) => name);
      expect(still).toEqual(["replica-1", "replica-2"]);
    });
  });

  test("lifts a partition only inside the core and between the core and clients", async () => {
    for (const shape of ["isolate", "outgoing", "incoming"] as const) {
      await healed([on({ kind: "partition", shape })], async (world) => {
        expect(await world.reaches("primary", "disk")).toBe(true);
        expect(await world.reaches("disk", "primary")).toBe(true);
        expect(await world.reaches("primary", "client-1")).toBe(true);
        expect(await world.reaches("client-2", "primary")).toBe(true);
        expect(await world.reaches("primary", "replica-1")).toBe(false);
        // The disk and the clients are not subjects: only the subjects' own packets are cut.
        expect(await world.reaches("replica-2", "disk")).toBe(shape === "incoming");
        expect(await world.reaches("client-1", "replica-2")).toBe(shape === "outgoing");
      });
    }
  });

  test.each([
    ["at once if no link stays cut", [...CORE, "replica-1", "replica-2"], 0],
    ["only when the last link is repaired", CORE, 30],
  ])("records the end of a partition %s", async (_, core, delay) => {
    const cut = on({ kind: "partition", shape: "isolate" }, { role: "node", choice: 0 });
    const world = new FaultyCluster(sharedDiskAsWritten, [cut]);
    await world.run(async () => {
      await world.until(50);
      world.nemesis.heal(core);
      await world.until(80);
      world.nemesis.reconnect();
    });
    const { from = NaN, to = NaN } = world.nemesis.reports()[0]?.injection ?? {};
    expect((to - from) / MILLISECOND).toBeCloseTo(40 + delay, 0);
    expect(world.trace.records.filter(({ data }) => data.kind === "fault-ended")).toMatchObject([{ time: to }]);
  });

  // Found by seed 13030 of repeated-failovers on raft:read-index: a held vote kept a node of the core from its leader.
  test("holds messages outside the core only until all hosts are reconnected", async () => {
    const held = on({ kind: "held-messages", message: "vote" }, { role: "replica", choice: 0 });
    const world = new FaultyCluster(sharedDiskAsWritten, [held]);
    await world.run(async () => {
      await world.until(50);
      world.nemesis.heal(CORE);
      await world.until(80);
      world.nemesis.reconnect();
    });
    const { from = NaN, to = NaN } = world.nemesis.reports()[0]?.injection ?? {};
    expect((to - from) / MILLISECOND).toBeCloseTo(70, 0);
  });

  test.each<[Fault["kind"], Fault]>([
    ["clog", { kind: "clog" }],
    ["packet-loss", { kind: "packet-loss", perMillion: 1_000_000 }],
    ["slow-link", { kind: "slow-link", latency: 100 * MILLISECOND }],
  ])("ends a %s only where both ends belong to the core or are clients", async (_kind, fault) => {
    await healed([on(fault)], async (world) => {
      expect(await world.carry("primary", "disk")).toBeLessThan(MILLISECOND);
      expect(await world.carry("client-1", "primary")).toBeLessThan(MILLISECOND);
      expect(await world.carry("replica-1", "replica-2")).toBeUndefined();
      expect(await world.carry("replica-1", "client-1")).toBeUndefined();
    });
  });

  test("ends a swizzle's clogs in the core, keeps the others, and starts no more", async () => {
    // The swizzle clogs one host every 30 ms, starting at 10 ms. At the healing, the first two are clogged and the third is not.
    const swizzle = planned({ kind: "swizzle-clog" }, { at: 10, lasts: 180, on: EVERYBODY });
    await healed([swizzle], async (world) => {
      expect(await world.reaches("primary", "client-1")).toBe(true);
      expect(await world.reaches("replica-1", "client-1")).toBe(false);
      expect(await world.reaches("replica-2", "client-1")).toBe(true);
    });
  });

  test("corrects the clocks of the core only", async () => {
    await healed([on({ kind: "clock-skew", microseconds: 7 })], async ({ machines }) => {
      const [client, primary, replica] = ["client-1", "primary", "replica-1"].map((name) => machines.get(name));
      expect((primary?.clock.wall() ?? 0) - (client?.clock.wall() ?? 0)).toBe(0);
      expect((replica?.clock.wall() ?? 0) - (client?.clock.wall() ?? 0)).toBe(7);
    });
  });

  test("restores a shared disk's server, its free space and its answers", { tags: ["slow"] }, async () => {
    const disk = { role: "disk", choice: 0 } as const;
    const write = { op: "write", key: "k", value: "v" } as const;
    for (const fault of [
      { kind: "disk-server-crash" },
      { kind: "disk-stall" },
      { kind: "disk-full" },
      { kind: "disk-error", code: "EIO", when: "before", perMillion: 1_000_000 },
      { kind: "device-lost", perMillion: 1_000_000 },
    ] as const) {
      const world = new FaultyCluster(sharedDiskAsWritten, [on(fault, disk)]);
      await world.run(async () => {
        // These writes meet the affected disk, so the database may fail.
        await world.writeUntil(50);
        world.nemesis.heal(CORE);
        await world.until(8000);
        expect(`${fault.kind}: ${await world.succeeds(write)}`).toBe(`${fault.kind}: true`);
      });
    }
  });

  test("restarts a database that failed because of its disk", async () => {
    const failing = planned(
      { kind: "sync-failure", mode: "stays-dirty", perMillion: 1_000_000 },
      { at: 10, lasts: 20 },
    );
    const world = new FaultyCluster(single, [failing]);
    await world.run(async () => {
      await world.writeUntil(40);
      expect(world.cluster.inspect().get("primary")).toMatchObject({ ready: false, fields: { failed: true } });
      await world.until(100);
      expect(world.machine("primary").incarnation).toBe(1);
      world.nemesis.heal(["primary"]);
      await world.until(200);
      expect(world.machine("primary").incarnation).toBe(2);
      expect(world.cluster.ready).toBe(true);
    });
  });

  test("does not repair the disk of a host outside the core", async () => {
    const world = new FaultyCluster(single, [planned({ kind: "disk-stall" }, { at: 10, lasts: 50 })]);
    await world.run(async () => {
      await world.until(20);
      world.nemesis.heal([]);
      await world.until(200);
      expect(world.cluster.localDisks.get("primary")?.gate.stalled).toBe(true);
    });
  });

  test(
    "stops the nemesis: later faults, and those that wait for a change, do not hit",
    { tags: ["slow"] },
    async () => {
      const world = new FaultyCluster(single, [
        planned({ kind: "kill" }, { at: 100 }),
        planned({ kind: "pause" }, { at: 10, duringWrite: true }),
        // The fault waits for a change, sees one, and the run is healed before the fault is injected.
        planned({ kind: "kill" }, { at: 11.9, duringWrite: true }),
      ]);
      await world.run(async () => {
        await world.until(50);
        world.nemesis.heal(["primary"]);
        await world.writeUntil(400);
        expect(world.machine("primary").incarnation).toBe(1);
      });
      expect(world.fates).toEqual(["not-due", "not-due", "not-due"]);
      const late = new FaultyCluster(single, [planned({ kind: "kill" }, { at: 11.9, duringWrite: true })]);
      await late.run(async () => {
        await late.until(50);
        late.nemesis.changeInvoked();
        late.nemesis.heal(["primary"]);
        await late.until(100);
      });
      expect(late.fates).toEqual(["not-due"]);
    },
  );
});
