import { computed, effect, untracked, useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { legendOf } from "../../explain/story/words/legend.ts";
import { colourOf } from "../../topologies/families.ts";
import { formatMoment } from "../../messages/format.ts";
import { Film } from "../../explain/picture/film.ts";
import { timeOf } from "../../explain/facts/history.ts";
import { isCrash } from "../../explain/facts/outages.ts";
import { StoryFilm } from "../../explain/picture/story-film.ts";
import { focusOf } from "../../explain/picture/story-focus.ts";
import type { Recording, RunOutcome } from "../../explain/recording/run-outcome.ts";
import type { Story, StoryStep } from "../../explain/story/story.ts";
import { findRowOfStep } from "../../explain/story/steps/step-row.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { severityOfStory } from "../../report/severity.ts";
import { Picture } from "../picture/picture.tsx";
import { Playback } from "../picture/playback.ts";
import { usePage } from "../shell/page.ts";
import type { RunView } from "../run/run-view.ts";
import { usePageKeys } from "../run/use-page-keys.ts";
import { CurrentStep } from "./current-step.tsx";
import { SameAgain } from "./same-again.tsx";
import { marksOf, openingStep, wordsOf } from "./story-marks.ts";
import { StoryNotes } from "./story-notes.tsx";
import { Transactions } from "./transactions.tsx";
import "./story.css";
import { word } from "../../explain/story/words/word.ts";
import { eventAt } from "../../explain/story/clues.ts";
import type { StoryRecord } from "../../explain/facts/events.ts";

/** The height of the step's sentence, the controls and the gaps around the picture. */
const FRAME = 140;
const PICTURE = { min: 330, max: 560, width: 680 };
/** Below this width, the steps follow the picture instead of standing beside it; see story.css. */
const TWO_COLUMNS = 900;
/** A whole run has thousands of visible changes, so it plays this many times faster than the transition to a step. */
const FAST = 2;
/** Arrow keys and a presenter's clicker step through the story, wherever the focus is. */
const STEP_KEYS: Readonly<Record<string, 1 | -1>> = { ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1 };

/** Shows a run as a picture, with the steps that led to its finding. */
// oxlint-disable-next-line complexity
export function StoryScreen({
  view,
  outcome,
  isEmbedded = false,
}: {
  readonly view: RunView;
  readonly outcome: RunOutcome;
  /** Whether the story is a part of a longer screen, which needs the keys for scrolling. */
  readonly isEmbedded?: boolean;
}) {
  const page = usePage();
  const recording = outcome.recording as Recording;
  const { story } = recording;
  const [showsAll, setShowsAll] = useState(false);
  const [zoom, setZoom] = useState<string>();
  const steps = useMemo(() => stepsOf(recording), [story]);
  const [again, setAgain] = useState(page.run.opened.peek()?.again);
  const told = useMemo(() => story && new StoryFilm(recording, focusOf(recording, story)), [story]);
  const opening = useMemo(() => told?.focus.steps.indexOf(openingStep(told) as StoryStep) ?? 0, [told]);
  const scenes = useMemo(() => told?.listScenes(), [told]);
  const legend = story && legendOf(story);
  const film = useMemo(() => (showsAll || told === undefined ? new Film(recording) : told), [showsAll, told]);
  const playback = useMemo(
    () =>
      new Playback(
        film,
        untracked(() => view.moment),
      ),
    [],
  );
  playback.film = film;
  // Two steps may show the same record, so the moment alone does not tell which one the reader has chosen.
  const chosen = useSignal<StoryStep | undefined>(undefined);
  const placeAt = (moment: number): number => {
    const place = steps.findIndex((each) => each.record === moment && each === chosen.value);
    return place >= 0 ? place : steps.findLastIndex(({ record }) => record <= moment);
  };
  const goTo = (place: number): void => {
    const step = steps[place];
    if (step === undefined) return;
    chosen.value = step;
    playback.travelTo(step.record);
  };
  const goBy = (by: 1 | -1): void => {
    const goal = playback.goal.peek();
    const place = placeAt(goal);
    goTo(by === -1 && steps[place]?.record !== goal ? place : place + by);
  };
  useLayoutEffect(() => {
    if (view.isAtOpening && steps.length > 0) {
      playback.jumpTo(steps[opening]?.record ?? 0);
      goTo(opening);
    } else if (view.isAtOpening) {
      // Start at the middle operation, because the cluster is idle at the end of a run.
      playback.jumpTo(film.operations[film.operations.length >> 1]?.invoked ?? 0);
    } else if (!steps.some(({ record }) => record === view.moment)) {
      // The timeline's row of a step may lie before the moment that the step shows.
      goTo(steps.findIndex((each) => findRowOfStep(each, recording.records) === view.moment));
    }
    return followEachOther(view, playback);
  }, [playback]);
  usePageKeys((event) => {
    const by = STEP_KEYS[event.key];
    if (by === undefined || isEmbedded) return;
    event.preventDefault();
    goBy(by);
  });
  const current = useMemo(() => computed(() => placeAt(playback.goal.value)), [steps]).value;
  const hasArrived = useMemo(
    () => computed(() => steps.some(({ record }) => record === playback.moment.value)),
    [steps],
  ).value;
  const step = steps[current];
  const language = page.language.value;
  const words = useMemo(() => (film === told ? wordsOf(told, language) : undefined), [film, language]);
  const own = story?.steps[current];
  const marks = told && words && own ? marksOf(told, own, words) : [{ on: { host: step?.hosts[0] ?? "" } }];
  const isPlain = zoom === undefined && film.at(playback.goal.peek()).nodes.some(({ copies }) => copies !== undefined);
  const onNode = useMemo(
    () => ({
      label: (host: string) =>
        zoom === undefined ? page.say("told-open-node", { host }) : page.say("told-close-node"),
      act: (host: string) => setZoom(zoom === undefined ? host : undefined),
    }),
    [zoom, language],
  );
  const { innerWidth, innerHeight } = useWindow();
  // Warnings and long titles push the story down, so the picture must shrink to stay within the window.
  const section = useRef<HTMLElement>(null);
  const [top, setTop] = useState(0);
  useLayoutEffect(
    () => setTop(Math.round((section.current?.getBoundingClientRect().top ?? 0) + scrollY)),
    [innerWidth, language],
  );
  const height =
    innerWidth < TWO_COLUMNS ? undefined : Math.max(PICTURE.min, Math.min(PICTURE.max, innerHeight - top - FRAME));
  const { topology } = outcome.plan;
  const play = (): void => {
    const from = current + 1 < steps.length && current !== opening ? current + 1 : 0;
    playback.speed = steps.length > 0 && !showsAll ? 1 : FAST;
    if (steps.length > 0 && !showsAll)
      playback.tour(
        steps.slice(from).map((each) => each.record),
        (stop) => (chosen.value = steps[from + stop]),
      );
    else {
      if (film.beatOf(playback.goal.peek()) >= film.beats.length - 1) playback.jumpTo(0);
      playback.play();
    }
  };
  const transactions = story?.interleaving && <Transactions story={story} interleaving={story.interleaving} />;
  // The picture shows more of a design whose stores are known than its transactions do.
  const beginsWithStatements =
    story?.interleaving?.isDecisive === true && story.interleaving.columns.some(({ hasStatements }) => hasStatements);
  const isPlaying = playback.playing.value;
  return (
    <section
      ref={section}
      class="story"
      data-colour={colourOf(topology)}
      data-severity={severityOfStory(story)}
      data-harm={story?.harm?.harm}
      aria-label={page.say("story-title")}
    >
      {beginsWithStatements && transactions}
      <div class="story-stage">
        <div class="story-controls">
          <button type="button" aria-label={page.say("told-previous")} onClick={() => goBy(-1)}>
            ←
          </button>
          <button
            type="button"
            class="primary"
            onClick={() => (isPlaying ? playback.jumpTo(playback.moment.peek()) : play())}
          >
            <span aria-hidden="true">{isPlaying ? "❚❚" : "▶"}</span> {page.say(isPlaying ? "play-pause" : "play")}
          </button>
          <button type="button" aria-label={page.say("told-next")} onClick={() => goBy(1)}>
            →
          </button>
          <Clock playback={playback} />
          {zoom !== undefined && (
            <button type="button" class="link" onClick={() => setZoom(undefined)}>
              {page.say("told-close-node")}
            </button>
          )}
          {steps.length > 0 && zoom === undefined && (
            <label title={page.say("told-all-hint")}>
              <input type="checkbox" checked={showsAll} onChange={() => setShowsAll(!showsAll)} />{" "}
              {page.say("told-all-machines")}
            </label>
          )}
        </div>
        <Picture
          film={film}
          moment={playback.moment}
          others={film === told ? scenes : undefined}
          topology={topology}
          language={language}
          height={height}
          zoom={zoom}
          words={words}
          maxWidth={isPlain ? PICTURE.width : undefined}
          legend={!isPlain}
          hide={isPlain ? ["timers", "votes"] : []}
          marks={hasArrived ? marks : []}
          isResting={hasArrived}
          onNode={onNode}
        />
        <CurrentStep
          step={step}
          number={current + 1}
          story={story}
          records={recording.records}
          hasLinks={!isEmbedded}
        />
      </div>
      <div class="story-side">
        <div class="story-text">
          <Steps steps={steps} current={current} story={story} goTo={goTo} />
          {legend !== undefined && <p class="story-names">{page.words(legend)}</p>}
          <StoryNotes outcome={outcome} view={view} onAgain={setAgain} />
        </div>
      </div>
      {!beginsWithStatements && transactions}
      {again && <SameAgain key={again} outcome={outcome} film={told} subject={again} />}
    </section>
  );
}

function Steps({
  steps,
  current,
  story,
  goTo,
}: {
  readonly steps: readonly StoryStep[];
  readonly current: number;
  readonly story: Story | undefined;
  readonly goTo: (place: number) => void;
}) {
  const page = usePage();
  return (
    <ol class="story-steps" aria-label={page.say("told-steps")}>
      {steps.map(({ fact, wrong, protects }, place) => (
        <li key={place} class={wrong ? "is-wrong" : protects ? "is-good" : undefined}>
          <button type="button" aria-current={place === current ? "step" : undefined} onClick={() => goTo(place)}>
            <span class="step-number">{place + 1}</span>
            <span>
              {page.words(word(fact, story))}
              {wrong && <span class="hidden-text"> ({page.say("told-wrong")})</span>}
              {protects && <span class="hidden-text"> ({page.say("told-protects")})</span>}
            </span>
          </button>
        </li>
      ))}
    </ol>
  );
}

function Clock({ playback }: { readonly playback: Playback }) {
  const page = usePage();
  const { moment, film } = playback;
  const time = timeOf(moment.value, film.index.run.records);
  return (
    <>
      <input
        type="range"
        max={film.beats.length - 1}
        value={Math.floor(film.beatOf(moment.value))}
        aria-label={page.say("told-position")}
        aria-valuetext={formatMoment(time)}
        onInput={({ currentTarget }) => playback.jumpTo(film.momentAt(currentTarget.valueAsNumber))}
      />
      <time class="story-time" title={formatMoment(time)}>
        {page.say("told-time", { time })}
      </time>
    </>
  );
}

/** Keeps the picture and the run's other screens at the same moment. @returns a function that ends this */
function followEachOther(view: RunView, playback: Playback): () => void {
  const stops = [
    effect(() => view.moveTo(playback.goal.value)),
    effect(() => {
      const { moment } = view;
      untracked(() => moment !== playback.goal.value && playback.jumpTo(moment));
    }),
  ];
  return () => {
    for (const stop of stops) stop();
    playback.pause();
  };
}

function useWindow(): { readonly innerWidth: number; readonly innerHeight: number } {
  const [size, setSize] = useState({ innerWidth, innerHeight });
  useEffect(() => {
    const measure = (): void => setSize({ innerWidth, innerHeight });
    addEventListener("resize", measure);
    return () => removeEventListener("resize", measure);
  }, []);
  return size;
}

const MAX_LANDMARKS = 7;

/** The events that become steps in a run without a story, most important first. */
const LANDMARKS: readonly ((data: TraceRecord["data"]) => boolean)[] = [
  (data) => isCrash({ data }),
  ({ kind }) => kind === "became-leader" || kind === "became-primary",
  ({ kind, fault }) => kind === "fault-began" && fault === "partition",
  ({ kind }) => kind === "shard-map-changed" || kind === "protocol-changed",
  ({ kind, fault }) => kind === "fault-began" && fault !== "kill" && fault !== "power-loss",
  ({ kind }) => kind === "compaction-finished" || kind === "flush-finished",
];

/** Returns the steps of a run's story. Without a story, events such as faults and leader changes serve as steps. */
function stepsOf({ story, records, machines }: Recording): readonly StoryStep[] {
  if (story !== undefined && story.steps.length > 0) return story.steps;
  const start = records.findIndex(({ data }) => data.kind === "client-invoked");
  const during = records.slice(Math.max(0, start)).filter(({ host }) => !machines.clients.includes(host));
  const chosen = LANDMARKS.flatMap((isLandmark) => during.filter(({ data }) => isLandmark(data)).slice(0, 3));
  return [...new Set(chosen)]
    .slice(0, MAX_LANDMARKS)
    .sort((one, other) => one.index - other.index)
    .map((record) => ({
      record: record.index,
      time: record.time,
      hosts: [record.host],
      fact: eventAt(record as StoryRecord),
      wrong: false,
    }));
}
