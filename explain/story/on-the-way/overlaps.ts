import { is, type StoryRecord } from "../../facts/events.ts";
import { isDown } from "../../facts/outages.ts";
import type { ToldRun } from "../told-run.ts";
import type { StoryStep } from "../story.ts";

/** The facts that only say what a client was told. */
const ANSWERS = ["event", "answer"];

/**
 * Adds to the step of an operation when the operation began, if a fault or another operation came while it was under way. The step stands
 * at the time of the answer, so a read that was sent before a crash would otherwise seem to have begun after the crash.
 *
 * @param steps in order of time
 */
export function markOverlaps(run: ToldRun, steps: readonly StoryStep[]): StoryStep[] {
  const records = steps.map(({ record }) => run.trace.records[record] as StoryRecord);
  return steps.map((step, place) => {
    const end = records[place] as StoryRecord;
    if (!is(end, "client-answered", "client-refused") || !ANSWERS.includes(step.fact.kind)) return step;
    const { invoked = Infinity } =
      run.operations.find(({ process, returned }) => process === end.data.process && returned?.time === end.time) ?? {};
    const above = records.slice(0, place);
    if (!above.some((record) => record.time > invoked && isOperationOrFault(record))) return step;
    const first = above.findIndex(({ time }) => time > invoked);
    return { ...step, fact: { kind: "overlaps", event: step.fact, step: first + 1, lasted: end.time - invoked } };
  });
}

function isOperationOrFault(record: StoryRecord): boolean {
  return isDown(record) || is(record, "fault-began", "client-invoked", "client-answered", "client-refused");
}
