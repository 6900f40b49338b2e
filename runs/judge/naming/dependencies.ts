/** Relates an anomaly of transactions to their steps. Its name and its story both need that. */
import type { CycleStep } from "../../../checkers/cycle.ts";
import type { HistoryValue } from "../../../checkers/history.ts";
import { describeValue } from "../../../checkers/support/describe-value.ts";
import { isList } from "../../../checkers/support/identity.ts";
import { microOperationsOf, type MicroOperation } from "../../../checkers/transactions/micro-operation.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Finding } from "../../scenario.ts";
import { itemAt } from "../../../checkers/support/lookup.ts";

/** Why one transaction must come before another. The order of a client and real time concern no steps. */
export interface Dependency extends CycleStep {
  /** The places of the two steps within their transactions. */
  readonly fromStep?: number | undefined;
  readonly toStep?: number | undefined;
}

/** Returns the steps of a transaction. Its reads have results only if it has succeeded. */
export function listSteps(transaction: RecordedOperation): MicroOperation[] {
  return microOperationsOf(transaction, transaction.outcome === "ok" ? transaction.value : transaction.input);
}

/** Returns the dependencies that prove an anomaly. They form a cycle, unless there is only one. */
export function listDependencies(finding: Finding, operations: readonly RecordedOperation[]): Dependency[] {
  if (finding.kind !== "transaction-anomaly") return [];
  const stepsOf = (index: number): MicroOperation[] => listSteps(operations[index] as RecordedOperation);
  return (finding.cycle ?? deriveEdges(finding, operations)).map((edge) => {
    const { from, to, relation, key, message } = edge;
    const { value, previous } = message.params;
    if (relation === "ww")
      return {
        ...edge,
        fromStep: findAppend(stepsOf(from), key, previous),
        toStep: findAppend(stepsOf(to), key, value),
      };
    if (relation === "wr")
      return {
        ...edge,
        fromStep: findAppend(stepsOf(from), key, value),
        toStep: findRead(stepsOf(to), key, value, true),
      };
    if (relation === "rw")
      return {
        ...edge,
        fromStep: findRead(stepsOf(from), key, value, false),
        toStep: findAppend(stepsOf(to), key, value),
      };
    return edge;
  });
}

/** The checker finds these anomalies without its graph, so they come without a cycle. */
function deriveEdges(finding: Finding, operations: readonly RecordedOperation[]): CycleStep[] {
  const { operation, related = [], message } = finding;
  const [one, other] = [itemAt(operations, operation), itemAt(operations, related[0])];
  const key = String(message.params["key"]);
  if (one === undefined) return [];
  if (message.id === "anomaly-internal") return deriveChangedRead(one, key, operations);
  if (other === undefined) return [];
  if (message.id === "anomaly-G1a" || message.id === "anomaly-G1b")
    return [createEdge("wr", other, one, key, String(message.params["value"]))];
  if (message.id !== "anomaly-lost-update") return [];
  return [
    createEdge("rw", one, other, key, listAppended(other, key)[0] ?? ""),
    createEdge("rw", other, one, key, listAppended(one, key)[0] ?? ""),
  ];
}

/** Finds another transaction whose element only some of a transaction's reads of a key have returned. */
function deriveChangedRead(
  reader: RecordedOperation,
  key: string,
  operations: readonly RecordedOperation[],
): CycleStep[] {
  const own = listAppended(reader, key);
  const reads = listSteps(reader)
    .filter((step) => isOn(step, "read", key))
    .map(({ value }) => describeElements(value));
  const element = reads.flat().find((each) => !own.includes(each) && reads.some((read) => !read.includes(each)));
  if (element === undefined) return [];
  const writer = operations.find((each) => each.op === "txn" && listAppended(each, key).includes(element));
  if (writer === undefined) return [];
  return [createEdge("rw", reader, writer, key, element), createEdge("wr", writer, reader, key, element)];
}

function createEdge(
  relation: "wr" | "rw",
  { index: from }: RecordedOperation,
  { index: to }: RecordedOperation,
  key: string,
  value: string,
): CycleStep {
  return { from, to, relation, key, message: { id: `step-${relation}`, params: { from, to, key, value } } };
}

function listAppended(transaction: RecordedOperation, key: string): string[] {
  return microOperationsOf(transaction, transaction.input)
    .filter((step) => isOn(step, "append", key))
    .map(({ value }) => describeValue(value));
}

function findAppend(steps: readonly MicroOperation[], key: string | undefined, element: unknown): number | undefined {
  return findPlace(steps, (step) => isOn(step, "append", key) && describeValue(step.value) === element);
}

function findRead(
  steps: readonly MicroOperation[],
  key: string | undefined,
  element: unknown,
  hasElement: boolean,
): number | undefined {
  return findPlace(
    steps,
    (step) => isOn(step, "read", key) && describeElements(step.value).includes(String(element)) === hasElement,
  );
}

function findPlace(steps: readonly MicroOperation[], fits: (step: MicroOperation) => boolean): number | undefined {
  const place = steps.findIndex(fits);
  return place < 0 ? undefined : place;
}

/** An edge has its key and its elements only in the form in which the checker's sentences show them. */
function isOn(step: MicroOperation, f: MicroOperation["f"], key: string | undefined): boolean {
  return step.f === f && describeValue(step.key) === key;
}

function describeElements(list: HistoryValue): string[] {
  return isList(list) ? list.map((element) => describeValue(element)) : [];
}
