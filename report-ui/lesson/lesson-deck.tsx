import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { severityOfData } from "../../report/severity.ts";
import { Picture } from "../picture/picture.tsx";
import { Words } from "../picture/words.ts";
import { listEpochs } from "../../explain/facts/leaders.ts";
import { Playback } from "../picture/playback.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { minutesOf } from "./class-plan.ts";
import { figureText } from "./figures.ts";
import { hunt, type FoundRuns, type Hunted } from "./hunt.ts";
import type { Lesson } from "./lesson.ts";
import { Measured } from "./measured.tsx";
import { placeIn } from "./slide-address.ts";
import { SlideText } from "./slide-text.tsx";
import { drawingWidth, marksOf, PHASES, showsMessages, slidesOf, type Slide } from "./slides.ts";
import { tellIn } from "./story.ts";

interface Props {
  readonly lessons: readonly Lesson[];
  readonly lesson: Lesson;
}

/**
 * Runs a lesson and shows one slide of it. The address contains the slide and the answer, so a reload loses nothing.
 */
export function LessonDeck({ lessons, lesson }: Props) {
  const page = usePage();
  const language = page.language.value;
  const [element, onward] = [useRef<HTMLElement>(null), useRef<HTMLButtonElement>(null)];
  const hunted = useHunt(lesson, Number(page.settings["from"]) || undefined);
  const found = hunted?.end === "found" ? hunted : undefined;
  const slides = useMemo(() => (found ? slidesOf(lesson, found) : []), [lesson, found]);
  const isPrinting = usePrinting();
  const place = placeIn(slides, page.settings);
  const slide = slides[place];
  const number = lessons.indexOf(lesson) + 1;
  const answered = lesson.answers[Number(page.settings["answer"] ?? NaN)];

  useEffect(() => {
    // On a phone, the reader has scrolled down to the text, and would miss the next picture.
    if ((element.current?.getBoundingClientRect().top ?? 0) < 0) element.current?.scrollIntoView();
  }, [slide]);

  const goTo = ({ id }: Slide): void => page.set({ step: id });
  const step = (by: 1 | -1): void => {
    // A press while the run is under way must not skip the lesson.
    if (hunted === undefined) return;
    // Read the position from the current settings, because two key presses can arrive before the next render.
    const to = slides[placeIn(slides, page.settings) + by];
    if (to !== undefined) return goTo(to);
    const other = lessons[number - 1 + by];
    const settings = other === undefined ? {} : { name: other.id, ...(by === 1 ? {} : { step: "last" }) };
    location.hash = formatRoute({ at: "lesson", settings });
  };
  useClicker(step, () => (element.current?.offsetTop ?? 0) + (element.current?.offsetHeight ?? 0) <= innerHeight);
  const onAnswer = (chosen: number): void => {
    page.set({ answer: String(chosen) });
    step(1);
    // The pressed button goes away, and would take the focus with it.
    onward.current?.focus({ preventScroll: true });
  };
  const draw = (each: Slide, key?: string) => (
    <div key={key} class={`lesson-slide is-${each.kind}`} data-step={each.id}>
      {each.hasPicture && <SlidePicture slide={each} />}
      <div class="lesson-text" aria-live="polite">
        {each.design && (
          <p class="lesson-design">{page.say("lesson-same-plan", { design: tellIn(language, each.design.title) })}</p>
        )}
        {/* The key closes the folds of the last slide. A handout is for readers who have not answered yet. */}
        <SlideText
          key={each.id}
          lesson={lesson}
          slide={each}
          answered={isPrinting ? undefined : answered}
          onAnswer={onAnswer}
        />
      </div>
      {each.kind === "comparison" && found && <Compared lesson={lesson} found={found} />}
    </div>
  );

  return (
    <article class="lesson" ref={element}>
      <header>
        <a href="#lesson">{page.say("lesson-number", { number, all: lessons.length })}</a>
        <h1>{tellIn(language, lesson.title)}</h1>
      </header>
      {isPrinting && slides.map((each) => draw(each, each.id))}
      {!isPrinting && (slide ? draw(slide) : <Waiting lesson={lesson} hunted={hunted} />)}
      <nav class="lesson-move" aria-label={page.say("lesson-steps")}>
        <button type="button" onClick={() => step(-1)}>
          ← {page.say("lesson-back")}
        </button>
        <Progress slides={slides} place={place} goTo={goTo} />
        <button type="button" class="primary" ref={onward} onClick={() => step(1)}>
          {page.say(
            slide === undefined || place < slides.length - 1
              ? "lesson-next"
              : number < lessons.length
                ? "lesson-next-lesson"
                : "lesson-all",
          )}{" "}
          →
        </button>
      </nav>
      <Notes lesson={lesson} found={found} slide={slide} isOpen={isPrinting} />
    </article>
  );
}

/**
 * Searches for a seed that fits the lesson, and searches again when `first` changes. Returns undefined during the
 * search.
 */
function useHunt(lesson: Lesson, first: number | undefined): Hunted | undefined {
  const { engine } = usePage();
  const [hunted, setHunted] = useState<Hunted | undefined>(undefined);
  useEffect(() => {
    let isWaiting = true;
    setHunted(undefined);
    void hunt(engine, lesson, first).then((end) => {
      if (isWaiting) setHunted(end);
      isWaiting = false;
    });
    return () => {
      if (isWaiting) engine.cancel();
      isWaiting = false;
    };
  }, [engine, lesson, first]);
  return hunted;
}

/** On paper, a lesson is a handout with all its slides. */
function usePrinting(): boolean {
  const [isPrinting, setPrinting] = useState(false);
  useEffect(() => {
    const listening = new AbortController();
    addEventListener("beforeprint", () => setPrinting(true), listening);
    addEventListener("afterprint", () => setPrinting(false), listening);
    return () => listening.abort();
  }, []);
  return isPrinting;
}

function Waiting({ lesson, hunted }: { readonly lesson: Lesson; readonly hunted: Hunted | undefined }) {
  const page = usePage();
  return (
    <div class="lesson-slide is-waiting" role="status">
      <h2>{tellIn(page.language.value, lesson.lead)}</h2>
      <p>
        {hunted === undefined && page.say("lesson-running")}
        {hunted?.end === "not-found" && page.say("lesson-seeds-used", { tries: lesson.run.seeds })}
        {hunted?.end === "cancelled" && page.say("run-cancelled")}
        {hunted?.end === "refused" && `${page.say("run-refused")} ${hunted.reason}`}
      </p>
    </div>
  );
}

/** A dot for each slide. The dots have numbers instead of titles, which would give the answer away. */
function Progress({
  slides,
  place,
  goTo,
}: {
  readonly slides: readonly Slide[];
  readonly place: number;
  readonly goTo: (slide: Slide) => void;
}) {
  const page = usePage();
  return (
    <ol class="lesson-progress">
      {PHASES.filter((phase) => slides.some((slide) => slide.phase === phase)).map((phase) => (
        <li key={phase} class={slides[place]?.phase === phase ? "now" : ""}>
          <span>{page.say(`lesson-${phase}`)}</span>
          {slides.map(
            (slide, at) =>
              slide.phase === phase && (
                <button
                  key={slide.id}
                  type="button"
                  class={at < place ? "done" : ""}
                  aria-label={page.say("lesson-step", { number: at + 1, all: slides.length })}
                  aria-current={at === place ? "step" : undefined}
                  // Keep the dots out of the tab order: Back and Next already reach every slide.
                  tabIndex={-1}
                  onClick={() => goTo(slide)}
                />
              ),
          )}
        </li>
      ))}
    </ol>
  );
}

/** The lines for the teacher, and where the pictures come from. */
function Notes({
  lesson,
  found,
  slide,
  isOpen,
}: {
  readonly lesson: Lesson;
  readonly found: FoundRuns | undefined;
  readonly slide: Slide | undefined;
  readonly isOpen: boolean;
}) {
  const page = usePage();
  const language = page.language.value;
  const { teacher, run } = lesson;
  const open = ({ topology, outcome: { plan } }: Slide["run"]): void =>
    page.show({
      subject: run.scenario === undefined ? { plan } : { scenario: run.scenario, topology, seed: plan.seed },
    });
  return (
    <footer class="lesson-notes">
      <details open={isOpen}>
        <summary>{page.say("lesson-teacher", { minutes: minutesOf(lesson) })}</summary>
        {teacher && (
          <>
            <p>
              <b>{page.say("lesson-goal")}</b> {tellIn(language, teacher.goal)}
            </p>
            <p>
              <b>{page.say("lesson-point")}</b> {tellIn(language, teacher.point)}
            </p>
          </>
        )}
        <p class="screen-only">{page.say("lesson-keys")}</p>
        {found && slide && (
          <p class="lesson-source">
            {page.say("lesson-seed", { seed: found.seed })}
            <button type="button" class="quiet" onClick={() => page.set({ from: String(found.seed + 1) })}>
              {page.say("lesson-run-again")}
            </button>
            <button type="button" class="quiet" onClick={() => open(slide.run)}>
              {page.say("lesson-to-timeline")}
            </button>
          </p>
        )}
      </details>
    </footer>
  );
}

/** The keys that presentation remotes send, each with the direction in which it moves. */
const WAYS: Readonly<Record<string, 1 | -1>> = {
  PageDown: 1,
  ArrowRight: 1,
  ArrowDown: 1,
  " ": 1,
  PageUp: -1,
  ArrowLeft: -1,
  ArrowUp: -1,
};

/** Steps with a clicker or the keyboard, wherever the focus is, unless the key means something else there. */
function useClicker(step: (by: 1 | -1) => void, fits: () => boolean): void {
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const { key, target } = event;
      const way = WAYS[key];
      if (way === undefined || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
      const isIn = (selector: string): boolean => target instanceof Element && target.closest(selector) !== null;
      if (key === " " && isIn("button, summary, input")) return;
      const isScrolling = target instanceof Element && isIn("[role=region]") && target.scrollWidth > target.clientWidth;
      if (key.startsWith("Arrow") && (isIn("input, select") || isScrolling)) return;
      // In a small window, the keyboard must still be able to scroll.
      if ((key === "ArrowDown" || key === "ArrowUp") && !fits()) return;
      event.preventDefault();
      step(key === " " && event.shiftKey ? -1 : way);
    };
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  });
}

/** Sums up the designs of a lesson: what each does, what its run counted, and what was measured over many runs. */
function Compared({ lesson, found }: { readonly lesson: Lesson; readonly found: FoundRuns }) {
  const page = usePage();
  const language = page.language.value;
  const { designs = [], figures = [], measured } = lesson.comparison ?? {};
  return (
    <div class="lesson-compared">
      <ul>
        {designs.map(({ topology, title, text }) => {
          const counted = found.compared.find((run) => run.topology === topology)?.story.figures;
          return (
            <li key={topology}>
              <b>{tellIn(language, title)}</b>
              {text && <p>{tellIn(language, text, found.own.story)}</p>}
              {counted &&
                figures.map((figure) => (
                  <p key={figure} class="faint">
                    {page.say(`figure-${figure}`, { count: figureText(figure, counted) ?? "" })}
                  </p>
                ))}
            </li>
          );
        })}
      </ul>
      {measured !== undefined && <Measured designs={designs.map(({ topology }) => topology)} ids={measured} />}
    </div>
  );
}

/** Draws the cluster of a slide. On the way from the slide before, it plays what happens in between. */
function SlidePicture({ slide }: { readonly slide: Slide }) {
  const language = usePage().language.value;
  const { film, at, hide, show, zoom, run, kind } = slide;
  const playback = useMemo(() => new Playback(film, at), [film]);
  useLayoutEffect(() => {
    if (kind === "step") playback.travelTo(at);
    else playback.jumpTo(at);
    return () => playback.pause();
  }, [playback, at, kind]);
  const moment = playback.moment.value;
  const marks = useMemo(() => marksOf(slide, language), [slide, language]);
  const words = useMemo(
    () => new Words(language, [], { epochs: listEpochs(film.index.run.records), hidesCodes: true }),
    [film, language],
  );
  const isQuiet = moment === at && !showsMessages(slide);
  return (
    <div
      class={`lesson-picture${zoom === undefined ? "" : " is-zoomed"}`}
      data-severity={severityOfData(run.outcome.data)}
    >
      <Picture
        film={film}
        moment={moment}
        topology={run.topology}
        language={language}
        words={words}
        hide={isQuiet ? [...hide, "messages"] : hide}
        show={show}
        zoom={zoom}
        maxWidth={drawingWidth(slide)}
        legend
        // Hide the marks during the transition, because they would reveal what has not happened yet.
        marks={moment === at ? marks : []}
      />
    </div>
  );
}
