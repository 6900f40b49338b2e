import * as v from "valibot";
import { FIGURE_IDS } from "../../evaluation/figures/definitions.ts";
import type { PlanDraft } from "../../scenarios/definition/complete-scenario.ts";
import { CHALLENGES } from "../challenges/challenge.ts";
import { EXTRA_PARTS } from "../picture/shapes.ts";
import { COUNTS, FIGURES } from "./figures.ts";

/**
 * A lesson about a run that is executed while the reader learns: look, predict, run, explain, try. It is plain data, so
 * a new lesson needs no program; docs/own-tests.md shows how to write one.
 *
 * Its texts contain no results. They refer to the run instead: `{cut.host}` is the host of the moment `cut`,
 * `{cut.term}` a field of its event, `{cut..elected}` the time between two moments, and `{run.lost-writes}` a figure of
 * the whole run.
 */
const text = v.strictObject({ en: v.string(), "zh-CN": v.string() });
const name = v.pipe(v.string(), v.regex(/^[a-z0-9-]+$/, "A name has only lower-case letters, digits and hyphens"));

const hide = v.array(
  v.picklist([
    "memory",
    "page-cache",
    "log",
    "tables",
    "files",
    "ranges",
    "clients",
    "messages",
    "votes",
    "timers",
    "manifest",
  ]),
);

/** Points at a machine, or at one thing in it. Each text may refer to the run. */
const mark = v.strictObject({
  host: v.exactOptional(v.string()),
  part: v.exactOptional(v.picklist(["memory", "page-cache", "log", "tables", "files", "role", "timer", "manifest"])),
  key: v.exactOptional(v.string()),
  /** A log entry, by what it writes: "x = 2". */
  entry: v.exactOptional(v.string()),
  /** The number or the file of a table, or a list of numbers. */
  table: v.exactOptional(v.string()),
  /** A path on the shared disk. */
  file: v.exactOptional(v.string()),
  /** The first key of a range. It needs no host. */
  range: v.exactOptional(v.string()),
  /** A request, by the index of its log entry. It needs no host. */
  request: v.exactOptional(v.string()),
  /** The group of the key or entry in a sharded cluster. */
  group: v.exactOptional(v.string()),
  tone: v.exactOptional(v.picklist(["look", "wrong", "good"])),
  caption: v.exactOptional(text),
});

const moment = v.strictObject({
  id: name,
  /**
   * The kind of the trace event, "violation" for the run's finding, or "outdated-read" for its most outdated answer.
   */
  event: v.string(),
  /** The host of the event. */
  on: v.exactOptional(v.string()),
  /**
   * The required fields of the event. A value matches a list or a path that has it as a part, and a table's number
   * matches its file. "MANIFEST*" and "*.log" are wildcards, and "!x" matches anything but x.
   */
  where: v.exactOptional(v.record(v.string(), v.string())),
  /** Search only after this moment. Default: after the moment listed before this one, unless `before` is given. */
  after: v.exactOptional(name),
  /** Search only before this moment, and take the last match rather than the first. */
  before: v.exactOptional(name),
  /** Shows the last instant before the event, when everything earlier has settled. */
  justBefore: v.exactOptional(v.literal(true)),
  /** The event must not happen, because the lesson's text says that it does not. Runs that contain it are skipped. */
  never: v.exactOptional(v.literal(true)),
  /** A moment without a title gets no slide. It must still occur in the run, and other moments can refer to it. */
  title: v.exactOptional(text),
  text: v.exactOptional(text),
  marks: v.exactOptional(v.array(mark)),
  /** Replaces the lesson's list for this step. */
  hide: v.exactOptional(hide),
});

const comparison = v.strictObject({
  title: text,
  /** What to count in the run of each design. The durations of one run would be mistaken for measurements. */
  figures: v.exactOptional(v.array(v.picklist(COUNTS))),
  /** The figures that compare the designs. They come from the shipped measurements of one rack. */
  measured: v.exactOptional(v.array(v.picklist(FIGURE_IDS))),
  designs: v.array(
    v.strictObject({
      topology: v.string(),
      title: text,
      text: v.exactOptional(text),
      /** Steps through the run of the same plan and seed on this design. */
      moments: v.exactOptional(v.array(moment)),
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
  setting: v.exactOptional(v.array(text)),
  run: v.strictObject({
    topology: v.string(),
    /** The name of a scenario that draws the plan. */
    scenario: v.exactOptional(v.string()),
    /**
     * The plan itself, from a saved case or written by hand. Every field has a default, and the worker validates the
     * plan.
     */
    plan: v.exactOptional(
      v.custom<PlanDraft & { readonly seed?: number }>((given) => typeof given === "object" && given !== null),
    ),
    /** How many seeds to try until one shows all moments. */
    seeds: v.pipe(v.number(), v.integer(), v.minValue(1)),
  }),
  question: text,
  answers: v.array(v.strictObject({ text, reply: text, right: v.exactOptional(v.literal(true)) })),
  /** The last moment before the question. Default: the question comes first. */
  askedAt: v.exactOptional(name),
  /** The moment that decides the question. It shows the reply to the reader's answer. */
  decidedBy: name,
  moments: v.pipe(v.array(moment), v.minLength(1)),
  picture: v.exactOptional(
    v.strictObject({
      /** In the order in which they are drawn. Default: the nodes and the clients of the plan. */
      machines: v.exactOptional(v.array(v.string())),
      /** The keys to follow. Operations on others are not drawn. */
      keys: v.exactOptional(v.array(v.string())),
      hide: v.exactOptional(hide),
      show: v.exactOptional(v.array(v.picklist(EXTRA_PARTS))),
    }),
  ),
  /** A harm that the client caused. It replaces the verdict on the store, which would call such a run safe. */
  harm: v.exactOptional(text),
  explanation: v.array(text),
  /** How to predict the outcome of another run. */
  rule: text,
  comparison: v.exactOptional(comparison),
  /** A task for the playground. */
  exercise: v.exactOptional(
    v.strictObject({
      /** The challenge that judges the reader's attempt. */
      challenge: v.exactOptional(v.picklist(CHALLENGES)),
      design: v.string(),
      nodes: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(1))),
      /** Offers payments and retries instead of writes and reads. It needs a mode of Raft. */
      requests: v.exactOptional(v.literal("payments")),
      task: text,
      /** What the reader will see. A challenge explains that itself. */
      solution: v.exactOptional(text),
    }),
  ),
  teacher: v.exactOptional(
    v.strictObject({
      /** Default: what the slides take by the assumptions of class-plan.ts. */
      minutes: v.exactOptional(v.pipe(v.number(), v.minValue(1))),
      goal: text,
      point: text,
    }),
  ),
});

export type Lesson = v.InferOutput<typeof lesson>;
export type LessonText = v.InferOutput<typeof text>;
export type LessonMoment = v.InferOutput<typeof moment>;
export type LessonMark = v.InferOutput<typeof mark>;
export type ComparedDesign = v.InferOutput<typeof comparison>["designs"][number];

/** Thrown if a file is not a valid lesson. The message names the invalid field. */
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
  const { moments, askedAt, decidedBy, run, answers, comparison: compared } = result.output;
  for (const [field, id] of Object.entries({ decidedBy, askedAt })) {
    if (id === undefined || moments.some((each) => each.id === id && each.title !== undefined)) continue;
    throw new LessonError(`${field}: there is no moment '${id}' with a title`);
  }
  if ((run.scenario === undefined) === (run.plan === undefined)) {
    throw new LessonError("run: give either a scenario or a plan");
  }
  if (answers.filter(({ right }) => right).length !== 1) throw new LessonError("answers: exactly one must be right");
  checkMoments("moments", moments);
  compared?.designs.forEach((design, at) => checkMoments(`comparison.designs.${at}.moments`, design.moments ?? []));
  return result.output;
}

function checkMoments(path: string, moments: readonly LessonMoment[]): void {
  const ids = moments.map(({ id, never }) => (never ? undefined : id));
  for (const [at, { after, before, never, title, marks = [] }] of moments.entries()) {
    if (never && title !== undefined) throw new LessonError(`${path}.${at}: what never happens has no title`);
    for (const other of [after, before]) {
      if (other === undefined || ids.slice(0, at).includes(other)) continue;
      throw new LessonError(`${path}.${at}: '${other}' is no moment listed before this one`);
    }
    const lost = marks.findIndex(
      ({ host, range, request }) => [host, range, request].filter((each) => each !== undefined).length !== 1,
    );
    if (lost >= 0) throw new LessonError(`${path}.${at}.marks.${lost}: give either a host, a range or a request`);
  }
}
