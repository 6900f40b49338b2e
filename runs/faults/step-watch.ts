import type { PlannedFault } from "./fault.ts";
import { stepsOfMoment } from "./moment.ts";
import { isUnusual, StepHistory, type StepUsage } from "./step-history.ts";
import { addressedHosts, hostsOf, targetHosts, type TargetCluster } from "./targets.ts";
import { timingOf, type Timing } from "./timing.ts";
import { isAwaited, sortOf, type Step, type Trigger } from "./trigger.ts";

/** A fault that waits for one of some steps. */
interface WaitingFault {
  readonly planned: PlannedFault;
  /** Undefined if the fault waits for a moment. */
  readonly trigger: Trigger | undefined;
  readonly steps: readonly Step[];
  /** How many of them must still be taken. */
  left: number;
  /** The step from which on they count, while no host has taken it yet. */
  after: Step | undefined;
}

/** A fault whose step has come. `only` is the host to hit, in place of those that the fault is addressed to. */
export interface DueFault {
  readonly planned: PlannedFault;
  readonly only: string | undefined;
}

type InjectWith = (planned: PlannedFault, only: string | undefined) => void;

/** Counts the steps that hosts take, for the faults that have a trigger or a moment. */
export class StepWatch {
  private readonly world: TargetCluster;
  private readonly inject: InjectWith;
  private waiting: WaitingFault[] = [];
  /** The sorts of steps that any fault has waited for. Dozens of faults may wait, and most steps concern none. */
  private readonly awaitedSorts = new Set<string>();
  /** Undefined unless a fault of the plan waits for an unusual step. */
  private readonly history: StepHistory | undefined;

  constructor(world: TargetCluster, faults: readonly PlannedFault[], inject: InjectWith) {
    const needsHistory = faults.some((planned) => timingOf(planned).trigger?.unusual !== undefined);
    this.history = needsHistory ? new StepHistory(world.simulation.kernel) : undefined;
    this.world = world;
    this.inject = inject;
  }

  add(planned: PlannedFault, { trigger, moment }: Timing & { awaits: "step" }): void {
    const steps = trigger === undefined ? stepsOfMoment(moment.kind) : [trigger.step];
    const after = trigger?.after;
    for (const step of steps.concat(after ?? [])) this.awaitedSorts.add(sortOf(step));
    this.waiting.push({ planned, trigger, steps, left: (trigger ?? moment).nth, after });
  }

  /** Forgets all faults that still wait. */
  clear(): void {
    this.waiting = [];
  }

  /** @param peer the other host of a message */
  noteStep(step: Step, host: string, peer?: string): void {
    const usage = this.history?.note(step, host);
    if (!this.awaitedSorts.has(sortOf(step))) return;
    const isCounted = this.waiting.some((fault) => waitsFor(fault, step, usage));
    this.beginCounts(step);
    if (!isCounted) return;
    // Hit after the node's own step, but before anything else can happen to it.
    this.world.simulation.at(0, () => {
      for (const { planned, only } of this.count(step, host, usage, peer)) this.inject(planned, only);
    });
  }

  /** Like {@link noteStep}, but returns the faults that must hit now, and leaves that to the caller. */
  listDue(step: Step, host: string): DueFault[] {
    return [...this.count(step, host, this.history?.note(step, host))];
  }

  /**
   * Counts a step for the faults that wait for it, and yields those that must hit now. The others for which it is
   * the last step hit after their delays.
   */
  private *count(step: Step, host: string, usage: StepUsage | undefined, peer = host): Generator<DueFault, void> {
    if (!this.awaitedSorts.has(sortOf(step))) return;
    const due = this.waiting.filter((fault) => {
      if (!waitsFor(fault, step, usage)) return false;
      const { planned, trigger } = fault;
      const counted = hostsOf(trigger?.by ?? planned.on, this.world.population);
      if (trigger?.by === undefined)
        counted.push(...targetHosts(planned, this.world, addressedHosts(planned, this.world)));
      return counted.includes(host) && --fault.left === 0;
    });
    this.waiting = this.waiting.filter((fault) => !due.includes(fault));
    this.beginCounts(step);
    for (const { planned, trigger } of due) {
      const { delay = 0, there = false, atReceiver = false } = trigger ?? {};
      const only = !there ? undefined : atReceiver ? peer : host;
      if (delay === 0) yield { planned, only };
      else this.world.simulation.at(delay, () => this.inject(planned, only));
    }
  }

  private beginCounts(taken: Step): void {
    for (const fault of this.waiting) if (fault.after && isAwaited(taken, fault.after)) fault.after = undefined;
  }
}

function waitsFor({ steps, after, trigger }: WaitingFault, taken: Step, usage: StepUsage | undefined): boolean {
  if (after !== undefined || !steps.some((step) => isAwaited(taken, step))) return false;
  const unusual = trigger?.unusual;
  return unusual === undefined || (usage !== undefined && isUnusual(usage, unusual));
}
