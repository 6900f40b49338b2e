import type { Drain } from "../host/drain.ts";
import { SECOND, type Duration } from "../host/time.ts";
import { describeError } from "../sim/failure.ts";
import type { DescribeStored } from "../sim/kernel.ts";
import type { TraceSink } from "../sim/trace.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { storedDescriber } from "./describe-stored.ts";
import type { Plan } from "./plans/plan.ts";
import type { RunPlanOptions } from "./run.ts";
import { buildWorld, type World } from "./world.ts";

/** The true time within which a cluster must become ready. */
const START_LIMIT: Duration = 60 * SECOND;
/** Events per batch. It is small because most stretches are short, and a browser pays for the whole batch anyway. */
const BATCH = 64;

export interface GrowingRunOptions extends Pick<RunPlanOptions, "onStep"> {
  readonly drain: Drain;
  readonly trace: TraceSink;
}

/** The run cannot go on: the harness or a node's code is at fault. */
export class RunStoppedError extends Error {
  override readonly name = "RunStoppedError";
}

/**
 * A run that is carried out in stretches, and whose plan can grow between them. Up to the time that it has reached, it
 * is the same run as that of its latest plan from the start. It is not judged.
 */
export class GrowingRun {
  /** Every event up to this time has happened, and no later one. The time is relative to {@link faultsFrom}. */
  reached: Duration = -1;
  private plan: Plan;
  private describe: DescribeStored;
  private readonly world: World;
  private readonly options: GrowingRunOptions;
  /** The last event after which `onStep` was called. */
  private stepped = -1;

  constructor(topology: Topology, plan: Plan, options: GrowingRunOptions) {
    this.plan = plan;
    this.options = options;
    this.describe = storedDescriber(plan);
    const describeStored: DescribeStored = (key, value) => this.describe(key, value);
    this.world = buildWorld(topology, plan, { trace: options.trace, describeStored });
  }

  /** True time from which the times of faults count; 0 before the first stretch. */
  get faultsFrom(): number {
    return this.world.faultsFrom() ?? 0;
  }

  get fingerprint(): string {
    return this.world.simulation.kernel.fingerprint.toString();
  }

  /**
   * Runs on up to a time.
   *
   * @param isEnough ends the stretch earlier; it is asked whenever time is about to move on
   * @throws RunStoppedError
   */
  async runTo(time: Duration, isEnough?: () => boolean): Promise<void> {
    const { world } = this;
    const { kernel } = world.simulation;
    if (world.faultsFrom() === undefined) {
      const end = await this.run(START_LIMIT, () => world.faultsFrom() !== undefined);
      if (end === "deadline") throw new RunStoppedError("the cluster does not become ready");
    }
    if (time <= this.reached) return;
    const { event } = kernel;
    const stops = (): boolean => kernel.event > event && kernel.nextTime() !== kernel.now && isEnough?.() === true;
    await this.run(this.faultsFrom + time, stops);
    this.reached = kernel.now - this.faultsFrom;
  }

  /**
   * Goes on with a plan that differs only in the next nanosecond: it may append clients whose first step is due then,
   * append faults that hit then, and end faults then.
   *
   * @returns false, having changed nothing, if another event is due in that nanosecond. From the start, the two might
   *   happen in another order, so only a new run can follow the plan.
   */
  grow(plan: Plan): boolean {
    const { world, plan: before } = this;
    const { kernel } = world.simulation;
    if (kernel.nextTime() === kernel.now + 1) return false;
    // The order is that in which a run from the start schedules them.
    for (const fault of plan.faults.slice(before.faults.length)) world.nemesis.add(fault, 1);
    const known = before.clients.length;
    for (const [place, client] of plan.clients.slice(known).entries()) world.addClient(known + place, client);
    for (const [place, { lasts }] of before.faults.entries()) {
      if (plan.faults[place]?.lasts !== lasts) world.nemesis.endAfter(place, 1);
    }
    this.plan = plan;
    this.describe = storedDescriber(plan);
    return true;
  }

  private async run(deadline: number, stops: () => boolean): Promise<"done" | "deadline"> {
    const { simulation, cluster } = this.world;
    const { kernel } = simulation;
    const { drain, onStep } = this.options;
    const inspect = (): ReturnType<typeof cluster.sample> => cluster.sample();
    const until = (): boolean => {
      if (this.stepped < kernel.event) {
        this.stepped = kernel.event;
        cluster.stepped(kernel.current);
        onStep?.(inspect, kernel.now, kernel.current?.incarnation.host, kernel.event);
      }
      return stops();
    };
    const { end, failure, crashes } = await simulation.run({ drain, deadline, until, batch: BATCH });
    const client = crashes.find(({ host }) => !cluster.machines.has(host));
    if (client !== undefined)
      throw new RunStoppedError(`client ${client.host} crashed: ${describeError(client.error)}`);
    if (end === "failed") throw new RunStoppedError(failure?.message);
    return end;
  }
}
