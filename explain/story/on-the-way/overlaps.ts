import { is, type StoryRecord } from "../../facts/events.ts";
import { isDown } from "../../facts/outages.ts";
import type { ToldRun } from "../told-run.ts";
import type { StoryStep } from "../story.ts";

/** The facts that only say what a client was told. */
const ANSWERS = ["event", "answer"];

/**
 * The step of an operation stands where it was answered, so it would seem to have begun after all steps above it. If a
 * fault or another operation came while it was under way, this makes the step say when it began.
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
