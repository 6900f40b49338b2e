import type { Message } from "../../checkers/message.ts";
import type { FindingKind } from "../../runs/scenario.ts";

/** A reader follows this many steps at a glance. */
export const MAX_STEPS = 7;

/** One thing that happened on the way to a finding. */
export interface StoryStep {
  /** The index of the trace record that shows it. */
  readonly record: number;
  /** True time, in nanoseconds. */
  readonly time: number;
  /** The machines that the step names; the first is the one on which it happened. */
  readonly hosts: readonly string[];
  readonly message: Message;
  /** Whether this is the step in which the finding shows. */
  readonly wrong: boolean;
  /** What the evaluated document calls this moment, such as "T2". */
  readonly label?: string;
}

/** How a mode that exists to show a flaw is repaired. */
export interface Remedy {
  readonly message: Message;
  /** The mode with the repair. */
  readonly topology: string;
  /** Whether the same plan holds on that mode; undefined if its run there decided nothing. */
  readonly holds?: boolean;
}

/** Why a run broke a promise. It is plain data, which the terminal, JSON, annotations and the page all show. */
export interface Story {
  /** Undefined if nothing is wrong, and the story only illustrates what the scenario is about. */
  readonly finding: FindingKind | undefined;
  /** The evaluated document's claim that it concerns. */
  readonly claim: string | undefined;
  readonly title: Message;
  /** In order of time; at most {@link MAX_STEPS}. */
  readonly steps: readonly StoryStep[];
  /** One sentence: the cause, or what was seen if the run does not show the cause. */
  readonly why: Message;
  /** Whether `why` names a cause. */
  readonly explained: boolean;
  readonly remedy: Remedy | undefined;
  /** Every machine that the story names, in the order of a timeline's lanes. */
  readonly machines: readonly string[];
  /** The keys that it is about. */
  readonly keys: readonly string[];
}

/** Returns the step in which the finding shows, or the last one if nothing is wrong. */
export function decisiveStep(story: Story | undefined): StoryStep | undefined {
  return story?.steps.find(({ wrong }) => wrong) ?? story?.steps.at(-1);
}
