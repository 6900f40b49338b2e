import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { PlanBuilder, profiledCluster } from "../definition/plan-builder.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { defineScenario, drawCluster, hold, MILLISECOND, SECOND, type Scenario, holdEverywhere } from "../kit.ts";
import { addFailoverClients } from "./clients.ts";
import { FailoverFaults } from "./faults.ts";
import { drawSchedule } from "./schedule.ts";

const SHORT_LOGS = { keptBytes: 512, mostKeptBytes: 2048, segmentBytes: 256 };

/**
 * Most flaws of replication need two or three failovers in a row, each before the cluster has recovered from the last.
 * Faults at fixed times do that only for designs with certain timeouts, so this scenario takes its pace from a profile
 * of the design.
 */
export function repeatedFailoversOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const takeover = paceOfFailover(profile);
  const [mainWorkload = "register", ...others] = supportedWorkloads(design);
  return defineScenario({
    name: "repeated-failovers",
    summary: "one primary after another fails, at the pace of the design's own failover",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,

    plan(random) {
      const limits = random("limits");
      // Without a failover to wait for, outages should be both shorter and longer than common timeouts.
      const pace = profile.movesPrimary ? takeover : limits.pick([takeover, takeover, 50 * MILLISECOND, SECOND]);
      const schedule = drawSchedule(random("course"), pace);
      const workload = others.length > 0 && limits.chance(1, 3) ? limits.pick(others) : mainWorkload;
      const plan = new PlanBuilder(design, pace);
      addFailoverClients(plan, random("clients"), workload, schedule);
      new FailoverFaults(plan, random("faults"), profile, schedule).draw();
      const drawn = drawCluster(limits);
      const engine = limits.chance(1, 4) ? drawn.cluster.engine : {};
      return plan.build({
        ...drawn,
        ...profiledCluster(schedule.replicas, { engine, settings: limits.chance(1, 3) ? SHORT_LOGS : {} }),
        priorities: limits.chance(1, 5),
        healing: { after: schedule.end + pace, core: limits.choice() },
      });
    },
  });
}
