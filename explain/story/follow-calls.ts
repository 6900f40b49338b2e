import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { Finding } from "../../runs/scenario.ts";
import { eventAt, storyMessage, Weight, type Clue, type Trail } from "./clues.ts";
import type { ToldRun } from "./told-run.ts";
import { operationClue } from "./value-clues.ts";

/**
 * Shows the operations of a user's workload that contradict each other. Nothing tells how a design stores their data,
 * so no cause is named. Returns undefined for any other finding.
 */
export function followCalls(run: ToldRun, { kind, operation = -1, related = [] }: Finding): Trail | undefined {
  if (kind !== "workload-violated" && kind !== "workload-loss") return undefined;
  const calls = [operation, ...related].flatMap((index) => run.operations[index] ?? []);
  const shown = calls.flatMap((call) => operationClue(run, call, Weight.ESSENTIAL).map((clue) => ({ call, clue })));
  const clues = shown.map(({ clue }) => clue);
  return {
    clues: shown.map(({ call, clue }, at) => ({ ...markOverlap(clue, call, clues), wrong: at === 0 })),
    needsAllClues: true,
    why: undefined,
    keys: calls.slice(0, 1).flatMap(({ key }) => key ?? []),
  };
}

/** A step stands where its call was answered, so two calls that overlap would seem to have come one after the other. */
function markOverlap(clue: Clue, { invoked }: RecordedOperation, all: readonly Clue[]): Clue {
  const { record } = clue;
  const other = all.find((each) => each.record.time > invoked && each.record.index < record.index);
  if (other === undefined) return clue;
  const params = { lasted: record.time - invoked, otherRecord: other.record.index };
  return { ...clue, message: storyMessage("overlaps", params, { event: eventAt(record) }) };
}
