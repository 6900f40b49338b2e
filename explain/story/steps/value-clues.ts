/** Makes the clues (candidate story steps) in which a node stores a version of a key, or a client learns how its operation ended. */
import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { findClientProblem } from "../answering-node.ts";
import { clueAt, endOf, eventAt, type Clue } from "../clues.ts";
import { recordsIn } from "../../facts/events.ts";
import { ancestorsOf, type Holding, type Lineage, type Version } from "../../facts/lineage.ts";
import { shownValue } from "../../facts/observations.ts";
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
