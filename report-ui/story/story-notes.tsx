import { word } from "../../explain/story/words/word.ts";
import { notesOf } from "../../explain/story/words/notes.ts";
import { hazardOf } from "../../explain/story/topic.ts";
import { testedLines } from "../../explain/describe-tested.ts";
import { isEvent } from "../../runs/events.ts";
import { activationsOf } from "../../runs/faults/fault-report.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import type { RunSubject } from "../engine-room/messages.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { claimAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import type { RunView } from "../run/run-view.ts";
import { HazardLinks } from "./hazard-links.tsx";
import { nameOfAgain } from "./same-again.tsx";
import { lacksCause } from "../../explain/story/story.ts";

/** What stands below the steps: why it happened and what helps, or else what was checked. */
export function StoryNotes({
  outcome,
  view,
  onAgain,
}: {
  readonly outcome: RunOutcome;
  readonly view: RunView;
  readonly onAgain: (subject: RunSubject) => void;
}) {
  const page = usePage();
  const story = outcome.recording?.story;
  const { remedy, claim, finding } = story ?? {};
  const again = remedy && { plan: { ...(remedy.plan ?? outcome.shownBy ?? outcome.plan), topology: remedy.topology } };
  const hazard = hazardOf(outcome.plan);
  const counts = { seeds: 1, faults: activationsOf(outcome.faults), tested: outcome.tested };
  return (
    <div class="story-notes">
      {story !== undefined && (
        <>
          <h2>{page.say(story.safe ? "story-why-safe" : story.explained ? "told-why" : "told-seen")}</h2>
          <p class="story-why">
            {page.words(word(story.why, story))}{" "}
            {claim !== undefined && <a href={claimAddress(claim)}>{page.say("told-claim", { claim })}</a>}
          </p>
          {story.facts && <p>{story.facts.map((fact) => page.words(word(fact, story))).join(" ")}</p>}
          {lacksCause(story) && <p>{page.say("story-no-cause")}</p>}
          {notesOf(story, true).map((note, place) => (
            <p key={place} class="story-note">
              {page.words(note)}
            </p>
          ))}
        </>
      )}
      {remedy !== undefined && (
        <>
          <h2>{page.say("told-remedy")}</h2>
          <p>
            {page.words(remedy.message)} {page.words(word(remedy.result))}
          </p>
        </>
      )}
      {story === undefined && <FaultFreeNote view={view} />}
      {finding === undefined && (
        <details class="fold">
          <summary>{page.say("told-checked")}</summary>
          <ul class="story-checked">
            {testedLines(counts, page.language.value).map(({ title, count, text }) => (
              <li key={title}>
                <b>
                  {title} {count}
                </b>{" "}
                {text}
              </li>
            ))}
          </ul>
          {story !== undefined && <FaultFreeNote view={view} />}
        </details>
      )}
      <div class="story-actions">
        {again !== undefined && (
          <button type="button" class="primary" onClick={() => onAgain(again)}>
            {page.say("lesson-same-plan", { design: nameOfAgain(page, outcome, again) })}
          </button>
        )}
        {hazard !== undefined && <HazardLinks hazard={hazard.id} design={outcome.plan.topology} />}
        <CopyButton label={page.say("told-copy-link")} text={() => page.momentLink("story")} />
      </div>
    </div>
  );
}

/** Events that report a step of an operator, as in the metric "operator-steps". */
const STEPS = ["operator-done", "operator-step"] as const;

/** Says what clients noticed of a run without a violation. Each statement leads to the moment that shows it. */
function FaultFreeNote({ view }: { readonly view: RunView }) {
  const { outage, oldest } = view.source.summary ?? {};
  const steps = view.records.filter(({ data }) => isEvent(data, ...STEPS) && data.step !== "waits");
  const outageAt = outage === undefined ? undefined : view.records.findIndex(({ time }) => time >= outage.from);
  const remark = (text: string, at: number | undefined) => (
    <li>
      {at === undefined ? (
        text
      ) : (
        <button type="button" class="link" onClick={() => view.moveTo(at)}>
          {text}
        </button>
      )}
    </li>
  );
  const served = outage ? view.say("calm-outage", { time: outage.to - outage.from }) : view.say("calm-no-outage");
  return (
    <div class="story-noticed">
      <h2>{view.say("calm-title")}</h2>
      <ul>
        {remark(served, outageAt)}
        {oldest && remark(view.say("calm-stale", { age: oldest.age }), oldest.answer)}
        {steps.length > 0 && remark(view.say("calm-steps", { count: steps.length }), steps[0]?.index)}
      </ul>
    </div>
  );
}
