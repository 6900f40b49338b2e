import { usePage } from "../shell/page.ts";
import { Compared } from "./compared.tsx";
import type { Hunted } from "./hunt.ts";
import type { Lesson } from "./lesson.ts";
import { tellIn } from "./story.ts";

/** Explains what the run has shown, and offers the same run on other designs. */
export function Explain({
  lesson,
  found,
  answered,
}: {
  readonly lesson: Lesson;
  readonly found: Extract<Hunted, { readonly end: "found" }>;
  readonly answered: Lesson["answers"][number] | undefined;
}) {
  const page = usePage();
  const language = page.language.value;
  const { story, seed, outcome } = found;
  const { scenario, topology } = lesson.run;
  const finding = outcome.recording?.story;
  return (
    <section>
      <h2>{page.say("lesson-explain")}</h2>
      {answered !== undefined && (
        <p class={`lesson-reply ${answered.right ? "right" : ""}`}>
          <b>
            {answered.right ? "✔ " : "✘ "}
            {page.say(answered.right ? "lesson-you-were-right" : "lesson-you-were-not")}
          </b>{" "}
          {tellIn(language, answered.reply, story)}
        </p>
      )}
      {finding?.finding !== undefined && (
        <blockquote class="lesson-sentence">
          {finding.claim !== undefined && <span class="mono">{finding.claim} · </span>}
          {page.words(finding.why)}
        </blockquote>
      )}
      {lesson.explanation.map((paragraph) => (
        <p key={paragraph.en}>{tellIn(language, paragraph, story)}</p>
      ))}
      <p class="lesson-rule">
        <b>{page.say("lesson-rule")}</b> {tellIn(language, lesson.rule, story)}
      </p>
      {lesson.comparison !== undefined && <Compared lesson={lesson} comparison={lesson.comparison} found={found} />}
      <div class="lesson-onward">
        <button
          type="button"
          onClick={() =>
            page.show({ subject: scenario === undefined ? { plan: outcome.plan } : { scenario, topology, seed } })
          }
        >
          {page.say("lesson-to-timeline")}
        </button>
        <a class="button" href="#playground">
          {page.say("lesson-to-playground")}
        </a>
      </div>
    </section>
  );
}
