/** Draws what the network does to the messages between nodes in scenario `dense-faults`. */

import { isOfKind } from "../../host/message-name.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import type { Fault, RandomStream } from "../kit.ts";
import { disturbMessages, type MessageRates } from "../schedules/schedule.ts";
import type { DenseSchedule } from "./schedule.ts";

/**
 * In the rates of this file, `maxDelay` is in percent of the pace. A late copy reaches a later round, and unlike a late or
 * lost message, it does not keep its own round from succeeding.
 */
const LATE_COPIES: MessageRates = { repeated: 100, maxDelay: 400 };
const DISTURBANCES: readonly MessageRates[] = [
  LATE_COPIES,
  { late: 60, maxDelay: 30 },
  { late: 40, repeated: 50, maxDelay: 300 },
  { lost: 35 },
];
/** The messages of normal operation are often spared: unless some operations succeed, no harm can show. */
const OF_USUAL_KINDS = [...DISTURBANCES, undefined, undefined, undefined];
const OF_RARE_KINDS = [...DISTURBANCES, LATE_COPIES, { repeated: 100, maxDelay: 100 }, undefined];

/** Whether nodes send a kind of message while nothing fails. */
export function isUsualMessage({ usual }: DesignProfile, kind: string): boolean {
  return usual.some((step) => "message" in step && isOfKind(step.message, kind));
}

export function drawNetworkFaults(random: RandomStream, profile: DesignProfile, schedule: DenseSchedule): Fault[] {
  const half = Math.floor(schedule.latency / 2);
  const faults: Fault[] = half === 0 ? [] : [{ kind: "slow-link", latency: half, jitter: half, to: "servers" }];
  for (const message of profile.messages) {
    const rates = random.pick(isUsualMessage(profile, message) ? OF_USUAL_KINDS : OF_RARE_KINDS);
    if (rates !== undefined) faults.push(toFault(rates, schedule, message));
  }
  // The profile may have missed some kinds, such as those that only a second failure causes.
  if (profile.nodes > 1 && random.chance(1, 8)) faults.push(toFault(random.pick(DISTURBANCES), schedule, undefined));
  return faults;
}

function toFault({ maxDelay, ...rates }: MessageRates, { pace }: DenseSchedule, message?: string): Fault {
  return disturbMessages(
    { ...rates, ...(maxDelay !== undefined && { maxDelay: Math.floor((pace * maxDelay) / 100) }) },
    message,
  );
}
