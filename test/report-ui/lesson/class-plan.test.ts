import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { MINUTES, minutesOf, planClasses, SINGLE_CLASS } from "../../../report-ui/lesson/class-plan.ts";
import { parseLesson, parseLessons, type Lesson } from "../../../report-ui/lesson/lesson.ts";
import { readLessons } from "../../../tooling/build-page.js";
import plainLesson from "./plain-lesson.json" with { type: "json" };

const lessons = parseLessons(readLessons());

function lasting(minutes: number): Lesson {
  const [lesson] = lessons as [Lesson];
  return parseLesson({ ...lesson, teacher: { ...lesson.teacher, minutes } });
}

test("three steps, a question, an explanation and a table take six minutes", () => {
  expect(minutesOf(parseLesson(plainLesson))).toBe(6);
});

test.each([
  {
    minutes: [20, 20, 1],
    classes: [
      [40, 1],
      [1, 1],
    ],
  },
  { minutes: [10, 10, 10], classes: [[30, 3]] },
  {
    minutes: [60, 10],
    classes: [
      [60, 0],
      [10, 1],
    ],
  },
  { minutes: [], classes: [] },
])("lessons of $minutes minutes make classes of these minutes and exercises: $classes", ({ minutes, classes }) => {
  expect(planClasses(minutes.map(lasting)).map((each) => [each.minutes, each.exercises])).toEqual(classes);
});

test("the manual gives the teacher the same plan as the page", () => {
  const manual = readFileSync(new URL("../../../docs/lessons.md", import.meta.url), "utf8");
  const rows = [...manual.matchAll(/^\| \d +\| (\d+) to (\d+) +\| (\d+) min +\| (\d+) of/gm)];
  expect(rows.map((row) => row.slice(1).map(Number))).toEqual(
    planClasses(lessons).map(({ lessons: taught, minutes, exercises }) => {
      const numbers = taught.map((lesson) => lessons.indexOf(lesson) + 1);
      return [numbers[0], numbers.at(-1), minutes, exercises];
    }),
  );
  expect(manual).toContain(`take lessons ${SINGLE_CLASS.first} to ${SINGLE_CLASS.last}.`);
  expect(planClasses(lessons.slice(SINGLE_CLASS.first - 1, SINGLE_CLASS.last))).toHaveLength(1);
  const { step, question, explanation, comparison, exercise } = MINUTES;
  const [assumed = ""] = /These are estimates[^.]*/.exec(manual) ?? [];
  expect(assumed.match(/\d+/g)?.map(Number)).toEqual([step * 60, question, explanation, comparison, exercise]);
});
