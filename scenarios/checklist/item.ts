/** What the items of the checklist have in common: how they reach a phase, and how they aim at one of its calls. */

import type { Need } from "../../runs/faults/needs.ts";
import type { CallStep, Trigger } from "../../runs/faults/trigger.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { ALL_NODES, SECOND, type Fault } from "../kit.ts";
import { actAfterChange, measureWait, performActions } from "./action-profile.ts";
import {
  changeOtherWorkloads,
  crashInWrite,
  fill,
  prepareChange,
  writeDoomedKeys,
  type Filling,
} from "./activities.ts";
import { isSameFile, type CallKind, type CallPoint } from "./call-points.ts";
import type { ItemPlan } from "./item-plan.ts";
import type { Timing } from "../definition/plan-builder.ts";
import type { PhaseProfile } from "./phase-profile.ts";
import type { Phase } from "./phases.ts";

/** One short run, which asks one question. */
export interface Item {
  /**
   * Among the items that need the same, those of a lower rank run first.
   *
   * - 0: the most basic question of its kind.
   * - 1: a state in which stores often have bugs.
   * - 2: any other state of its own.
   * - 3: a state that other items nearly reach too.
   * - 4: a larger and more costly form of another item.
   */
  readonly rank: 0 | 1 | 2 | 3 | 4;
  /** What a failure of the item needs. Default "kill-or-network". */
  readonly needs?: Need;
  /** Whether it is the first to try a fault or an action that the adapter has asked for. Default false. */
  readonly isDeclared?: boolean;
  /** Present if its fault waits for a disk call. */
  readonly aim?: ItemAim;
  readonly plan: (builder: ItemPlan) => void;
  /** Present if the plan hits the disks of all nodes of a cluster. It asks the same of one of them. */
  readonly planOnOneNode?: (builder: ItemPlan) => void;
}

interface ItemAim {
  readonly phase: Phase["kind"];
  readonly call: CallKind;
  readonly fault: Fault["kind"];
}

export function describeAim(phase: Phase, point: CallPoint, fault: Fault["kind"]): ItemAim {
  return { phase: phase.kind, call: point.kind, fault };
}

/** What all items of a design depend on. */
export interface Subject extends Omit<DesignProfile, "phases" | "traffic"> {
  readonly design: ProfiledDesign;
}

/** The items that aim at disk calls also depend on the profile of the phases, which a hunt makes only when they are due. */
export interface DiskSubject extends Subject, PhaseProfile {}

/** A run may repeat a compaction until it has made this many writes. */
const MAX_WRITES = 400;
/** A repetition costs a start, and in the phase of recovery two. */
const MAX_ROUNDS = 6;

/** Returns the timing of a fault at one edge of a call. */
export function aimAt(builder: ItemPlan, { kind, nth, after }: CallPoint, edge: CallStep["edge"], due: Timing): Timing {
  const by = builder.speeds.nodes > 1 && { by: builder.node };
  return { ...due, trigger: { step: { ...kind, edge }, nth: nth[edge], ...(after && { after }), ...by } };
}

/** Returns a trigger for the moment at which a client gets an answer. The next sync would hide a missing one. */
export function awaitAnswer(nth: number, after?: CallStep): Trigger {
  return { step: { event: "client-answered" }, nth, ...(after && { after }), by: { ...ALL_NODES, role: "client" } };
}

/** Returns how often one run should go through a phase. Each repetition saves a first start, and a last restart. */
export function countRounds(phase: Phase): number {
  if (phase.kind === "first-start" || phase.kind === "action") return 1;
  if (phase.kind === "compaction")
    return Math.max(1, Math.min(MAX_ROUNDS, Math.floor(MAX_WRITES / phase.filling.writes)));
  return phase.kind === "write" ? MAX_ROUNDS : 2;
}

/**
 * Takes a server through a phase. After a write or a compaction, the next step follows at once.
 *
 * @param addFaults is called when the faults must begin to wait for their calls
 * @param point the call that the phase must have. By default, it need have none in particular
 */
export function enterPhase(
  builder: ItemPlan,
  subject: DiskSubject,
  phase: Phase,
  addFaults: (due: Timing) => void,
  point?: CallPoint,
): void {
  builder.settings = phase.settings;
  if (phase.kind === "first-start") return addFaults({ fromStart: true });
  builder.writeOldData();
  changeOtherWorkloads(builder);
  switch (phase.kind) {
    case "write": {
      const perform = prepareChange(builder, phase.change, subject.valueBytes - builder.random.below(100));
      addFaults({});
      return perform();
    }
    case "compaction": {
      const filling = withReserve(phase.filling);
      const doomed = writeDoomedKeys(builder, filling);
      addFaults({});
      return fill(builder, filling, builder.period, doomed);
    }
    case "recovery":
      writeRecoveredFiles(builder, subject, point);
      builder.write();
      crashInWrite(builder, () => addFaults({ afterPrevious: true }));
      return builder.awaitRecovery();
    case "action":
      return interruptAction(builder, phase, addFaults);
    case "stop":
      builder.crash({ kind: "graceful-stop" });
      addFaults({ afterPrevious: true });
      builder.now += phase.lasts;
      return builder.awaitRecovery();
    case "timer":
      builder.writeOldData();
      addFaults({});
      builder.now += phase.wait + SECOND;
  }
}

/** The adapter's other actions come before and after it, as in the profile, because `add` may need `remove`, for example. */
function interruptAction(builder: ItemPlan, phase: Phase & { kind: "action" }, addFaults: (due: Timing) => void): void {
  const { on, changes, actions } = phase;
  builder.node = on;
  for (const change of changes) {
    performActions(builder, on, actions);
    for (const action of actions)
      actAfterChange(builder, { action, on, change }, () => {
        if (action !== phase.action) return;
        addFaults({ until: builder.now + measureWait(builder) });
        builder.awaitRecovery();
      });
  }
}

/** A server with more data, or one that has just compacted, may wait longer than it did in the profile. */
export function withReserve(filling: Filling): Filling {
  return { ...filling, writes: 2 * filling.writes + 8 };
}

/** The recovery of the profile had the files of a compaction. Costly ones are left out unless the call is on one. */
function writeRecoveredFiles(builder: ItemPlan, { phases }: DiskSubject, point: CallPoint | undefined): void {
  const hasFileOfPoint = ({ points }: Phase): boolean =>
    points.some(({ kind }) => point !== undefined && isSameFile(kind, point.kind));
  const isInEveryRun = phases.some((phase) => phase.kind === "first-start" && hasFileOfPoint(phase));
  const compaction = phases.find((phase) => phase.kind === "compaction");
  if (compaction === undefined || (compaction.settings === undefined) !== (builder.settings === undefined)) return;
  if (countRounds(compaction) === MAX_ROUNDS || (point !== undefined && !isInEveryRun))
    fill(builder, compaction.filling);
}

/** Ends an item. A server that appends behind a damaged record loses the later writes only at its next start. */
export function writeAndRestart(builder: ItemPlan): void {
  builder.write();
  builder.write();
  builder.restart();
}

/** Returns the need of a question that only a disk which promises no more than POSIX raises in full. */
export function chooseStrictestNeed({ design }: Subject): Need {
  return design.fileSystem === "ext4" ? "power-loss" : "strict-posix";
}

export function worsen(rank: Item["rank"], by: number): Item["rank"] {
  return Math.min(3, rank + by) as Item["rank"];
}
