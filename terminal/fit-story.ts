import { decisiveStep, type StepCause, type Story, type StoryStep } from "../explain/story/story.ts";
import type { Message } from "../host/text/message.ts";

/** The parts of a story that are printed. Its title, notes, cause and remedy always are. */
export interface Excerpt {
  readonly steps: readonly StoryStep[];
  readonly causes: readonly StepCause[];
  readonly facts: readonly Message[];
  /** The number of lines after which a sentence is cut. */
  readonly sentenceLines: number;
}

/** A longer sentence quotes a program or a checker, and must not take the room of all other steps. */
const MAX_SENTENCE_LINES = 6;

export function selectAll({ steps, facts = [] }: Story): Excerpt {
  return { steps, causes: steps.flatMap(({ causes = [] }) => causes), facts, sentenceLines: Infinity };
}

/** Shortens a story until it fits, and gives the remaining room to the messages that decided its finding. */
export function fitStory(story: Story, fits: (excerpt: Excerpt) => boolean): Excerpt {
  let excerpt: Excerpt = { ...selectAll(story), causes: [] };
  if (!fits(excerpt)) excerpt = { ...excerpt, sentenceLines: MAX_SENTENCE_LINES };
  excerpt = dropFacts(excerpt, fits);
  const optional = story.steps.filter((step) => step !== decisiveStep(story));
  for (const step of optional.sort((a, b) => (b.rank ?? 0) - (a.rank ?? 0))) {
    if (fits(excerpt)) break;
    excerpt = { ...excerpt, steps: excerpt.steps.filter((each) => each !== step) };
  }
  // Who compares designs need not read their messages, but who looks for a bug does.
  if (story.finding === undefined) return excerpt;
  for (const cause of excerpt.steps.flatMap(({ causes = [] }) => causes)) {
    if (cause.isDecisive !== true) continue;
    const longer = dropFacts({ ...excerpt, causes: [...excerpt.causes, cause] }, fits);
    if (fits(longer)) excerpt = longer;
  }
  return excerpt;
}

/** Leaves out facts from the end until an excerpt fits. All but the first mostly sum up what the steps show. */
function dropFacts(excerpt: Excerpt, fits: (excerpt: Excerpt) => boolean): Excerpt {
  if (excerpt.facts.length <= 1 || fits(excerpt)) return excerpt;
  return dropFacts({ ...excerpt, facts: excerpt.facts.slice(0, -1) }, fits);
}
