import { sort } from "d3";
import type { Language } from "../../messages/render.ts";
import { Film } from "../../explain/picture/film.ts";
import { clientsByMachine } from "../../runs/plans/plan.ts";
import { familyOf } from "../../topologies/families.ts";
import type { Mark, Target } from "../picture/marks.ts";
import type { ExtraPart, Part } from "../picture/shapes.ts";
import type { FoundRuns, Shown } from "./hunt.ts";
import type { ComparedDesign, Lesson, LessonMark, LessonMoment } from "./lesson.ts";
import { fill, INSTANT, momentOf, tellIn, type LessonStory } from "./story.ts";

/** The parts of a lesson, in order. */
export const PHASES = ["look", "predict", "run", "explain", "try"] as const;

/** One screen of a lesson: a picture, and what is said about it. */
export interface Slide {
  /** The slide's name in the URL. */
  readonly id: string;
  readonly kind: "step" | "question" | "explanation" | "comparison" | "exercise";
  readonly phase: (typeof PHASES)[number];
  readonly run: Shown;
  readonly film: Film;
  readonly hasPicture: boolean;
  /** The trace record at which the picture stands. */
  readonly at: number;
  readonly hide: readonly Part[];
  readonly show: readonly ExtraPart[];
  /** The node to enlarge, if it is the only node of the run. */
  readonly zoom: string | undefined;
  /** The step that the picture belongs to. */
  readonly moment: LessonMoment | undefined;
  /** The design, if it is not the lesson's own. */
  readonly design?: ComparedDesign | undefined;
}

/**
 * Puts a lesson in order: pictures, the question, the rest of the run, the explanation, other designs, the exercise.
 */
export function slidesOf(lesson: Lesson, { own, compared }: FoundRuns): Slide[] {
  const steps = stepsOf(lesson, own);
  const [first] = steps as [Slide];
  const seen = steps.findIndex(({ id }) => id === lesson.askedAt) + 1;
  const asked = steps[seen - 1] ?? { ...first, at: Math.max(0, first.at - INSTANT), moment: undefined };
  const decided = steps.find(({ id }) => id === lesson.decidedBy) ?? first;
  const { designs = [] } = lesson.comparison ?? {};
  const others = designs.flatMap((design, place) => {
    const run = design.moments && compared.find(({ topology }) => topology === design.topology);
    return (run ? stepsOf(lesson, run) : []).map((step): Slide => ({
      ...step,
      id: `${place + 1}.${step.id}`,
      phase: "explain",
      design,
    }));
  });
  const closing = (kind: Slide["kind"]): Slide => ({ ...decided, id: kind, kind, phase: "explain" });
  const tried = [...steps, ...others].find((step) => showsExercise(step, lesson));
  const exercise: Slide = {
    ...(tried ?? first),
    hasPicture: tried !== undefined,
    id: "exercise",
    kind: "exercise",
    phase: "try",
    moment: undefined,
    design: undefined,
  };
  return [
    ...steps.slice(0, seen).map((step): Slide => ({ ...step, phase: "look" })),
    { ...asked, id: "question", kind: "question", phase: "predict" },
    ...steps.slice(seen),
    closing("explanation"),
    ...others,
    ...(hasTable(lesson) ? [{ ...closing("comparison"), hasPicture: false }] : []),
    ...(lesson.exercise === undefined ? [] : [exercise]),
  ];
}

/** A picture of another design, or of another number of nodes, would contradict the task beside it. */
function showsExercise({ run, film: { nodes } }: Slide, { exercise }: Lesson): boolean {
  const { design = "", nodes: count = nodes.length } = exercise ?? {};
  return familyOf(run.topology) === familyOf(design) && nodes.length === count;
}

function stepsOf({ picture = {} }: Lesson, run: Shown): Slide[] {
  const filled = (names: readonly string[] | undefined): string[] | undefined =>
    names?.map((name) => fill(name, run.story));
  const { machines } = run.recording;
  // The client that checks the data at the end is no part of any lesson.
  const cast = filled(picture.machines) ?? [...machines.nodes, ...clientsByMachine(run.outcome.plan).keys()];
  const inOrder = (hosts: readonly string[]): string[] => sort(hosts, (host) => cast.indexOf(host));
  const ordered = { ...machines, nodes: inOrder(machines.nodes), clients: inOrder(machines.clients) };
  const film = new Film({ ...run.recording, machines: ordered }, { machines: cast, keys: filled(picture.keys) });
  const zoom = film.nodes.length === 1 && machines.disks.length === 0 ? film.nodes[0] : undefined;
  return run.story.stops
    .filter(({ moment }) => moment.title !== undefined)
    .map(({ moment, record }) => {
      const hide = moment.hide ?? picture.hide ?? [];
      const at = momentOf({ moment, record });
      const drawn = { film, hasPicture: true, at, hide, show: picture.show ?? [], zoom };
      return { id: moment.id, kind: "step", phase: "run", run, moment, ...drawn };
    });
}

/** Returns the width that the nodes of a slide need. The narrower the drawing, the more it is enlarged. */
export function drawingWidth({ film: { nodes } }: Slide): number {
  return nodes.length === 2 ? 560 : nodes.length === 3 ? 620 : 670;
}

/** Whether a lesson has a slide that sums up its designs. */
export function hasTable({ comparison }: Lesson): boolean {
  return comparison?.measured !== undefined || (comparison?.figures ?? []).length > 0;
}

/**
 * Returns whether a slide still shows messages after its transition. They would appear frozen in flight, so only a step
 * about a message shows them.
 */
export function showsMessages({ moment, hide }: Slide): boolean {
  return moment?.event.startsWith("message-") === true && !hide.includes("messages");
}

/** Returns what a slide points at. */
export function marksOf(slide: Slide, language: Language): Mark[] {
  const { story } = slide.run;
  return (slide.moment?.marks ?? []).flatMap((mark) =>
    targetsOf(mark, story, slide).map((on, place, all) => ({
      on,
      tone: mark.tone ?? "look",
      caption: place === all.length - 1 && mark.caption ? tellIn(language, mark.caption, story) : undefined,
    })),
  );
}

function targetsOf(mark: LessonMark, story: LessonStory, { film, at }: Slide): Target[] {
  const { part, key, entry, table, file, range, request } = mark;
  if (request !== undefined) return [{ request: Number(fill(request, story)) }];
  if (range !== undefined) return [{ range: fill(range, story) }];
  const host = fill(mark.host ?? "", story);
  const group = mark.group === undefined ? {} : { group: Number(fill(mark.group, story)) };
  if (part !== undefined) return [{ host, part }];
  if (key !== undefined) return [{ host, key: fill(key, story), ...group }];
  if (file !== undefined) return [{ host, file: fill(file, story) }];
  if (table !== undefined) {
    return fill(table, story)
      .split(",")
      .map((name) => ({ host, table: Number.parseInt(name.slice(name.lastIndexOf("/") + 1), 10) }));
  }
  if (entry === undefined) return [{ host }];
  // Look up the entry's index in the logs of all nodes, so that a mark can also point at the gap on a node that lacks
  // the entry.
  const cell = film
    .at(at)
    .nodes.flatMap(({ stores }) => stores.flatMap((store) => (store.group === group.group ? (store.log ?? []) : [])))
    .find(({ pairs }) => pairs.some((pair) => `${pair.key} = ${pair.value}` === fill(entry, story)));
  return [{ host, entry: cell?.index ?? -1, ...group }];
}
