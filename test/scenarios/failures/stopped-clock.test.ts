import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { SECOND } from "../../../host/time.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { topologies } from "../../../topologies/families.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { withLeases } from "../../../topologies/definition/fault-model.ts";
import { planOf, told, withOwnTimeout } from "../../explain/story/told.ts";
import { findSeed } from "../../support/find-seed.ts";

const run = (plan: Plan) => runPlan(plan, { drain: new NodeDrain(), unmeasured: true });
const stopped = (topology: string, seed: number): Plan => planOf("stopped-clock", topology, seed);

/** Finds a seed that suspends a node with this role, and lets clients reach it before the other nodes do. */
async function seedSuspending(role: string): Promise<number> {
  const isWanted = ({ faults }: Plan) => faults.some(({ fault, on }) => fault.kind === "partition" && on.role === role);
  return (await findSeed((seed) => stopped("raft:lease", seed), isWanted)).seed;
}

const [OF_PRIMARY, OF_REPLICA] = [await seedSuspending("primary"), await seedSuspending("replica")];

test("exactly the modes that rely on a lease do not tolerate a stopped clock", () => {
  const assuming = [...topologies.values()].filter(({ faultModel }) => !faultModel.within.has("suspend"));
  expect(assuming.map(({ id }) => id).sort()).toEqual([
    "object-store:writer",
    "raft:lease",
    "sharded:lease",
    "sharded:wal-stream",
    "shared-disk:careful",
    "wal-stream:async:supervised",
    "wal-stream:semi:supervised",
  ]);
});

describe("a machine whose clock has stopped", { tags: ["slow"] }, () => {
  test.each([
    ["raft:lease", OF_PRIMARY],
    ["sharded:lease", OF_PRIMARY],
    ["sharded:wal-stream", OF_PRIMARY],
    ["wal-stream:semi:supervised", OF_PRIMARY],
    ["shared-disk:careful", OF_REPLICA],
    ["wal-stream:semi", OF_REPLICA],
  ])("returns old data in %s, and the story says why", async (topology, seed) => {
    const { report, story } = await told(withOwnTimeout(stopped(topology, seed)), "stale-reads");
    const suspended = report.faults.find(({ planned }) => planned.fault.kind === "suspend")?.injection?.hosts[0];
    expect(report.data.harms).toMatchObject([{ harm: "stale-reads", allowed: true }]);
    expect(story.why).toMatchObject({ kind: "why-clock-stopped", host: suspended, lasted: 9 * SECOND });
    expect(story.remedy).toMatchObject({ cures: true });
  });

  test.each([
    ["raft:lease", OF_PRIMARY, "nonlinearizable"],
    ["shared-disk:careful", OF_REPLICA, "stale-read"],
  ])("would break the promises of %s, which a pause of the same length does not", async (id, seed, broken) => {
    const mode = topologies.get(id);
    const daring = { ...mode, faultModel: withLeases(mode.faultModel, false) };
    const plan = stopped(id, seed);
    const foundWith = async (kind: "pause" | "suspend"): Promise<string[]> => {
      const faults = plan.faults.map((each) => (each.fault.kind === "suspend" ? { ...each, fault: { kind } } : each));
      const { findings } = await runPlanOn(daring, { ...plan, faults }, { drain: new NodeDrain(), unmeasured: true });
      return findings.map((finding) => finding.kind);
    };
    expect(await foundWith("suspend")).toContain(broken);
    expect(await foundWith("pause")).toEqual([]);
  });

  test.each([
    ["raft:read-index", OF_PRIMARY],
    ["raft:read-index", OF_REPLICA],
    ["sharded:read-index", OF_PRIMARY],
  ])("does no harm in %s, which is held to all its promises (seed %i)", async (topology, seed) => {
    const { data, faults } = await run(stopped(topology, seed));
    expect(faults.at(-1)).toMatchObject({ fate: "fired", beyond: false });
    expect(data.state).toBe("safe");
  });

  test("frees WAL streaming from its promise about staleness, and from no other", async () => {
    const { tested } = await run(stopped("wal-stream:semi", OF_REPLICA));
    expect(tested.promises.filter(({ status }) => status === "beyond-model")).toMatchObject([
      { property: "fresh-as-asked" },
    ]);
  });
});
