import type { TargetedKeyboardEvent } from "preact";
import { formatMoment, formatRoughly } from "../../report/format.ts";
import { usePage } from "../shell/page.ts";
import { Player, useSteps } from "../shell/player.tsx";
import type { RunView } from "../timeline/run-view.ts";
import { Board } from "./board.tsx";
import type { Lesson } from "./lesson.ts";
import { tellIn, type Stop, type Story } from "./story.ts";

/** How long each moment is shown while the lesson plays, in seconds. */
const PACES = [4, 8, 15, 30];

/** Shows what happened, one moment at a time, with the states of the machines involved. */
export function Reveal({
  lesson,
  story,
  view,
  at,
  goTo,
}: {
  readonly lesson: Lesson;
  readonly story: Story;
  readonly view: RunView;
  readonly at: number;
  readonly goTo: (place: number) => void;
}) {
  const page = usePage();
  const { stops } = story;
  const steps = useSteps(() => {
    goTo(at === stops.length - 1 ? 0 : at + 1);
    return at !== stops.length - 2;
  });
  const { moment, record } = stops[at] as Stop;
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLDivElement>): void => {
    const step = event.key === "ArrowLeft" ? -1 : event.key === "ArrowRight" ? 1 : 0;
    if (step === 0 || event.ctrlKey || event.metaKey || event.altKey) return;
    // Start from the focused button, which need not be that of the current moment.
    const buttons = [...event.currentTarget.querySelectorAll("button")];
    const to = buttons.findIndex((button) => button === document.activeElement) + step;
    if (buttons[to] === undefined) return;
    event.preventDefault();
    buttons[to].focus();
    goTo(to);
  };
  return (
    <section>
      <h2>{page.say("lesson-reveal")}</h2>
      <p>{page.say("lesson-reveal-moments")}</p>
      <div class="lesson-stops" role="group" aria-label={page.say("lesson-moments")} onKeyDown={onKeyDown}>
        {stops.map((stop, place) => (
          <button
            key={stop.moment.id}
            type="button"
            class="lesson-stop"
            aria-current={place === at ? "step" : undefined}
            onClick={() => goTo(place)}
          >
            <b>{place + 1}</b>
            <span class="figures">
              {place === 0 ? "0 ms" : `+${formatRoughly(stop.record.time - (stops[0]?.record.time ?? 0))}`}
            </span>
          </button>
        ))}
      </div>
      <div class="lesson-now" aria-live="polite">
        <h3>{tellIn(page.language.value, moment.title, story)}</h3>
        <p>{tellIn(page.language.value, moment.text, story)}</p>
        <p class="lesson-said">
          <span class="figures">{formatMoment(record.time)}</span> <b>{record.host}</b> {view.sentence(record)}
        </p>
      </div>
      {lesson.board !== undefined && <Board board={lesson.board} story={story} view={view} rank={record.index} />}
      <div class="lesson-move">
        {/* Not disabled at the ends: a disabled button would lose the keyboard focus. */}
        <button type="button" aria-disabled={at === 0} onClick={() => at > 0 && goTo(at - 1)}>
          ← {page.say("lesson-back")}
        </button>
        <button
          type="button"
          aria-disabled={at === stops.length - 1}
          onClick={() => at < stops.length - 1 && goTo(at + 1)}
        >
          {page.say("lesson-next")} →
        </button>
        <Player say={page.say.bind(page)} paces={PACES} unit="play-step" {...steps} />
      </div>
    </section>
  );
}
