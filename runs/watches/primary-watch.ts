import type { Duration } from "../../host/time.ts";
import type { Machine } from "../../sim/machine.ts";
import type { Cluster } from "../cluster.ts";
import { stepsOfMoment } from "../faults/moment.ts";
import type { PlanClock } from "../plan-clock.ts";
import type { StepAim } from "../plans/plan.ts";

/** The trace events with which a node takes over. */
const PROMOTIONS: ReadonlySet<string> = new Set(
  stepsOfMoment("election").flatMap((step) => ("event" in step ? step.event : [])),
);

/** A step that waits for a node to take over. */
interface Waiting {
  /** Each takeover wakes only the first step of each line. A step without a line is always woken. */
  readonly line: number | undefined;
  /** Ends the wait after a delay. */
  wake: (delay: Duration) => void;
  promoted?: string;
}

/**
 * Tells the steps with an `aim` when to begin, and which node to ask first. That is fair to a design, because a lucky
 * client could have asked the same node at the same time.
 */
export class PrimaryWatch {
  private readonly cluster: Cluster;
  private readonly clock: PlanClock;
  private waiting: Waiting[] = [];
  /** The true time of the latest takeover. */
  private takenOverAt: number | undefined;

  constructor(cluster: Cluster, clock: PlanClock) {
    this.clock = clock;
    this.cluster = cluster;
  }

  /** Call with the kind and the true time of each event that a node traces. */
  noteEvent(kind: string, node: string, time: number): void {
    if (!PROMOTIONS.has(kind)) return;
    this.takenOverAt = time;
    const all = this.waiting;
    const isFirstInLine = (each: Waiting): boolean => all.find(({ line }) => line === each.line) === each;
    const due = all.filter((each) => each.line === undefined || isFirstInLine(each));
    this.waiting = all.filter((each) => !due.includes(each));
    for (const step of due) {
      step.promoted = node;
      step.wake(0);
    }
  }

  /**
   * Lets a machine's code wait for a primary. Returns undefined if there is none in time.
   *
   * @param timeout the time that is left until the aim's `until`
   */
  async find({ node: wanted, choice = 0 }: StepAim, timeout: Duration, machine: Machine): Promise<string | undefined> {
    if (timeout <= 0) return undefined;
    const primaries = wanted === "primary" ? this.listPrimaries() : [];
    if (primaries.length > 0) return primaries[choice % primaries.length];
    const step: Waiting = { line: wanted === "primary" ? undefined : choice, wake: () => undefined };
    this.waiting.push(step);
    await new Promise<void>((resolve) => {
      step.wake = machine.alarm(resolve);
      this.clock.wait(timeout, step.wake);
    });
    this.waiting = this.waiting.filter((other) => other !== step);
    return step.promoted;
  }

  /** See `VerifierSurroundings.hasLedSince`. */
  hasLedSince(time: number): boolean {
    const { cluster, takenOverAt } = this;
    const { failover, leaderless } = cluster.topology;
    const leaders = [...cluster.inspect().values()].filter(({ role }) => role === "primary" || role === "leader");
    if (leaders.length !== 1 || leaders[0]?.ready !== true) return false;
    return takenOverAt === undefined ? failover !== true && leaderless !== true : takenOverAt <= time;
  }

  private listPrimaries(): readonly string[] {
    const { cluster } = this;
    return cluster.topology.roles.find(({ role }) => role === "primary")?.holders(cluster.inspect()) ?? [];
  }
}
