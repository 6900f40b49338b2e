/** Draws what operators do in scenario `operator-actions`, and the faults that hit meanwhile. */

import type { FaultModel } from "../../topologies/definition/fault-model.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { ALL_NODES } from "../kit.ts";
import type { Duration, Fault, FaultSubject, PlannedFault, RandomStream } from "../kit.ts";
import { drawPercent } from "../definition/plan-builder.ts";
import { anyOf, FROM_NODES, pickTolerated, inject } from "../schedules/schedule.ts";

/** About how many messages and syncs follow each other in an action of several steps. */
const HOPS_OF_ACTION = 24;
const CRASHES: readonly Fault[] = [{ kind: "power-loss" }, { kind: "kill" }];
const OUTAGES: readonly Fault[] = [
  ...CRASHES,
  { kind: "pause" },
  { kind: "disk-stall" },
  FROM_NODES,
  { kind: "partition", shape: "halves" },
];

/** One or more actions that begin at about the same time. */
export interface ActionRound {
  readonly at: Duration;
  /** About how long its actions take while nothing fails. */
  readonly lasts: Duration;
  readonly faults: readonly PlannedFault[];
}

interface RoundOptions {
  readonly actions: readonly string[];
  readonly profile: DesignProfile;
  readonly model: FaultModel;
  /** The mean time of a message and a sync. */
  readonly hop: Duration;
}

export function drawRounds(random: RandomStream, options: RoundOptions): ActionRound[] {
  const pace = paceOfFailover(options.profile);
  const lasts = HOPS_OF_ACTION * options.hop;
  // Some flaws need the same action twice, or one that undoes another, so most runs have only a few kinds.
  const actions = random.shuffle(options.actions).slice(0, random.pick([1, 2, 3, options.actions.length]));
  const faultsInFour = random.pick([1, 2, 3]);
  const rounds: ActionRound[] = [];
  let at = lasts;
  for (let left = random.between(6, 12); left > 0; left--) {
    const steps = drawActions(random, actions, at, lasts);
    const failure = random.chance(faultsInFour, 4) ? drawFailure(random, options, steps[0]?.on, at) : undefined;
    rounds.push({ at, lasts, faults: failure === undefined ? steps : [...steps, failure] });
    // The next round begins during the outage, during the failover after it, or in a fault-free cluster.
    at += drawPercent(random, lasts, 50, 150) + (failure === undefined ? 0 : drawPercent(random, pace, 30, 200));
  }
  return rounds;
}

function drawActions(random: RandomStream, actions: readonly string[], at: Duration, lasts: Duration): PlannedFault[] {
  if (actions.length === 0) return [];
  return Array.from({ length: random.pick([1, 1, 2, 3]) }, (_, place) => {
    const on = anyOf(random, random.pick(["primary", "node"]));
    return inject(at + (place === 0 ? 0 : random.below(lasts)), 0, on, {
      kind: "operator",
      action: random.pick(actions),
    });
  });
}

/** Draws a fault that hits shortly before an action, or at one of its steps. */
function drawFailure(
  random: RandomStream,
  { profile, model, hop }: RoundOptions,
  subject: FaultSubject | undefined,
  at: Duration,
): PlannedFault | undefined {
  const pace = paceOfFailover(profile);
  const from = at + random.between(-HOPS_OF_ACTION / 4, HOPS_OF_ACTION) * hop + random.below(hop);
  const on = random.pick([subject ?? ALL_NODES, anyOf(random, "primary"), anyOf(random, "node")]);
  return pickTolerated(random, model, [
    // After a restart of all nodes, only what was stored remains of the action.
    ...CRASHES.map((crash) => inject(from, profile.storage.downtime, ALL_NODES, crash)),
    ...CRASHES.map((crash) => inject(from, profile.storage.downtime, on, crash)),
    ...OUTAGES.map((outage) => inject(from, drawPercent(random, pace, 50, 250), on, outage)),
  ]);
}
