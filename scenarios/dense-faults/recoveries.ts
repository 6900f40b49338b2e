/**
 * Draws the runs of scenario `dense-faults` in which a fault hits the recovery from another. What a node has half done
 * when it catches up or starts is otherwise completed, or replaced by later work, before any fault can expose it.
 */

import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { ALL_NODES } from "../kit.ts";
import type { Duration, Fault, FaultSubject, PlannedFault, RandomStream } from "../kit.ts";
import type { PlanBuilder } from "../definition/plan-builder.ts";
import { anyOf, CRASHES, FROM_NODES, PRIMARY, inject } from "../schedules/schedule.ts";
import type { DenseSchedule } from "./schedule.ts";

/** After these faults, a node goes on with the memory that it had before. */
const ABSENCES: readonly Fault[] = [
  { kind: "disk-stall" },
  { kind: "pause" },
  { kind: "partition", shape: "isolate" },
  FROM_NODES,
];
const WIPE: Fault = { kind: "wipe" };
/** About how many messages and syncs follow each other while a node catches up. */
const HOPS_OF_RECOVERY = 8;

/** The faults of one recovery, and the time at which the last of them ends. */
interface Episode {
  readonly faults: readonly PlannedFault[];
  readonly end: Duration;
}

export class InterruptedRecoveries {
  private readonly random: RandomStream;
  private readonly profile: DesignProfile;
  private readonly plan: PlanBuilder;
  private readonly schedule: DenseSchedule;

  constructor(plan: PlanBuilder, random: RandomStream, profile: DesignProfile, schedule: DenseSchedule) {
    this.random = random;
    this.profile = profile;
    this.plan = plan;
    this.schedule = schedule;
  }

  /** A run repeats one or two kinds of episodes, because a crash of all nodes ends the states that the others build up. */
  draw(): PlannedFault[] {
    const { random, schedule } = this;
    const kinds = random
      .shuffle([this.drawCrashAfterOutage, this.drawInterruptedStart, this.drawBriefOutages])
      .slice(0, random.between(1, 2));
    const faults: PlannedFault[] = [];
    for (let at = this.percent(50, 150); at < schedule.end - schedule.pace;) {
      const episode = random.pick(kinds)(at);
      faults.push(...episode.faults);
      at = episode.end + this.percent(80, 200);
    }
    return faults.map((fault) => ({ ...fault, until: schedule.end }));
  }

  /** A node returns, and all nodes crash while it catches up. */
  private readonly drawCrashAfterOutage = (at: Duration): Episode => {
    const outage = inject(
      at,
      this.percent(120, 350),
      this.drawNode(),
      this.plan.pickFault(this.random, [...ABSENCES, { kind: "kill" }]),
    );
    const crash = this.drawRestart(at + outage.lasts + this.drawMoment(), ALL_NODES);
    return { faults: [outage, crash], end: crash.at + crash.lasts };
  };

  /** A node starts again, and stops at some step of its start. The others go on, and overtake what it has read so far. */
  private readonly drawInterruptedStart = (at: Duration): Episode => {
    const { random, profile } = this;
    const on = anyOf(random, "node");
    const restart = this.drawRestart(at, on);
    // After a longer outage, the node has more to fetch.
    const down = { ...restart, lasts: restart.lasts + random.pick([0, this.percent(100, 200)]) };
    const started = at + down.lasts;
    const stop = random.chance(2, 3)
      ? inject(started, this.percent(120, 350), on, this.plan.pickFault(this.random, ABSENCES))
      : this.drawRestart(started, on);
    const aimed =
      profile.rare.length > 0 && random.chance(1, 2)
        ? { ...stop, trigger: { step: random.pick(profile.rare), nth: random.between(1, 2) } }
        : { ...stop, at: started + this.drawMoment() };
    return { faults: [down, aimed], end: aimed.at + aimed.lasts };
  };

  /** Each outage lasts about as long as a failover, so that a former primary can lead again with its old memory. */
  private readonly drawBriefOutages = (from: Duration): Episode => {
    const on = this.drawNode();
    const fault = this.plan.pickFault(this.random, ABSENCES);
    const faults: PlannedFault[] = [];
    let at = from;
    for (let left = this.random.between(3, 4); left > 0; left--) {
      const outage = inject(at, this.percent(70, 150), on, fault);
      faults.push(outage);
      at += outage.lasts + this.percent(5, 50);
    }
    return { faults, end: at };
  };

  private drawNode(): FaultSubject {
    return this.profile.movesPrimary && this.random.chance(2, 3) ? PRIMARY : anyOf(this.random, "node");
  }

  private drawRestart(at: Duration, on: FaultSubject): PlannedFault {
    // Only a lost disk makes a design recover from its service.
    const crashes = survivesLossOfAllDisks(this.plan.design) ? [...CRASHES, WIPE, WIPE] : CRASHES;
    return inject(at, this.profile.storage.downtime, on, this.plan.pickFault(this.random, crashes));
  }

  /** Returns how long after the beginning of a recovery a fault hits. */
  private drawMoment(): Duration {
    const { pace, latency, sync } = this.schedule;
    const hop = Math.max(latency + sync, this.profile.storage.writeTime);
    // Some recoveries begin at once, and others only with the next heartbeat or poll.
    const longest = this.random.pick([HOPS_OF_RECOVERY * hop, Math.floor(pace / 2)]);
    return this.random.below(Math.min(pace, longest));
  }

  private percent(least: number, most: number): Duration {
    return this.plan.drawPercent(this.random, least, most);
  }
}

/** A model that tolerates lost disks without a limit often means a few. Without a service, no copy of the data could remain. */
function survivesLossOfAllDisks({ faultModel, services = [] }: ProfiledDesign): boolean {
  return faultModel.within.get("wipe") === "any" && services.length > 0;
}

/**
 * Destroys one disk at the end of the faults, or all disks. The last reads then get the data from the other copies, before
 * the keys are written again.
 */
export function drawLostDisks(
  random: RandomStream,
  { storage }: DesignProfile,
  design: ProfiledDesign,
  { end }: DenseSchedule,
): PlannedFault[] {
  if (!toleratesKind(design.faultModel, "wipe") || !random.chance(1, 3)) return [];
  const on = survivesLossOfAllDisks(design) ? ALL_NODES : anyOf(random, random.pick(["primary", "node"]));
  return [inject(end - storage.downtime, storage.downtime, on, WIPE)];
}
