import type { Drain } from "../host/drain.ts";
import type { Duration } from "../host/time.ts";
import type { Device, NetworkDevice, Wait } from "./device.ts";
import { EventKind } from "./event-kind.ts";
import {
  AssertionFailure,
  DeadlockFailure,
  EventLimitFailure,
  LivelockFailure,
  UnhandledRejectionFailure,
  WorldFailure,
  type FailurePlace,
  type SimulationFailure,
} from "./failure.ts";
import { Kernel, type KernelOptions } from "./kernel.ts";
import { Machine, type MachineOptions, type NodeCrash, type StartNode } from "./machine.ts";
import { StrictMode } from "./strict-mode.ts";
import type { Task } from "./task.ts";

const DEFAULT_BATCH = 512;
const DEFAULT_EVENTS_PER_INSTANT = 100_000;

export interface SimulationOptions<Net extends NetworkDevice = NetworkDevice> extends KernelOptions {
  /** Creates the network on the kernel of the simulation. */
  readonly network: (kernel: Kernel) => Net;
  /** Whether the host's clocks, timers and random functions throw when simulated code uses them. Default: true. */
  readonly strict?: boolean;
}

export interface RunOptions {
  /** Runs events on the event loop of the current environment. */
  readonly drain: Drain;
  /**
   * Checked before each event. Return true to end the run. Without this function, the run ends when no event is
   * pending.
   */
  readonly until?: () => boolean;
  /** The true time at which the run ends at the latest. Default: none. */
  readonly deadline?: Duration;
  /** The run fails after this many events. Default: no limit. */
  readonly maxEvents?: number;
  /** The run fails after this many events without progress of time. Default: 100,000. */
  readonly maxEventsPerInstant?: number;
  /**
   * The number of events between two returns to the event loop. With 1, the place of an unhandled rejection is exact.
   * Default: 512.
   */
  readonly batch?: number;
  /** Called at each return to the event loop with the number of events so far. */
  readonly onBatch?: (events: number) => void;
}

export interface RunResult {
  /** "done": the run reached its goal. "deadline": the time was up first. "failed": see `failure`. */
  readonly end: "done" | "deadline" | "failed";
  readonly failure: SimulationFailure | undefined;
  readonly time: Duration;
  readonly events: number;
  readonly fingerprint: string;
  readonly nodeDigest: string;
  /** Nodes that ended with an uncaught error, in order. */
  readonly crashes: readonly NodeCrash[];
}

/** Thrown if the name of a machine is empty, already taken or unknown. */
export class MachineNameError extends Error {
  override readonly name = "MachineNameError";
}

/** A set of simulated machines that share a kernel. */
export class Simulation<Net extends NetworkDevice = NetworkDevice> {
  readonly kernel: Kernel;
  readonly network: Net;
  /** Replaces functions of the real machine when a run begins, and returns the function that puts them back. */
  intercept: (() => (() => void) | undefined) | undefined;
  private readonly machines = new Map<string, Machine>();
  private readonly strict: boolean;

  constructor(options: SimulationOptions<Net>) {
    this.kernel = new Kernel(options);
    this.network = options.network(this.kernel);
    this.strict = options.strict ?? true;
  }

  /** Adds a machine and starts its node. After every restart, `start` is called again with a new host. */
  host(name: string, start: StartNode, options: MachineOptions = {}): Machine {
    if (name === "" || this.machines.has(name)) throw new MachineNameError(`machine name '${name}' is empty or taken`);
    const machine = new Machine(this.kernel, this.network, name, start, options);
    this.machines.set(name, machine);
    machine.restart();
    return machine;
  }

  /** @throws MachineNameError if there is no machine with this name */
  machine(name: string): Machine {
    const machine = this.machines.get(name);
    if (machine === undefined) {
      throw new MachineNameError(`no machine '${name}'; there are ${[...this.machines.keys()].join(", ")}`);
    }
    return machine;
  }

  /** Runs an action outside all nodes, `delay` nanoseconds from now. */
  at(delay: Duration, action: () => void): void {
    this.kernel.schedule(delay, EventKind.WORLD, undefined, { fire: action });
  }

  /**
   * Runs until the goal, the deadline or a failure. It always ends, unless the code of a node loops forever without
   * returning. Only a watchdog outside this thread can stop that.
   *
   * Unhandled rejections are detected between two batches, so two runs are identical only with the same batch size, and
   * only a batch size of 1 shows the exact place.
   */
  async run(options: RunOptions): Promise<RunResult> {
    const { kernel } = this;
    const batch = options.batch ?? DEFAULT_BATCH;
    const deadline = options.deadline ?? Infinity;
    const maxEvents = options.maxEvents ?? Infinity;
    const maxPerInstant = options.maxEventsPerInstant ?? DEFAULT_EVENTS_PER_INSTANT;
    const until = options.until;
    let end: RunResult["end"] = "done";
    let failure: SimulationFailure | undefined;
    let instant = kernel.now;
    let atInstant = 0;

    const fail = (reason: SimulationFailure): boolean => {
      end = "failed";
      failure = reason;
      return false;
    };
    const step = (): boolean => {
      if (failure !== undefined || kernel.failedAssertion !== undefined) return false;
      if (until?.() === true) return false;
      // Look at the next event without removing it, so that a run that ends here can be continued.
      const next = kernel.nextTime();
      if (next === undefined) {
        return until === undefined ? false : fail(new DeadlockFailure(this.place(), this.waits()));
      }
      if (next > deadline) {
        kernel.now = deadline;
        end = "deadline";
        return false;
      }
      if (next !== instant) {
        instant = next;
        atInstant = 0;
      } else if (++atInstant > maxPerInstant) {
        return fail(new LivelockFailure(this.place(), maxPerInstant));
      }
      if (kernel.event >= maxEvents) return fail(new EventLimitFailure(this.place(kernel.upcomingTask), maxEvents));
      try {
        kernel.fire();
      } catch (error) {
        return fail(new WorldFailure(this.place(), error));
      }
      return true;
    };

    const strictMode = this.strict ? new StrictMode(kernel.guard) : undefined;
    let installed = false;
    let endInterception: (() => void) | undefined;
    try {
      await options.drain.run(step, {
        batch,
        guard: kernel.guard,
        wasIdle: () => kernel.isIdle,
        onBatch: (inside) => {
          // Install the guards with the first batch. A drain lets a second run on this thread wait until then, and
          // guards must not be nested.
          if (!installed) {
            strictMode?.install();
            endInterception = this.intercept?.();
          }
          installed = true;
          kernel.guard.active = inside;
          if (!inside) options.onBatch?.(kernel.event);
        },
        onUnhandledRejection: (reason) => {
          if (failure === undefined) fail(new UnhandledRejectionFailure(this.place(), reason, batch === 1));
        },
      });
    } finally {
      kernel.guard.active = false;
      endInterception?.();
      strictMode?.uninstall();
    }
    // Any other failure may be an effect of this one.
    const { failedAssertion } = this;
    if (failedAssertion !== undefined) fail(failedAssertion);
    kernel.steps?.finish(kernel.fingerprint.lane);
    return {
      end,
      failure,
      time: kernel.now,
      events: kernel.event,
      fingerprint: kernel.fingerprint.toString(),
      nodeDigest: kernel.nodeDigest.toString(),
      crashes: [...this.machines.values()].flatMap((machine) => machine.crashes).sort((a, b) => a.event - b.event),
    };
  }

  /** Set once the simulator has broken one of its own rules. No further event is carried out then. */
  get failedAssertion(): AssertionFailure | undefined {
    const error = this.kernel.failedAssertion;
    return error && new AssertionFailure(this.place(), error);
  }

  private place(task: Task | undefined = this.kernel.current): FailurePlace {
    const { kernel } = this;
    return {
      time: kernel.now,
      event: kernel.event,
      host: task === undefined ? "" : task.incarnation.host,
      task: task === undefined ? "" : task.name,
      lastEvents: kernel.recent.last(12),
    };
  }

  private waits(): Wait[] {
    const disks = [...this.machines.values()].flatMap((machine) => machine.disks);
    return [...new Set<Device>([...disks, this.network])].flatMap((device) => device.waits());
  }
}
