/** Adds to a story the statements of the transactions behind its finding, so that a reader sees how those transactions overlapped. */
import { definitionOf } from "../../../runs/faults/fault-table.ts";
import type { FaultReport } from "../../../runs/faults/fault-report.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { isNamedAnomaly } from "../../../runs/judge/naming/anomaly-name.ts";
import type { Dependency } from "../../../runs/judge/naming/dependencies.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { eventAt, Weight, type Clue } from "../clues.ts";
import type { Fact } from "../fact.ts";
import type { StoryStep } from "../story.ts";
import type { ToldRun } from "../told-run.ts";
import { operationClue } from "../steps/value-clues.ts";
import { interleave, type Interleaving } from "./interleave.ts";
import { TransactionSelector } from "./select-transactions.ts";

interface ToldStatements {
  readonly interleaving: Interleaving;
  /** The operations for which a decisive interleaving ran, or may have. */
  readonly clues: readonly Clue[];
  /** For a cycle, what its edges come to. */
  readonly conclusion: Fact | undefined;
}

/**
 * Returns undefined if the finding is not about data, or its steps say all that the run shows of its statements.
 *
 * @param faults those that the finding needs
 * @param isExplained whether the story already has a cause, such as a file that was not synced
 */
export function tellStatements(
  run: ToldRun,
  finding: Finding,
  faults: readonly FaultReport[],
  isExplained: boolean,
): ToldStatements | undefined {
  const isAnomaly = isNamedAnomaly(finding);
  if (!isAnomaly && (!run.isCompiled || propertiesOf(finding.kind).harms === undefined)) return undefined;
  const selector = new TransactionSelector(run, finding);
  let suspects = isAnomaly ? selector.selectDependent() : undefined;
  if (!isAnomaly && !isExplained) suspects = selector.selectSuspects(faults.length === 0);
  const selection = suspects ?? selector.selectPlain();
  if (selection === undefined) return undefined;
  // After a crash, a loss of data explains a wrong value as well as a race does.
  const hasCrash = faults.some(({ planned }) => definitionOf(planned.fault.kind).crash === true);
  const isDecisive = suspects !== undefined && (isAnomaly || suspects.pattern === "repeated" || !hasCrash);
  const interleaving = { ...interleave(run, selection, (each) => selector.ofOperations.machineOf(each)), isDecisive };
  const operations = isDecisive ? selector.listOperations(selection) : [];
  return {
    interleaving,
    clues: operations.flatMap((operation) => operationClue(run, operation, Weight.ESSENTIAL)),
    conclusion: describeCycle(selection.dependencies ?? []),
  };
}

/** A cycle that needs real time or the order of a client may be serializable, as a stale read is. */
function describeCycle(edges: readonly Dependency[]): Fact | undefined {
  if (edges.length < 2) return undefined;
  const needsOrder = edges.some(({ relation }) => relation === "process" || relation === "realtime");
  return { kind: "seen-cycle", transactions: edges.map(({ from }) => from), needsOrder };
}

/** Removes the last request from the steps of operations, which the statements show better. */
export function omitReplies(clues: readonly Clue[]): Clue[] {
  return clues.map((clue) =>
    clue.fact?.kind === "answer" && is(clue.record, "client-answered") ? { ...clue, fact: eventAt(clue.record) } : clue,
  );
}

/** Leaves out the messages behind the steps. A fault that was injected after the last statement is the first step to go. */
export function focusOnRace({ machines }: ToldRun, steps: readonly StoryStep[], { rows }: Interleaving): StoryStep[] {
  const end = rows.at(-1)?.time ?? Infinity;
  return steps.map(({ causes: _causes, ...step }) =>
    step.time > end && !step.wrong && !machines.clients.includes(step.hosts[0] ?? "")
      ? { ...step, added: "optional" }
      : step,
  );
}

/** Puts the label of a transaction before the step of its operation. */
export function labelSteps(run: ToldRun, steps: readonly StoryStep[], { columns }: Interleaving): StoryStep[] {
  return steps.map((step) => {
    const record = run.trace.records[step.record] as StoryRecord;
    const { operation } = columns.find((each) => isRecordOf(record, run.operations[each.operation ?? -1])) ?? {};
    if (operation === undefined || step.hosts[0] !== record.host) return step;
    return { ...step, fact: { kind: "labelled", event: step.fact, transaction: operation } };
  });
}

function isRecordOf(record: StoryRecord, operation: RecordedOperation | undefined): boolean {
  if (operation === undefined || record.data.process !== operation.process) return false;
  if (is(record, "client-invoked")) return record.time === operation.invoked;
  return is(record, "client-answered", "client-refused") && record.time === operation.returned?.time;
}
