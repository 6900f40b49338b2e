import { DATA_MARKS, describeData } from "../../report/describe-data.ts";
import type { Story } from "../../report/story/story.ts";
import { mainHarm, type DataOutcome, type DataState } from "../../runs/judge/data-outcome.ts";
import { usePage } from "./page.ts";

/** The sign of a state. Words always stand beside it, so a screen reader skips it. */
export function DataSign({ state }: { readonly state: DataState }) {
  return (
    <span class="data-sign" data-state={state} aria-hidden="true">
      {DATA_MARKS[state]}
    </span>
  );
}

/** Says what happened to the data of a run, in the words of the terminal. */
export function DataSentence({ data }: { readonly data: DataOutcome }) {
  return (
    <b class="data-sentence" data-state={data.state} data-harm={mainHarm(data)?.harm}>
      <DataSign state={data.state} /> {capitalise(describeData(data, usePage().language.value))}
    </b>
  );
}

/** Returns the state that a story shows, which may be milder than that of its run. Undefined for a mere illustration. */
export function stateOfStory(story: Story | undefined): DataState | undefined {
  if (story?.finding !== undefined) return "broken";
  if (story?.harm !== undefined) return story.harm.allowed ? "allowed" : "broken";
  return story?.safe === true ? "safe" : undefined;
}

export function capitalise(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
