import { word } from "../../explain/story/words/word.ts";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { designName, modeName } from "../../messages/design-names.ts";
import { StoryFilm } from "../../explain/picture/story-film.ts";
import { HAZARD_TOPIC } from "../../explain/story/topic.ts";
import { focusIn, focusOf } from "../../explain/picture/story-focus.ts";
import type { Recording, RunOutcome } from "../../explain/recording/run-outcome.ts";
import type { EngineAnswer } from "../engine-room/engine.ts";
import type { RunSubject } from "../engine-room/messages.ts";
import { Picture } from "../picture/picture.tsx";
import { nameOf } from "../run/run-session.ts";
import { DataSentence } from "../shell/data-words.tsx";
import { usePage, type Page } from "../shell/page.ts";
import { isAboutLease, marksOf, openingStep, wordsOf } from "./story-marks.ts";

function fullName({ language: { value } }: Page, topology: string): string {
  return [designName(topology, value), modeName(topology, value)].filter(Boolean).join(" · ");
}

/** Names the other run by what differs in it. */
export function nameOfAgain(page: Page, { plan, recording }: RunOutcome, subject: RunSubject): string {
  const { topology, seed } = nameOf(subject);
  const readsPrimary = "plan" in subject && subject.plan.clients === recording?.story?.remedy?.plan?.clients;
  const name = readsPrimary ? page.say("told-reading-primary") : fullName(page, topology);
  return seed === plan.seed ? name : `${name} #${seed}`;
}

interface SameAgainProps {
  readonly outcome: RunOutcome;
  readonly film: StoryFilm | undefined;
  readonly subject: RunSubject;
}

/** Runs the plan with a change, and shows the story's write and its result in both runs, side by side. */
export function SameAgain({ outcome, film, subject }: SameAgainProps) {
  const page = usePage();
  const [answer, setAnswer] = useState<EngineAnswer>();
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    void page.engine.run({ subject, wanted: "recording", finding: HAZARD_TOPIC }, () => undefined).then(setAnswer);
  }, [subject]);
  useEffect(() => {
    section.current?.focus();
    section.current?.scrollIntoView();
  }, [answer]);
  const other = answer?.type === "done" ? answer.outcome : undefined;
  const again = useMemo(
    () =>
      film && other?.recording && new StoryFilm(other.recording, focusIn(other.recording, film.index.run, film.focus)),
    [other],
  );
  const keeping = useMemo(() => film && other?.recording && filmKeptFile(film, other.recording), [other]);
  if (answer?.type === "cancelled") return null;
  const [own, { topology }] = [outcome.plan.topology, nameOf(subject)];
  const design = nameOfAgain(page, outcome, subject);
  const shown = film?.focus.write === undefined ? (["result"] as const) : (["write", "result"] as const);
  return (
    <section class="same-again" ref={section} tabIndex={-1}>
      <h2>{page.say("lesson-same-plan", { design })}</h2>
      <small class="faint">{page.say("told-other-timing")}</small>
      {answer === undefined && <progress aria-label={page.say("run-running")} />}
      {answer?.type === "refused" && (
        <p class="bad" role="alert">
          {isOwnDesign(topology) ? page.say("own-not-recorded-short") : `${page.say("run-refused")} ${answer.reason}`}
        </p>
      )}
      {film && keeping && (
        <div class="again-row">
          <StorySide film={film} topology={own} name={fullName(page, own)} />
          <StorySide film={keeping} topology={topology} name={design} />
        </div>
      )}
      {film &&
        again &&
        keeping === undefined &&
        shown.map((part) => (
          <div key={part} class="again-row">
            <Side film={film} part={film.focus[part] && part} topology={own} name={fullName(page, own)} />
            <Side film={again} part={film.focus[part] && part} topology={topology} name={design} />
          </div>
        ))}
      {other && (
        <p>
          <b>{design}</b> · {page.say("told-whole-run")} <DataSentence data={other.data} />{" "}
          <button type="button" class="link" onClick={() => page.show({ subject })}>
            {page.say("told-open-run")}
          </button>
        </p>
      )}
    </section>
  );
}

/**
 * Returns the other run's own story, if a read failed in the first run and the other one shows a lease at work. The
 * same read may need no file in the other run, so that it would show nothing of the remedy.
 */
export function filmKeptFile({ focus }: StoryFilm, other: Recording): StoryFilm | undefined {
  const { story } = other;
  const keepsFile = story !== undefined && isAboutLease(story);
  return keepsFile && focus.story.harm?.harm === "failed-reads"
    ? new StoryFilm(other, focusOf(other, story))
    : undefined;
}

/** Shows the step at which a story opens, below the story's explanation. */
function StorySide({ film, topology, name }: Omit<SideProps, "part">) {
  const page = usePage();
  const language = page.language.value;
  const words = useMemo(() => wordsOf(film, language), [film, language]);
  const { story } = film.focus;
  const step = openingStep(film);
  const marks = step && marksOf(film, step, words);
  return (
    <div>
      <h3>{name}</h3>
      <p>{page.words(word(story.why, story))}</p>
      <Picture
        {...{ film, topology, language, words, marks }}
        moment={step?.record ?? 0}
        hide={["messages", "timers", "votes"]}
      />
    </div>
  );
}

interface SideProps {
  readonly film: StoryFilm;
  /** The operation at whose end to show the run; undefined for the end of the run. */
  readonly part: "write" | "result" | undefined;
  readonly topology: string;
  readonly name: string;
}

function Side({ film, part, topology, name }: SideProps) {
  const language = usePage().language.value;
  const words = useMemo(() => wordsOf(film, language), [film, language]);
  const { records } = film.index.run;
  const operation = part && film.focus[part];
  const moment = operation?.answered ?? records.length - 1;
  const time = (records[moment]?.time ?? 0) - (records[operation?.invoked ?? 0]?.time ?? 0);
  const said = operation
    ? words.say("told-took", {
        host: words.name("client", operation.host),
        operation: words.operation(operation),
        time,
      })
    : words.say(part === undefined ? "told-at-end" : "told-never-begun");
  const step = film.focus.steps.find(({ record, wrong }) => wrong && record === moment);
  const marks = step ? marksOf(film, step, words) : operation && [{ on: { host: operation.host } }];
  return (
    <div>
      <h3>{name}</h3>
      <p>{said}</p>
      <Picture {...{ film, moment, topology, language, words, marks }} hide={["messages", "timers", "votes"]} />
    </div>
  );
}
