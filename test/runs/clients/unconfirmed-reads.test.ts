import { expect, test } from "vitest";
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { planOf, runOn, write } from "../support/scripted.ts";

/** The leader of two nodes is cut off, and then loses its disk, so that no leader can be elected. */
function losingQuorum(cutAt: Duration): Plan {
  const injecting = (at: Duration, lasts: Duration, fault: PlannedFault["fault"]): PlannedFault => {
    return { at, lasts, fault, duringWrite: false, on: { role: "primary", choice: 0 } };
  };
  const steps = Array.from({ length: 12 }, (_, at) => {
    return { wait: 0, at: (1000 + 2 * at) * MILLISECOND, operation: { ...write(`k${at}`, `v${at}`), bytes: 20 } };
  });
  return planOf([{ name: "steady", workload: "register", keepAlive: true, patience: SECOND, steps }], {
    cluster: { replicas: 1, engine: {} },
    disks: { local: "nvme", shared: "network" },
    network: "region",
    faults: [
      injecting(cutAt, 101 * MILLISECOND, { kind: "partition", shape: "from-nodes" }),
      injecting(cutAt + 100 * MILLISECOND, 900 * SECOND, { kind: "wipe" }),
    ],
    unbounded: true,
    healing: { after: 5 * SECOND, core: 0 },
  });
}

async function outcomeOf(mode: string, plan: Plan) {
  const { data, metrics } = await runOn(topologyNamed(mode), plan);
  const harms = data.harms.map(({ harm }) => harm).filter((harm) => harm !== "offline");
  return {
    state: data.state,
    reason: data.reason,
    harms,
    isMeasured: metrics.some(({ name }) => name === "lost-writes"),
  };
}

// The follower has the last write in its log, and has not heard that it is committed.
test("a stale read from a cluster without a leader proves no loss", { tags: ["slow"] }, async () => {
  const unknown = { state: "untested", isMeasured: false };
  const plan = losingQuorum(1020 * MILLISECOND);
  expect(await outcomeOf("raft:stale-reads", plan)).toEqual({
    ...unknown,
    reason: "no-final-reads",
    harms: ["stale-reads"],
  });
  expect(await outcomeOf("raft:read-index", plan)).toMatchObject({ ...unknown, harms: [] });
});

test("a follower without a leader that returns every write shows that none is lost", { tags: ["slow"] }, async () => {
  const outcome = await outcomeOf("raft:stale-reads", losingQuorum(2 * SECOND));
  expect(outcome).toMatchObject({ harms: [], isMeasured: true });
});
