import { beforeAll, describe, expect, test } from "vitest";
import { readRaftChecks } from "../../../explain/picture/raft-checks.ts";
import { languages } from "../../../messages/render.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import type { Engine } from "../../../report-ui/engine-room/engine.ts";
import { figuresOf } from "../../../report-ui/lesson/figures.ts";
import { hunt, subjectOf, type FoundRuns } from "../../../report-ui/lesson/hunt.ts";
import { parseLesson, parseLessons, type Lesson, type LessonText } from "../../../report-ui/lesson/lesson.ts";
import { placeIn } from "../../../report-ui/lesson/slide-address.ts";
import { drawingWidth, marksOf, showsMessages, slidesOf, type Slide } from "../../../report-ui/lesson/slides.ts";
import { tellIn } from "../../../report-ui/lesson/story.ts";
import { locateTarget } from "../../../report-ui/picture/marks.ts";
import type { Card, Part } from "../../../report-ui/picture/shapes.ts";
import { stageOf } from "../../../report-ui/picture/stage.ts";
import { Words } from "../../../report-ui/picture/words.ts";
import { sessionOf } from "../../../report-ui/playground/session-address.ts";
import type { ScreenSettings } from "../../../report-ui/shell/route.ts";
import staleLocalRead from "../../../scenarios/cases/stale-local-read.json" with { type: "json" };
import { readLessons } from "../../../tooling/build-page.js";
import { around, find, nodeEngine } from "./node-engine.ts";
import plainLesson from "./plain-lesson.json" with { type: "json" };

const lessons = parseLessons(readLessons());

/** Collects every text of a lesson. */
function textsOf(part: unknown): LessonText[] {
  if (typeof part !== "object" || part === null) return [];
  return "zh-CN" in part ? [part as LessonText] : Object.values(part).flatMap(textsOf);
}

/** Lays out the picture of a slide, without its marks and messages. */
function cardsOf(slide: Slide): readonly Card[] {
  const { film, at, hide, zoom } = slide;
  const shows = (part: Part): boolean => !hide.includes(part);
  const requests = slide.show.includes("requests") ? readRaftChecks(film.index.run).requestsAt(at) : undefined;
  const drawing = { scene: film.at(at), requests, keys: film.keys, words: new Words("en"), shows };
  return stageOf(drawing, { width: drawingWidth(slide), height: Infinity }, zoom).cards;
}

/** Returns each "key = value" of a text. */
function valuesIn(text: string): string[] {
  return [...text.matchAll(/(\w+) ?[=→] ?(\w+)/g)].map(([, key, value]) => `${key} = ${value}`);
}

/** The steps to which released pages have given addresses. */
const RELEASED: Readonly<Record<string, string>> = {
  "lsm-tree": "first sorted flushing table twice newest older merging done",
  "write-path": "cached answered second dark kept missing",
  "compaction-crash": "due writing dark opened rewriting read",
  "vanishing-table": "flushed listed merged deleted failed 1.read",
  "shared-disk": "first written outdated 1.read",
  acknowledgement: "copied written dark promoted rewound read 2.unconfirmed comparison",
  "minority-partition": "copied cut refused elected answered truncated read comparison",
  "local-read": "copied cut applied read 2.waiting 2.read",
  choose: "copied dark refused promoted resumed 3.elected 3.resumed comparison",
  "shard-move": "calm copied asked switched settled",
};

describe.each(lessons)("the lesson $id", { tags: ["slow"] }, (lesson) => {
  let found: FoundRuns;
  let steps: Slide[];
  beforeAll(async () => {
    found = await find(lesson);
    steps = slidesOf(lesson, found).filter(({ kind }) => kind === "step");
  });

  test("opens without a long search, and asks before the run decides", () => {
    expect(found.seed - (lesson.run.plan?.seed ?? 1), "put this seed into the plan").toBeLessThan(3);
    const ids = slidesOf(lesson, found).map(({ id }) => id);
    expect(ids.indexOf("question")).toBeGreaterThan(0);
    expect(ids.indexOf("question")).toBeLessThan(ids.indexOf(lesson.decidedBy));
    expect(new Set(ids).size).toBe(ids.length);
  });

  test.runIf(RELEASED[lesson.id])("still opens each released address at its slide", () => {
    const slides = slidesOf(lesson, found);
    const ids = `${RELEASED[lesson.id]} question explanation exercise`.split(" ");
    expect(ids.map((step) => slides[placeIn(slides, { step })]?.id)).toEqual(ids);
  });

  test("draws something else at each step, even without its marks", () => {
    const drawn = steps.map((step) => {
      const { sides, messages } = step.film.at(step.at);
      return JSON.stringify([cardsOf(step), sides, showsMessages(step) ? messages : []]);
    });
    expect(steps.filter((_, at) => drawn[at] === drawn[at - 1]).map(({ id }) => id)).toEqual([]);
  });

  test("points only at things that are in the picture", () => {
    const astray = steps.flatMap((step) =>
      marksOf(step, "en").flatMap(({ on }) => {
        const place = locateTarget(on, cardsOf(step));
        const isMachine = Object.keys(on).join() === "host";
        return place !== undefined && (isMachine || place.box !== place.card) ? [] : [[step.id, on]];
      }),
    );
    expect(astray).toEqual([]);
  });

  test("calls a table by its file's name everywhere, and draws no CURRENT or LOCK", () => {
    const files = steps.flatMap(cardsOf).flatMap(({ shapes }) => shapes.filter(({ id }) => /^(table|file) /.test(id)));
    expect(files.filter(({ text = "" }) => !/^(\d+\.(sst|log)|MANIFEST)/.test(text))).toEqual([]);
  });

  test.each(languages)("quotes only values that the picture of the step shows, in %s", (language) => {
    for (const step of steps) {
      const shapes = cardsOf(step).flatMap((card) => card.shapes);
      const shown = shapes.flatMap(({ text = "", lines = [] }) => [text, ...lines.map((line) => line.text)]);
      const quoted = textsOf(step.moment).flatMap((text) => valuesIn(tellIn(language, text, step.run.story)));
      const drawn = shown.flatMap(valuesIn);
      expect(
        quoted.filter((value) => !drawn.includes(value)),
        step.id,
      ).toEqual([]);
    }
  });

  test.each(languages)("takes every time and name from its run, in %s", (language) => {
    const { comparison, ...own } = lesson;
    const told = [
      ...textsOf(own).map((text) => tellIn(language, text, found.own.story)),
      ...steps.flatMap(({ moment, run }) => textsOf(moment).map((text) => tellIn(language, text, run.story))),
    ];
    expect(told.filter((text) => !/\S/.test(text) || text.includes("{"))).toEqual([]);
    const written = textsOf([own, comparison]).map((text) => text[language]);
    expect(written.filter((text) => /\d ?(ms|s|min|秒|分钟)(?![a-z])|node-\d/.test(text))).toEqual([]);
  });

  test.runIf(lesson.comparison)("says of other designs what their runs show", async () => {
    const { designs = [], rising } = lesson.comparison ?? {};
    let min = -Infinity;
    for (const { topology, shows = {} } of designs) {
      const known = [found.own, ...found.compared].find((run) => run.topology === topology);
      const subject = subjectOf(lesson, topology, found.seed);
      const { recording } = known ?? (await carryOut({ subject, wanted: "recording" }, around));
      if (recording === undefined) throw new Error(`${topology} did not run`);
      const figures = figuresOf(recording);
      const seen = Object.keys(shows).map((figure) => [
        figure,
        figures[figure as keyof typeof shows] > 0 ? "some" : "none",
      ]);
      expect(Object.fromEntries(seen), topology).toEqual(shows);
      if (rising === undefined) continue;
      expect(figures[rising], `${rising} of ${topology}`).toBeGreaterThan(min);
      min = figures[rising];
    }
  });
});

test("each lesson has an exercise that the playground can open", () => {
  for (const { id, exercise: { design = "", nodes = 3 } = {} } of lessons) {
    expect(sessionOf({ design, nodes: String(nodes) }).invalid, id).toBeUndefined();
  }
});

describe("a lesson that says nothing about its pictures", () => {
  const lesson = parseLesson(plainLesson);
  let slides: Slide[];
  beforeAll(async () => {
    slides = slidesOf(lesson, await find(lesson));
  });

  test("begins with its question, and gets a picture for each step", () => {
    expect(slides.map(({ id }) => id)).toEqual(["question", "cut", "written", "read", "explanation", "comparison"]);
    expect(slides.map((slide) => cardsOf(slide).filter(({ kind }) => kind === "node").length)).toEqual(
      slides.map(() => 3),
    );
  });

  test("may not compare designs by the times of single runs", () => {
    const comparison = { ...plainLesson.comparison, figures: ["write-latency", "lost-writes"] };
    expect(() => parseLesson({ ...plainLesson, comparison })).toThrow("comparison.figures.0");
  });

  test.each<[ScreenSettings, string]>([
    [{}, "question"],
    [{ step: "written" }, "written"],
    [{ step: "last" }, "comparison"],
    [{ step: "no-such-step" }, "question"],
  ])("opens the address %j at %s", (settings, id) => {
    expect(slides[placeIn(slides, settings)]?.id).toBe(id);
  });
});

describe("a lesson file", () => {
  const [whole] = lessons as [Lesson];

  test.each<[string, Partial<Record<keyof Lesson, unknown>>]>([
    ["decidedBy: there is no moment 'never'", { decidedBy: "never" }],
    ["run: give either a scenario or a plan", { run: { topology: "single", seeds: 1 } }],
    ["answers: exactly one must be right", { answers: [] }],
    ["askedAt: there is no moment 'never'", { askedAt: "never" }],
    [
      "moments.0.marks.0: give either a host, a range or a request",
      { moments: whole.moments.map((moment) => ({ ...moment, marks: [{ key: "x" }] })) },
    ],
    [
      "moments.0: what never happens has no title",
      { moments: whole.moments.map((moment) => ({ ...moment, never: true })) },
    ],
    ["title.zh-CN", { title: { en: "Only English" } }],
  ])("is refused with its mistake: %s", (message, change) => {
    expect(() => parseLesson({ ...whole, ...change })).toThrow(message);
  });

  test("may refer only to moments that are listed before", () => {
    const [first, ...others] = whole.moments;
    const moments = [{ ...first, after: others[0]?.id }, ...others];
    expect(() => parseLesson({ ...whole, moments })).toThrow(
      `moments.0: '${others[0]?.id}' is no moment listed before`,
    );
  });
});

test("a lesson can use the plan of a saved case, also on other designs", { tags: ["slow"] }, async () => {
  const [whole] = lessons as [Lesson];
  const moments = [{ ...whole.moments[0], id: "read", event: "violation", text: whole.title }];
  const run = { topology: staleLocalRead.plan.topology, plan: staleLocalRead.plan, seeds: 1 };
  const lesson = parseLesson({ ...whole, run, moments, decidedBy: "read", askedAt: "read" });
  const engine = nodeEngine();
  const found = await hunt(engine, lesson);
  expect(found).toMatchObject({
    end: "found",
    seed: staleLocalRead.plan.seed,
    own: { outcome: { verdict: "violated" } },
  });
  const subject = subjectOf(lesson, "raft:read-index", staleLocalRead.plan.seed);
  const answer = await engine.run({ subject, wanted: "verdict" }, () => undefined);
  expect(answer).toMatchObject({ outcome: { verdict: "holds", plan: { topology: "raft:read-index" } } });
});

test.each([
  ["host-lost-power", "found"],
  ["client-answered", "not-found"],
])("the hunt for a run without a power loss in which %s never happens ends: %s", async (event, end) => {
  const [whole] = lessons as [Lesson];
  const moments = [{ id: "absent", event, never: true }, ...whole.moments];
  const lesson = parseLesson({ ...whole, moments, run: { ...whole.run, seeds: 1 } });
  expect((await hunt(nodeEngine(), lesson)).end).toBe(end);
});

test("a hunt ends if its engine is cancelled", async () => {
  const [lesson] = lessons as [Lesson];
  const ended: Engine = {
    run: () => Promise.resolve({ type: "cancelled" }),
    shrink: () => Promise.resolve({ type: "cancelled" as const }),
    cancel: () => undefined,
  };
  expect(await hunt(ended, lesson)).toEqual({ end: "cancelled" });
});
