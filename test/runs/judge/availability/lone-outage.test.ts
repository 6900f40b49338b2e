import { expect, test } from "vitest";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { SECOND } from "../../../../host/time.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import type { PlannedFault } from "../../../../runs/faults/fault.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { lateRenewals } from "../../../../scenarios/wal-stream/late-renewals.ts";
import { nodeNames } from "../../../../topologies/replication/local-disks.ts";
import { RoutedClient } from "../../../../topologies/clients/routed-client.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { walStreamSupervised } from "../../../../topologies/wal-stream/supervised/supervised.ts";

/** Its clients never leave a node whose disk is full. */
const loyal: Topology = {
  ...walStreamSupervised,
  connect: (host, config, timeout) => new RoutedClient(host, nodeNames(config), timeout, false),
};

const FULL: PlannedFault = {
  at: SECOND,
  lasts: 14 * SECOND,
  duringWrite: false,
  on: { role: "primary", choice: 0 },
  fault: { kind: "disk-full" },
};

async function findingsOf(topology: Topology, faults: readonly PlannedFault[]): Promise<string[]> {
  const { healing: _healing, ...drawn } = drawPlan(lateRenewals, topology.id, 1);
  const clients = drawn.clients.slice(0, 1).map((client) => ({
    ...client,
    steps: Array.from({ length: 64 }, (_, step) => ({
      // The client must ask the node again before it is replaced.
      wait: step < 40 ? SECOND / 20 : SECOND / 2,
      operation: { op: "write", key: "k", value: `v${step}`, bytes: 5_000 } as const,
    })),
  }));
  const plan = { ...drawn, priorities: false, cluster: { ...drawn.cluster, replicas: 2 }, clients, faults };
  const { findings, failure } = await runPlanOn(topology, plan, { drain: new NodeDrain() });
  expect(failure).toBeUndefined();
  return findings.map(({ message }) => message.id);
}

test("changes succeed again while the disk of the former primary is still full", { tags: ["slow"] }, async () => {
  expect(await findingsOf(walStreamSupervised, [FULL])).toEqual([]);
});

test(
  "a client that keeps asking the node whose disk is full breaks the promise of progress",
  { tags: ["slow"] },
  async () => {
    expect(await findingsOf(loyal, [FULL])).toEqual(["finding-no-takeover"]);
  },
);

test("nothing is promised once a second node has failed", { tags: ["slow"] }, async () => {
  const second: PlannedFault = { ...FULL, at: 5 * SECOND, on: { role: "replica", choice: 0 }, fault: { kind: "kill" } };
  expect(await findingsOf(loyal, [FULL, second])).toEqual([]);
});
