import { expect, test } from "vitest";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { activationsOf } from "../../../runs/faults/fault-report.ts";
import { gapsOf } from "../../../runs/results/gaps.ts";
import { addTested } from "../../../runs/results/tested.ts";
import type { RunReport } from "../../../runs/run.ts";
import { completeTopology, SECOND, tolerates, type FaultModel } from "../../../topologies/index.ts";
import { answered, clientDoing, planOf, read, runOn } from "../support/scripted.ts";

const allAreInSync: FaultModel["allows"] = (_, nodes) =>
  nodes.size === 2 && [...nodes.values()].every(({ fields }) => fields["inSync"] === true);

/** Kills the second node for a second at each of the times. A node is in sync 2 s after its start. */
function runKills(allows: FaultModel["allows"], seconds: readonly number[], unbounded = false): Promise<RunReport> {
  const topology = completeTopology({
    faultModel: { ...tolerates("kill"), ...(allows && { allows }) },
    async serve(host, _, report) {
      host.clock.timer(2 * SECOND, () => report({ inSync: true }));
      return async () => answered();
    },
  });
  const faults = seconds.map((at): PlannedFault => {
    const on = { role: "node", choice: 1 } as const;
    return { at: at * SECOND, lasts: SECOND, duringWrite: false, on, fault: { kind: "kill" } };
  });
  const client = clientDoing("client", [read("a")], { wait: 9 * SECOND });
  return runOn(topology, planOf([client], { cluster: { replicas: 1, engine: {} }, faults, unbounded }));
}

test("a design tolerates no second failure until its nodes are in sync again", async () => {
  const { faults, tested } = await runKills(allAreInSync, [3, 5, 7]);
  expect(faults.map(({ fate }) => fate)).toEqual(["fired", "withheld", "fired"]);
  expect(tested.allowedFaults).toBe(2);
});

test("in an unbounded plan, a refused fault hits beyond the model", async () => {
  const { faults, tested } = await runKills(allAreInSync, [3, 5], true);
  expect(faults).toMatchObject([
    { fate: "fired", beyond: false },
    { fate: "fired", beyond: true },
  ]);
  expect(tested.allowedFaults).toBe(1);
});

test("faults beyond the model do not make up for a design that refuses every fault", async () => {
  const [bounded, unbounded] = [await runKills(() => false, [3]), await runKills(() => false, [3], true)];
  const both = { faults: activationsOf(unbounded.faults), tested: addTested(bounded.tested, unbounded.tested) };
  expect(gapsOf(both)).toContainEqual(expect.objectContaining({ kind: "fault-never-fired", reason: "withheld" }));
});

test.each([undefined, Promise.resolve(false)])("an answer of %s fails the run", async (answer) => {
  const { verdict } = await runKills(() => answer as never, [3]);
  expect(verdict).toBe("failed");
});
