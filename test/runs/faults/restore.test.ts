import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { Fault, PlannedFault } from "../../../runs/faults/fault.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import type { ClusterClient } from "../../../topologies/clients/client-interface.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { clientDoing, planOf, read, runOn, write } from "../support/scripted.ts";
import { planned, FaultyCluster } from "../support/faulty-cluster.ts";

const RESTORE: Fault = { kind: "restore", age: 200 * MILLISECOND };
const POWER_LOSS: Fault = { kind: "power-loss" };

/** Writes before and after the snapshot at 200 ms, and reads when the faults at 400 ms have long ended. */
async function valueAfter(id: string, faults: readonly PlannedFault[]): Promise<unknown> {
  const world = new FaultyCluster(topologyNamed(id) as Topology, faults);
  let value: unknown;
  await world.run(async () => {
    expect(await world.succeeds({ op: "write", key: "k", value: "older" })).toBe(true);
    await world.until(250);
    expect(await world.succeeds({ op: "write", key: "k", value: "acknowledged" })).toBe(true);
    await world.until(5_000);
    // The first request may go to a node that is gone.
    await world.succeeds({ op: "read", key: "k" });
    const client = world.client as ClusterClient;
    ({ value } = await client.execute({ op: "read", key: "k" }, { role: "primary", choice: 0 }));
  });
  return value;
}

describe("a node that is restored from a snapshot loses an acknowledged write, which a power loss does not", () => {
  test.each(["single", "wal-stream:async"])("%s: the primary", { tags: ["slow"] }, async (id) => {
    expect(await valueAfter(id, [planned(POWER_LOSS, { at: 400 })])).toBe("acknowledged");
    expect(await valueAfter(id, [planned(RESTORE, { at: 400 })])).toBe("older");
  });

  test("Raft: the only follower that has the write helps to elect one that lacks it", { tags: ["slow"] }, async () => {
    const faults = (fault: Fault): PlannedFault[] => [
      planned({ kind: "partition", shape: "isolate" }, { at: 200, lasts: 250, on: { role: "replica", choice: 0 } }),
      planned(fault, { at: 400, on: { role: "replica", choice: 1 } }),
      planned(POWER_LOSS, { at: 401, lasts: 100_000, on: { role: "leader" } }),
    ];
    expect(await valueAfter("raft:read-index", faults(POWER_LOSS))).toBe("acknowledged");
    expect(await valueAfter("raft:read-index", faults(RESTORE))).toBe("older");
  });
});

test.each(["single", "wal-stream:semi", "raft:read-index", "sharded:read-index"])(
  "%s meets it only in an unbounded plan, and then invents no value",
  { tags: ["slow"] },
  async (id) => {
    const steps = Array.from({ length: 30 }, (_, round) => [write("k", `v${round}`), read("k")]).flat();
    const plan = planOf([clientDoing("client", steps)], {
      cluster: { replicas: 2, engine: { writeBufferBytes: 256 } },
      faults: [planned(RESTORE, { at: 400, on: { role: "node" } })],
      healing: { after: 5 * SECOND, core: 0 },
    });
    for (const unbounded of [false, true]) {
      const { verdict, faults } = await runOn(topologyNamed(id) as Topology, { ...plan, unbounded });
      expect([verdict, faults[0]?.fate]).toEqual(["holds", unbounded ? "fired" : "withheld"]);
    }
  },
);
