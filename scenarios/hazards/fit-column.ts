/** Adapts the columns of the table to a design: to its number of nodes, to its longest timer, and to a real program. */
import { sparingOwnSettings } from "../../runs/fit-to-design.ts";
import { MINUTE } from "../../host/time.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { expandSetting } from "../../topologies/definition/settings.ts";
import type { Duration, Scenario } from "../kit.ts";
import { HAZARDS } from "./all.ts";
import { TIMERS } from "./column.ts";
import { fitToProgram } from "./real-program.ts";

/** Simulating the heartbeats of a longer fault would take many minutes. */
const MAX_TIMER: Duration = 60 * MINUTE;

/** Returns the same scenario unless it is a column of the table. */
export function fitColumn(scenario: Scenario, design: Topology): Scenario {
  const hazard = HAZARDS.find(({ column }) => column === scenario);
  if (hazard === undefined) return scenario;
  const longestTimer = findLongestTimer(design);
  const fitted: Scenario = {
    ...scenario,
    plan(random, seed) {
      const { nodes } = design.place(sparingOwnSettings(scenario.plan(random, seed).cluster, design));
      return hazard.column.fitTo({ longestTimer, replicas: nodes.length - 1 }).plan(random, seed);
    },
  };
  return realProgramOf(design) === undefined ? fitted : fitToProgram(fitted, hazard, design);
}

/**
 * A promised time hints at a timer that the settings do not show, unless it only gives one of those a margin of up to its
 * own length. The time for cleaning up does not count, because no column waits for that.
 */
function findLongestTimer(design: Topology): Duration {
  const isCovered = (timer: Duration): boolean => timer <= MAX_TIMER;
  // A number without a unit may be a timer.
  const settings = Object.values(design.settings ?? {})
    .map(expandSetting)
    .flatMap(({ usual, unit = "duration" }) => (typeof usual === "number" && unit === "duration" ? usual : []));
  const longestSetting = Math.max(0, ...settings.filter(isCovered));
  const promised = design.promises.flatMap((promise) => {
    if ("bound" in promise) return promise.bound;
    const counts = "within" in promise && promise.property !== "cleans-up" && promise.within > 2 * longestSetting;
    return counts ? promise.within : [];
  });
  return Math.max(TIMERS.longest, longestSetting, ...promised.filter(isCovered));
}
