import { colourOf } from "../../topologies/families.ts";
import { usePage } from "../shell/page.ts";
import { MINUTES, minutesOf, planClasses, SINGLE_CLASS } from "./class-plan.ts";
import { LessonDeck } from "./lesson-deck.tsx";
import { tellIn } from "./story.ts";
import { useLessons } from "./use-lessons.ts";
import "./lesson.css";

/** Lists the lessons by class, or shows the one that the address names. */
export function LessonScreen() {
  const page = usePage();
  const language = page.language.value;
  const lessons = useLessons();
  const chosen = lessons.find(({ id }) => id === page.settings["name"]);
  if (chosen !== undefined) return <LessonDeck key={chosen.id} lessons={lessons} lesson={chosen} />;
  return (
    <article class="lesson-index">
      <h1>{page.say("lesson-all")}</h1>
      <p class="lead">
        {page.say("lesson-all-text")} {page.say("lesson-single-class", SINGLE_CLASS)}
      </p>
      {planClasses(lessons).map(({ lessons: taught, minutes, exercises }, place) => (
        <section key={place}>
          <h2>
            {page.say("lesson-class", { number: place + 1, length: MINUTES.class })}{" "}
            <span>{page.say("lesson-class-time", { minutes, exercises, all: taught.length })}</span>
          </h2>
          <ol class="lesson-list">
            {taught.map((lesson) => (
              <li key={lesson.id} value={lessons.indexOf(lesson) + 1} data-colour={colourOf(lesson.run.topology)}>
                <a href={`#lesson?name=${lesson.id}`}>{tellIn(language, lesson.title)}</a>
                <span>{page.say("lesson-minutes", { minutes: minutesOf(lesson) })}</span>
                <p>{tellIn(language, lesson.lead)}</p>
              </li>
            ))}
          </ol>
        </section>
      ))}
      <p class="faint">{page.say("lesson-assumed", { ...MINUTES, step: MINUTES.step * 60 })}</p>
      <p class="faint">{page.say("lesson-keys")}</p>
    </article>
  );
}
