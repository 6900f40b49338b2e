// @module-tag long
import { beforeAll, describe, expect, test } from "vitest";
import type { FoundRuns } from "../../../report-ui/lesson/hunt.ts";
import { parseLessons } from "../../../report-ui/lesson/lesson.ts";
import { slidesOf } from "../../../report-ui/lesson/slides.ts";
import { Words } from "../../../report-ui/picture/words.ts";
import { readLessons } from "../../../tooling/build-page.js";
import { RAW_CODE } from "../../browser/lessons.js";
import { find } from "./node-engine.ts";
import { REPLICATION } from "./sentences/replication.ts";
import { SHARDING } from "./sentences/sharding.ts";
import { STORAGE } from "./sentences/storage.ts";
import { factsOf } from "./slide-facts.ts";

const SENTENCES = { ...STORAGE, ...REPLICATION, ...SHARDING };

describe.each(parseLessons(readLessons()))("the lesson $id", (lesson) => {
  const { data, steps = {} } = SENTENCES[lesson.id] ?? {};
  const checks = Object.entries(steps).map(([name, check]) => ({ id: name.split(":")[0], name, check }));
  const stepsOf = (run: FoundRuns) => slidesOf(lesson, run).filter(({ kind }) => kind === "step");
  // The sentences must stay true when the reader asks for other seeds.
  const runs: FoundRuns[] = [];
  beforeAll(async () => {
    for (let seed: number | undefined; runs.length < 3;) {
      const run = await find(lesson, seed);
      runs.push(run);
      seed = run.seed + 1;
    }
  }, 120_000);

  test("has a check for each step, and leaves the data as its explanation says", () => {
    for (const run of runs) {
      expect(stepsOf(run).map(({ id }) => id)).toEqual(checks.map(({ id }) => id));
      expect(run.own.outcome.data.state, `seed ${run.seed}`).toBe(data);
    }
  });

  // Between two steps, the picture plays all messages, of which a browser's test sees only some.
  test("names no message by a raw code", () => {
    const words = new Words("en", [], { hidesCodes: true });
    const sent = runs.flatMap(({ own }) => own.recording.records.filter(({ data }) => data.kind === "message-sent"));
    expect(sent).not.toEqual([]);
    expect(new Set(sent.flatMap((record) => words.message(record).match(RAW_CODE) ?? []))).toEqual(new Set());
  });

  test.each(checks.map((each) => [each.name, each] as const))("%s", (_name, { id, check }) => {
    const slides = runs.flatMap(stepsOf).filter((slide) => slide.id === id);
    expect(slides).toHaveLength(runs.length);
    for (const slide of slides) check(factsOf(slide));
  });
});
