/** Draws the faults of scenario `repeated-failovers`. Outages last for multiples of the design's time to take over. */

import type { Step, Trigger } from "../../runs/faults/trigger.ts";
import type { PlanBuilder, Timing } from "../definition/plan-builder.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { ALL_NODES, COMMON_FAULTS, DISK_FAULTS, drawFaultOf, MILLISECOND } from "../kit.ts";
import type { DrawnKind, Duration, Fault, FaultSubject, RandomStream } from "../kit.ts";
import { anyOf, BETWEEN, CRASHES, FROM_NODES } from "../schedules/schedule.ts";
import type { Schedule, Round } from "./schedule.ts";

const POWER_LOSS: Fault = { kind: "power-loss" };
const OUTAGES: readonly Fault[] = [
  ...CRASHES,
  ...(["pause", "pause", "suspend", "clog"] as const).map((kind) => ({ kind })),
  FROM_NODES,
  FROM_NODES,
  FROM_NODES,
  ...(["isolate", "outgoing"] as const).map((shape) => ({ kind: "partition", shape }) as const),
];
const ANY_KIND: readonly DrawnKind[] = [...COMMON_FAULTS, "late-packets", ...DISK_FAULTS];
/** A cluster goes on working under these, so they can last for a whole run. */
const LASTING: readonly DrawnKind[] = ["clock-skew", "clock-drift", "duplication", "reordering", "short-transfer"];
const CLOCKS: readonly DrawnKind[] = ["clock-skew", "clock-step", "clock-drift"];
const FURTHER = [
  ...(["interrupt", "interrupt", "interrupt", "interrupt", "hold", "hold", "hold"] as const),
  ...(["late", "overtake", "return", "twice", "clock", "any"] as const),
];

export class FailoverFaults {
  private readonly random: RandomStream;
  private readonly profile: DesignProfile;
  private readonly plan: PlanBuilder;
  private readonly schedule: Schedule;
  /**
   * Whether faults wait for a protocol step, as in half of the runs. Such faults hit narrow windows, whereas faults at
   * random times hit states that no step marks.
   */
  private readonly isAimed: boolean;

  constructor(plan: PlanBuilder, random: RandomStream, profile: DesignProfile, schedule: Schedule) {
    this.random = random;
    this.profile = profile;
    this.plan = plan;
    this.schedule = schedule;
    this.isAimed = random.chance(1, 2);
  }

  draw(): void {
    const { random } = this;
    const { rounds, end } = this.schedule;
    // Faults can mask each other, so some runs have only a few.
    const most = random.pick([1, 3, 4]);
    for (const round of rounds) {
      this.failOver(round);
      for (let further = random.between(0, most); further > 0; further--) this.addFurtherFault(round);
    }
    // Slow disks and links widen the windows between the steps of a protocol.
    if (random.chance(1, 4))
      this.plan.inject(0, end, this.someNodes(), { kind: "disk-slow", factor: random.pick([10, 100]) });
    if (random.chance(1, 6))
      this.plan.inject(0, end, this.someNodes(), { kind: "slow-link", latency: this.percent(1, 4) });
    while (random.chance(1, 3))
      this.plan.inject(0, end, anyOf(random, "node"), drawFaultOf(random, random.pick(LASTING)));
    this.plan.faults.sort((a, b) => a.at - b.at);
  }

  /** Makes the logs differ, and then lets the primary fail. */
  private failOver({ at, back }: Round): void {
    const { random } = this;
    const [primary, count] = [this.primary(), this.schedule.replicas / 2];
    const lagging: FaultSubject = {
      role: primary.role === "node" ? "node" : "replica",
      choice: primary.choice + 1,
      count,
    };
    if (random.chance(3, 5)) {
      const early = Math.min(at, random.pick([100 * MILLISECOND, 100 * MILLISECOND, this.percent(100, 300)]));
      const lasts = early + random.pick([10 * MILLISECOND, 10 * MILLISECOND, this.percent(50, 200)]);
      if (random.chance(1, 2)) this.plan.inject(at - early, lasts, { ...lagging, and: primary }, BETWEEN);
      else this.plan.inject(at - early, lasts, lagging, this.plan.pickFault(random, OUTAGES));
    }
    // The primary's last writes reach no other node, or only one.
    if (random.chance(2, 5)) {
      const side = count > 1 && random.chance(1, 2) ? { ...primary, and: anyOf(random, "replica") } : primary;
      this.plan.inject(at - 15 * MILLISECOND, 40 * MILLISECOND, side, FROM_NODES);
    }
    const when = random.chance(1, 4) ? this.aim(this.profile.usual) : { duringWrite: random.chance(1, 2) };
    const from = when.trigger === undefined ? at : at - 30 * MILLISECOND;
    if (random.chance(1, 5)) {
      // The primary restarts at once. If the replicas that kept up are away, the next majority depends on its disk
      // alone.
      const current = { ...lagging, choice: lagging.choice + count };
      if (random.chance(2, 3)) this.plan.inject(from, back - from, current, this.plan.pickFault(random, OUTAGES), when);
      return this.plan.inject(from, this.instant(), primary, this.plan.pickFault(random, CRASHES), when);
    }
    this.plan.inject(from, back - from, primary, this.plan.pickFault(random, OUTAGES), when);
    // All nodes lose power, and the replicas return before the primary, so they must have synced what they
    // acknowledged.
    if (random.chance(1, 5)) this.plan.inject(from, this.instant(), ALL_NODES, POWER_LOSS, when);
  }

  private addFurtherFault({ at, back }: Round): void {
    const { random } = this;
    const { usual, rare } = this.profile;
    switch (random.pick(FURTHER)) {
      case "interrupt":
        return this.interrupt(at, rare);
      case "hold": {
        // One step of the failover does not happen, and a node fails while the others wait for it.
        const held = this.hold(at, this.someNodes(), random.chance(2, 3) ? rare : usual);
        return this.interrupt(at, held);
      }
      case "late": {
        // Messages from before the failover arrive after it.
        const from = at + random.pick([-20 * MILLISECOND, -20 * MILLISECOND, this.percent(0, 100)]);
        this.hold(from, random.pick([this.primary(), anyOf(random, "node")]), random.pick([usual, rare]));
        return;
      }
      case "overtake": {
        // A node loses its connections, so what it sends next, or sends again, arrives before its earlier packets.
        const [on, until] = [this.primary(), at - random.pick([1, 20]) * MILLISECOND];
        this.plan.inject(until - 50 * MILLISECOND, 50 * MILLISECOND, on, {
          kind: "late-packets",
          delay: this.percent(30, 500),
        });
        return this.plan.inject(
          until,
          MILLISECOND,
          on,
          this.plan.pickFault(random, [POWER_LOSS, POWER_LOSS, { kind: "connection-reset" }]),
        );
      }
      case "clock": {
        // The holder of a lease, or a node that waits for its end, misjudges the time.
        const on = random.pick([this.primary(), anyOf(random, "node")]);
        return this.plan.inject(at - MILLISECOND, back - at, on, drawFaultOf(random, random.pick(CLOCKS)));
      }
      case "return":
        // A node fails while the former primary catches up.
        return this.interrupt(back, rare, this.percent(0, 20));
      case "twice": {
        // After a kill, a node reads what it never synced, and may rely on it until the power fails.
        const [on, from] = [this.someNodes(), at - 60 * MILLISECOND];
        const moment = { kind: "write-ends", nth: random.between(1, 4) } as const;
        this.plan.inject(from, MILLISECOND, on, { kind: "kill" }, { moment });
        return this.plan.inject(at + this.percent(5, 150), this.instant(), on, POWER_LOSS);
      }
      case "any": {
        const fault = this.plan.pickFault(
          random,
          ANY_KIND.map((kind) => drawFaultOf(random, kind)),
        );
        const on = random.pick([this.primary(), anyOf(random, "node")]);
        return this.plan.inject(at + this.percent(-100, 200), this.percent(50, 300), on, fault);
      }
    }
  }

  /** Hits during a failover: the node that takes one of some steps, the primary, both, or all nodes. */
  private interrupt(at: Duration, steps: readonly Step[], unaimedDelay = this.percent(80, 220)): void {
    const { random } = this;
    const when = this.aim(steps);
    const from = when.trigger === undefined ? at + unaimedDelay : at;
    const victim = random.pick(["node", "node", "both", "primary", "primary", "all"] as const);
    if (victim === "all") return this.plan.inject(from, this.instant(), ALL_NODES, POWER_LOSS, when);
    if (victim !== "node")
      this.plan.inject(from, this.percent(120, 250), this.primary(), this.plan.pickFault(random, OUTAGES), when);
    if (victim === "primary") return;
    const there = when.trigger && { trigger: { ...when.trigger, there: true } };
    const [lasts, faults] = random.chance(1, 2) ? [this.instant(), CRASHES] : [this.percent(20, 250), OUTAGES];
    this.plan.inject(from, lasts, anyOf(random, "node"), this.plan.pickFault(random, faults), there);
  }

  /**
   * Delays all messages of one kind.
   *
   * @returns the step that sends such a message; an empty list if `steps` has no message
   */
  private hold(at: Duration, on: FaultSubject, steps: readonly Step[]): Step[] {
    const messages = steps.filter((step) => "message" in step);
    if (messages.length === 0) return [];
    const [{ message }, only] = [this.random.pick(messages), this.random.pick(["sent", "received"] as const)];
    this.plan.inject(at, this.percent(130, 400), on, { kind: "held-messages", message, only });
    return [{ message, edge: "sent" }];
  }

  /** In an aimed run, lets a fault wait for one of some steps. */
  private aim(steps: readonly Step[]): Timing {
    const { random } = this;
    if (!this.isAimed || steps.length === 0) return {};
    // The sort of step is drawn first, or the many disk calls of a restart would crowd out the few messages of an
    // election.
    const sorts = ["message", "message", "event", "event", "call"].map((sort) => steps.filter((step) => sort in step));
    const trigger: Trigger = {
      step: random.pick(random.pick(sorts.filter(({ length }) => length > 0))),
      nth: random.pick([1, 1, 1, 2, 3]),
      delay: random.pick([0, 0, 0, random.below(3 * MILLISECOND), this.instant(), this.percent(1, 60)]),
      by: ALL_NODES,
    };
    return { trigger };
  }

  /**
   * Selects the primary. If the profile never saw the primary change, it selects any node, because the critical node may
   * be the tail of a chain or a leader that reports no role.
   */
  private primary(): FaultSubject {
    return anyOf(this.random, this.profile.movesPrimary ? "primary" : "node");
  }

  private someNodes(): FaultSubject {
    return this.random.pick([ALL_NODES, anyOf(this.random, "node")]);
  }

  private percent(least: number, most: number): Duration {
    return this.plan.drawPercent(this.random, least, most);
  }

  private instant(): Duration {
    return this.random.between(1, 50) * MILLISECOND;
  }
}
