/**
 * Draws the runs of scenario `dense-faults` in which each primary fails only in part. It still answers clients while the
 * other nodes replace it, so it must stop serving before its successor begins.
 */

import type { DesignProfile } from "../profile/design-profile.ts";
import type { Duration, FaultSubject, PlannedFault, RandomStream } from "../kit.ts";
import type { PlanBuilder } from "../definition/plan-builder.ts";
import { anyOf, BETWEEN, FROM_NODES, PRIMARY, inject } from "../schedules/schedule.ts";
import type { DenseSchedule } from "./schedule.ts";

/** Returns the faults of one primary after another. Those that the design does not tolerate are left out. */
export function drawPartialFailures(
  plan: PlanBuilder,
  random: RandomStream,
  profile: DesignProfile,
  { pace, end, replicas }: DenseSchedule,
): PlannedFault[] {
  const percent = (least: number, most: number): Duration => plan.drawPercent(random, least, most);

  /** The primary loses its links to half of the replicas, and later to the others, which may restart at that time. */
  const cutInStages = (at: Duration, lasts: Duration): PlannedFault[] => {
    const first: FaultSubject = { ...anyOf(random, "replica"), count: replicas / 2 };
    const second: FaultSubject = { ...first, choice: first.choice + replicas / 2 };
    const delay = percent(50, 150);
    return [
      inject(at, lasts, { ...first, and: PRIMARY }, BETWEEN),
      inject(at + delay, lasts - delay, PRIMARY, FROM_NODES),
      ...(random.chance(1, 2) ? [inject(at + delay, profile.storage.downtime, second, { kind: "kill" })] : []),
    ];
  };

  const failures: ((at: Duration, lasts: Duration) => PlannedFault[])[] = [
    cutInStages,
    cutInStages,
    (at, lasts) => [inject(at, lasts, PRIMARY, { kind: "disk-stall" })],
    (at, lasts) => [inject(at, lasts, PRIMARY, { kind: "slow-link", latency: percent(100, 200), to: "servers" })],
    (at, lasts) => [inject(at, lasts, PRIMARY, random.pick([FROM_NODES, { kind: "pause" }]))],
  ];
  const faults: PlannedFault[] = [];
  for (let at = percent(30, 80); at < end - pace; at += percent(20, 80)) {
    const lasts = percent(200, 280);
    faults.push(...random.pick(failures)(at, lasts));
    at += lasts;
  }
  return faults.filter(({ fault }) => plan.tolerates(fault)).map((fault) => ({ ...fault, until: end }));
}
