import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { PROFILED } from "../profile/profile-plan.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { ALL_NODES, defineScenario, hold, machines, MILLISECOND, type Scenario, holdEverywhere } from "../kit.ts";
import { inject } from "../schedules/schedule.ts";
import { drawActionClients } from "./clients.ts";
import { drawRounds } from "./rounds.ts";

/** The nodes beyond this number wait to be added, in a design whose members can change. */
const FOUNDERS = 3;

/** Lists the actions that a scenario may perform at any time. With one that accepts a loss, no run could blame the design. */
export function listSafeActions({ actions = [] }: ProfiledDesign): string[] {
  return actions.filter(({ losesData }) => losesData !== true).map(({ name }) => name);
}

/** Performs the actions that a design declares, whatever their names are, alone and together, between and during faults. */
export function operatorActionsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const pace = paceOfFailover(profile);
  const actions = listSafeActions(design);
  const changesMembers = design.actions?.some(({ members }) => members !== undefined) === true;
  return defineScenario({
    name: "operator-actions",
    summary: "operators perform the design's own actions, several at once, while nodes restart and fail",
    expectations: [...hold("raft:read-index"), ...holdEverywhere(hasSafeActions)],
    needsActions: true,
    createsSteps: true,

    plan(random) {
      const limits = random("limits");
      // The slower the messages are, the more clients meet an action between two of its steps.
      const latency = limits.pick([1, 2, 4]) * MILLISECOND;
      const hop = latency + MILLISECOND;
      const rounds = drawRounds(random("rounds"), { actions, profile, model: design.faultModel, hop });
      const faults = rounds.flatMap((round) => round.faults).sort((a, b) => a.at - b.at);
      const end = Math.max(...rounds.map(({ at, lasts }) => at + lasts), ...faults.map(({ at, lasts }) => at + lasts));
      const half = Math.floor(latency / 2);
      const after = end + 4 * pace;
      return {
        ...machines("nvme"),
        cluster: {
          replicas: changesMembers ? limits.pick([2, 3, 3, 4]) : 2,
          engine: {},
          settings: { ...PROFILED.settings, ...(changesMembers && { founders: FOUNDERS }) },
        },
        clients: drawActionClients(random("clients"), supportedWorkloads(design), rounds, pace),
        faults: [
          inject(0, end, ALL_NODES, { kind: "slow-link", latency: half, jitter: half, to: "servers" }),
          ...faults,
        ],
        onCall: PROFILED.onCall,
        // Cleaning up after an interrupted action may take longer than the rest of the run.
        healing: { notBefore: end, after, core: limits.choice(), rest: limits.chance(1, 5) },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

export function hasSafeActions(design: ProfiledDesign): boolean {
  return listSafeActions(design).length > 0;
}
