import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { Machine } from "../../sim/machine.ts";
import { ClientProtocol, CLIENT_PORT, ProtocolError } from "../../topologies/serving/protocol.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { inOrder } from "./support/in-order.ts";
import { TestCluster } from "./support/cluster.ts";

const CONFIG = { replicas: 2, engine: { writeBufferBytes: 512, level0CompactionTrigger: 2 } };

/** Returns enough machines that no client is served without them. */
function indispensable({ id, cores }: Topology, all: readonly Machine[]): readonly Machine[] {
  // Either several sets of nodes can make progress, or every node is the primary of some keys, or a standby takes over.
  const isSpread = cores(CONFIG, new Map(), new Set()).length > 1 || /^(sharded:|object-store:writer)/.test(id);
  return isSpread ? all : all.slice(0, 1);
}

describe.each(inOrder.map((topology) => [topology.id, topology] as const))("%s", (_id, topology) => {
  test("all machines have different names, and every role is held by one of them", () => {
    const { nodes, sharedDisk } = topology.place(CONFIG);
    const names = [...nodes.map((node) => node.name), ...(sharedDisk === undefined ? [] : [sharedDisk])];
    expect(new Set(names).size).toBe(names.length);
    for (const { mounts } of nodes) if (mounts.includes("shared")) expect(sharedDisk).toBeDefined();
    for (const { holders } of topology.roles) for (const holder of holders(new Map())) expect(names).toContain(holder);
  });

  test("the primary returns what was written, and nothing after it was deleted", { tags: ["slow"] }, async () => {
    const world = new TestCluster(topology, CONFIG);
    await world.run(async (client) => {
      const primary = { role: "primary", choice: 0 } as const;
      const positions: number[][] = [[], [], [], [], []];
      for (let round = 0; round < 30; round++) {
        const { position = 0 } = await client.write(`k${round % 5}`, `value ${round}`.padEnd(60));
        positions[round % 5]?.push(position);
      }
      for (const ofKey of positions) expect(ofKey).toEqual([...ofKey].sort((a, b) => a - b));
      expect((await client.read("k3", primary)).value).toBe("value 28".padEnd(60));
      await client.delete("k3");
      expect((await client.read("k3", primary)).value).toBeNull();
      expect((await client.read("never", primary)).value).toBeNull();
    });
  });

  test("acknowledged writes survive when the primary is killed and restarted", { tags: ["slow"] }, async () => {
    const world = new TestCluster(topology, CONFIG);
    const { cluster } = world;
    const [primary] = cluster.machines.values();
    await world.run(async (client, host) => {
      for (let round = 0; round < 20; round++) await client.write(`k${round}`, `value ${round}`.padEnd(80));
      primary?.kill();
      primary?.restart();
      while (!cluster.ready) await host.clock.sleep(10 * MILLISECOND);
      for (let round = 0; round < 20; round++) {
        // The first request fails, because the connection from before the kill is broken.
        const read = () => client.read(`k${round}`, { role: "primary", choice: 0 });
        const { value } = await read().catch(read);
        expect(value).toBe(`value ${round}`.padEnd(80));
      }
    });
  });

  test("a client that gets no answer learns whether its operation may have happened", { tags: ["slow"] }, async () => {
    const world = new TestCluster(topology, CONFIG);
    const machines = indispensable(topology, [...world.cluster.machines.values()]);
    await world.run(async (client) => {
      await client.write("k", "u");
      for (const machine of machines) machine.pause();
      await expect(client.write("k", "v")).rejects.toMatchObject({ outcome: "unknown", code: "timeout" });
      for (const machine of machines) machine.resume();
      for (const machine of machines) machine.kill();
      await expect(client.write("k", "v")).rejects.toMatchObject({ outcome: "failed", code: "unreachable" });
    });
  });

  test("a node refuses bytes that are not a request and continues to serve", { tags: ["slow"] }, async () => {
    const world = new TestCluster(topology, CONFIG);
    const protocol = new ClientProtocol();
    const [name = ""] = world.cluster.machines.keys();
    await world.run(async (client, host) => {
      for (const bytes of [
        new Uint8Array([1, 2, 3]),
        new Uint8Array(0),
        protocol.encode({ op: "read", key: "k" }).slice(1),
      ]) {
        const reply = await host.net.request({ host: name, port: CLIENT_PORT }, bytes, { deadline: SECOND });
        expect(protocol.decodeReply(reply)).toMatchObject({ ok: false, code: "bad-request" });
      }
      await client.write("k", "v");
    });
  });

  test("a node stops cleanly when it is told to, and releases its port", { tags: ["slow"] }, async () => {
    const world = new TestCluster(topology, CONFIG);
    const machines = indispensable(topology, [...world.cluster.machines.values()]);
    await world.run(async (client, host) => {
      await client.write("k", "v");
      for (const machine of machines) machine.requestStop();
      while (machines.some((machine) => !machine.mainFinished)) await host.clock.sleep(MILLISECOND);
      await expect(client.write("k", "w")).rejects.toMatchObject({ outcome: "failed" });
    });
    expect(world.trace.records.some(({ data }) => data.kind === "database-closed")).toBe(true);
  });
});

describe("the protocol between clients and nodes", () => {
  const protocol = new ClientProtocol();

  test("requests and replies are unchanged after encoding and decoding", () => {
    const requests = [
      { op: "read", key: "k" },
      { op: "write", key: "键", value: "" },
      { op: "delete", key: "" },
    ] as const;
    for (const operation of requests) {
      expect(protocol.decodeRequest(protocol.encodeRequest(operation, {}))).toEqual({ operation, terms: {} });
    }
    const replies = [
      { ok: true, value: null, position: 7 },
      { ok: true, value: "v", position: null },
      { ok: false, outcome: "failed", code: "c", message: "m" },
      { ok: true, value: [["k", 1], { a: [null, true] }], position: 1 },
    ] as const;
    for (const reply of replies) expect(protocol.decodeReply(protocol.encode(reply))).toEqual(reply);
  });

  test("other bytes are refused", () => {
    const reply = protocol.encode({ ok: true, value: null, position: null });
    expect(() => protocol.decodeRequest(reply)).toThrow(ProtocolError);
    expect(() => protocol.decodeReply(protocol.encode({ op: "read", key: "k" }))).toThrow(ProtocolError);
    expect(() => protocol.decodeReply(new Uint8Array([0xc1]))).toThrow(ProtocolError);
  });
});
