import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import type { RunOutcome } from "../engine-room/messages.ts";
import { usePage } from "../shell/page.ts";
import { VerdictWord } from "../shell/verdict-word.tsx";
import { figuresOf, figureText } from "./figures.ts";
import { subjectOf, type Hunted } from "./hunt.ts";
import type { Lesson } from "./lesson.ts";
import { Measured } from "./measured.tsx";
import { tellIn } from "./story.ts";

/** Runs the plan of a lesson on other designs, and shows what happened in each next to its description. */
export function Compared({
  lesson,
  comparison: { title, figures, measured, designs },
  found,
}: {
  readonly lesson: Lesson;
  readonly comparison: NonNullable<Lesson["comparison"]>;
  readonly found: Extract<Hunted, { readonly end: "found" }>;
}) {
  const page = usePage();
  const language = page.language.value;
  const outcomes = useSignal<ReadonlyMap<string, RunOutcome>>(new Map([[lesson.run.topology, found.outcome]]));
  const running = useSignal<string | undefined>(undefined);
  const run = async (): Promise<void> => {
    for (const { topology } of designs) {
      if (outcomes.peek().has(topology)) continue;
      running.value = topology;
      const subject = subjectOf(lesson, topology, found.seed);
      const answer = await page.engine.run({ subject, wanted: "recording" }, () => undefined);
      if (answer.type !== "done") break;
      outcomes.value = new Map([...outcomes.peek(), [topology, answer.outcome]]);
    }
    running.value = undefined;
  };
  useEffect(
    () => () => {
      if (running.peek() !== undefined) page.engine.cancel();
    },
    [page, running],
  );
  const open = designs.some(({ topology }) => !outcomes.value.has(topology));
  return (
    <>
      <h3>{tellIn(language, title, found.story)}</h3>
      {open && (
        <button type="button" class="remedies-run" disabled={running.value !== undefined} onClick={() => void run()}>
          {page.say("lesson-run-others", { seed: found.seed })}
        </button>
      )}
      <ul class="remedies" aria-live="polite">
        {designs.map(({ topology, title: name, text }) => {
          const outcome = outcomes.value.get(topology);
          return (
            <li key={topology}>
              <div>
                <b>{tellIn(language, name)}</b> <span class="mono faint">{topology}</span>
                <p>{tellIn(language, text, found.story)}</p>
              </div>
              {outcome === undefined ? (
                <p>{running.value === topology ? page.say("run-running") : ""}</p>
              ) : (
                <Result outcome={outcome} figures={figures} />
              )}
            </li>
          );
        })}
      </ul>
      {measured !== undefined && <Measured designs={designs.map(({ topology }) => topology)} ids={measured} />}
    </>
  );
}

function Result({
  outcome: { verdict, recording },
  figures,
}: {
  readonly outcome: RunOutcome;
  readonly figures: NonNullable<Lesson["comparison"]>["figures"];
}) {
  const page = usePage();
  const measured = recording === undefined ? undefined : figuresOf(recording);
  return (
    <dl class="remedy-figures">
      {measured !== undefined &&
        figures.map((figure) => (
          <div key={figure}>
            <dt>{page.say(`figure-${figure}`)}</dt>
            <dd>{figureText(figure, measured)}</dd>
          </div>
        ))}
      <div>
        <dt>{page.say("lesson-promises")}</dt>
        <dd>
          <VerdictWord verdict={verdict} />
        </dd>
      </div>
    </dl>
  );
}
