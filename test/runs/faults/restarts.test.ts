import { describe, expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { ALL_NODES } from "../../../runs/faults/fault.ts";
import type { RunReport } from "../../../runs/run.ts";
import { COMMON_FAULTS, tolerates } from "../../../topologies/definition/fault-model.ts";
import { onLocalDisks } from "../../../topologies/replication/local-disks.ts";
import { RoutedClient } from "../../../topologies/clients/routed-client.ts";
import { logStore, writesUnder } from "../support/log-store.ts";
import { runOn } from "../support/scripted.ts";
import { planned } from "../support/faulty-cluster.ts";

const NODE = { role: "node" } as const;
const FULL = planned({ kind: "disk-full" }, { at: 250, lasts: 200, on: NODE });
const LOST = planned({ kind: "device-lost", perMillion: 1_000_000 }, { at: 250, lasts: 1_000, on: NODE });
const DECLARED = tolerates(...COMMON_FAULTS, "disk-full");

const kindsOf = ({ findings }: RunReport): string[] => [...new Set(findings.map(({ kind }) => kind))];

describe.each([
  ["declared", DECLARED],
  ["undeclared", tolerates(...COMMON_FAULTS)],
])("after a disk error that is %s", (_name, faultModel) => {
  test.each(["local", "shared"] as const)("a node that stops on its %s disk soon serves again", async (mount) => {
    const { data, operations } = await runOn(logStore({ faultModel, mounts: [mount] }), writesUnder(FULL));
    expect(data.state).toBe("safe");
    expect(operations.filter(({ outcome }) => outcome !== "ok").map(({ key }) => key)).toEqual(["k2", "k3"]);
  });

  test("a store that never opens again fails", async () => {
    const report = await runOn(logStore({ faultModel, onRestart: "throw" }), writesUnder(FULL));
    expect(kindsOf(report)).toEqual(["node-crashed", "no-recovery"]);
    expect(report.findings[0]?.message.params["error"]).toContain("the log is damaged");
  });

  test("a store that cannot be read fails, even if it promises no progress", async () => {
    const design = logStore({ faultModel, promises: ["durable"], onRestart: "hang" });
    const { findings } = await runOn(design, writesUnder(FULL));
    expect(findings).toMatchObject([{ kind: "no-recovery", message: { id: "finding-unreadable-store" } }]);
  });

  test("a crash is a finding once the node has returned to work", async () => {
    const report = await runOn(logStore({ faultModel, onError: "refuse", fatalKey: "k19" }), writesUnder(FULL));
    expect(kindsOf(report)).toEqual(["node-crashed"]);
  });
});

test("a node that only refuses is restarted after the healing, unless it promised to get over the error", async () => {
  const undeclared = await runOn(logStore({ onError: "refuse-all" }), writesUnder(FULL));
  expect(undeclared.data.state).toBe("safe");
  const declared = await runOn(logStore({ onError: "refuse-all", faultModel: DECLARED }), writesUnder(FULL));
  expect(kindsOf(declared)).toEqual(["no-recovery"]);
});

test("a node that only refuses is ended outside the core too, so that clients turn to another", async () => {
  const design = logStore({
    onError: "refuse-all",
    // The two nodes do not replicate, so they cannot keep the default promises.
    promises: ["values-written", { property: "progress", within: 10 * SECOND }],
    place: () => onLocalDisks(["first", "second"]),
    cores: () => [["second"]],
    connect: (host) => new RoutedClient(host, ["first", "second"]),
  });
  const { findings, operations } = await runOn(design, writesUnder(FULL));
  expect(findings).toEqual([]);
  expect(operations.find(({ by }) => by === "verifier")).toMatchObject({ node: "first", error: "disk" });
  expect(operations.at(-1)).toMatchObject({ node: "second", outcome: "ok" });
});

test("the wait for that restart does not count against the promised time of recovery", async () => {
  const options = {
    onError: "refuse-all",
    promises: ["durable", { property: "progress", within: SECOND / 2 }],
  } as const;
  expect((await runOn(logStore(options), writesUnder(FULL))).data.state).toBe("safe");
  expect(kindsOf(await runOn(logStore({ ...options, onRestart: "hang" }), writesUnder(FULL)))).toEqual(["no-recovery"]);
});

test("a full disk that only cuts a write short has hit, so a node that then refuses is restarted", async () => {
  const { faults, data } = await runOn(logStore({ onError: "refuse-all", recordBytes: 3000 }), writesUnder(FULL));
  expect(faults[0]?.fate).toBe("fired");
  expect(data.state).toBe("safe");
});

test("a cluster that promises no progress must be readable after disk errors, if all its nodes are healed", async () => {
  const nodes = ["a", "b"].map((name) => ({ name, mounts: ["local"] as const }));
  const runWithCore = (core: string[]): Promise<RunReport> => {
    const design = logStore({
      promises: ["durable"],
      onRestart: "hang",
      place: () => ({ nodes, sharedDisk: undefined }),
      cores: () => [core],
    });
    return runOn(design, writesUnder({ ...FULL, on: ALL_NODES }));
  };
  expect((await runWithCore(["a", "b"])).findings).toMatchObject([{ message: { id: "finding-unreadable-store" } }]);
  expect((await runWithCore(["a"])).data.state).toBe("untested");
});

test("a stop is a crash if the fault model says that nodes keep running", async () => {
  const report = await runOn(logStore({ faultModel: { ...DECLARED, keepsRunning: true } }), writesUnder(FULL));
  expect(kindsOf(report)).toEqual(["node-crashed"]);
});

test("restarts become rarer while the disk fails, and the node is back as soon as the disk is", async () => {
  let stops = 0;
  const { operations } = await runOn(logStore(), writesUnder(LOST), { onEnd: ({ length }) => (stops += length) });
  expect(stops).toBe(8);
  expect(operations.find(({ invoked }) => invoked > 1.3 * SECOND)?.outcome).toBe("ok");
});

test("a power loss hits a node that waits for its restart, and keeps it down", async () => {
  const powerLoss = planned({ kind: "power-loss" }, { at: 1_100, lasts: 5_000, on: NODE });
  const { faults, operations, data } = await runOn(logStore(), writesUnder(LOST, powerLoss));
  expect(faults[1]?.fate).toBe("fired");
  expect(operations.slice(2).find(({ outcome }) => outcome === "ok")?.completed).toBeGreaterThan(6 * SECOND);
  expect(data.state).toBe("safe");
});

test("a fault beyond the model excuses an unreadable store only if it touched the data", async () => {
  const runWithLostWrites = (perMillion: number): Promise<RunReport> => {
    const lost = planned({ kind: "lost-write", perMillion }, { at: 0, lasts: 200, on: NODE });
    return runOn(logStore({ onRestart: "throw" }), writesUnder(lost, FULL));
  };
  expect((await runWithLostWrites(1_000_000)).data.state).toBe("untested");
  expect((await runWithLostWrites(0)).verdict).toBe("violated");
});
