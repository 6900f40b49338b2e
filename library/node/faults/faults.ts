import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { pause } from "../../../runs/faults/machine-faults.ts";
import { oneWay, partition } from "../../../sim/network/partition.ts";
import type { Rule } from "../../../sim/network/rule.ts";
import { demand, TEST } from "../options.ts";
import { outside } from "../process/current.ts";
import type { SimulatedNode } from "../simulated-node.ts";
import type { World } from "../world.ts";

/** A fault that has struck. */
export interface StruckFault {
  /** The same in every run of the seed in which the fault is asked for. */
  readonly id: string;
  readonly text: string;
  readonly time: Duration;
}

/** Ends a fault. Does nothing the second time. */
export type EndFault = () => void;

interface Fault {
  /** Its name in docs/faults.md. */
  readonly kind: string;
  readonly text: string;
  /** The machine at which a timeline shows it. */
  readonly host: string;
  /** What a line says when it ends; without it, nothing is said. */
  readonly ending?: string;
}

const NOTHING: EndFault = () => undefined;

/**
 * The faults of a run, whether the test asks for them or they are drawn. Some can be left out, to see whether they
 * matter.
 */
export class Faults {
  readonly struck: StruckFault[] = [];
  /** The calls of `randomFaults` whose duration is not over. */
  schedules = 0;
  private readonly world: World;
  private readonly omitted: ReadonlySet<string>;
  /** How often each fault has been asked for, by its text. */
  private readonly counts = new Map<string, number>();
  private readonly lasting = new Map<EndFault, Fault>();

  constructor(world: World, omitted: ReadonlySet<string>) {
    this.world = world;
    this.omitted = omitted;
  }

  kill(name: string, verb = "kill"): EndFault {
    const node = this.program(name);
    return this.strike({ kind: "kill", text: `${verb} ${name}`, host: name }, node.machine.running, () => {
      node.kill();
      return () => node.start();
    });
  }

  signal(name: string, signal: NodeJS.Signals): void {
    const { process } = this.program(name);
    this.strike({ kind: signal, text: `send ${signal} to ${name}`, host: name }, process !== undefined, () =>
      process?.signal(signal),
    )();
  }

  powerLoss(name: string): EndFault {
    const node = this.program(name);
    return this.strike({ kind: "power-loss", text: `power loss of ${name}`, host: name }, true, () => {
      node.powerLoss();
      return () => node.start();
    });
  }

  restart(name: string): void {
    this.kill(name, "restart");
    this.endAll(({ kind, host }) => host === name && (kind === "kill" || kind === "power-loss"));
    this.program(name).start();
  }

  pause(name: string): EndFault {
    const { machine } = this.program(name);
    const fault = { kind: "pause", text: `pause ${name}`, host: name, ending: `resume ${name}` };
    return this.strike(fault, machine.running && !machine.paused, () => {
      const effect = pause(machine);
      return () => effect.end();
    });
  }

  resume(name: string): void {
    this.program(name);
    this.endAll(({ kind, host }) => kind === "pause" && host === name);
  }

  partition(groups: readonly (readonly string[])[]): EndFault {
    const [first = []] = groups;
    const others = [...this.world.settings.programs.keys()].filter((name) => !first.includes(name));
    const sides = groups.length === 1 ? [first, others.length > 0 ? others : [TEST]] : groups;
    const names = sides.flat().map((name) => this.world.node(name).name);
    const isValid = sides.length > 1 && sides.every((side) => side.length > 0) && new Set(names).size === names.length;
    demand(isValid, "a partition", "groups of different machines", groups);
    return this.cut(
      `partition ${sides.map((side) => side.join(", ")).join(" | ")}`,
      first[0] ?? "",
      partition(...sides),
    );
  }

  drop(from: string, to: string): EndFault {
    demand(
      this.world.node(from) !== this.world.node(to),
      "the receiver of a drop",
      "another machine than the sender",
      to,
    );
    return this.cut(`drop ${from} → ${to}`, from, oneWay([from], [to]));
  }

  heal(): void {
    this.endAll(({ kind }) => kind === "partition");
  }

  resetConnections(name: string): EndFault {
    const fault = {
      kind: "connection-reset",
      text: `reset the connections of ${name}`,
      host: this.world.node(name).name,
    };
    this.strike(fault, true, () => void this.world.simulation.network.resetConnections(name))();
    return NOTHING;
  }

  stepClock(name: string, by: Duration): void {
    const { clock } = this.world.node(name).machine;
    const fault = { kind: "clock-step", text: `step the clock of ${name} by ${by / MILLISECOND} ms`, host: name };
    this.strike(fault, true, () => clock.stepWall(Math.round(by / 1_000)))();
  }

  private program(name: string): SimulatedNode {
    demand(name !== TEST, "the subject of this fault", "a node", name);
    return this.world.node(name);
  }

  private cut(text: string, host: string, rule: Rule): EndFault {
    return this.strike({ kind: "partition", text, host, ending: `heal: ${text}` }, true, () => {
      const guard = this.world.simulation.network.addRule(rule);
      return () => guard.remove();
    });
  }

  /** @param applies false if it would change nothing, like killing what is not running */
  private strike(fault: Fault, applies: boolean, begin: () => EndFault | void): EndFault {
    const { kind, text, host, ending } = fault;
    const { journal, simulation, isOver } = this.world;
    const count = (this.counts.get(text) ?? 0) + 1;
    this.counts.set(text, count);
    const id = `${text} #${count}`;
    if (!applies || isOver || this.omitted.has(id)) return NOTHING;
    const trace = (edge: string): void => simulation.kernel.traceWorld(host, { kind: edge, fault: kind, detail: text });
    this.struck.push({ id, text, time: simulation.kernel.now });
    journal.add("fault", "", text);
    trace("fault-began");
    const undo = outside(begin);
    const end = (): void => {
      if (!this.lasting.delete(end)) return;
      if (ending !== undefined) journal.add("fault", "", ending);
      trace("fault-ended");
      outside(() => undo?.());
    };
    this.lasting.set(end, fault);
    return end;
  }

  private endAll(matches: (fault: Fault) => boolean): void {
    for (const [end, fault] of this.lasting) if (matches(fault)) end();
  }
}
