/** Selects the clients' operations that a story lists, mainly the reads and writes of the finding's keys, and makes a step of each. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import { accessesOf } from "../../../runs/plans/operation-table.ts";
import type { StoredKind } from "../../../topologies/operations/stored-values.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import { quoteReply } from "../answering-node.ts";
import { endOf, eventAt, Weight, type Clue } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { operationClue } from "../steps/value-clues.ts";
import { countClientOperations, type Occurrence, type Way } from "./occurrence.ts";

/** If shrinking has left so few operations, the finding probably needs those on other keys too. */
const MAX_ALL_KEYS = 8;

export function listOperationsOn(run: ToldRun, { keys, spaces, end }: Way): RecordedOperation[] {
  const isOwn = (operation: RecordedOperation): boolean => isOn(operation, keys, spaces);
  const listsAllKeys = countClientOperations(run) <= MAX_ALL_KEYS;
  const listed = run.operations.filter((operation) => {
    const { by, invoked, outcome, completed } = operation;
    if (by === "client") return invoked <= end && (listsAllKeys || isOwn(operation));
    return by === "verifier" && outcome === "ok" && completed <= end && isOwn(operation);
  });
  return omitRepeated(run, listed);
}

/** The verifier's calls, and the reads from a real program, tell something new only if their result changes. */
export function omitRepeated({ isCompiled }: ToldRun, listed: readonly RecordedOperation[]): RecordedOperation[] {
  const resultOf = ({ by, f, key, node, value }: RecordedOperation): string =>
    JSON.stringify([by, f, key, node, value]);
  return listed.filter(
    (each) =>
      (each.by === "client" && !(isCompiled && each.readOnly)) ||
      listed.find((other) => resultOf(other) === resultOf(each)) === each,
  );
}

export function keysOf(operation: RecordedOperation): string[] {
  return [operation.key ?? [], accessesOf(operation).map(({ key }) => key)].flat();
}

export function isOn(
  operation: RecordedOperation,
  keys: readonly string[],
  spaces: readonly StoredKind[] = [],
): boolean {
  const isInSpace = spaces.length === 0 || accessesOf(operation).every(({ space }) => spaces.includes(space));
  return isInSpace && keysOf(operation).some((key) => keys.includes(key));
}

/** @param told the clues that have become steps */
export function describeOperation(
  run: ToldRun,
  operation: RecordedOperation,
  { keys, spaces, end }: Way,
  told: readonly Clue[],
): Occurrence {
  const { invoked, outcome, readOnly } = operation;
  const isOwn = isOn(operation, keys, spaces);
  const mayBeHalfDone = isOwn && !readOnly && outcome !== "ok";
  const usual = !isOwn ? Weight.BACKGROUND : readOnly ? Weight.HELPFUL : Weight.IMPORTANT;
  const clues = operationClue(run, operation, mayBeHalfDone ? Weight.ESSENTIAL : usual, end);
  const isUntold = (store: StoryRecord): boolean =>
    !told.some(
      ({ record, host, observed }) =>
        (host ?? record.host) === store.host && (observed ?? record).event === store.event,
    );
  const stores = mayBeHalfDone ? listStores(run, operation, end).filter(isUntold) : [];
  return {
    records: [traceOfCall(operation, recordsIn(run, invoked, invoked)) ?? [], endOf(run, operation) ?? []].flat(),
    clues: clues.map((clue) =>
      (operation.returned?.time ?? Infinity) <= end
        ? quoteReply(run, clue)
        : { ...clue, fact: { kind: "pending", event: eventAt(clue.record) } },
    ),
    effects: stores.map((record) => ({ record, weight: Weight.IMPORTANT })),
  };
}

/** Returns how far a change has come although its client got no success: its first store on each node. */
function listStores(run: ToldRun, change: RecordedOperation, end: number): StoryRecord[] {
  const written = writtenBy(change);
  if (written === undefined) return [];
  const stores = recordsIn(run, change.invoked, end).filter(
    (record) =>
      is(record, "key-stored") && record.data.key === change.key && record.data.value === (written ?? NOTHING),
  );
  return stores.filter((store) => stores.find(({ host }) => host === store.host) === store);
}
