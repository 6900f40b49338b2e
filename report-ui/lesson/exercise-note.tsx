import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { tellIn } from "./story.ts";
import { useLessons } from "./use-lessons.ts";

/** Repeats the task of a lesson in the playground, where it is carried out, and leads back to the lesson. */
export function ExerciseNote({ name }: { readonly name: string }) {
  const page = usePage();
  const exercise = useLessons().find(({ id }) => id === name)?.exercise;
  if (exercise === undefined) return null;
  // The reader may have gone on to another challenge, or to other requests.
  const isCurrent =
    exercise.challenge === page.settings["challenge"] && exercise.requests === page.settings["requests"];
  return (
    <p class="lesson-task">
      {isCurrent && (
        <>
          <b>{page.say("lesson-task")}</b> {tellIn(page.language.value, exercise.task)}{" "}
        </>
      )}
      <a href={formatRoute({ at: "lesson", settings: { name, step: "exercise" } })}>{page.say("lesson-return")}</a>
    </p>
  );
}
