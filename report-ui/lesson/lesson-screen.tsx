import { familyOf } from "../../report/designs/family.ts";
import { usePage } from "../shell/page.ts";
import { LessonDeck } from "./lesson-deck.tsx";
import { tellIn } from "./story.ts";
import { useLessons } from "./use-lessons.ts";
import "./lesson.css";

/** Lists the lessons, or shows the one that the address names. */
export function LessonScreen() {
  const page = usePage();
  const lessons = useLessons();
  const chosen = lessons.find(({ id }) => id === page.settings["name"]);
  if (chosen !== undefined) return <LessonDeck key={chosen.id} lessons={lessons} lesson={chosen} />;
  const minutes = lessons.reduce((sum, { teacher }) => sum + (teacher?.minutes ?? 0), 0);
  return (
    <article class="lesson-index">
      <h1>{page.say("lesson-all")}</h1>
      {lessons.length > 0 && <p class="lead">{page.say("lesson-all-text", { minutes })}</p>}
      <ol class="lesson-list">
        {lessons.map(({ id, title, lead, teacher, run }) => (
          <li key={id} data-design={familyOf(run.topology)}>
            <a href={`#lesson?name=${id}`}>{tellIn(page.language.value, title)}</a>
            {teacher && <span>{page.say("lesson-minutes", { minutes: teacher.minutes })}</span>}
            <p>{tellIn(page.language.value, lead)}</p>
          </li>
        ))}
      </ol>
      <p class="faint">{page.say("lesson-keys")}</p>
    </article>
  );
}
