/**
 * Tiny runs in which three to five faults overlap. Each step begins a fault or ends one, and a write follows it. The faults
 * that are still open then end one by one, so that each node returns into another cluster than it has left.
 */

import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";
import { limitedCluster, PlanBuilder } from "../definition/plan-builder.ts";
import { defineScenario, hold, holdEverywhere, machines } from "../kit.ts";
import type { DrawnPlan, Duration, Fault, FaultSubject, RandomStream, Scenario } from "../kit.ts";
import { anyOf, CRASHES, FROM_NODES, PRIMARY } from "../schedules/schedule.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { measureMoment, paceOfFailover } from "../profile/pace.ts";

export const OVERLAPPING_FAULTS = "overlapping-faults";

const HOT_KEY = "k0";

interface OpenFault {
  readonly at: Duration;
  readonly on: FaultSubject;
  readonly faults: readonly Fault[];
}

export function overlappingFaultsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  return defineScenario({
    name: OVERLAPPING_FAULTS,
    summary: "a few crashes, pauses and partitions overlap, and a write follows the beginning and the end of each",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,
    drawsSettings: false,
    plan: (random) => drawOverlaps(new PlanBuilder(design, paceOfFailover(profile)), profile, random("course")),
  });
}

function drawOverlaps(plan: PlanBuilder, profile: DesignProfile, random: RandomStream): DrawnPlan {
  const [workload = "register"] = supportedWorkloads(plan.design);
  const { change, read } = keyedOperations(workload);
  const moment = measureMoment(profile.storage);
  const open: OpenFault[] = [];
  let [now, serial] = [0, 0];

  /** Each write has a client of its own, because an earlier one may still wait for a node that is away. */
  const writeAndWait = (wait: Duration): void => {
    const client = { name: `client-${++serial}`, workload, machine: "clients", patience: plan.pace };
    const key = random.chance(1, 2) ? HOT_KEY : `f${serial}`;
    const readAtPrimary = { aim: { node: "primary", choice: random.choice(), until: now + wait } } as const;
    plan.addSteps(
      { ...client, keepAlive: true, healthChecks: true },
      { wait: 0, at: now + random.pick([1, wait - moment + 1]), operation: change(key) },
      { wait: 0, operation: read(HOT_KEY), ...(profile.movesPrimary && readAtPrimary) },
    );
    now += wait;
  };
  const step = (): void => writeAndWait(random.chance(1, 2) ? moment : plan.failovers(1.5));
  const endOne = (): void => {
    const [{ at, on, faults }] = open.splice(random.below(open.length), 1) as [OpenFault];
    for (const fault of faults) plan.inject(at, now - at, on, fault);
    step();
  };

  writeAndWait(moment);
  for (let left = random.between(3, 5); left > 0; left--) {
    if (open.length > 0 && random.chance(open.length, 3)) endOne();
    const on = profile.movesPrimary && random.chance(1, 2) ? PRIMARY : anyOf(random, "node");
    const crash = plan.pickFault(random, CRASHES);
    const faults = random.pick<Fault[]>([[crash], [FROM_NODES], [FROM_NODES, { kind: "pause" }], []]);
    if (faults.length === 0) plan.inject(now, profile.storage.downtime, on, crash);
    else open.push({ at: now, on, faults });
    step();
  }
  while (open.length > 0) endOne();
  const hasSmallLimits = random.chance(1, 2);
  return plan.build({
    ...machines("nvme"),
    ...limitedCluster(plan.design, { replicas: random.chance(1, 6) ? 4 : 2 }, hasSmallLimits),
    healing: { notBefore: now, after: now + plan.failovers(4), core: random.choice() },
  });
}
