import type { ClientPlan, ClusterConfig, ClusterSettings, Duration, RandomStream } from "../kit.ts";
import type { Fault, FaultSubject, PlannedFault } from "../../runs/faults/fault.ts";
import type { Step } from "../../runs/faults/trigger.ts";
import { toleratesKind, type FaultModel } from "../../topologies/definition/fault-model.ts";

/** A rate per million at which a fault affects every message or call. */
export const ALWAYS = 1_000_000;

/** What a schedule must know about the designs on which a scenario runs. */
export interface ScheduleContext {
  /** For each procedure of several steps, the names that different designs give to the action that begins it. */
  readonly procedures: readonly (readonly string[])[];
  /** Whose machine drives these procedures. */
  readonly driver: "operator" | "coordinator";
  /** The time after which a primary that does not answer has usually been replaced. */
  readonly takeover: Duration;
  /**
   * The approximate length of the primary's lease, for designs in which only the primary relies on its clock. Without
   * it, a schedule draws both the length and the role of the node that relies on it.
   */
  readonly lease?: Duration;
}

/** Faults in a certain order, and the clients that they need. */
export interface Scheduled {
  /** How long the whole schedule lasts. */
  readonly span: Duration;
  readonly faults: readonly PlannedFault[];
  /** These clients come first in the plan, so a fault can choose one by its index in this list. */
  readonly clients?: readonly ClientPlan[];
  /** The least number of replicas. */
  readonly replicas?: number;
  /** These engine options and cluster settings override those of the scenario. */
  readonly engine?: ClusterConfig["engine"];
  readonly settings?: ClusterSettings;
  /** Whether the cluster must clean up at the end, even if the scenario does not ask for it. */
  readonly rest?: boolean;
}

/** Draws an order of events that random faults hardly ever produce. It names roles, so it fits every design. */
export type Schedule = (random: RandomStream, stage: ScheduleContext) => Scheduled;

export const PRIMARY: FaultSubject = { role: "primary", choice: 0 };

export const KILL: Fault = { kind: "kill" };
/** Leaves a node only what it has synced. */
export const POWER_LOSS: Fault = { kind: "power-loss", keeps: "nothing" };
/** A power loss that keeps a part of what was not synced leaves other states than one that keeps nothing. */
export const CRASHES: readonly Fault[] = [{ kind: "power-loss" }, POWER_LOSS, KILL];
export const SYNCED: Step = { call: "fsync", edge: "ends" };
/** While a sync is under way, a crash decides whether it takes effect. Right after it, the node relies on it. */
export const SYNCS: readonly Step[] = [{ call: "fsync", edge: "begins" }, SYNCED];
export const RESET: Fault = { kind: "connection-reset" };

/** Cuts a host off from the other nodes. Clients still reach it. */
export const FROM_NODES: Fault = { kind: "partition", shape: "from-nodes" };
/** Cuts only the links between the hosts that the fault hits. */
export const BETWEEN: Fault = { kind: "partition", shape: "between" };

/** A count that selects all hosts of a role, because no plan has this many. */
export const ALL = 60;

/** Beginnings of keys that lie in different ranges of a sharded cluster, whichever boundaries a scenario has drawn. */
export const SPREAD_KEYS: readonly string[] = ["a0", "a2", "k00", "k01", "k03", "l2"];

/** Returns a fault that hits at a fixed time, without waiting for a write or a trigger. */
export function inject(at: Duration, lasts: Duration, on: FaultSubject, fault: Fault): PlannedFault {
  return { at, lasts, duringWrite: false, on, fault };
}

/** Draws one of the hosts with a role. */
export function anyOf(random: RandomStream, role: FaultSubject["role"]): FaultSubject {
  return { role, choice: random.below(ALL) };
}

/** Draws one of the choices whose fault a design tolerates; undefined if there is none. */
export function pickTolerated<Choice extends Fault | { readonly fault: Fault }>(
  random: RandomStream,
  model: FaultModel,
  choices: readonly Choice[],
): Choice | undefined {
  const tolerated = choices.filter((choice: Fault | { readonly fault: Fault }) =>
    toleratesKind(model, "kind" in choice ? choice.kind : choice.fault.kind),
  );
  return tolerated.length === 0 ? undefined : random.pick(tolerated);
}

/** Each rate is in percent of the messages. */
export interface MessageRates {
  readonly lost?: number;
  readonly late?: number;
  readonly repeated?: number;
  readonly maxDelay?: Duration;
}

/** Returns the fault that loses, delays and repeats messages. @param message their kind; default all */
export function disturbMessages(
  { lost, late, repeated, maxDelay }: MessageRates,
  message?: string,
): Extract<Fault, { kind: "unreliable-messages" }> {
  const percent = ALWAYS / 100;
  return {
    kind: "unreliable-messages",
    ...(message !== undefined && { message }),
    ...(lost !== undefined && { lost: lost * percent }),
    ...(late !== undefined && { late: late * percent }),
    ...(repeated !== undefined && { repeated: repeated * percent }),
    ...(maxDelay !== undefined && { maxDelay }),
  };
}

/** Draws a fault after which the other nodes hear nothing from a node. */
export function drawOutage(random: RandomStream): Fault {
  return random.pick<Fault>([
    { kind: "kill" },
    { kind: "power-loss" },
    { kind: "pause" },
    { kind: "partition", shape: "isolate" },
    FROM_NODES,
  ]);
}

/** Lets an operator begin a procedure, by whichever of its actions the design has. */
export function begin(random: RandomStream, at: Duration, actions: readonly string[]): PlannedFault[] {
  const on = anyOf(random, "node");
  return actions.map((action) => inject(at, 0, on, { kind: "operator", action }));
}
