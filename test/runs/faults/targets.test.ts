import { describe, expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import type { Fault, FaultSubject } from "../../../runs/faults/fault.ts";
import { activationsOf, type FaultFate } from "../../../runs/faults/fault-report.ts";
import { possibleHosts, hostsOf, type Population } from "../../../runs/faults/targets.ts";
import { ROLES } from "../../../topologies/definition/design.ts";
import { sharedDiskAsWritten } from "../../../topologies/shared-disk/as-written.ts";
import { single } from "../../../topologies/single/single.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { type NodeState, type Topology } from "../../../topologies/definition/topology.ts";
import { planned, FaultyCluster } from "../support/faulty-cluster.ts";

const KILL: Fault = { kind: "kill" };

describe("a fault that waits for a change", () => {
  test("hits while a change is in progress, shortly after the request", async () => {
    const world = new FaultyCluster(single, [planned(KILL, { at: 20.3, duringWrite: true })]);
    const primary = world.machine("primary");
    await world.run(async () => {
      await world.until(200);
      // The time has come, but no client has asked for a change yet.
      expect(primary.running).toBe(true);
      expect(world.fates).toEqual(["not-due"]);
      const write = world.succeeds({ op: "write", key: "k", value: "v" });
      await world.until(205);
      expect(primary.running).toBe(false);
      await write;
    });
    const began = world.trace.records.find(({ data }) => data.kind === "fault-began");
    const asked = world.trace.records.find(({ data }) => data.kind === "message-sent");
    expect(began?.time).toBeGreaterThanOrEqual(asked?.time ?? Infinity);
    expect((began?.time ?? 0) - (asked?.time ?? 0)).toBeLessThan(4 * MILLISECOND);
  });

  test("hits only once, and not before its time", { tags: ["slow"] }, async () => {
    const world = new FaultyCluster(single, [planned({ kind: "pause" }, { at: 50, lasts: 10, duringWrite: true })]);
    await world.run(async () => {
      await world.writeUntil(45);
      expect(world.trace.records.some(({ data }) => data.kind === "host-paused")).toBe(false);
      await world.writeUntil(300);
    });
    expect(world.trace.records.filter(({ data }) => data.kind === "host-paused")).toHaveLength(1);
    expect(world.fates).toEqual(["fired"]);
  });
});

test("a fault reports which hosts it hit, from when to when, and whether one was the primary", async () => {
  const faults = [
    planned(KILL, { at: 20, lasts: 30 }),
    planned({ kind: "pause" }, { at: 30, lasts: 1000, on: { role: "client", choice: 0 } }),
    planned(KILL, { at: 5000 }),
  ];
  const world = new FaultyCluster(single, faults);
  let start = 0;
  await world.run(async () => {
    start = world.simulation.kernel.now;
    await world.until(100);
  });
  const [kill, pause, later] = world.nemesis.reports().map(({ injection }) => injection);
  const at = (milliseconds: number): number => start + milliseconds * MILLISECOND;
  expect(kill).toEqual({ hosts: ["primary"], primary: true, from: at(20), to: at(50) });
  expect(pause).toEqual({ hosts: ["client-1"], primary: false, from: at(30), to: Infinity });
  expect(later).toBeUndefined();
});

describe("the hosts that a fault hits", () => {
  const up = (role: NodeState["role"]): NodeState => ({ ready: true, role, fields: {} });
  const population: Population = {
    nodes: ["a", "b", "c"],
    clients: ["x", "y"],
    roles: [
      {
        role: "leader",
        holders: (nodes) => [...nodes].filter(([, { role }]) => role === "leader").map(([host]) => host),
        whenVacant: "primary",
      },
      { role: "primary", holders: (nodes) => [...nodes.keys()].slice(0, 1), whenVacant: "nobody" },
      { role: "replica", holders: () => [], whenVacant: "nobody" },
      { role: "disk", holders: () => ["d"], whenVacant: "nobody" },
    ],
    states: () => states,
  };
  let states: ReadonlyMap<string, NodeState> = new Map();
  const injected = (role: FaultSubject["role"], choice = 0, count?: number): string[] =>
    hostsOf({ role, choice, ...(count === undefined ? {} : { count }) }, population);

  test("are chosen modulo their number, and as many follow as the subject says", () => {
    expect(injected("node", 4)).toEqual(["b"]);
    expect(injected("node", 2, 2)).toEqual(["a", "c"]);
    expect(injected("node", 1, 9)).toEqual(["a", "b", "c"]);
    expect(injected("client", 3)).toEqual(["y"]);
  });

  test("are those that hold the role at that time, or their stand-in, or none", () => {
    states = new Map([
      ["a", up("none")],
      ["b", up("leader")],
    ]);
    expect(injected("leader")).toEqual(["b"]);
    states = new Map([["a", up("none")]]);
    expect(injected("leader")).toEqual(["a"]);
    states = new Map();
    expect(injected("leader")).toEqual([]);
    expect(injected("replica")).toEqual([]);
    expect(injected("coordinator")).toEqual([]);
  });

  test("are applications only if a fault asks for another machine, and no replica is up", () => {
    const hostsAmong = (role: FaultSubject["role"], nodes: Readonly<Record<string, NodeState>>): string[] =>
      hostsOf(
        { role, choice: 0, count: 3 },
        { ...population, roles: ROLES, applications: () => ["a"], states: () => new Map(Object.entries(nodes)) },
      );
    const lone = { a: up("application"), b: up("primary") };
    expect(hostsAmong("another-machine", lone)).toEqual(["a"]);
    expect(hostsAmong("another-machine", { ...lone, c: up("replica") })).toEqual(["c"]);
    expect(hostsAmong("replica", lone)).toEqual(["b"]);
  });

  test("are the replicas that are starting, and not the primary, if no replica is ready", () => {
    const starting: NodeState = { ready: false, role: "none", fields: {} };
    const replicasAmong = (nodes: Readonly<Record<string, NodeState>>): string[] =>
      hostsOf(
        { role: "replica", choice: 0, count: 3 },
        { ...population, roles: ROLES, states: () => new Map(Object.entries(nodes)) },
      );
    expect(replicasAmong({ a: up("primary"), b: starting, c: starting })).toEqual(["b", "c"]);
    expect(replicasAmong({ a: up("primary"), b: starting, c: up("replica") })).toEqual(["c"]);
    expect(replicasAmong({ a: starting })).toEqual([]);
  });

  test("can be any node if nodes take turns in a role, and only the holder of a permanent role", () => {
    const hostsFor = (role: FaultSubject["role"]) => possibleHosts({ role, choice: 0 }, population);
    expect(hostsFor("leader")).toEqual(["a", "b", "c"]);
    expect(hostsFor("disk")).toEqual(["d"]);
    expect(hostsFor("client")).toEqual(["x", "y"]);
    expect(hostsFor("coordinator")).toEqual([]);
  });
});

describe("the outcome of a fault", () => {
  const ROT: Fault = { kind: "bit-rot", bits: 1 };
  const cases: readonly [string, Topology, Fault, Partial<FaultSubject>, FaultFate][] = [
    ["of a role that the topology does not have", single, KILL, { role: "leader" }, "inapplicable"],
    ["of a role that another stands in for", single, ROT, { role: "disk" }, "fired"],
    ["of the disk of nodes that have none of their own", sharedDiskAsWritten, ROT, { role: "primary" }, "fired"],
    ["of the disk of any node there", sharedDiskAsWritten, ROT, { role: "node", count: 3 }, "fired"],
    ["of the disk that they share", sharedDiskAsWritten, ROT, { role: "disk" }, "fired"],
    [
      "of a machine's wipe, where it has no disk",
      sharedDiskAsWritten,
      { kind: "wipe" },
      { mount: "local" },
      "inapplicable",
    ],
    [
      "of a shared disk's locks, whatever role it is addressed to",
      sharedDiskAsWritten,
      { kind: "lost-locks" },
      {},
      "fired",
    ],
    ["of a client's process", single, KILL, { role: "client" }, "inapplicable"],
    ["of a client's disk", single, ROT, { role: "client" }, "inapplicable"],
    ["of a client's clock", single, { kind: "clock-drift", ppm: 5 }, { role: "client" }, "fired"],
    ["of a client that stands still", single, { kind: "pause" }, { role: "client", choice: 1 }, "fired"],
    ["of an operator's step that nobody knows", single, { kind: "operator", action: "split" }, {}, "inapplicable"],
  ];

  test.each(cases)("%s", async (_what, topology, fault, on, fate) => {
    const world = new FaultyCluster(topology, [planned(fault, { on })]);
    await world.run(() => world.until(200));
    expect(world.fates).toEqual([fate]);
  });

  test('is "vain" if nobody holds the role at that time', async () => {
    const world = new FaultyCluster(single, [
      planned(KILL, { at: 10, lasts: 100 }),
      planned({ kind: "pause" }, { at: 50, lasts: 10 }),
      planned({ kind: "clock-drift", ppm: 5 }, { at: 60, lasts: 10 }),
    ]);
    await world.run(() => world.until(200));
    expect(world.fates).toEqual(["fired", "vain", "vain"]);
  });

  test("depends on what it hits if the machine is down: a disk can be hit, a process cannot", async () => {
    const on = { role: "node" } as const;
    const world = new FaultyCluster(single, [
      planned(KILL, { at: 10, lasts: 100, on }),
      planned({ kind: "power-loss" }, { at: 20, lasts: 10, on }),
      planned({ kind: "pause" }, { at: 20, lasts: 10, on }),
      planned(ROT, { at: 30, lasts: 10, on }),
      planned({ kind: "connection-reset" }, { at: 30, lasts: 10, on }),
    ]);
    await world.run(async () => {
      await world.until(60);
      expect(world.machine("primary").running).toBe(false);
      await world.until(200);
      // The rotten bits may keep the node from getting far.
      expect(world.machine("primary").incarnation).toBe(2);
    });
    expect(world.fates).toEqual(["fired", "vain", "vain", "fired", "vain"]);
  });

  test('is "not-due" if the run ends before it', async () => {
    const world = new FaultyCluster(single, [planned(KILL, { at: 10 }), planned(KILL, { at: 500 })]);
    await world.run(() => world.until(200));
    expect(world.fates).toEqual(["fired", "not-due"]);
  });

  test("is counted by kind, without faults that are withheld or inapplicable", async () => {
    const world = new FaultyCluster(
      single,
      [
        planned(KILL, { at: 10, lasts: 20 }),
        planned(KILL, { at: 15, lasts: 5 }),
        planned({ kind: "lost-locks" }),
        planned({ kind: "pause" }, { at: 150 }),
        planned({ kind: "clog" }, { at: 900 }),
      ],
      { model: tolerates("kill", "clog") },
    );
    await world.run(() => world.until(200));
    expect(world.fates).toEqual(["fired", "vain", "inapplicable", "withheld", "not-due"]);
    expect(activationsOf(world.nemesis.reports())).toEqual([
      { class: "kill", planned: 2, fired: 1 },
      { class: "clog", planned: 1, fired: 0 },
    ]);
  });
});

test("a fault on a client affects no other client", async () => {
  const client = { role: "client", choice: 1 } as const;
  const world = new FaultyCluster(single, [
    planned({ kind: "partition", shape: "isolate" }, { at: 50, on: client }),
    planned({ kind: "slow-link", latency: 5 * MILLISECOND }, { at: 200, on: client }),
    planned({ kind: "clog" }, { at: 350, on: client }),
    planned({ kind: "pause" }, { at: 350, on: client }),
    planned({ kind: "clock-skew", microseconds: 1_000_000 }, { at: 350, on: client }),
  ]);
  const [first, second] = [world.machine("client-1"), world.machine("client-2")];
  const skew = (): number => second.clock.wall() - first.clock.wall();
  await world.run(async () => {
    await world.until(60);
    expect(await world.reaches("client-2", "primary")).toBe(false);
    expect(await world.reaches("primary", "client-2")).toBe(false);
    expect(await world.reaches("client-1", "primary")).toBe(true);
    await world.until(210);
    expect(await world.carry("client-2", "primary")).toBeGreaterThan(4 * MILLISECOND);
    expect(await world.carry("client-1", "primary")).toBeLessThan(MILLISECOND);
    await world.until(360);
    expect(second.paused).toBe(true);
    expect(skew()).toBe(1_000_000);
    expect(await world.reaches("client-2", "primary")).toBe(false);
    await world.until(500);
    expect(second.paused).toBe(false);
    expect(skew()).toBe(0);
    expect(await world.reaches("client-2", "primary")).toBe(true);
  });
  expect(world.fates).toEqual(["fired", "fired", "fired", "fired", "fired"]);
});
