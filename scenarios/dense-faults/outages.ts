/** Draws the crashes, pauses and partitions of scenario `dense-faults`. */

import { keepDiskFull } from "../../runs/faults/draw-faults.ts";
import type { Step } from "../../runs/faults/trigger.ts";
import { listDrawnKinds, type FaultModel } from "../../topologies/definition/fault-model.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { promotionOf } from "../profile/failover-profile.ts";
import { ALL_NODES, drawFaultOf, MILLISECOND } from "../kit.ts";
import type { Duration, Fault, FaultSubject, PlannedFault, RandomStream } from "../kit.ts";
import { drawPercent, type PlanBuilder } from "../definition/plan-builder.ts";
import { ALL, anyOf, BETWEEN, CRASHES, FROM_NODES, KILL, PRIMARY, inject, SYNCS } from "../schedules/schedule.ts";
import type { DenseSchedule } from "./schedule.ts";
import { isUsualMessage } from "./messages.ts";

/** Each repetition of a recurring fault is a fault of its own, so that shrinking can remove it. */
const MAX_REPETITIONS = 12;
/** About how many messages and syncs follow each other between a takeover and the first commit after it. */
const HOPS_AFTER_TAKEOVER = 7;
const HALVES: Fault = { kind: "partition", shape: "halves" };
const BRIDGE: Fault = { kind: "partition", shape: "bridge" };
const REPLICAS: FaultSubject = { role: "replica", choice: 0, count: ALL };

/** A fault without the time at which it hits. */
type Outage = Pick<PlannedFault, "on" | "fault" | "lasts">;

/**
 * Draws one fault of any kind that the design tolerates. This scenario has most of a hunt's runs, so a short hunt would
 * otherwise never try some of those kinds.
 */
export function drawAnyFault(random: RandomStream, model: FaultModel, { pace, end }: DenseSchedule): PlannedFault[] {
  const kinds = listDrawnKinds(model);
  if (kinds.length === 0) return [];
  const one = anyOf(random, random.pick(["primary", "node"]));
  const fault = drawFaultOf(random, random.pick(kinds));
  // One node of a quiet design sends so few packets that it would seldom lose any.
  const on = fault.kind === "packet-loss" ? ALL_NODES : one;
  return [keepDiskFull({ ...inject(random.below(end), drawPercent(random, pace, 20, 200), on, fault), until: end })];
}

export class DenseOutages {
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

  /** Faults can undo each other's work, so each run has only some sorts of them. */
  draw(): PlannedFault[] {
    const { random } = this;
    const promotion = random.chance(4, 5) ? promotionOf(this.profile) : undefined;
    const faults = [
      ...this.drawTimed(random.pick(promotion === undefined ? [150, 300, 600] : [200, 400, 1_200])),
      ...(promotion === undefined ? [] : this.drawShortEpochs(promotion)),
      ...(random.chance(promotion === undefined ? 2 : 1, 3) ? this.drawInterruptions() : []),
    ];
    return faults.map((fault) => ({ ...fault, until: this.schedule.end }));
  }

  /** @param longestPause the most time between two faults, in percent of the pace */
  private drawTimed(longestPause: number): PlannedFault[] {
    const { random } = this;
    const faults: PlannedFault[] = [];
    for (let at = this.percent(0, 100); at < this.schedule.end; at += this.percent(0, longestPause)) {
      const role = this.profile.movesPrimary && random.chance(3, 5) ? "primary" : "node";
      const { lasts, on, fault } = this.drawOutage(anyOf(random, role));
      faults.push({ ...inject(at, lasts, on, fault), duringWrite: random.chance(1, 3) });
    }
    return faults;
  }

  /**
   * Each new primary fails soon, and returns in time for the election after the next. Mostly it is cut off, at once or
   * after its first few messages. It still takes writes, so the logs diverge. In most runs, some nodes also restart at
   * each takeover, and so lose what they have not stored about it.
   */
  private drawShortEpochs(promotion: Step): PlannedFault[] {
    const { random, schedule } = this;
    const restarted = random.pick([undefined, PRIMARY, PRIMARY, REPLICAS, ALL_NODES, ALL_NODES]);
    const atOnceInTen = random.pick([4, 7]);
    const briefInTen = random.pick([0, 0, 5]);
    // Only a slow disk leaves time for a power loss between the sending of a write and its sync.
    const crashesInTen = schedule.sync > MILLISECOND ? random.pick([0, 4, 4]) : 0;
    // The first primary took over before the time for faults, so it fails when clients begin to write.
    const first = random.chance(crashesInTen, 5) ? this.drawRestart(PRIMARY) : this.drawCut(PRIMARY, false);
    const faults = [{ ...inject(random.below(schedule.sync), first.lasts, first.on, first.fault), duringWrite: true }];
    for (let nth = 1; nth <= MAX_REPETITIONS; nth++) {
      const add = ({ lasts, on, fault }: Outage, delay: Duration): void => {
        const trigger = { step: promotion, nth, ...(delay > 0 && { delay }), by: ALL_NODES, there: on === PRIMARY };
        faults.push({ ...inject(0, lasts, on, fault), trigger });
      };
      if (random.chance(crashesInTen, 10)) {
        // Its first writes have left, but it has not synced them itself.
        add(this.drawRestart(PRIMARY), drawPercent(random, schedule.sync, 25, 100));
        continue;
      }
      const hop = schedule.latency + schedule.sync;
      const delay = random.chance(atOnceInTen, 10) ? 0 : random.between(0, HOPS_AFTER_TAKEOVER * hop);
      add(this.drawCut(PRIMARY, random.chance(briefInTen, 10)), delay);
      if (restarted !== undefined) add(this.drawRestart(restarted), delay + random.between(2, 8) * schedule.sync);
    }
    return faults;
  }

  private drawCut(on: FaultSubject, isBrief: boolean): Outage {
    const cuts = this.schedule.replicas > 2 ? [FROM_NODES, HALVES] : [FROM_NODES];
    // The run would withhold a partition that the design does not tolerate.
    const fault = this.plan.tolerates(FROM_NODES) ? this.random.pick(cuts) : KILL;
    return { on, fault, lasts: isBrief ? this.percent(20, 60) : this.percent(110, 190) };
  }

  /** Whenever a node takes a certain step, it fails. If it restarts at once, it must have stored what it has said. */
  private drawInterruptions(): PlannedFault[] {
    const { random, profile } = this;
    const isRare = (kind: string): boolean => !isUsualMessage(profile, kind);
    const rare = profile.messages.filter(isRare);
    const sent = [...profile.messages, ...rare, ...rare].map((message): Step => ({ message, edge: "sent" }));
    const step = random.pick([...sent, ...SYNCS]);
    const { lasts, fault } = random.chance(2, 3) ? this.drawRestart(ALL_NODES) : this.drawOutage(ALL_NODES);
    // A step of normal operation recurs at once, so the cluster needs a pause to get anything done.
    const longestPause = "message" in step && isRare(step.message) ? 50 : random.pick([100, 300]);
    const faults: PlannedFault[] = [];
    for (let at = 0; at < this.schedule.end && faults.length < MAX_REPETITIONS; at += this.percent(0, longestPause)) {
      const trigger = { step, nth: 1, there: true };
      faults.push({
        ...inject(at, lasts, ALL_NODES, fault),
        trigger,
        ...(faults.length > 0 && { afterPrevious: true }),
      });
    }
    return faults;
  }

  private drawOutage(on: FaultSubject): Outage {
    const { random } = this;
    const other = anyOf(random, "node");
    const outages: Outage[] = [
      this.drawRestart(on),
      this.drawRestart(ALL_NODES),
      { on, fault: this.plan.pickFault(this.random, CRASHES), lasts: this.percent(50, 250) },
      { on, fault: { kind: "pause" }, lasts: this.percent(50, 250) },
      { on, fault: FROM_NODES, lasts: this.percent(80, 250) },
      { on, fault: HALVES, lasts: this.percent(150, 400) },
      { on: other, fault: BRIDGE, lasts: this.percent(100, 300) },
      { on: { ...on, and: other }, fault: BETWEEN, lasts: this.percent(50, 300) },
    ];
    return this.plan.pickFault(random, outages);
  }

  private drawRestart(on: FaultSubject): Outage {
    return {
      on,
      fault: this.plan.pickFault(this.random, CRASHES),
      lasts: this.profile.storage.downtime + this.percent(0, 2),
    };
  }

  private percent(least: number, most: number): Duration {
    return this.plan.drawPercent(this.random, least, most);
  }
}
