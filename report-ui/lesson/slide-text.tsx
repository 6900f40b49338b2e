import { challengeAddress } from "../challenges/challenge-address.ts";
import { DataSentence } from "../shell/data-words.tsx";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import type { Lesson, LessonText } from "./lesson.ts";
import type { Slide } from "./slides.ts";
import { tellIn } from "./story.ts";

type Answer = Lesson["answers"][number];

interface Props {
  readonly lesson: Lesson;
  readonly slide: Slide;
  readonly answered: Answer | undefined;
  readonly onAnswer?: (place: number) => void;
}

/** Keeps "x = 1" and "5 ms" on one line. */
function unbroken(text: string): string {
  return text.replaceAll(" = ", "\u00A0=\u00A0").replaceAll(/(?<=\d) (?=(ms|s|min)\b|秒|分钟)/g, "\u00A0");
}

/** What is said beside the picture of a slide. */
export function SlideText({ lesson, slide, answered, onAnswer }: Props) {
  const page = usePage();
  const tell = (text: LessonText | undefined): string =>
    text === undefined ? "" : unbroken(tellIn(page.language.value, text, slide.run.story));
  const paragraphs = (texts: readonly LessonText[] = []) => texts.map((text) => <p key={text.en}>{tell(text)}</p>);
  const { answers, exercise } = lesson;
  const letterOf = (answer: Answer): string => String.fromCodePoint(65 + answers.indexOf(answer));
  const reply = (answer: Answer, heading: string) => (
    <p key={answer.text.en} class={`lesson-reply ${answer.right ? "right" : ""}`}>
      <b>
        {answer.right ? "✔" : "✘"} {heading}
      </b>{" "}
      {tell(answer.reply)}
    </p>
  );
  const outcome = (
    <p>
      <DataSentence data={slide.run.outcome.data} />
    </p>
  );
  // The outcome of the lesson's own run would give the answer away, so it waits for the explanation.
  const isLastOfDesign =
    slide.design !== undefined &&
    slide.moment === slide.run.story.stops.findLast(({ moment }) => moment.title !== undefined)?.moment;
  switch (slide.kind) {
    case "step":
      return (
        <>
          <h2>{tell(slide.moment?.title)}</h2>
          <p>{tell(slide.moment?.text)}</p>
          {isLastOfDesign && outcome}
          {slide.id === lesson.decidedBy &&
            answered !== undefined &&
            reply(answered, page.say(answered.right ? "lesson-you-were-right" : "lesson-you-were-not"))}
        </>
      );
    case "question":
      return (
        <>
          {paragraphs(lesson.setting)}
          <h2 class="lesson-question">{tell(lesson.question)}</h2>
          <div class="lesson-choices" role="group" aria-label={page.say("lesson-predict")}>
            {answers.map((answer, place) => (
              <button key={place} type="button" aria-pressed={answer === answered} onClick={() => onAnswer?.(place)}>
                <b>{letterOf(answer)}</b> <span>{tell(answer.text)}</span>
              </button>
            ))}
          </div>
        </>
      );
    case "explanation": {
      const right = answers.find((answer) => answer.right) as Answer;
      return (
        <>
          <h2 class="lesson-question">
            {page.say("lesson-answer", { letter: letterOf(right), answer: tell(right.text) })}
          </h2>
          {lesson.harm === undefined ? outcome : <p class="lesson-harm">✘ {tell(lesson.harm)}</p>}
          {paragraphs(lesson.explanation)}
          <p class="lesson-rule">
            <b>{page.say("lesson-rule")}</b> {tell(lesson.rule)}
          </p>
          <details>
            <summary>{page.say("lesson-other-answers")}</summary>
            {answers.map((answer) => answer !== right && reply(answer, `${letterOf(answer)} ${tell(answer.text)}`))}
          </details>
        </>
      );
    }
    case "exercise": {
      const { challenge, design = "", nodes, requests, task, solution } = exercise ?? {};
      const settings = {
        design,
        ...(nodes === undefined ? {} : { nodes: String(nodes) }),
        ...(requests && { requests }),
        lesson: lesson.id,
      };
      const address = challenge ? challengeAddress(challenge, settings) : formatRoute({ at: "playground", settings });
      return (
        <>
          <h2>{page.say("lesson-exercise")}</h2>
          {challenge && (
            <p>
              <b>{page.say(`challenge-goal-${challenge}`)}</b>
            </p>
          )}
          <p>{tell(task)}</p>
          <p>
            <a class="button primary" href={address}>
              {page.say(challenge ? "lesson-to-challenge" : "lesson-to-playground")}
            </a>
          </p>
          {solution && (
            <details>
              <summary>{page.say("lesson-solution")}</summary>
              <p>{tell(solution)}</p>
            </details>
          )}
        </>
      );
    }
    case "comparison":
      return <h2>{tell(lesson.comparison?.title)}</h2>;
  }
}
