import { useState } from "preact/hooks";
import { legendOf } from "../../explain/story/words/legend.ts";
import { notesOf } from "../../explain/story/words/notes.ts";
import type { Fact } from "../../explain/story/fact.ts";
import { lacksCause, type StepCause, type Story } from "../../explain/story/story.ts";
import { formatMoment } from "../../messages/format.ts";
import type { RunOverview } from "../../report/hunt/shown-run.ts";
import { usePage } from "../shell/page.ts";
import { StoryLanes } from "./story-lanes.tsx";
import { word } from "../../explain/story/words/word.ts";
import { printable } from "../../messages/printable.ts";

interface Props {
  readonly story: Story;
  readonly overview: RunOverview | undefined;
  /** Called with the place of the step at which the reader points. */
  readonly onPoint: (place: number | undefined) => void;
}

/** Shows a story as text, beside its lanes if the case is small. Otherwise its steps have their numbers in the plot. */
export function StorySteps({ story, overview, onPoint }: Props) {
  const page = usePage();
  const { steps, why, explained, facts = [], remedy } = story;
  const tell = (fact: Fact): string => page.words(word(fact, story));
  const notes = [legendOf(story) ?? [], notesOf(story, true)].flat();
  const [showsAll, setShowsAll] = useState(false);
  const isShown = ({ isDecisive }: StepCause): boolean => showsAll || isDecisive === true;
  const list = (
    <ol class="hunt-steps" onMouseLeave={() => onPoint(undefined)}>
      {steps.map(({ time, fact, wrong, causes = [], log = [] }, place) => (
        <li
          key={place}
          data-wrong={wrong}
          data-tone={overview?.lanes?.rows[place]?.tone}
          onMouseEnter={() => onPoint(place)}
        >
          <span class="hunt-step-number">{place + 1}</span>
          <time>{formatMoment(time)}</time>
          <div>
            {tell(fact)}
            {log.map((line, at) => (
              <samp key={at} class="hunt-step-log">
                {printable(line)}
              </samp>
            ))}
            {causes.filter(isShown).map((cause) => (
              <p key={cause.record} class="hint">
                ← {tell(cause.fact)}
              </p>
            ))}
          </div>
        </li>
      ))}
    </ol>
  );
  return (
    <>
      {overview?.lanes ? (
        <StoryLanes lanes={overview.lanes} machines={overview.machines}>
          {list}
        </StoryLanes>
      ) : (
        list
      )}
      {steps.some(({ causes = [] }) => causes.some(({ isDecisive }) => isDecisive !== true)) && (
        <label class="hint">
          <input type="checkbox" checked={showsAll} onChange={() => setShowsAll(!showsAll)} />{" "}
          {page.say("hunt-page-all-messages")}
        </label>
      )}
      <div class="hunt-why">
        <p>
          <b>{page.say(explained ? "told-why" : "told-seen")}</b> {[why, ...facts].map(tell).join(" ")}
          {lacksCause(story) && ` ${page.say("story-no-cause")}`}
        </p>
        {remedy !== undefined && (
          <p>
            <b>{page.say("told-remedy")}</b> {page.words(remedy.message)} {tell(remedy.result)}
          </p>
        )}
      </div>
      {notes.length > 0 && <p class="hint">{notes.map((note) => page.words(note)).join(" ")}</p>}
    </>
  );
}
