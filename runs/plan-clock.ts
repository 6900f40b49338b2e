import type { Duration } from "../host/time.ts";
import type { Simulation } from "../sim/simulation.ts";

/** Sets a timer of the true time. */
type SetTimer = (delay: Duration) => void;

/**
 * The clock by which the steps and faults of a plan are due. It shows the true time until a wait of the plan is cut short,
 * and then runs ahead by the time that was saved. No clock of a node ever jumps.
 */
export class PlanClock {
  private readonly simulation: Pick<Simulation, "at" | "kernel">;
  private readonly canJump: boolean;
  private timers: { readonly due: number; readonly set: SetTimer }[] = [];
  /** Each `at` is a true time. */
  private readonly jumps: { readonly at: number; readonly by: Duration }[] = [];

  /** @param canJump false saves the memory of all timers */
  constructor(simulation: Pick<Simulation, "at" | "kernel">, canJump: boolean) {
    this.simulation = simulation;
    this.canJump = canJump;
  }

  get now(): number {
    return this.convert(this.simulation.kernel.now);
  }

  /** Returns what this clock showed at a true time. */
  convert(trueTime: number): number {
    return this.jumps.reduce((time, { at, by }) => (at <= trueTime ? time + by : time), trueTime);
  }

  /** @param set is called again after each jump, so only the first of its timers that fires may have an effect */
  wait(delay: Duration, set: SetTimer): void {
    if (this.canJump) this.timers.push({ due: this.now + delay, set });
    set(delay);
  }

  /** Runs an action outside all nodes. */
  at(delay: Duration, action: () => void): void {
    if (!this.canJump) return this.simulation.at(delay, action);
    let isDone = false;
    const once = (): void => {
      if (isDone) return;
      isDone = true;
      action();
    };
    this.wait(delay, (left) => this.simulation.at(left, once));
  }

  /** Jumps to a time, or to the next step or fault if that is due earlier. */
  jumpTo(latest: number): void {
    const { now } = this;
    this.timers = this.timers.filter(({ due }) => due > now);
    const next = this.timers.reduce((first, { due }) => Math.min(first, due), latest);
    if (next <= now) return;
    this.jumps.push({ at: this.simulation.kernel.now, by: next - now });
    for (const { due, set } of this.timers) set(due - next);
  }
}
