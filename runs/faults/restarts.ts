import { shortLived } from "../../host/short-lived.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { Machine, NodeCrash } from "../../sim/machine.ts";
import type { CommonFields } from "../../topologies/definition/fields.ts";
import type { TargetCluster } from "./targets.ts";

/** The wait doubles with each stop, or a long fault would fill the run with failing starts. */
const FIRST_WAIT: Duration = 5 * MILLISECOND;
const LONGEST_WAIT: Duration = 10 * SECOND;
/** How long a process may take after the healing to get over a disk error by itself. */
const SELF_RECOVERY: Duration = SECOND;

/** The end of a process after a disk error. It costs the node its memory, as a kill does. */
export interface NodeStop {
  readonly host: string;
  readonly time: number;
}

/** Restarts nodes as a service manager would: soon after they stop on a disk error, and at the healing. */
export class NodeRestarts {
  readonly stops: NodeStop[] = [];
  /**
   * How long `restartSurvivors` keeps a process waiting; 0 if it finds none. That wait is not the design's, so it must
   * not count against the promised time of recovery.
   */
  survivorDelay: Duration = 0;
  private readonly world: TargetCluster;
  /** The last stop on a disk error, by host. */
  private readonly stopped = new Map<string, NodeCrash>();
  private readonly waits = new Map<string, Duration>();
  /** Undefined before the healing. */
  private core: readonly Machine[] | undefined;

  constructor(world: TargetCluster) {
    this.world = world;
    for (const machine of world.machines.values()) machine.onCrash = shortLived((crash) => this.scheduleRestart(crash));
  }

  /** Restarts without further waiting those of the hosts that have stopped on a disk error. */
  restartStopped(hosts: readonly string[]): void {
    for (const host of hosts) {
      this.waits.delete(host);
      const crash = this.stopped.get(host);
      if (crash !== undefined) this.restartAfter(crash);
    }
  }

  /** Restarts the nodes of a core that are down, or report that they have failed. Other nodes stay down from now on. */
  heal(core: readonly string[]): void {
    const { machines, population } = this.world;
    const states = population.states();
    this.core = core.flatMap((host) => machines.get(host) ?? []);
    for (const machine of this.core) {
      if ((states.get(machine.name)?.fields as CommonFields | undefined)?.failed === true) machine.kill();
      if (!machine.running) machine.restart();
    }
  }

  /**
   * Soon ends each process that has had a disk error, and restarts those of the healed core. Many stores refuse all work
   * after such an error without exiting, and a primary that does so outside the core would never be replaced. This
   * repeats, because a shared disk can report a failed write much later.
   */
  restartSurvivors(): void {
    const { simulation, machines } = this.world;
    const findSurvivors = (): Machine[] => [...machines.values()].filter((machine) => machine.hasHadDiskError);
    if (findSurvivors().length > 0) this.survivorDelay = SELF_RECOVERY;
    simulation.at(SELF_RECOVERY, () => {
      for (const machine of findSurvivors()) {
        this.survivorDelay = SELF_RECOVERY;
        this.stops.push({ host: machine.name, time: simulation.kernel.now });
        machine.kill();
        if (this.core?.includes(machine) === true) machine.restart();
      }
      this.restartSurvivors();
    });
  }

  private scheduleRestart(crash: NodeCrash): void {
    const { host, time, diskErrorAt } = crash;
    if (diskErrorAt === undefined) return;
    this.stops.push({ host, time });
    this.stopped.set(host, crash);
    const wait = this.waits.get(host) ?? FIRST_WAIT;
    this.waits.set(host, Math.min(2 * wait, LONGEST_WAIT));
    this.world.simulation.at(wait, () => this.restartAfter(crash));
  }

  private restartAfter({ host, incarnation }: NodeCrash): void {
    const machine = this.world.machines.get(host) as Machine;
    // A later incarnation is either running, or down for another reason.
    if (machine.incarnation === incarnation && this.core?.includes(machine) !== false) machine.restart();
  }
}
