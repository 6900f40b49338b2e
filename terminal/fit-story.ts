import { decisiveStep, type StepCause, type Story, type StoryStep } from "../explain/story/story.ts";
import type { Fact } from "../explain/story/fact.ts";

/**
 * How much is printed of the statements: all, one line of each, one line of each that is not minor, one line of each that
 * is marked, or only their edges.
 */
export type StatementDetail = "whole" | "cut" | "important" | "marked" | "none";

/** The parts of a story that are printed. Its title, notes, cause and remedy always are. */
export interface Excerpt {
  readonly steps: readonly StoryStep[];
  readonly causes: readonly StepCause[];
  readonly facts: readonly Fact[];
  readonly statements: StatementDetail;
  /** The number of lines after which a sentence is cut. */
  readonly sentenceLines: number;
  /** Whether it lacks the notes that probably have nothing to do with the finding. */
  readonly isBrief: boolean;
}

/** A longer sentence quotes a program or a checker, and must not take the room of all other steps. */
const MAX_SENTENCE_LINES = 6;

/** With fewer steps, a story would have only its operations, without the fault or the takeover between them. */
const MIN_STEPS = { ofCluster: 7, withFault: 5 } as const;

const DETAILS = ["whole", "cut", "important"] as const;

export function selectAll({ steps, facts = [] }: Story): Excerpt {
  const causes = steps.flatMap((step) => step.causes ?? []);
  return { steps, causes, facts, statements: "whole", sentenceLines: Infinity, isBrief: false };
}

/**
 * Shortens a story until it fits. The remaining room goes to the messages that decided its finding, and then to the
 * optional steps.
 */
export function fitStory(story: Story, fits: (excerpt: Excerpt) => boolean, isBrief: boolean): Excerpt {
  const byRank = story.steps.toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
  const optional = byRank.filter(({ added }) => added === "optional");
  const steps = byRank.filter((step) => !optional.includes(step));
  let excerpt: Excerpt = { ...selectAll(story), steps, causes: [], statements: "none", isBrief };
  excerpt = { ...excerpt, statements: chooseDetail(story, excerpt, fits) };
  if (!fits(excerpt)) excerpt = { ...excerpt, sentenceLines: MAX_SENTENCE_LINES };
  excerpt = dropFacts(excerpt, fits);
  for (const step of steps.filter((each) => each !== decisiveStep(story)).reverse()) {
    if (fits(excerpt) || excerpt.steps.length <= minStepsOf(story)) break;
    excerpt = { ...excerpt, steps: excerpt.steps.filter((each) => each !== step) };
  }
  if (excerpt.steps.length === 1 && steps.length > 1 && showsRace(story, excerpt)) {
    // One step alone adds nothing to the statements and the conclusion, so they get its room.
    const withoutSteps = { ...excerpt, steps: [] };
    const statements = DETAILS.find((each) => fits({ ...withoutSteps, statements: each })) ?? excerpt.statements;
    return { ...withoutSteps, statements };
  }
  // Who compares designs need not read their messages, but who looks for a bug does.
  const told = story.finding === undefined ? [] : story.steps.filter((step) => excerpt.steps.includes(step));
  for (const cause of told.flatMap(({ causes = [] }) => causes)) {
    if (cause.isDecisive !== true || !excerpt.steps.some((step) => step.causes?.includes(cause))) continue;
    let longer = dropFacts({ ...excerpt, causes: [...excerpt.causes, cause] }, fits);
    for (const step of listRepeats(longer))
      if (!fits(longer)) longer = { ...longer, steps: longer.steps.filter((each) => each !== step) };
    if (fits(longer)) excerpt = longer;
  }
  if (excerpt.steps.length < steps.length) return excerpt;
  // A story without omissions needs no line that counts them, so it may fit although a shorter one does not.
  if (fits({ ...excerpt, steps: byRank })) return { ...excerpt, steps: byRank };
  for (const step of optional) {
    const longer = { ...excerpt, steps: [...excerpt.steps, step] };
    if (fits(longer)) excerpt = longer;
  }
  return excerpt;
}

/** Returns the steps in which a further node gets or loses its copy, the least important first. The lifelines show those too. */
function listRepeats({ steps, causes }: Excerpt): StoryStep[] {
  const hasMessage = (step: StoryStep): boolean => step.causes?.some((each) => causes.includes(each)) === true;
  const isRepeat = (step: StoryStep): boolean =>
    steps.some(({ fact, time }) => fact.kind === step.fact.kind && time < step.time);
  return steps
    .filter((step) => ["has-copy", "lost"].includes(step.fact.kind) && isRepeat(step) && !hasMessage(step))
    .reverse();
}

function minStepsOf({ isOfCluster, finding, faults, interleaving }: Story): number {
  if (isOfCluster === true) return MIN_STEPS.ofCluster;
  const needsFault = finding !== undefined && (faults?.shown ?? 0) > 0 && interleaving?.isDecisive !== true;
  return needsFault ? MIN_STEPS.withFault : 0;
}

/**
 * Statements are shortened to leave room for the steps. If that is not enough, any step gives way to those that show a
 * race. Other statements only displace the added steps of a story that names no cause.
 */
function chooseDetail(story: Story, excerpt: Excerpt, fits: (excerpt: Excerpt) => boolean): StatementDetail {
  const { interleaving, explained } = story;
  if (interleaving === undefined) return "none";
  const detail = DETAILS.find((statements) => fits({ ...excerpt, statements }));
  const isKept = (step: StoryStep): boolean =>
    interleaving.isDecisive ? step === decisiveStep(story) : explained || step.added === undefined;
  const steps = excerpt.steps.filter(isKept);
  const shortest: StatementDetail[] = interleaving.isDecisive ? ["important", "marked"] : ["important"];
  return detail ?? shortest.find((statements) => fits({ ...excerpt, steps, statements })) ?? "none";
}

function showsRace({ interleaving }: Story, { statements }: Excerpt): boolean {
  return statements !== "none" && interleaving?.isDecisive === true && interleaving.edges.length === 0;
}

/** Leaves out facts from the end until an excerpt fits. All but the first mostly sum up what the steps show. */
function dropFacts(excerpt: Excerpt, fits: (excerpt: Excerpt) => boolean): Excerpt {
  if (excerpt.facts.length <= 1 || fits(excerpt)) return excerpt;
  return dropFacts({ ...excerpt, facts: excerpt.facts.slice(0, -1) }, fits);
}
