import type { Message } from "../../../host/text/message.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { findClientProblem } from "../answering-node.ts";
import { clueAt, endOf, eventAt, storyMessage, type Clue } from "../clues.ts";
import { recordsIn, type StoryRecord } from "../../facts/events.ts";
import { ancestorsOf, replicaOf, type Holding, type Lineage, type Version } from "../../facts/lineage.ts";
import { effectsOf, isAt, shownValue } from "../../facts/observations.ts";
import type { ToldRun } from "../told-run.ts";

export function valueOfVersion({ place }: Lineage, { value }: Version): string {
  return shownValue(place, value);
}

/** Returns the clue in which a version is stored for the first time. */
export function storeClue(lineage: Lineage, version: Version | undefined, weight: number): Clue[] {
  const first = lineage.holdings.find((holding) => holding.version === version && holding.record === version.record);
  return holdingClue(lineage, first, weight);
}

export function holdingClue(lineage: Lineage, holding: Holding | undefined, weight: number): Clue[] {
  if (holding === undefined) return [];
  const { record, version, before, how } = holding;
  const params = { ...lineage.place, value: valueOfVersion(lineage, version), before: valueOfVersion(lineage, before) };
  const isUndone = version !== before && ancestorsOf(before).includes(version);
  const stored = isUndone ? "taken-back" : version.value === NOTHING ? "deleted" : "stored";
  const id = how === "stored" ? stored : how === "copied" && isUndone ? "copied-over" : how;
  return [{ record, weight, message: storyMessage(id, params, { replica: nameOf(record) }) }];
}

function nameOf(record: StoryRecord): Message {
  const { host, group } = replicaOf(record);
  return group === undefined ? storyMessage("host", { host }) : storyMessage("host-in-group", { host, group });
}

/** Returns the clue in which a client learns how an operation ended, or in which it asks if it learns that too late. */
export function operationClue(run: ToldRun, operation: RecordedOperation, weight: number, until = Infinity): Clue[] {
  const { invoked, outcome, error } = operation;
  const end = endOf(run, operation);
  const call = traceOfCall(operation, recordsIn(run, invoked, invoked));
  if (end !== undefined && end.time > until) return clueAt(call, weight);
  // For an unknown outcome, show the call, because the record of the error does not have the written value.
  if (outcome === "info" && call !== undefined && error !== undefined) {
    const [event, problem] = [eventAt(call), findClientProblem(run, end)];
    const message = problem
      ? storyMessage("unsure-why", {}, { event, problem })
      : storyMessage("unsure", { code: error }, { event });
    return clueAt(call, weight, message);
  }
  return clueAt(end, weight);
}

/**
 * Returns the clue of the operation that a version of a key is put down to. A store does not name its operation, so if another
 * one with the same effect was under way, the clue says so.
 */
export function originClue(
  run: ToldRun,
  lineage: Lineage,
  change: RecordedOperation,
  weight: number,
  until: number,
): Clue[] {
  const clues = operationClue(run, change, weight, until);
  const { record: store, parent, value = "" } = lineage.versionBy(change) ?? {};
  if (store === undefined || parent === undefined) return clues;
  const rival = lineage.changes.find(
    (each) =>
      each !== change &&
      each.outcome !== "fail" &&
      each.invoked <= Math.min(store.time, change.completed) &&
      (each.returned?.time ?? Infinity) > change.invoked &&
      effectsOf(each).some((effect) => isAt(effect, lineage.place) && effect.explains(parent.value, value)),
  );
  const call = rival && traceOfCall(rival, recordsIn(run, rival.invoked, rival.invoked));
  if (call === undefined) return clues;
  const params = { key: lineage.place.key, client: call.host, callRecord: call.index, operation: change.index };
  const effect = { before: parent.value, after: value };
  return clues.map((clue) => ({
    ...clue,
    message: storyMessage("beside-equal", { ...params, ...effect }, { event: clue.message ?? eventAt(clue.record) }),
  }));
}
