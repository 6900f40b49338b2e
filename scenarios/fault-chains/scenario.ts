import { msg } from "../../host/text/translatable.ts";
import { PlanError } from "../../runs/plans/plan-error.ts";
import { restartsCheaply } from "../../topologies/definition/real-program.ts";
import { ItemPlan } from "../checklist/item-plan.ts";
import { ClusterPlan, SHORT_OUTAGE } from "../checklist/replication/cluster-plan.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { defineScenario, type Scenario } from "../kit.ts";
import { isReplicated } from "../profile/node-roles.ts";
import { PROFILED } from "../profile/profile-plan.ts";
import { ChainClients } from "./clients.ts";
import { ChainFaults } from "./faults.ts";

/** One start of a cluster serves this many rounds. A short hunt of a slow server must have time for more than one run. */
const ROUNDS = { cheap: 20, costly: 8 };

/**
 * A whole cluster repairs the mistake of one node before any client can see it. So some node is nearly always away, and
 * returns just when another one leaves. Most mistakes also need a second fault within a short window, so further faults
 * count the steps of a takeover or a recovery.
 */
export function faultChainsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  return defineScenario({
    name: "fault-chains",
    summary:
      "a cluster goes from one bare quorum to the next, while faults interrupt its takeovers, recoveries and actions",
    expectations: [],
    createsSteps: true,
    tunesBuiltInDesigns: false,

    plan(streams) {
      if (!isReplicated(profile))
        throw new PlanError(msg`fault-chains needs a cluster; 'faultline hunt' chooses the scenarios that fit`);
      const random = streams("course");
      const builder = new ItemPlan(design, profile, random);
      const cluster = new ClusterPlan(builder, { ...profile, design });
      cluster.useWatchers();
      if (random.chance(1, 3)) cluster.useSmallestSettings();
      const faults = new ChainFaults(cluster);
      const clients = new ChainClients(cluster);
      cluster.beginRound();
      const start = builder.now - cluster.approach;
      for (let left = ROUNDS[restartsCheaply(design) ? "cheap" : "costly"]; left > 0; left--) {
        const length = faults.addRound();
        clients.watchRound(length);
        builder.now += length;
      }
      faults.delayMessagesSince(start);
      builder.now += cluster.failovers(SHORT_OUTAGE);
      clients.compareReplicas();
      return { ...builder.finish(), onCall: PROFILED.onCall };
    },
  });
}
