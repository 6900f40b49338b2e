/** Which scenarios draw fresh keys, the design's settings, other workloads or general schedules. */

import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { clocksAtTheirLimit } from "../schedules/clocks-at-their-limit.ts";
import { idleClients } from "../schedules/idle-clients.ts";
import { interruptedProcedure } from "../schedules/interrupted-procedure.ts";
import { outgrownLog } from "../schedules/outgrown-log.ts";
import { partialOutage } from "../schedules/partial-outage.ts";
import type { Schedule, ScheduleContext } from "../schedules/schedule.ts";
import { slowDiskCall } from "../schedules/slow-disk-call.ts";
import { stretchedProcedure } from "../schedules/stretched-procedure.ts";
import { tornWrites } from "../schedules/torn-writes.ts";
import { withSchedule } from "../schedules/with-schedule.ts";
import { crossed } from "../workloads/crossed.ts";
import { withFreshKeys } from "../workloads/fresh-keys.ts";

/** Scenarios with random faults whose clients overwrite registers. They get fresh keys, and draw settings. */
export const GENERAL: ReadonlySet<string> = new Set([
  "register",
  "broken-disk",
  "failover",
  "ranked-failover",
  "long-outages",
  "blackouts",
  "raft-chaos",
  "ranked-raft-chaos",
  "membership",
  "shard-chaos",
  "upgrade-chaos",
]);

/**
 * The scenarios that draw the design's settings, besides those of `fitted.ts`. No further one may back a claim or a
 * figure, or need a value of its own for a setting that has extremes.
 */
const DRAWING_SETTINGS: ReadonlySet<string> = new Set([
  ...GENERAL,
  "hot-key",
  "counter",
  "set",
  "list-append",
  "stopped-clock",
  "absent-writer",
  "restored-backup",
  "lost-answers",
  "moving-accounts",
  "power-losses",
  "left-behind",
  "interrupted-copies",
  "alternating-outages",
]);

/**
 * Scenarios with scripted faults whose clients may get another workload. A scenario must not be listed if it backs a
 * claim or a figure, or if it needs values of a certain size to fill logs or disks.
 */
const CROSSED: ReadonlySet<string> = new Set([
  "blackouts",
  "late-renewals",
  "double-failover",
  "returning-primary",
  "restarted-primary",
  "interrupted-copies",
  "renewed-replicas",
  "rival-promotions",
  "power-losses",
  "returning-leader",
  "removed-leader",
  "bridged-leader",
  "cut-handover",
  "undone-change",
  "slow-replicas",
  "failing-coordinator",
  "divided-members",
  "cut-transfers",
]);
const CROSSED_ONE_IN = 3;

interface Scheduling extends ScheduleContext {
  /** One plan in this many has a schedule. */
  readonly oneIn: number;
  readonly schedules: readonly Schedule[];
}

const BRIEF = [idleClients, stretchedProcedure, interruptedProcedure, clocksAtTheirLimit, slowDiskCall];
/** A long outage costs several times as much as the others, so it is drawn half as often. */
const EVERY = [...BRIEF, ...BRIEF, partialOutage];

const ANY_DESIGN: ScheduleContext = {
  procedures: [
    ["promote", "transfer-leader"],
    ["failover", "replace-node", "move-replica"],
    ["resync", "remove-node", "move-shard"],
  ],
  driver: "operator",
  takeover: 5 * SECOND,
};
const RAFT: Scheduling = {
  procedures: [["transfer-leader"], ["replace-node"], ["remove-node"]],
  driver: "operator",
  takeover: 2 * SECOND,
  lease: 300 * MILLISECOND,
  oneIn: 3,
  schedules: EVERY,
};

function upgradeBy(action: string, oneIn: number): Scheduling {
  const schedules = [interruptedProcedure, interruptedProcedure, stretchedProcedure];
  return { ...ANY_DESIGN, procedures: [[action]], oneIn, schedules };
}

/**
 * The scenarios of which some plans get a fault schedule. `failover` is not listed, because claims take their figures
 * from its plans.
 */
export const SCHEDULED: ReadonlyMap<string, Scheduling> = new Map([
  ["ranked-failover", { ...ANY_DESIGN, oneIn: 3, schedules: BRIEF }],
  ["long-outages", { ...ANY_DESIGN, oneIn: 2, schedules: [...BRIEF, partialOutage, tornWrites, outgrownLog] }],
  ["blackouts", { ...ANY_DESIGN, oneIn: 4, schedules: [tornWrites] }],
  ["left-behind", { ...RAFT, schedules: [outgrownLog] }],
  ["raft-chaos", RAFT],
  ["ranked-raft-chaos", RAFT],
  [
    "shard-chaos",
    {
      ...RAFT,
      procedures: [["move-shard"], ["move-shard"], ["merge-shards"], ["split-shard"], ["move-replica"]],
      driver: "coordinator",
    },
  ],
  ["upgrade-chaos", upgradeBy("upgrade-to-raft", 3)],
  ["upgrade-to-shards-struck", upgradeBy("upgrade-to-shards", 2)],
  ["add-replicas-struck", upgradeBy("start-replication", 2)],
]);

/** Returns a scenario with the variations that are listed for it. */
export function varied(scenario: Scenario): Scenario {
  const scheduling = SCHEDULED.get(scenario.name);
  const isCrossed = CROSSED.has(scenario.name);
  const isGeneral = GENERAL.has(scenario.name);
  const drawsSettings = DRAWING_SETTINGS.has(scenario.name);
  if (scheduling === undefined && !isCrossed && !drawsSettings) return scenario;
  return {
    ...scenario,
    ...(drawsSettings && { drawsSettings }),
    plan(random) {
      const [crossing, draws] = [random("crossing"), random("variation")];
      let plan = scenario.plan(random);
      if (isCrossed && crossing.chance(1, CROSSED_ONE_IN)) plan = { ...plan, clients: crossed(crossing, plan.clients) };
      if (isGeneral) plan = { ...plan, clients: withFreshKeys(random("fresh-keys"), plan.clients) };
      if (scheduling === undefined || !draws.chance(1, scheduling.oneIn)) return plan;
      return withSchedule(plan, draws.pick(scheduling.schedules)(draws, scheduling), draws);
    },
  };
}
