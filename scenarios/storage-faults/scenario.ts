import { meetsDroppedPages } from "../../runs/faults/dropped-pages.ts";
import { meetsPosixTransfers } from "../../runs/plans/linux-transfers.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { SMALL_ENGINE, PROFILED } from "../profile/profile-plan.ts";
import { defineScenario, drawCluster, machines, type Plan, type Scenario, holdEverywhere } from "../kit.ts";
import { storageClients } from "./clients.ts";
import { StorageFaults } from "./faults.ts";
import { drawStorageSchedule } from "./rounds.ts";
import { canTearWrites, drawTornWrites, planTornSchedule } from "./torn-writes.ts";

/**
 * Most bugs of storage engines need a crash or an error at one of the few calls of a flush, a compaction or a recovery.
 * Faults at random times hardly ever meet those, so this scenario aims at the calls that a profile has seen.
 */
export function storageFaultsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  return defineScenario({
    name: "storage-faults",
    summary: "crashes and disk errors interrupt the calls of writes, compactions, recoveries and the first start",
    expectations: holdEverywhere(),
    createsSteps: true,

    plan(random) {
      const limits = random("limits");
      const dropsPages = triesDroppedPages(design) && random("dropped-pages").chance(1, 4);
      const tears = !dropsPages && canTearWrites(profile, design.faultModel) && random("torn-writes").chance(1, 3);
      const schedule = tears ? planTornSchedule(profile) : drawStorageSchedule(random("course"), profile);
      const engine = tears || limits.chance(1, 2) ? SMALL_ENGINE : drawCluster(limits).cluster.engine;
      const crossesPages = tears && !meetsPosixTransfers(design);
      // Clients fall behind while nodes are down. The healing begins earlier if they are done.
      const after = 2 * schedule.end;
      const drawFaults = (): Pick<Plan, "faults" | "unbounded"> => {
        if (tears) return { faults: drawTornWrites(random("faults"), profile, schedule) };
        const faults = new StorageFaults(random("faults"), profile, design.faultModel, schedule);
        return dropsPages ? faults.drawDroppedPages() : faults.draw();
      };
      return {
        // The schedule is paced by the profile, so it needs the same machines.
        ...machines("nvme"),
        cluster: { replicas: 2, engine, settings: PROFILED.settings },
        clients: storageClients(random("clients"), design, profile, schedule, crossesPages),
        ...drawFaults(),
        onCall: PROFILED.onCall,
        healing: { after, core: limits.choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

function triesDroppedPages(design: ProfiledDesign): boolean {
  if (realProgramOf(design)?.dropsPages !== true) return false;
  return meetsDroppedPages(design) || design.faultModel.within.get("sync-failure") === "any";
}
