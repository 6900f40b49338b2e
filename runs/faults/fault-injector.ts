import type { Volume } from "../../sim/fs/volume.ts";
import type { Machine } from "../../sim/machine.ts";
import { DROP, PASS } from "../../sim/network/rule.ts";
import type { NodeBuilds } from "../../topologies/definition/compiled-program.ts";
import { Conditions } from "./conditions.ts";
import type { Effect } from "./effect.ts";
import type { PlannedFault } from "./fault.ts";
import type { InjectionContext, Targets } from "./fault-definition.ts";
import type { FaultGuard } from "./fault-guard.ts";
import { definitionOf } from "./fault-table.ts";
import { operate } from "./operate.ts";
import type { InjectionLog } from "./injection-log.ts";
import { disksByHost, targetOn, type RunnableAction, type TargetCluster } from "./targets.ts";

/** Carries out a fault as its definition says. The nemesis decides when, and on which hosts. */
export class FaultInjector {
  private readonly world: TargetCluster;
  private readonly guard: FaultGuard;
  private readonly injections: InjectionLog;
  private readonly findCore: () => ReadonlySet<string> | undefined;
  /** For each fault that restores disks, their older contents by host. */
  private readonly snapshots = new Map<PlannedFault, ReadonlyMap<string, Volume>>();
  private readonly conditions = new Conditions();
  private readonly atWork = new Set<string>();
  private operatorCount = 0;
  private foreignHosts = 0;

  /** @param findCore returns the healed hosts; undefined before the healing */
  constructor(world: TargetCluster, guard: FaultGuard, injections: InjectionLog, findCore: FaultInjector["findCore"]) {
    this.world = world;
    this.guard = guard;
    this.injections = injections;
    this.findCore = findCore;
  }

  /** The machines of the operators who are at work. The set changes as they begin and finish. */
  get operators(): ReadonlySet<string> {
    return this.atWork;
  }

  /** Schedules snapshots of all disks for a fault that restores one, since its target is chosen when it hits. */
  scheduleSnapshots(planned: PlannedFault): void {
    const age = definitionOf(planned.fault.kind).snapshotAge?.(planned.fault);
    if (age === undefined) return;
    this.world.simulation.at(Math.max(0, planned.at - age), () => {
      this.snapshots.set(planned, new Map([...disksByHost(this.world)].map(([host, disk]) => [host, disk.snapshot()])));
    });
  }

  /** @param whenDone called when an operator has nothing left to do */
  inject(planned: PlannedFault, hosts: readonly string[], whenDone: () => void): readonly Effect[] {
    const { fault, lasts } = planned;
    const { simulation, population, sharedDisk, actions } = this.world;
    const diskServer = sharedDisk?.server.host;
    const context: InjectionContext = {
      simulation,
      conditions: this.conditions,
      hosts: {
        servers: [population.nodes, population.services ?? [], diskServer ?? []].flat(),
        clients: population.clients,
      },
      lasts,
      frozen: () => this.findCore() !== undefined,
      healed: (from, to) => [from, to].every((host) => this.findCore()?.has(host) === true),
      tolerates: (kind) => this.guard.allowsKind(kind, hosts),
      testsOnlyData: this.guard.testsOnlyData(fault),
      newForeignHost: () => `stranger-${++this.foreignHosts}`,
      stopProcedure: this.world.stopProcedure,
      buildsOf: (host) => this.world.builds?.get(host) as NodeBuilds,
      restoreDisk: (host) =>
        disksByHost(this.world)
          .get(host)
          ?.restore(this.snapshots.get(planned)?.get(host) as Volume),
      operate: (action, nodes, isLocal) => {
        const { run } = actions.get(action) as RunnableAction;
        const name = `operator-${++this.operatorCount}`;
        this.atWork.add(name);
        if (isLocal) this.placeBeside(name, nodes[0] as string);
        return operate(simulation, name, nodes, run, () => {
          this.atWork.delete(name);
          whenDone();
        });
      },
    };
    const definition = definitionOf(fault.kind);
    if ("injectTogether" in definition) return definition.injectTogether(hosts, fault, context);
    return hosts.map((host) => {
      if (sharedDisk !== undefined && host === diskServer && definition.injectIntoDiskServer !== undefined) {
        return definition.injectIntoDiskServer(sharedDisk, context);
      }
      if (definition.injectIntoClientProgram !== undefined && population.clients.includes(host)) {
        return definition.injectIntoClientProgram(this.world.machines.get(host) as Machine);
      }
      return definition.inject(targetOn(host, definition, this.world) as Targets[keyof Targets], fault, context);
    });
  }

  /** Cuts an operator off from all hosts that a node is cut off from. */
  private placeBeside(operator: string, node: string): void {
    this.world.simulation.network.addRule(({ from, to }) => {
      if ((from !== operator && to !== operator) || from === node || to === node) return PASS;
      const [sender, receiver] = from === operator ? [node, to] : [from, node];
      return this.injections.isCut(sender, receiver) ? DROP : PASS;
    });
  }
}
