import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { languages } from "../../../report/messages/render.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import type { Engine } from "../../../report-ui/engine-room/engine.ts";
import { figuresOf } from "../../../report-ui/lesson/figures.ts";
import { hunt, subjectOf, type Tried } from "../../../report-ui/lesson/hunt.ts";
import { parseLesson, parseLessons, type Lesson, type LessonText } from "../../../report-ui/lesson/lesson.ts";
import { tellIn } from "../../../report-ui/lesson/story.ts";
import staleLocalRead from "../../../scenarios/cases/stale-local-read.json" with { type: "json" };
import { readLessons } from "../../../tooling/build-page.js";

const lessons = parseLessons(readLessons());

/** An engine that runs on this thread, and copies its results as a worker does. */
function nodeEngine(): Engine {
  const around = { drain: new NodeDrain(), build: "", now: () => 0, onProgress: () => undefined };
  return {
    run: async (request) => ({ type: "done", outcome: structuredClone(await carryOut(request, around)) }),
    shrink: () => Promise.resolve({ type: "cancelled" as const }),
    cancel: () => undefined,
  };
}

/** Collects every text of a lesson. */
function textsOf(part: unknown): LessonText[] {
  if (typeof part !== "object" || part === null) return [];
  return "zh-CN" in part ? [part as LessonText] : Object.values(part).flatMap(textsOf);
}

describe.each(lessons)("the lesson $id", (lesson) => {
  test("shows in its run what its texts say", async () => {
    const engine = nodeEngine();
    const tried: Tried[] = [];
    const found = await hunt(engine, lesson, (each) => tried.push(each));
    if (found.end !== "found") throw new Error(`the hunt ended: ${found.end}`);
    expect(tried).toHaveLength(found.seed);
    const times = found.story.stops.map(({ record }) => record.time);
    expect(times).toEqual([...times].sort((one, other) => one - other));
    for (const text of textsOf(lesson)) {
      for (const language of languages) {
        const filled = tellIn(language, text, found.story);
        expect(filled).toMatch(/\S/);
        expect(filled, "a part of this text is not in the run").not.toContain("{");
      }
    }

    const { designs = [], rising } = lesson.comparison ?? {};
    let min = -Infinity;
    for (const { topology, shows = {} } of designs) {
      const subject = subjectOf(lesson, topology, found.seed);
      const answer = await engine.run({ subject, wanted: "recording" }, () => undefined);
      const recording = answer.type === "done" ? answer.outcome.recording : undefined;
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

describe("a lesson file", () => {
  const [whole] = lessons as [Lesson];

  test.each<[string, Partial<Record<keyof Lesson, unknown>>]>([
    ["decidedBy: there is no moment 'never'", { decidedBy: "never" }],
    ["run: give either a scenario or a plan", { run: { topology: "single", seeds: 1 } }],
    ["answers: exactly one must be right", { answers: [] }],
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

test("a lesson can use the plan of a saved case, also on other designs", async () => {
  const [whole] = lessons as [Lesson];
  const moments = [{ ...whole.moments[0], id: "read", event: "violation", text: whole.title }];
  const run = { topology: staleLocalRead.plan.topology, plan: staleLocalRead.plan, seeds: 1 };
  const lesson = parseLesson({ ...whole, run, moments, decidedBy: "read" });
  const engine = nodeEngine();
  const found = await hunt(engine, lesson, () => undefined);
  expect(found).toMatchObject({ end: "found", seed: staleLocalRead.plan.seed, outcome: { verdict: "violated" } });
  const subject = subjectOf(lesson, "raft:read-index", staleLocalRead.plan.seed);
  const answer = await engine.run({ subject, wanted: "verdict" }, () => undefined);
  expect(answer).toMatchObject({ outcome: { verdict: "holds", plan: { topology: "raft:read-index" } } });
});

test("a hunt ends if its engine is cancelled", async () => {
  const [lesson] = lessons as [Lesson];
  const ended: Engine = {
    run: () => Promise.resolve({ type: "cancelled" }),
    shrink: () => Promise.resolve({ type: "cancelled" as const }),
    cancel: () => undefined,
  };
  expect(await hunt(ended, lesson, () => undefined)).toEqual({ end: "cancelled" });
});
