import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useMemo } from "preact/hooks";
import { usePage } from "../shell/page.ts";
import { runSourceOf } from "../timeline/run-source.ts";
import { RunView } from "../timeline/run-view.ts";
import { Explain } from "./explain.tsx";
import { hunt, type Hunted, type Tried } from "./hunt.ts";
import type { Lesson } from "./lesson.ts";
import { Predict } from "./predict.tsx";
import { Reveal } from "./reveal.tsx";
import { RunStep } from "./run-step.tsx";
import { tellIn } from "./story.ts";

type Part = "predict" | "run" | "reveal" | "explain";

/**
 * Shows a lesson step by step. Completed steps stay open, so that the reader can go back. The address contains the reader's
 * answer and moment, so a reload loses nothing.
 */
export function LessonSteps({ lesson, next }: { readonly lesson: Lesson; readonly next: Lesson | undefined }) {
  const page = usePage();
  const language = page.language.value;
  const tried = useSignal<readonly Tried[]>([]);
  const hunting = useSignal(false);
  const hunted = useSignal<Hunted | undefined>(undefined);
  const { answer, at, seen, from } = page.settings;
  const answered = lesson.answers[Number(answer ?? NaN)];

  const found = hunted.value?.end === "found" ? hunted.value : undefined;
  const view = useMemo(
    () =>
      found?.outcome.recording === undefined
        ? undefined
        : new RunView(runSourceOf(found.outcome.recording), page.language),
    [found, page],
  );
  useEffect(() => () => view?.dispose(), [view]);

  const begin = async (first: number | undefined): Promise<void> => {
    tried.value = [];
    hunted.value = undefined;
    hunting.value = true;
    page.set({ part: undefined, from: first === undefined ? undefined : String(first) });
    const end = await hunt(page.engine, lesson, (each) => (tried.value = [...tried.value, each]), first);
    // The reader has started over.
    if (!hunting.peek()) return;
    hunting.value = false;
    hunted.value = end;
  };
  useEffect(() => {
    // Only when the lesson opens: the address of a moment needs its run.
    if (answered !== undefined && at !== undefined) void begin(Number(from) || undefined);
    // Cancel the current run when the reader leaves the lesson.
    return () => {
      if (hunting.peek()) page.engine.cancel();
    };
  }, []);

  const stops = found?.story.stops ?? [];
  const deciding = stops.findIndex(({ moment }) => moment.id === lesson.decidedBy);
  const stop = Math.min(Math.max(0, Number(at ?? 0) || 0), Math.max(0, stops.length - 1));
  const decided = found !== undefined && (seen !== undefined || stop >= deciding);
  const goTo = (place: number): void =>
    page.set({ at: String(place), seen: seen !== undefined || place >= deciding ? "" : undefined });
  const startOver = (): void => {
    hunting.value = false;
    page.engine.cancel();
    tried.value = [];
    hunted.value = undefined;
    page.set({ answer: undefined, at: undefined, seen: undefined, part: undefined, from: undefined });
  };

  const parts: { readonly id: Part; readonly content: ComponentChildren }[] = [
    {
      id: "predict",
      content: (
        <Predict
          lesson={lesson}
          answered={answered}
          revealed={decided}
          onAnswer={(place) => page.set({ answer: String(place), part: undefined })}
        />
      ),
    },
  ];
  if (answered !== undefined) {
    const content = (
      <RunStep
        lesson={lesson}
        tried={tried.value}
        running={hunting.value}
        hunted={hunted.value}
        onRun={() => {
          const last = tried.peek().at(-1);
          // Another run is told from its beginning.
          page.set({ at: undefined, seen: undefined });
          void begin(last === undefined ? undefined : last.seed + 1);
        }}
        onCancel={() => page.engine.cancel()}
      />
    );
    parts.push({ id: "run", content });
  }
  if (found !== undefined && view !== undefined) {
    const content = <Reveal lesson={lesson} story={found.story} view={view} at={stop} goTo={goTo} />;
    parts.push({ id: "reveal", content });
  }
  if (found !== undefined && decided) {
    parts.push({ id: "explain", content: <Explain lesson={lesson} found={found} answered={answered} /> });
  }
  // An audience sees one part at a time. The explanation waits until the teacher asks for it.
  const projected = page.projector.value;
  const latest = parts.findLast(({ id }) => id !== "explain")?.id;
  const shown = parts.find(({ id }) => id === page.settings["part"])?.id ?? latest;

  return (
    <article class="lesson">
      <header>
        <p class="kicker">
          <a href="#lesson">{page.say("lesson-all")}</a>
        </p>
        <h1>{tellIn(language, lesson.title)}</h1>
        <p class="lead">{tellIn(language, lesson.lead)}</p>
      </header>
      {projected && (
        <div class="lesson-parts" role="group" aria-label={page.say("lesson-parts")}>
          {parts.map(({ id }) => (
            <button
              key={id}
              type="button"
              aria-current={id === shown ? "step" : undefined}
              onClick={() => page.set({ part: id })}
            >
              {page.say(`lesson-${id}`)}
            </button>
          ))}
        </div>
      )}
      <ol class="lesson-steps">
        {parts.map(({ id, content }) => (!projected || id === shown) && <li key={id}>{content}</li>)}
      </ol>
      <div class="lesson-ends">
        {answered !== undefined && (
          <button type="button" class="quiet" onClick={startOver}>
            {page.say("lesson-start-over")}
          </button>
        )}
        {next !== undefined && (
          <a href={`#lesson?name=${next.id}`}>
            {page.say("lesson-next-lesson")} {tellIn(language, next.title)} →
          </a>
        )}
      </div>
    </article>
  );
}
