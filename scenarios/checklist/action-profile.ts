/** Observes which disk calls each action of an operator makes, so that the checklist can interrupt it as it does a write. */

import type { FaultReport } from "../../runs/faults/fault-report.ts";
import type { RunReport } from "../../runs/run.ts";
import { SECOND, type FaultSubject } from "../kit.ts";
import { isReplicated, selectStores } from "../profile/node-roles.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { PRIMARY } from "../schedules/schedule.ts";
import { listFolders, listPoints } from "./call-points.ts";
import { ChangeSource, listChangeKinds, type ChangeKind } from "./change-kinds.ts";
import type { ItemPlan, Speeds } from "./item-plan.ts";
import type { Phase, SeenCall, Span } from "./phases.ts";

/** An action that follows a change at once, while the server may still have that change in its buffers. */
export interface ActionAfterChange {
  readonly action: string;
  readonly on: FaultSubject;
  readonly change: ChangeKind;
}

export interface ActionSpan extends ActionAfterChange, Span {}

/** With a workload of the user, all steps of the usual writer are drawn anew. Those of this client stay as they are. */
const CLIENT = "changer";
/** An action mostly works in batches, each with its own sync, and the state between any two of them may be wrong. */
const MAX_SYNCS = 12;
/** An action may return before its work is done. It gets at least this long. */
const MIN_WAIT = SECOND / 2;

/** In a cluster, a leader may refuse an action that a follower accepts, or the reverse. */
export function listActionSubjects(speeds: Speeds): FaultSubject[] {
  if (isReplicated(speeds)) return [{ role: "replica", choice: 0 }, PRIMARY];
  return [{ role: selectStores(speeds).role, choice: 0 }];
}

export function planActionProfile(builder: ItemPlan): ActionSpan[] {
  const changes = listChangeKinds(builder.design).filter(({ isPrepared }) => isPrepared);
  const actions = listSafeActions(builder.design);
  builder.writeOldData();
  return listActionSubjects(builder.speeds).flatMap((on) => {
    performActions(builder, on, actions);
    return changes.flatMap((change) =>
      actions.map((action) => ({ action, on, change, ...actAfterChange(builder, { action, on, change }) })),
    );
  });
}

/**
 * Performs one action after the other. The profile and the items begin so, because the calls of a compaction, for example,
 * depend on how much has changed since the previous one.
 */
export function performActions(builder: ItemPlan, on: FaultSubject, actions: readonly string[]): void {
  for (const action of actions) {
    builder.injectInto(on, { kind: "operator", action }, 0);
    builder.now += measureWait(builder);
  }
}

/**
 * Plans a change, the action, and a read of the change's key.
 *
 * @param interrupt plans the faults that wait for the action's calls, and the recovery from them
 */
export function actAfterChange(
  builder: ItemPlan,
  { action, on, change }: ActionAfterChange,
  interrupt?: () => void,
): Span {
  const source = new ChangeSource(builder.design, change, () => builder.createSerial());
  const key = builder.createKey();
  for (const operation of [...source.prepare(key, builder.createKey()), source.createChange(key)])
    builder.perform(operation, CLIENT, source.workload);
  const from = builder.now;
  builder.injectInto(on, { kind: "operator", action }, 0);
  interrupt?.();
  builder.now += measureWait(builder);
  const to = builder.now;
  for (const read of source.createReads(key)) builder.perform(read, CLIENT, source.workload);
  return { from, to };
}

export function measureWait({ outage }: ItemPlan): number {
  return Math.max(MIN_WAIT, outage);
}

/** Lists a phase for each action that has succeeded and has changed the disk of its node. */
export function listActionPhases(seen: readonly SeenCall[], spans: readonly ActionSpan[], report: RunReport): Phase[] {
  const folders = listFolders(seen.map(({ step }) => step));
  const phases = new Map<string, Phase & { kind: "action" }>();
  const findFault = ({ from }: Span): FaultReport | undefined =>
    report.faults.find(({ planned }) => planned.at === from);
  const succeeded = spans.filter((span) => findFault(span)?.fate === "fired");
  for (const { action, on, change, from, to } of succeeded) {
    const [node] = findFault({ from, to })?.injection?.hosts ?? [];
    const calls = seen.filter(({ host, at }) => host === node && at >= from && at < to);
    const points = listPoints(
      calls.map(({ step }) => step),
      folders,
      MAX_SYNCS,
    );
    if (!points.some(({ isChange }) => isChange)) continue;
    // One item tries all changes after which the action makes the same calls.
    const name = JSON.stringify([action, on, points]);
    const actions = [...new Set(succeeded.flatMap((span) => (span.on === on ? span.action : [])))];
    phases.set(name, {
      kind: "action",
      action,
      actions,
      on,
      points,
      changes: [...(phases.get(name)?.changes ?? []), change],
    });
  }
  return [...phases.values()];
}
