import { useState } from "preact/hooks";
import type { Story, StoryStep } from "../../explain/story/story.ts";
import { findRowOfStep } from "../../explain/story/steps/step-row.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { usePage } from "../shell/page.ts";
import { word } from "../../explain/story/words/word.ts";

interface CurrentStepProps {
  /** Undefined before the first step. */
  readonly step: StoryStep | undefined;
  readonly number: number;
  readonly story: Story | undefined;
  readonly records: readonly TraceRecord[];
  /** Whether the step and its causes lead to their rows in the timeline. */
  readonly hasLinks: boolean;
}

/** The sentence of the step that the picture shows and, on request, the messages that led to it. */
export function CurrentStep({ step, number, story, records, hasLinks }: CurrentStepProps) {
  const page = usePage();
  const [showsCauses, setShowsCauses] = useState(false);
  const causes = step?.causes ?? [];
  const linkTo = (row: number) =>
    hasLinks && (
      <a href={page.addressOf("timeline", { selected: row })}>{page.say("timeline-row", { row: String(row) })}</a>
    );
  return (
    <div>
      <p class="story-now" role="status">
        {step && (
          <>
            <span class="step-number">{number}</span> {page.words(word(step.fact, story))}
            <span class="story-now-links">
              {linkTo(findRowOfStep(step, records))}
              {causes.length > 0 && (
                <button
                  type="button"
                  class="link"
                  aria-expanded={showsCauses}
                  onClick={() => setShowsCauses(!showsCauses)}
                >
                  {page.say("told-causes")}
                </button>
              )}
            </span>
          </>
        )}
      </p>
      {showsCauses && causes.length > 0 && (
        <ol class="story-causes">
          {causes.map(({ record, sent, fact }) => (
            <li key={record}>
              {page.words(word(fact, story))} {linkTo(sent)}
            </li>
          ))}
        </ol>
      )}
    </div>
  );
}
