import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { pause } from "../../../runs/faults/machine-faults.ts";
import type { SimulatedConnection } from "../../../sim/network/connection.ts";
import { oneWay, partition } from "../../../sim/network/partition.ts";
import type { Rule } from "../../../sim/network/rule.ts";
import type { FaultKind } from "../api.ts";
import { demand, TEST } from "../options.ts";
import { outside } from "../process/current.ts";
import type { SimulatedNode } from "../simulated-node.ts";
import type { ProgramWorld } from "../world.ts";
import type { Aim } from "./moments.ts";

/** A fault that has been injected. */
export interface TriggeredFault {
  /** The same in every run of the seed in which the fault is asked for. */
  readonly id: string;
  readonly text: string;
  readonly time: Duration;
  /** False if the test has asked for this very fault. */
  readonly isDrawn: boolean;
}

/** Ends a fault. Does nothing the second time. */
export type EndFault = () => void;

interface Fault {
  /** Its name in docs/faults.md. */
  readonly kind: string;
  readonly text: string;
  /** The machine at which a timeline shows it. */
  readonly host: string;
  /** The journal's line for the end of the fault. If this is undefined, the end gets no line. */
  readonly ending?: string;
}

/** Why faults hit now, if the test has not simply called for them. */
interface Occasion {
  /** Identifies a drawn fault, whose place among the others may change when some are left out. */
  readonly draw?: number;
  /** The moment at which it was aimed: "right after db sent 200 OK". */
  readonly moment?: string;
}

const USER_ACTIONS = { file: "made the call:", receive: "received", send: "sent" } as const;

const NOTHING: EndFault = () => undefined;

/** Whether a fault ends the process. */
export function isFatal(kind: FaultKind | undefined): boolean {
  return kind === "kill" || kind === "powerLoss";
}

/**
 * The faults of a run, whether the test asks for them or they are drawn. Some can be left out, to see whether they
 * matter.
 */
export class Faults {
  readonly injected: TriggeredFault[] = [];
  /** The calls of `randomFaults` whose duration is not over. */
  schedules = 0;
  /** The number of faults that have been drawn. */
  draws = 0;
  private occasion: Occasion | undefined;
  private readonly world: ProgramWorld;
  private readonly omitted: ReadonlySet<string>;
  /** How often each fault has been asked for, by its text. */
  private readonly counts = new Map<string, number>();
  private readonly lasting = new Map<EndFault, Fault>();

  constructor(world: ProgramWorld, omitted: ReadonlySet<string>) {
    this.world = world;
    this.omitted = omitted;
  }

  /** Lets faults hit on an occasion, which their ids and texts then mention. */
  on<T>(occasion: Occasion, inject: () => T): T {
    this.occasion = occasion;
    try {
      return inject();
    } finally {
      this.occasion = undefined;
    }
  }

  /** Waits for a moment of a program, and lets faults hit at it. @returns a function that ends the wait */
  aim(aim: Aim, kind: FaultKind | undefined, inject: (moment: string, text: string) => void): () => boolean {
    return this.world.moments.wait(aim, (text) => {
      const act = (): void => inject(`right after ${aim.node} ${USER_ACTIONS[aim.moment]} ${text}`.trimEnd(), text);
      // Let the process handle the message first. Otherwise, the fault would be the same as one before its arrival.
      if (isFatal(kind) && aim.moment === "receive") this.world.node(aim.node).process?.job(act);
      else act();
    });
  }

  kill(name: string, verb = "kill"): EndFault {
    const node = this.program(name);
    if (verb === "kill") node.completeKill();
    const applies = node.machine.running && !node.isBeingKilled;
    return this.inject({ kind: "kill", text: `${verb} ${name}`, host: name }, applies, () => {
      if (verb === "kill" && this.occasion?.moment === undefined) node.sendKill();
      else node.kill();
      return () => node.start();
    });
  }

  signal(name: string, signal: NodeJS.Signals): void {
    this.program(name).completeKill();
    const { process } = this.program(name);
    this.inject({ kind: signal, text: `send ${signal} to ${name}`, host: name }, process !== undefined, () =>
      process?.signal(signal),
    )();
  }

  powerLoss(name: string): EndFault {
    const node = this.program(name);
    return this.inject({ kind: "power-loss", text: `power loss of ${name}`, host: name }, true, () => {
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
    this.program(name).completeKill();
    const fault = { kind: "pause", text: `pause ${name}`, host: name, ending: `resume ${name}` };
    return this.inject(fault, machine.running && !machine.paused, () => {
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

  /** The peers learn of it by a packet, which a partition loses like any other. */
  resetConnections(name: string): EndFault {
    const { network } = this.world.simulation;
    return this.reset(name, `reset the connections of ${name}`, ({ peer, other }) =>
      network.carry(name, peer.host, 0, () => other.peerReset(), { name: "RST" }),
    );
  }

  /** The peers learn of it only when they send something. */
  resetOneEnd(name: string): EndFault {
    return this.reset(name, `reset the connections of ${name} at its end only`, NOTHING);
  }

  stepClock(name: string, by: Duration): void {
    const { clock } = this.world.node(name).machine;
    const fault = { kind: "clock-step", text: `step the clock of ${name} by ${by / MILLISECOND} ms`, host: name };
    this.inject(fault, true, () => clock.stepWall(Math.round(by / 1_000)))();
  }

  /** Returns the partitions and pauses that have not ended. */
  unhealed(): string[] {
    const lasts = ({ kind, host, ending }: Fault): boolean =>
      kind === "pause" ? this.world.node(host).machine.paused : ending !== undefined;
    return [...this.lasting.values()].filter(lasts).map(({ text }) => text);
  }

  /** A number that grows with each fault, and whenever a program listens again after a restart. */
  get period(): number {
    return [...this.world.nodes.values()].reduce((sum, node) => sum + node.listenedIn, this.injected.length);
  }

  /** Returns {@link period} if all faults so far have ended and the nodes are up. */
  periodWithoutFaults(): number | undefined {
    const { world } = this;
    const isDown = [...this.lasting.values()].some(({ host }) => !world.node(host).machine.running);
    const areUp = !isDown && [...world.nodes.values()].every((node) => node.isTest || node.hasComeUp);
    return areUp && this.unhealed().length === 0 ? this.period : undefined;
  }

  /** Returns the open ends of connections that wait for a retransmission, or do not know that their peer is gone. */
  damagedConnections(): SimulatedConnection[] {
    const { nodes, simulation } = this.world;
    return [...nodes.keys()]
      .flatMap((name) => simulation.network.connectionsOf(name))
      .filter(({ isOpen, outgoing, other }) => {
        const isPeerGone = !other.incarnation.alive || other.failedWith !== undefined;
        return isOpen && (outgoing.isStalled || isPeerGone);
      });
  }

  private program(name: string): SimulatedNode {
    demand(name !== TEST, "the subject of this fault", "a node", name);
    return this.world.node(name);
  }

  private reset(name: string, text: string, tellPeer: (end: SimulatedConnection) => void): EndFault {
    this.inject({ kind: "connection-reset", text, host: this.world.node(name).name }, true, () => {
      for (const end of this.world.simulation.network.connectionsOf(name)) {
        end.peerReset();
        tellPeer(end);
      }
    })();
    return NOTHING;
  }

  private cut(text: string, host: string, rule: Rule): EndFault {
    return this.inject({ kind: "partition", text, host, ending: `heal: ${text}` }, true, () => {
      const guard = this.world.simulation.network.addRule(rule);
      return () => guard.remove();
    });
  }

  /** @param applies false if it would change nothing, like killing what is not running */
  private inject(fault: Fault, applies: boolean, begin: () => EndFault | void): EndFault {
    const { kind, text, host, ending } = fault;
    const { draw, moment } = this.occasion ?? {};
    const { journal, simulation, isOver, lateWork } = this.world;
    const count = (this.counts.get(text) ?? 0) + 1;
    if (draw === undefined) this.counts.set(text, count);
    const id = draw === undefined ? `${text} #${count}` : `${text}, draw ${draw}`;
    if (!applies || isOver || lateWork !== undefined || this.omitted.has(id)) return NOTHING;
    // A delayed SIGKILL takes effect now, so that this later fault does not overtake it.
    if (kind !== "kill") for (const node of this.world.nodes.values()) node.completeKill();
    const trace = (edge: string): void => simulation.kernel.traceWorld(host, { kind: edge, fault: kind, detail: text });
    const told = moment === undefined ? text : `${text}, ${moment}`;
    this.injected.push({ id, text: told, time: simulation.kernel.now, isDrawn: draw !== undefined });
    journal.add("fault", "", told);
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
