import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { PlannedFault } from "./fault.ts";
import type { TargetCluster } from "./targets.ts";

const POLL: Duration = 10 * MILLISECOND;

/**
 * Holds upgrades, rollbacks and the restarts between them back as an operator would: they happen in the order in which
 * they were due, and each waits until every node runs and serves, and the fault model allows it. So a step never takes a
 * node down while another one is away.
 */
export class Rollout {
  private readonly world: TargetCluster;
  private readonly isAllowed: (planned: PlannedFault) => boolean;
  private readonly begin: (planned: PlannedFault) => void;
  private waiting: PlannedFault[] = [];

  constructor(world: TargetCluster, isAllowed: Rollout["isAllowed"], begin: Rollout["begin"]) {
    this.world = world;
    this.isAllowed = isAllowed;
    this.begin = begin;
  }

  add(planned: PlannedFault): void {
    this.waiting.push(planned);
    if (this.waiting.length === 1) this.proceed();
  }

  /** Forgets all steps that still wait. */
  clear(): void {
    this.waiting = [];
  }

  private proceed(): void {
    while (this.waiting.length > 0 && this.isEveryNodeReady() && this.isAllowed(this.waiting[0] as PlannedFault))
      this.begin(this.waiting.shift() as PlannedFault);
    if (this.waiting.length > 0) this.world.simulation.at(POLL, () => this.proceed());
  }

  private isEveryNodeReady(): boolean {
    const { population, machines } = this.world;
    const states = population.states();
    return population.nodes.every((node) => {
      const machine = machines.get(node);
      return states.get(node)?.ready === true && machine?.paused === false && !machine.stopping;
    });
  }
}
