import { is, type StoryRecord } from "../../facts/events.ts";
import { isDown } from "../../facts/outages.ts";
import { storyMessage } from "../clues.ts";
import type { ToldRun as Sources } from "../told-run.ts";
import { prove } from "../legacy.ts";
import type { StoryStep } from "../story.ts";

/** The sentences that only say what a client was told. */
const ANSWERS = ["event", "answer"];

/**
 * The step of an operation stands where it was answered, so it would seem to have begun after all steps above it. If a
 * fault or another operation came while it was under way, this makes the step say when it began.
 *
 * @param steps in order of time
 */
export function markOverlaps(run: Sources, steps: readonly StoryStep[]): StoryStep[] {
  const records = steps.map(({ record }) => run.trace.records[record] as StoryRecord);
  return steps.map((step, place) => {
    const end = records[place] as StoryRecord;
    if (!is(end, "client-answered", "client-refused") || !ANSWERS.includes(step.fact.kind)) return step;
    const { invoked = Infinity } =
      run.operations.find(({ process, returned }) => process === end.data.process && returned?.time === end.time) ?? {};
    const above = records.slice(0, place);
    if (!above.some((record) => record.time > invoked && isOperationOrFault(record))) return step;
    const first = above.findIndex(({ time }) => time > invoked);
    const params = { step: first + 1, lasted: end.time - invoked, otherRecord: records[first]?.index ?? -1 };
    const message = storyMessage("overlaps", params, { event: step.fact });
    const evidence = prove(run, message, end);
    return evidence === undefined ? step : { ...step, fact: message, evidence };
  });
}

function isOperationOrFault(record: StoryRecord): boolean {
  return isDown(record) || is(record, "fault-began", "client-invoked", "client-answered", "client-refused");
}
