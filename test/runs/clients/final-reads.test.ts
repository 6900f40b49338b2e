import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import type { PlannedOperation } from "../../../runs/plans/plan.ts";
import { single } from "../../../topologies/single/single.ts";
import { clientDoing, planOf, runOn } from "../support/scripted.ts";

// A hunt of object-store:backup found this in storage-faults, seed 400803.
test("the final reads cover more lists than fit into one transaction", { tags: ["slow"] }, async () => {
  const appends = [0, 501].map((first): PlannedOperation => ({
    op: "txn",
    steps: Array.from({ length: 501 }, (_, at) => ["append", `list-${first + at}`, 1]),
  }));
  const clients = [clientDoing("client", appends, { workload: "list-append" })];
  const { findings, operations } = await runOn(single, planOf(clients, { healing: { after: SECOND, core: 0 } }));
  expect(findings).toEqual([]);
  const reads = operations.filter(({ by, op, outcome }) => by === "verifier" && op === "txn" && outcome === "ok");
  expect(reads.flatMap(({ value }) => value).length).toBeGreaterThanOrEqual(1_002);
});
