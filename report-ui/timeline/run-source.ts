import type { Message } from "../../host/text/message.ts";
import type { Severity } from "../../report/hazard-table.ts";
import { severityOfStory } from "../../report/severity.ts";
import { decisiveStep } from "../../explain/story/story.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Recording, RunSummary } from "../../explain/recording/run-outcome.ts";
import type { Shown } from "./timeline-model.ts";

/** A run with everything that its screens show. */
export interface RunSource extends Shown {
  /** What the run shows; undefined if there is nothing to point out. */
  readonly story: RunHeadline | undefined;
  readonly summary: RunSummary;
}

/** Summarises what a run shows in one sentence, with the records that it refers to. */
export interface RunHeadline {
  /** The title of the finding or the harm; undefined if nothing is wrong. */
  readonly title: Message | undefined;
  /** How bad its harm is. */
  readonly severity?: Severity | undefined;
  readonly message: Message;
  /** The record that shows the finding. */
  readonly record: TraceRecord | undefined;
  /** Other records that are needed to understand it, in order. */
  readonly context: readonly TraceRecord[];
}

/** Converts a worker's recording for the screens. */
export function runSourceOf(recording: Recording): RunSource {
  const { records, causes, machines, states, story: told, summary } = recording;
  const decisive = decisiveStep(told);
  const story = told && {
    title: decisive?.wrong === true || told.finding !== undefined ? told.title : undefined,
    severity: severityOfStory(told),
    message: told.why,
    record: records[decisive?.record ?? -1],
    context: told.steps.flatMap((step) => (step.record === decisive?.record ? [] : (records[step.record] ?? []))),
  };
  return {
    records,
    causes,
    machines,
    states,
    violation: story?.title === undefined ? undefined : story.record,
    story,
    summary,
  };
}
