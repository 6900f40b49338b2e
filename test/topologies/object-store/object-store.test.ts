import { describe, expect, test } from "vitest";
import type { Host } from "../../../host/host.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { CHECKPOINT_REQUESTS } from "../../../topologies/object-store/checkpoints.ts";
import type { Fault } from "../../../runs/faults/fault.ts";
import { objectStoreBackup, objectStoreWriter } from "../../../topologies/object-store/object-store.ts";
import { restoreAction } from "../../../topologies/object-store/operator.ts";
import { WRITER_NODES } from "../../../topologies/object-store/writer-node.ts";
import type { ObjectStoreNumbers } from "../../../topologies/definition/placement.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { clientDoing, planOf, runOn, write } from "../../runs/support/scripted.ts";
import { TestCluster, type RegisterClient } from "../support/cluster.ts";

const PRIMARY = { role: "primary", choice: 0 } as const;
/** A checkpoint is due after every few writes. */
const SMALL = { writeBufferBytes: 512 };

function clusterOf(topology: Topology, engine = {}, objectStore: ObjectStoreNumbers = { errorsPerMillion: 0 }) {
  const world = new TestCluster(topology, { replicas: 1, engine }, "1", {
    disks: { local: "ssd", shared: "network" },
    mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
    objectStore,
  });
  return Object.assign(world, {
    machine: (name: string) => world.cluster.machines.get(name)!,
    keys: (prefix: string) => [...world.cluster.objects.keys()].filter((key) => key.startsWith(prefix)),
  });
}

/** Lets the simulator act between two events, and waits until it has. */
async function act(world: TestCluster, host: Host, action: () => void) {
  world.simulation.at(0, action);
  await host.clock.sleep(MILLISECOND);
}

async function replaceMachines(world: TestCluster, host: Host, client: RegisterClient) {
  await act(world, host, () => {
    for (const machine of world.cluster.machines.values()) {
      machine.wipe();
      machine.restart();
    }
  });
  // The client learns only from this request that its connection is gone.
  await client.read("a", PRIMARY).catch(() => undefined);
}

async function timeOf(host: Host, work: () => Promise<unknown>) {
  const start = host.clock.monotonic();
  await work();
  return host.clock.monotonic() - start;
}

async function untilReady(world: TestCluster, host: Host) {
  while (!world.cluster.ready) await host.clock.sleep(10 * MILLISECOND);
}

async function valuesOf(client: RegisterClient, ...keys: string[]) {
  const values = [];
  for (const key of keys) values.push((await client.read(key, PRIMARY)).value);
  return values;
}

describe("a node with a backup", () => {
  async function restore(world: TestCluster, host: Host, client: RegisterClient) {
    await replaceMachines(world, host, client);
    await host.clock.sleep(SECOND);
    return timeOf(host, async () => {
      await restoreAction.run(host, world.cluster.config, "primary");
      await untilReady(world, host);
    });
  }

  test("acknowledges a write before the store has it, and loses only that with its disk", async () => {
    const world = clusterOf(objectStoreBackup);
    await world.run(async (client, host) => {
      await client.write("old", "1");
      await host.clock.sleep(500 * MILLISECOND);
      expect(await timeOf(host, () => client.write("new", "2"))).toBeLessThan(20 * MILLISECOND);
      await restore(world, host, client);
      expect(await valuesOf(client, "old", "new")).toEqual(["1", null]);
    });
  });

  test("uploads after a restart what it had not uploaded before", async () => {
    const world = clusterOf(objectStoreBackup);
    await world.run(async (client, host) => {
      for (const key of ["a", "b"]) await client.write(key, key);
      await act(world, host, () => {
        world.machine("primary").kill();
        world.machine("primary").restart();
      });
      await host.clock.sleep(3 * SECOND);
      await restore(world, host, client);
      expect(await valuesOf(client, "a", "b")).toEqual(["a", "b"]);
    });
  });

  test("does not serve from an empty disk until an operator restores it, and is not restored otherwise", async () => {
    const world = clusterOf(objectStoreBackup);
    await world.run(async (client, host) => {
      await client.write("a", "1");
      await host.clock.sleep(SECOND);
      await expect(restoreAction.run(host, world.cluster.config, "primary")).rejects.toThrow("needs no restore");
      await replaceMachines(world, host, client);
      await host.clock.sleep(10 * SECOND);
      await expect(client.read("a", PRIMARY)).rejects.toMatchObject({ code: "not-ready" });
    });
  });

  test("makes the requests for a checkpoint that its monthly cost includes", async () => {
    const world = clusterOf(objectStoreBackup, { writeBufferBytes: 4_096 });
    const { writes, reads } = world.cluster.objectRequests;
    await world.run(async (client, host) => {
      await client.write("a", "x".repeat(5_000));
      await host.clock.sleep(3 * SECOND);
      const before = { writes: writes.length, reads: reads.length };
      // The checkpoint is made with the next upload of the log, which is one further write.
      await client.write("b", "1");
      await host.clock.sleep(3 * SECOND);
      expect({ writes: writes.length - before.writes - 1, reads: reads.length - before.reads }).toEqual(
        CHECKPOINT_REQUESTS,
      );
    });
    expect(world.count("checkpoint-published")).toBe(1);
  });

  test("takes as long for a restore as its data needs", async () => {
    const times: number[] = [];
    for (const writes of [1, 21]) {
      const world = clusterOf(objectStoreBackup, {}, { read: 0, write: 0, bandwidth: 1_000_000, errorsPerMillion: 0 });
      await world.run(async (client, host) => {
        for (let key = 0; key < writes; key++) await client.write(`${key}`, "x".repeat(10_000));
        // The node also reads the last object to learn whether there is a backup, so that one stays small.
        await host.clock.sleep(3 * SECOND);
        await client.write("last", "1");
        await host.clock.sleep(3 * SECOND);
        times.push(await restore(world, host, client));
      });
    }
    expect((times[1]! - times[0]!) / (200 * MILLISECOND)).toBeCloseTo(1, 0);
  });
});

describe("a writer on an object store", () => {
  test("waits for the store, puts concurrent writes together, and reads without the store", async () => {
    const world = clusterOf(objectStoreWriter);
    await world.run(async (client, host) => {
      expect(await timeOf(host, () => client.write("a", "1"))).toBeGreaterThan(40 * MILLISECOND);
      const before = world.keys("log/").length;
      await Promise.all(Array.from({ length: 50 }, (_, key) => client.write(`${key}`, "2")));
      expect(world.keys("log/").length - before).toBeLessThanOrEqual(3);
      expect(await timeOf(host, () => client.read("a", PRIMARY))).toBeLessThan(5 * MILLISECOND);
    });
  });

  test("loses nothing with all its disks, although every fourth request fails", { tags: ["slow"] }, async () => {
    const world = clusterOf(objectStoreWriter, SMALL, {
      read: MILLISECOND,
      write: MILLISECOND,
      errorsPerMillion: 250_000,
    });
    const keys = Array.from({ length: 20 }, (_, key) => `key-${key}`.padEnd(100, "."));
    await world.run(async (client, host) => {
      for (const key of keys) await client.write(key, key);
      await host.clock.sleep(SECOND);
      await replaceMachines(world, host, client);
      await untilReady(world, host);
      expect(await valuesOf(client, ...keys)).toEqual(keys);
    });
    expect(world.count("writer-fenced")).toBe(0);
    expect(world.count("full-sync-installed")).toBe(2);
  });

  /** Hits the primary for good, heals only the standby, and returns the kinds of the findings. */
  async function findingsWithStandbyAlone(fault: Fault) {
    const plan = planOf([clientDoing("client", [write("a", "1")])], {
      faults: [{ at: 0, lasts: 200 * SECOND, duringWrite: false, on: PRIMARY, fault }],
      healing: { after: SECOND, core: 0 },
      limit: 300 * SECOND,
    });
    const { findings } = await runOn({ ...objectStoreWriter, cores: () => [WRITER_NODES.slice(1)] }, plan);
    return findings.map(({ kind }) => kind);
  }

  // The mode's only core has both nodes, so no other check demands a takeover.
  test.each<Fault>([
    { kind: "kill" },
    { kind: "power-loss" },
    { kind: "pause" },
    { kind: "disk-stall" },
    { kind: "partition", shape: "isolate" },
    { kind: "partition", shape: "from-nodes" },
  ])("serves from the standby alone if the primary stops writing to the store: %o", async (fault) => {
    expect(await findingsWithStandbyAlone(fault)).toEqual([]);
  });

  test.each<Fault>([
    { kind: "partition", shape: "from-clients" },
    // A hunt found this in repeated-failovers, seed 302476.
    { kind: "held-messages", message: "write: ok", only: "sent" },
  ])("does not replace a primary that only fails to reach its clients: %o", { tags: ["slow"] }, async (fault) => {
    expect(await findingsWithStandbyAlone(fault)).toEqual(["no-recovery"]);
  });

  test(
    "deletes old objects but no seal, so a primary that was paused meanwhile is fenced",
    { tags: ["slow"] },
    async () => {
      const world = clusterOf(objectStoreWriter, SMALL);
      await world.run(async (client, host) => {
        await act(world, host, () => world.machine("node-1").pause());
        await expect(client.write("a", "unanswered")).rejects.toMatchObject({ outcome: "unknown" });
        for (let turn = 0; turn < 80; turn++) await client.write("a", `${turn}`.padEnd(200, "."));
        await client.write("a", "last");
        await act(world, host, () => world.machine("node-1").resume());
        await host.clock.sleep(3 * SECOND);
        expect(await client.read("a", { role: "replica", choice: 0, node: "node-1" })).toMatchObject({ value: "last" });
      });
      expect(world.count("writer-fenced")).toBe(1);
      expect([world.keys("log/0/").length, world.keys("log/1/").length]).toEqual([1, 1]);
      expect(world.keys("log/2/").length).toBeLessThan(40);
      expect(new Set(world.keys("checkpoint/").filter((key) => key.endsWith("CURRENT"))).size).toBeLessThanOrEqual(3);
      expect(world.count("checkpoint-published")).toBeGreaterThan(3);
    },
  );
});
