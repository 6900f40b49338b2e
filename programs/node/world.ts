import type { Duration } from "../../host/time.ts";
import { SimulatedNetwork } from "../../sim/network/network.ts";
import { Simulation } from "../../sim/simulation.ts";
import type { TraceSink } from "../../sim/trace.ts";
import { Moments } from "./faults/moments.ts";
import { Journal } from "./journal.ts";
import { TEST, type SimulateSettings } from "./options.ts";
import { JobDrain } from "./process/drain.ts";
import type { NodeProcess } from "./process/node-process.ts";
import type { NotSimulatedError } from "./process/refusal.ts";
import type { ProcessWorld } from "./process/surroundings.ts";
import { Timeout } from "./process/timers.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import { nameMessage } from "./traffic/message-text.ts";
import { Traffic } from "./traffic/traffic.ts";
import type { LateWork } from "./unfinished/late-work.ts";
import { OwnWork } from "./unfinished/own-work.ts";

/** Why a run has failed. */
export interface Failure {
  /**
   * "test": the test's function threw. "stuck": it did not end. "unfinished": it ended before its own work. "refusal":
   * something is not simulated.
   */
  readonly kind: "test" | "crash" | "exit" | "stuck" | "unfinished" | "refusal";
  readonly node: string;
  readonly error: unknown;
  /** Lines that a watched run adds to the error. */
  readonly details?: readonly string[];
}

/** What a run records beyond the usual. */
export interface Watching {
  readonly isWatched?: boolean;
  /** Whether it goes on after the test has returned, to see what the test's own work does then. */
  readonly goesOn?: boolean;
  readonly trace?: TraceSink | undefined;
}

/** Everything that exists in one run of one seed. */
export class ProgramWorld implements ProcessWorld {
  readonly settings: SimulateSettings;
  readonly simulation: Simulation<SimulatedNetwork>;
  readonly modules: SimulateSettings["modules"];
  readonly drain = new JobDrain();
  readonly journal: Journal;
  readonly traffic: Traffic = new Traffic(this);
  readonly ownWork: OwnWork;
  /** Undefined until the test has returned without a failure. */
  lateWork: LateWork | undefined;
  readonly moments = new Moments();
  readonly isWatched: boolean;
  /** The user's nodes in their order, and then the machine of the test. */
  readonly nodes = new Map<string, SimulatedNode>();
  readonly afterJob: (() => void)[] = [];
  readonly cleanUps: (() => void)[] = [];
  /** The programs that could not start although crashes are ignored, until the test asks for their exit codes. */
  readonly failedStarts = new Map<string, Failure>();
  failure: Failure | undefined;
  isOver = false;
  crashes = 0;
  private readonly watchers = new Set<() => void>();

  constructor(settings: SimulateSettings, seed: string, { isWatched = false, trace }: Watching) {
    this.settings = settings;
    this.modules = settings.modules;
    this.isWatched = isWatched;
    this.simulation = new Simulation({
      seed,
      // Programs do use Date and Math.random. They get simulated ones.
      strict: false,
      trace,
      network: (kernel) => new SimulatedNetwork(kernel, { profile: settings.network, nameMessage }),
    });
    this.journal = new Journal(this.simulation.kernel);
    this.ownWork = new OwnWork(this);
  }

  get hosts(): string[] {
    return [...this.nodes.keys()];
  }

  /** The range is reserved for documentation (RFC 5737), so it leads nowhere. */
  addressOf(host: string): string {
    return `192.0.2.${this.hosts.indexOf(host) + 1}`;
  }

  listened(): void {
    this.changed();
  }

  isHidden(host: string, port: number): boolean {
    return this.node(host).process?.ports.get(port)?.isLoopbackOnly === true;
  }

  /** @throws RangeError if there is no such machine */
  node(name: string): SimulatedNode {
    const node = this.nodes.get(name);
    if (node !== undefined) return node;
    throw new RangeError(`there is no node ${JSON.stringify(name)}, only ${[...this.nodes.keys()].join(", ")}`);
  }

  /** Ends the run with a failure, unless it has ended already. */
  fail(failure: Failure): void {
    if (this.lateWork !== undefined && failure.kind !== "unfinished") {
      // What becomes of the nodes after the test has returned is no concern of that test.
      if (failure.node === TEST) this.lateWork.threw(failure.error);
      return;
    }
    // A program that could not start explains what has gone wrong since.
    const [first = failure] = failure.kind === "refusal" ? [] : this.failedStarts.values();
    if (!this.isOver) this.failure = first;
    this.isOver = true;
  }

  refused(error: NotSimulatedError): void {
    this.fail({ kind: "refusal", node: error.parts.node, error });
  }

  /** An escape also explains a run in which the test seemed to hang. */
  escaped(error: Error): void {
    // Ignore an escape after the test has returned. Whether it is noticed then would depend on real time.
    if (this.lateWork !== undefined) return;
    if (!this.isOver || this.failure?.kind === "stuck") this.failure = { kind: "refusal", node: "", error };
    this.isOver = true;
  }

  /** Lets a process wait until a condition on the nodes holds, or until the time is up. */
  until(waiting: NodeProcess, holds: () => boolean, timeout?: Duration): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer?.close();
        this.watchers.delete(check);
        waiting.job(resolve);
      };
      const check = (): void => {
        if (holds()) wake();
      };
      const timer = timeout === undefined ? undefined : new Timeout(waiting, timeout, wake);
      this.watchers.add(check);
      check();
    });
  }

  /** Called when a node begins to listen, or ends. */
  changed(): void {
    for (const node of this.nodes.values()) if (node.ports.length > 0) node.listenedIn = node.machine.incarnation;
    for (const check of this.watchers) check();
  }
}
