import { explainMarks, lifelinesAt, markLifeline, nameLifelines } from "../../explain/story/copies/lifelines.ts";
import type { Story, StoryStep } from "../../explain/story/story.ts";
import { usePage } from "../shell/page.ts";

/** Names the lifelines of a story, and explains their marks. */
export function LifelineHeading({ story }: { readonly story: Story }) {
  const page = usePage();
  const { stem, names } = nameLifelines(story.copies?.nodes ?? []);
  return (
    <div class="lifeline-heading" aria-hidden="true">
      <span class="lifeline-stem">{stem}</span>
      {names.map((name) => (
        <b key={name} class={name.length > 2 ? "is-long" : undefined}>
          {name}
        </b>
      ))}
      <span class="lifeline-legend">
        {explainMarks(story).map(([mark, meaning]) => (
          <span key={mark}>
            {mark} {page.words(meaning)}
          </span>
        ))}
      </span>
    </div>
  );
}

/** Draws the piece of each node's lifeline that stands beside a step. */
export function Lifelines({ story, step }: { readonly story: Story; readonly step: StoryStep }) {
  const page = usePage();
  return (
    <span class="lifelines" aria-hidden="true">
      {lifelinesAt(story, step).map((line) => {
        const [copy, role] = markLifeline(line);
        const title = `${line.host}: ${page.say(`story-copies-state-${line.copy}`)}`;
        return <i key={line.host} title={title} data-copy={line.copy} data-mark={copy} data-role={role} />;
      })}
    </span>
  );
}
