import { expect, test } from "vitest";
import { clusterOf } from "../../../evaluation/deployment.ts";
import { EXPERIMENTS } from "../../../evaluation/experiments.ts";
import { MAIN_DESIGNS, STANDARD_SYSTEMS } from "../../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM as system } from "../../../evaluation/system.ts";
import { failoverTimeoutOf } from "../../../evaluation/timeouts.ts";
import { listDeployed, nameDeployed } from "../../../evaluation/variants/deployed.ts";
import { SECOND } from "../../../host/time.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { runOn } from "../../runs/support/scripted.ts";
import { runExperiment } from "../support/run-experiment.ts";

test("the timeouts of a variant override those of the system, and are the ones that its figures name", () => {
  const leased = topologyNamed("wal-stream:semi:supervised+leaseTerm=12s");
  expect(clusterOf(leased, system).settings).toMatchObject({ leaseTerm: 12 * SECOND, leaseInterval: 4 * SECOND });
  expect(failoverTimeoutOf(leased, system).value).toBe(12 * SECOND);
  expect(failoverTimeoutOf(topologyNamed("raft+tick=50ms+electionTicks=60"), system).value).toBe(3 * SECOND);
});

test("a failure that misses the only range with keys is no outage of 0 s", { tags: ["slow"] }, async () => {
  const conditions = { system, topology: topologyNamed("sharded+placement=ranges"), size: "quick", seed: 1 } as const;
  const { metrics } = await runOn(conditions.topology, EXPERIMENTS.machine.plan(conditions));
  expect(EXPERIMENTS.machine.values(metrics, conditions).down).not.toBe(0);
});

test.each(MAIN_DESIGNS)("the name of $id on a system gives the same settings on any other system", (design) => {
  const [far, near] = [STANDARD_SYSTEMS["three-regions"], STANDARD_SYSTEMS["one-rack"]];
  const deployed = topologyNamed(nameDeployed(design, far));
  const valuesOf = (topology: typeof design, of: typeof far) =>
    Object.fromEntries(listDeployed(topology, of).map((each) => [each.name, each.value]));
  expect(valuesOf(deployed, far)).toEqual(valuesOf(design, far));
  expect(valuesOf(deployed, near)).toEqual(valuesOf(design, far));
  expect(nameDeployed(deployed, far)).toBe(deployed.id);
});

test("the variant that is tested fails over exactly as the design that is measured", { tags: ["slow"] }, async () => {
  const design = topologyNamed("wal-stream:semi:supervised");
  const [measured, tested] = [design, topologyNamed(nameDeployed(design, system))];
  expect(await runExperiment("machine", tested, system)).toEqual(await runExperiment("machine", measured, system));
});
