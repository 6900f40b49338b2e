import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { restartedPrimary } from "../../../scenarios/wal-stream/restarted-primary.ts";
import { lateRenewals } from "../../../scenarios/wal-stream/late-renewals.ts";
import { hardFailover } from "../../../scenarios/failures/hard-failover.ts";
import { chosenSyncFailover } from "../../../scenarios/wal-stream/chosen-sync-failover.ts";
import { blackouts } from "../../../scenarios/failures/blackouts.ts";
import { renewedReplicas } from "../../../scenarios/wal-stream/renewed-replicas.ts";

// Each was found by this seed, with the scenario's own workload.
test.each([
  ["shows no entry that only it has", restartedPrimary, "wal-stream:semi", 6_100_000_022],
  ["does not lead with the lease of its former term", lateRenewals, "wal-stream:semi:supervised", 6_100_000_124],
])("a primary that is promoted again %s", { tags: ["slow"] }, async (_what, scenario, topology, seed) => {
  const plan = drawPlan(scenario, topology, seed);
  expect(await runPlan(plan, { drain: new NodeDrain() })).toMatchObject({ verdict: "holds", findings: [] });
});

test.each([
  ["a node whose disk is full answers the request for a promise", blackouts, 20_261_225_154],
  ["resync does not take an earlier copy for its own", renewedReplicas, 20_261_225_139],
])("%s", { tags: ["slow"] }, async (_what, scenario, seed) => {
  const plan = drawPlan(scenario, "wal-stream:semi", seed);
  expect(await runPlan(plan, { drain: new NodeDrain() })).toMatchObject({ verdict: "holds", findings: [] });
});

// The first primary once served without the lease, so another node could take that while it still answered reads.
test("a first primary that is cut off at once returns no old data", { tags: ["slow"] }, async () => {
  const plan = drawPlan(hardFailover, "wal-stream:semi:supervised", 1);
  expect(await runPlan(plan, { drain: new NodeDrain() })).toMatchObject({ verdict: "holds", data: { state: "safe" } });
});

test(
  "with asynchronous writes, a supervised primary is linearizable only between failovers",
  { tags: ["slow"] },
  async () => {
    const plan = drawPlan(chosenSyncFailover, "wal-stream:semi:supervised", 1);
    const { verdict, tested } = await runPlan(plan, { drain: new NodeDrain() });
    expect(verdict).toBe("holds");
    expect(tested.promises.filter(({ property }) => property === "linearizable")).toMatchObject([
      { status: "beyond-model" },
      { between: "failovers", status: "judged" },
    ]);
  },
);
