import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { findClientProblem } from "../answering-node.ts";
import { clueAt, endOf, eventAt, factOf, type Clue } from "../clues.ts";
import { recordsIn } from "../../facts/events.ts";
import { ancestorsOf, type Holding, type Lineage, type Version } from "../../facts/lineage.ts";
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
  const { record, host, group, version, how } = holding;
  const [value, before] = [valueOfVersion(lineage, version), valueOfVersion(lineage, holding.before)];
  const isUndone = version !== holding.before && ancestorsOf(holding.before).includes(version);
  const { key } = lineage.place;
  return clueAt(record, weight, { kind: "stored", host, group, key, value, before, how, isUndone });
}

/** Returns the clue in which a client learns how an operation ended, or in which it asks if it learns that too late. */
export function operationClue(run: ToldRun, operation: RecordedOperation, weight: number, until = Infinity): Clue[] {
  const { invoked, outcome, error } = operation;
  const end = endOf(run, operation);
  const call = traceOfCall(operation, recordsIn(run, invoked, invoked));
  if (end !== undefined && end.time > until) return clueAt(call, weight);
  // For an unknown outcome, show the call, because the record of the error does not have the written value.
  if (outcome !== "info" || call === undefined || error === undefined) return clueAt(end, weight);
  return clueAt(call, weight, {
    kind: "unsure",
    event: eventAt(call),
    code: error,
    problem: findClientProblem(run, end),
  });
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
  const equal = { client: call.host, key: lineage.place.key, evidence: [call.index] };
  return clues.map((clue) => ({ ...clue, fact: { kind: "beside-equal", event: factOf(clue), ...equal } }));
}
