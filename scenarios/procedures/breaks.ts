/** The ways in which a procedure breaks off at one of its steps. */

import type { Trigger } from "../../runs/faults/trigger.ts";
import { DEFAULT_PROGRESS } from "../../runs/recovery-time.ts";
import type { FaultKind } from "../../topologies/definition/fault-model.ts";
import { ALL_NODES, type Duration, type Fault, type FaultSubject, type RandomStream } from "../kit.ts";
import {
  CRASHES,
  disturbMessages,
  FROM_NODES,
  KILL,
  POWER_LOSS,
  PRIMARY,
  RESET,
  SYNCED,
} from "../schedules/schedule.ts";
import { OUTAGE, type ProcedurePlan } from "./procedure-plan.ts";
import type { Party, ProcedureStep } from "./procedure.ts";

/** The step at which one run breaks its procedure. */
export interface Break {
  readonly builder: ProcedurePlan;
  readonly random: RandomStream;
  readonly step: ProcedureStep;
  /** Chooses one of the times that the step is taken, counted from 1. */
  readonly nth: number;
  /** The time at which the step is expected. */
  readonly due: Duration;
  /** The time by which the procedure is over if nothing breaks it. */
  readonly until: Duration;
}

interface Way {
  /** The kinds of faults of which a design must tolerate one. */
  readonly needs: readonly FaultKind[];
  readonly fits: (step: ProcedureStep) => boolean;
  /** Injects the fault that decides whether the step was broken, then any others, and returns how long they last. */
  readonly plan: (at: Break) => Duration;
}

const CRASH_KINDS = CRASHES.map(({ kind }) => kind);
const ISOLATED: Fault = { kind: "partition", shape: "isolate" };
/** A design that recovers in the default time gives up well within this one. */
const BEYOND_TIMEOUTS: Duration = DEFAULT_PROGRESS / 2;

const isNode = (party: Party | undefined): boolean => typeof party === "number";
const isTakenByNode = ({ by }: ProcedureStep): boolean => isNode(by);
const goesToNode = ({ to }: ProcedureStep): boolean => isNode(to);
const always = (): boolean => true;

/** Neighbours differ much, because a short hunt tries only the next few of them on each step. */
export const WAYS = {
  "sender-restarts": { needs: CRASH_KINDS, fits: isTakenByNode, plan: (at) => restart(at, awaitStep(at)) },
  "receiver-away": {
    needs: [...CRASH_KINDS, "partition"],
    fits: goesToNode,
    plan: (at) => stayAway(at, awaitReceiver(at)),
  },
  lost: { needs: ["connection-reset"], fits: ({ by, to }) => isServer(by) && isServer(to), plan: loseMessages },
  "restart-after-sync": {
    needs: CRASH_KINDS,
    fits: always,
    plan: (at) => restart(at, awaitSync(at)),
  },
  "sender-cut-off": {
    needs: ["partition"],
    fits: ({ by }) => by !== "service" && by !== "on-call",
    plan: cutOffSender,
  },
  "receiver-restarts": {
    needs: CRASH_KINDS,
    fits: goesToNode,
    plan: (at) => restart(at, awaitReceiver(at)),
  },
  "primary-away": {
    needs: [...CRASH_KINDS, "partition"],
    fits: always,
    plan: (at) => stayAway(at, { ...awaitStep(at), there: false }),
  },
  reset: { needs: ["connection-reset"], fits: goesToNode, plan: (at) => inject(at, awaitReceiver(at), RESET, 0) },
  "sender-dies": {
    needs: CRASH_KINDS,
    fits: isTakenByNode,
    plan: (at) => crash(at, awaitStep(at), at.builder.failovers(OUTAGE)),
  },
  held: { needs: ["clog"], fits: ({ to }) => to !== undefined, plan: (at) => holdMessages(at, drawLength(at, 2)) },
  blackout: { needs: CRASH_KINDS, fits: always, plan: blackOut },
} as const satisfies Readonly<Record<string, Way>>;

export type WayName = keyof typeof WAYS;

/** Delays all messages of the step's kind, from just before the chosen one. */
export function holdMessages({ builder, step, due, nth }: Break, lasts: Duration): Duration {
  const node = [step.by, step.to].find((party) => typeof party === "number") ?? 0;
  const on: FaultSubject =
    builder.design.faultModel.within.get("clog") === "any" ? ALL_NODES : { role: "node", choice: node };
  const from = nth === 1 ? Math.min(due, builder.begins) - 1 : due - 1;
  builder.inject(from, due - from + lasts, on, { kind: "held-messages", message: nameOfMessage(step) });
  return lasts;
}

function isServer(party: Party | undefined): boolean {
  return isNode(party) || party === "service";
}

function nameOfMessage({ step }: ProcedureStep): string {
  return "message" in step ? step.message : "";
}

function awaitStep({ step: { step, by }, nth }: Break): Trigger {
  // No fault can be addressed to these hosts, so their messages count where they arrive.
  if ((by === "service" || by === "on-call") && "message" in step)
    return { step: { ...step, edge: "delivered" }, nth, by: ALL_NODES, there: true };
  const role = by === "client" || by === "operator" ? by : "node";
  return { step, nth, by: { ...ALL_NODES, role }, there: true };
}

/** A node answers a message as soon as it arrives, so the receiver must fail while the message is on its way. */
function awaitReceiver(at: Break): Trigger {
  const trigger = awaitStep(at);
  return trigger.step === at.step.step ? { ...trigger, atReceiver: true } : trigger;
}

/** One step may lead to several changes on a disk, and no message marks the moments between those. */
function awaitSync({ step, random }: Break): Trigger {
  return { step: SYNCED, nth: random.pick([1, 1, 2, 3, 4, 6]), after: step.step, by: ALL_NODES, there: true };
}

function inject({ builder, until }: Break, trigger: Trigger, fault: Fault, lasts: Duration, on = PRIMARY): Duration {
  builder.inject(builder.begins - 1, lasts, on, fault, { trigger, until: until + lasts });
  return lasts;
}

function crash(at: Break, trigger: Trigger, lasts: Duration): Duration {
  return inject(at, trigger, at.builder.pickFault(at.random, CRASHES), lasts, ALL_NODES);
}

/** Sometimes the node is cut off too, so that clients see what it has half done before the others can repair that. */
function restart(at: Break, trigger: Trigger): Duration {
  const lasts = crash(at, trigger, at.builder.moment);
  return at.random.chance(1, 4) ? inject(at, trigger, FROM_NODES, at.builder.failovers(OUTAGE), ALL_NODES) : lasts;
}

function blackOut(at: Break): Duration {
  const trigger = at.random.chance(1, 2) ? awaitStep(at) : awaitSync(at);
  return crash(at, { ...trigger, there: false }, at.builder.moment);
}

function stayAway(at: Break, trigger: Trigger): Duration {
  const fault = at.builder.pickFault(at.random, [KILL, POWER_LOSS, FROM_NODES, FROM_NODES]);
  return inject(at, trigger, fault, drawLength(at), trigger.there === true ? ALL_NODES : PRIMARY);
}

/** In half of the runs, what the sender has sent meanwhile arrives late, and in the others never. */
function cutOffSender(at: Break): Duration {
  const trigger = awaitStep(at);
  const lasts = inject(at, trigger, isNode(at.step.by) ? FROM_NODES : ISOLATED, drawLength(at), trigger.by);
  if (at.random.chance(1, 2)) inject(at, { ...trigger, delay: lasts - 1 }, RESET, lasts, trigger.by);
  return lasts;
}

/** If the step is a reply, its request has taken effect, but the sender never hears of that. */
function loseMessages(at: Break): Duration {
  const { builder, step, nth, due } = at;
  const [from, lasts] = [nth === 1 ? builder.begins - 1 : due - 1, builder.failovers(OUTAGE + 0.5)];
  builder.inject(from, due - from + lasts, ALL_NODES, disturbMessages({ lost: 100 }, nameOfMessage(step)));
  return lasts;
}

/** Most breaks outlast a failover. An operator's action may be retried for much longer, and some must see it given up. */
function drawLength({ builder, random }: Break, longOneIn = 8): Duration {
  const isLong = builder.situation.occasion.kind === "action" && random.chance(1, longOneIn);
  return Math.max(builder.failovers(OUTAGE + 0.5), isLong ? BEYOND_TIMEOUTS : 0);
}
