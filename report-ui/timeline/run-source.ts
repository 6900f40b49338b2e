import type { Message } from "../../checkers/message.ts";
import { sumOf } from "../../evaluation/trial.ts";
import { decisiveStep } from "../../report/story/story.ts";
import type { StateChange } from "../../report/timeline/moments.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Recording, RunSummary } from "../engine-room/messages.ts";
import type { Shown } from "./timeline-model.ts";

/** A run with everything that its screens show. */
export interface RunSource extends Shown {
  /** The changes of node states, in order. */
  readonly states: readonly StateChange[];
  /** What the run shows; undefined if there is nothing to point out. */
  readonly story: Story | undefined;
  readonly summary: RunSummary;
  /** Acknowledged writes that were missing at the end. That is no violation if the design does not promise to keep them. */
  readonly lostWrites?: number;
}

/** Summarises what a run shows in one sentence, with the records that it refers to. */
export interface Story {
  /** The title of the finding; undefined if nothing is wrong and the run only illustrates something. */
  readonly title: Message | undefined;
  readonly claim: string | undefined;
  readonly message: Message;
  /** The record that shows the finding. */
  readonly record: TraceRecord | undefined;
  /** Other records that are needed to understand it, in order. */
  readonly context: readonly TraceRecord[];
}

/** Converts a worker's recording for the screens. */
export function runSourceOf(recording: Recording): RunSource {
  const { records, causes, machines, states, story: told, summary, metrics } = recording;
  const decisive = decisiveStep(told);
  const story = told && {
    title: told.finding && told.title,
    claim: told.claim,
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
    lostWrites: sumOf(metrics, "lost-writes"),
  };
}
