import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { PlanBuilder, profiledCluster } from "../definition/plan-builder.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { promotionOf } from "../profile/failover-profile.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { defineScenario, hold, machines, type Scenario, holdEverywhere } from "../kit.ts";
import { isReplicated } from "../profile/node-roles.ts";
import { addCompetingClients, CLIENT_TIMEOUT } from "./clients.ts";
import { drawCompetingSchedule } from "./schedule.ts";
import { ContestMachineFaults } from "./machine-faults.ts";
import { ContestNetwork } from "./network.ts";
import { createOperationSource } from "./operations.ts";

/**
 * Whether the scenario is meant for a design. A real server counts as `leaderless` if clients may ask any of its nodes,
 * so only the profile can tell whether it elects a leader after all. Unless a node has reported that, it is only a guess.
 */
export function hasNoLeader({ leaderless }: Pick<Topology, "leaderless">, profile: DesignProfile): boolean {
  return leaderless === true && isReplicated(profile) && promotionOf(profile) === undefined;
}

/**
 * Without a leader, nothing but the protocol orders two operations on a key. Most of its flaws need such operations to
 * overlap at different nodes, and a fault between their phases.
 */
export function competingOperationsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const [usual = "register", ...others] = supportedWorkloads(design);
  return defineScenario({
    name: "competing-operations",
    summary: "operations on one key begin together at different nodes, with faults between their phases",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,

    plan(random) {
      const schedule = drawCompetingSchedule(random("course"), design, profile);
      const operations = random("operations");
      const workload = others.length > 0 && operations.chance(1, 3) ? operations.pick(others) : usual;
      const source = createOperationSource(operations, design, workload);
      const plan = new PlanBuilder(design, paceOfFailover(profile));
      plan.faults.push(...new ContestNetwork(random("network"), profile, schedule).draw());
      new ContestMachineFaults(plan, random("machines"), profile, schedule).draw();
      plan.dropUntolerated();
      addCompetingClients(plan, random("clients"), workload, source, schedule);
      // A slow sync lets a second request reach a node while it still stores the first.
      const sync = Math.floor(schedule.hop / 8);
      return plan.build({
        ...machines(schedule.hasSlowDisks ? { syncTimes: [Math.floor(sync / 2), sync, 2 * sync] } : "nvme"),
        ...profiledCluster(schedule.replicas),
        healing: { notBefore: schedule.end, after: schedule.end + 2 * CLIENT_TIMEOUT, core: random("core").choice() },
      });
    },
  });
}
