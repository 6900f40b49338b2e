import * as v from "valibot";
import { FIGURE_IDS } from "../../evaluation/figures/definitions.ts";
import type { PlanDraft } from "../../scenarios/complete-scenario.ts";
import { COUNTS, FIGURES } from "./figures.ts";

/**
 * A lesson about a run that is executed while the reader learns: predict, run, reveal, explain. It is plain data, so a new
 * lesson needs no program; docs/writing-lessons.md explains each field.
 *
 * Its texts contain no results. They refer to the run instead: `{cut.host}` is the host of the moment `cut`, `{cut.term}` a
 * field of its event, `{cut..elected}` the time between two moments, and `{run.lost-writes}` a figure of the whole run.
 */
const text = v.strictObject({ en: v.string(), "zh-CN": v.string() });
const name = v.pipe(v.string(), v.regex(/^[a-z0-9-]+$/, "A name has only lower-case letters, digits and hyphens"));

const moment = v.strictObject({
  id: name,
  /** The kind of the trace event, "violation" for the run's finding, or "outdated-read" for its most outdated answer. */
  event: v.string(),
  /** The host of the event. */
  on: v.exactOptional(v.string()),
  /** Fields of the event. A list or a path matches one of its parts, a table's number its file, "MANIFEST*" and "*.log" any such name, and "!x" anything but x. */
  where: v.exactOptional(v.record(v.string(), v.string())),
  /** Search only after this moment. Default: after the moment listed before this one, unless `before` is given. */
  after: v.exactOptional(name),
  /** Search only before this moment, and take the last match rather than the first. */
  before: v.exactOptional(name),
  title: text,
  text,
});

const comparison = v.strictObject({
  title: text,
  /** What to count in the run of each design. Times of single runs would be mistaken for those of the designs. */
  figures: v.array(v.picklist(COUNTS)),
  /** The figures that compare the designs. They come from the shipped measurements of one rack. */
  measured: v.exactOptional(v.array(v.picklist(FIGURE_IDS))),
  designs: v.array(
    v.strictObject({
      topology: v.string(),
      title: text,
      text,
      /** What the text relies on: figures that must be zero ("none") or more ("some"). A test checks it. */
      shows: v.exactOptional(v.record(v.picklist(FIGURES), v.picklist(["none", "some"]))),
    }),
  ),
  /** A figure that grows from each design to the next, if the text says so. A test checks it. */
  rising: v.exactOptional(v.picklist(FIGURES)),
});

const lesson = v.strictObject({
  id: name,
  title: text,
  lead: text,
  setting: v.array(text),
  run: v.strictObject({
    topology: v.string(),
    /** The name of a scenario that draws the plan. */
    scenario: v.exactOptional(v.string()),
    /** The plan itself, from a saved case or written by hand. Everything in it has a default; the engine room checks it. */
    plan: v.exactOptional(
      v.custom<PlanDraft & { readonly seed?: number }>((given) => typeof given === "object" && given !== null),
    ),
    /** How many seeds to try until one shows all moments. */
    seeds: v.pipe(v.number(), v.integer(), v.minValue(1)),
  }),
  question: text,
  answers: v.array(v.strictObject({ text, reply: text, right: v.exactOptional(v.literal(true)) })),
  /** The moment that decides the question. The explanation appears once the reader has reached it. */
  decidedBy: name,
  moments: v.pipe(v.array(moment), v.minLength(1)),
  board: v.exactOptional(
    v.strictObject({
      /** What to show of each machine: "tables", "files", or fields of its state such as "term". */
      show: v.array(v.string()),
      /** A file to highlight. */
      file: v.exactOptional(v.string()),
      /** The machines, in order, and what each does. Default: all. */
      cast: v.exactOptional(v.array(v.strictObject({ host: v.string(), part: text }))),
    }),
  ),
  explanation: v.array(text),
  /** How to predict the outcome of another run. */
  rule: text,
  comparison: v.exactOptional(comparison),
});

export type Lesson = v.InferOutput<typeof lesson>;
export type LessonText = v.InferOutput<typeof text>;
export type LessonMoment = v.InferOutput<typeof moment>;

/** A file is no lesson. The message names the field. */
export class LessonError extends Error {
  override readonly name = "LessonError";
}

/** Reads a JSON list of lessons. @throws LessonError */
export function parseLessons(list: string): Lesson[] {
  return (JSON.parse(list) as unknown[]).map(parseLesson);
}

/** Checks a lesson. @throws LessonError */
export function parseLesson(input: unknown): Lesson {
  const result = v.safeParse(lesson, input);
  if (!result.success) {
    const [issue] = result.issues;
    throw new LessonError(`${v.getDotPath(issue) ?? "lesson"}: ${issue.message}`);
  }
  const { moments, decidedBy, run, answers } = result.output;
  const ids = moments.map(({ id }) => id);
  if (!ids.includes(decidedBy)) throw new LessonError(`decidedBy: there is no moment '${decidedBy}'`);
  if ((run.scenario === undefined) === (run.plan === undefined)) {
    throw new LessonError("run: give either a scenario or a plan");
  }
  if (answers.filter(({ right }) => right).length !== 1) throw new LessonError("answers: exactly one must be right");
  for (const [at, { after, before }] of moments.entries()) {
    for (const other of [after, before]) {
      if (other === undefined || ids.indexOf(other) < at === ids.includes(other)) continue;
      throw new LessonError(`moments.${at}: '${other}' is no moment listed before this one`);
    }
  }
  return result.output;
}
