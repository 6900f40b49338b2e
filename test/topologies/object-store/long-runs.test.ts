// @module-tag slow
import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { ClientPlan, Plan } from "../../../runs/plans/plan.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { COMMON_SETTINGS } from "../../../topologies/object-store/settings.ts";
import { objectStoreBackup, objectStoreWriter } from "../../../topologies/object-store/object-store.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { planOf, runOn } from "../../runs/support/scripted.ts";

type Step = ClientPlan["steps"][number];

function writing(name: string, count: number, stepAt: (index: number) => Step): ClientPlan {
  const steps = Array.from({ length: count }, (_, index) => stepAt(index));
  return { name, workload: "register", keepAlive: true, patience: 20 * SECOND, steps };
}

function write(key: string, value: string, bytes: number, timing: Partial<Step> = {}): Step {
  return { wait: 0, ...timing, operation: { op: "write", key, value, bytes } };
}

function fault(kind: "kill" | "wipe", role: "node" | "primary" | "replica", at: Duration, lasts = 100 * MILLISECOND) {
  return { at, lasts, duringWrite: false, on: { role, choice: 0 }, fault: { kind } } satisfies PlannedFault;
}

/** Runs a plan on S3 that must keep all promises, and returns a function that finds the events of a kind. */
async function eventsOf(topology: Topology, clients: readonly ClientPlan[], rest: Partial<Plan>) {
  const trace = new RetainedTrace();
  const disks = { local: "nvme", shared: "network" } as const;
  const plan = planOf(clients, { disks, network: "region", objectStore: {}, limit: 1000 * SECOND, ...rest });
  expect(await runOn(topology, plan, { trace })).toMatchObject({ verdict: "holds", findings: [] });
  return (kind: string) => trace.records.filter(({ data }) => data.kind === kind);
}

describe("a standby that loses its disk under steady writes", () => {
  test.each([
    { name: "endless-restore", pause: 30 * MILLISECOND },
    { name: "endless-restore-control", pause: 930 * MILLISECOND },
  ])("is restored once, and takes over after a lease's term: $name", async ({ pause }) => {
    // The engine's default sizes are divided by 1,024, so that a checkpoint has about 90 files.
    const engine = { writeBufferBytes: 4096, tableBytes: 2048, level1Bytes: 10_240, blockBytes: 1024 };
    const fill = Array.from({ length: 10 }, (_, c) =>
      writing(`fill${c}`, 16, (at) => write(`k${at}-${c}`, `f${c}-${at}`, 1000)),
    );
    const steady = writing("steady", Math.floor((38 * SECOND) / (pause + 70 * MILLISECOND)), (at) =>
      write("z", `s${at}`, 500, { wait: pause, at: 10 * SECOND }),
    );
    const events = await eventsOf(objectStoreWriter, [...fill, steady], {
      cluster: { replicas: 1, engine },
      faults: [fault("wipe", "replica", 14 * SECOND), fault("kill", "primary", 44 * SECOND, 20 * SECOND)],
      healing: { after: 70 * SECOND, core: 0 },
    });
    const timesOf = (kind: string) => events(kind).flatMap(({ host, time }) => (host === "node-2" ? time : []));
    const killed = events("host-killed").find(({ host }) => host === "node-1")!.time;
    expect(timesOf("full-sync-installed")).toHaveLength(1);
    expect(timesOf("full-sync-installed")[0]! - timesOf("host-wiped")[0]!).toBeLessThan(2 * SECOND);
    expect(timesOf("epoch-began")[0]! - killed).toBeLessThan(1.5 * SECOND);
  });
});

describe("restarts do not put off a checkpoint", () => {
  const oneASecond = (count: number, bytes: number) =>
    writing("steady", count, (at) => write(`k${at % 50}`, `v${at}`, bytes, { at: at * SECOND }));

  test("that is due by the number of objects: forgotten-count", async () => {
    const events = await eventsOf(objectStoreBackup, [oneASecond(596, 20)], {
      faults: [...[200, 400].map((at) => fault("kill", "node", at * SECOND)), fault("wipe", "node", 590 * SECOND)],
      onCall: { reaction: 20 * MILLISECOND },
      healing: { after: 640 * SECOND, core: 0 },
    });
    const objectsBefore = (time: number) => events("log-uploaded").filter((upload) => upload.time < time).length;
    const [first = 0, second = 0] = events("checkpoint-published").map(({ time }) => objectsBefore(time));
    // A checkpoint is made with the upload after the one that makes it due.
    for (const objects of [first, second - first])
      expect(Math.abs(objects - COMMON_SETTINGS.checkpointObjects.usual)).toBeLessThanOrEqual(2);
    expect(events("full-sync-installed")).toHaveLength(1);
  });

  test.each([objectStoreBackup, objectStoreWriter])("that is due by the size of the log, in $id", async (topology) => {
    // No process lives long enough to upload `checkpointBytes`.
    const events = await eventsOf(topology, [oneASecond(30, 1000)], {
      cluster: { replicas: 1, engine: {}, settings: { checkpointBytes: 12_000 } },
      faults: [6, 12, 18, 24].map((at) => fault("kill", "primary", at * SECOND)),
      healing: { after: 30 * SECOND, core: 0 },
    });
    expect(events("checkpoint-published")).toHaveLength(2);
  });
});
