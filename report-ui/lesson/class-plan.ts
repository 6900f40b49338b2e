import type { Lesson } from "./lesson.ts";
import { hasTable } from "./slides.ts";

/** The assumed length of a class and of each kind of slide, in minutes. Nobody has timed a real class. */
export const MINUTES = { class: 45, step: 0.5, question: 2, explanation: 1, comparison: 1, exercise: 5 } as const;

/** The numbers of the lessons for a teacher who has only one class for replication. */
export const SINGLE_CLASS = { first: 6, last: 10 } as const;

/** The lessons of one class. */
export interface Class {
  readonly lessons: readonly Lesson[];
  /** The time for their slides. */
  readonly minutes: number;
  /** How many of their exercises fit into the rest of the class. */
  readonly exercises: number;
}

/** Returns the whole minutes that a lesson takes without its exercise. */
export function minutesOf(lesson: Lesson): number {
  const { moments, comparison, teacher } = lesson;
  const all = [...moments, ...(comparison?.designs ?? []).flatMap((design) => design.moments ?? [])];
  const steps = all.filter(({ title }) => title !== undefined).length;
  const closing = MINUTES.explanation + (hasTable(lesson) ? MINUTES.comparison : 0);
  return teacher?.minutes ?? Math.ceil(steps * MINUTES.step + MINUTES.question + closing);
}

/**
 * Divides lessons into classes, in order. Each class takes as many lessons as fit while leaving time for one exercise.
 */
export function planClasses(lessons: readonly Lesson[]): Class[] {
  const classes: Class[] = [];
  for (const lesson of lessons) {
    const longer = classOf([...(classes.at(-1)?.lessons ?? []), lesson]);
    if (longer.minutes + MINUTES.exercise <= MINUTES.class) classes.splice(-1, 1, longer);
    else classes.push(classOf([lesson]));
  }
  return classes;
}

function classOf(lessons: readonly Lesson[]): Class {
  const minutes = lessons.reduce((sum, lesson) => sum + minutesOf(lesson), 0);
  const offered = lessons.filter(({ exercise }) => exercise !== undefined).length;
  const fitting = Math.max(0, Math.floor((MINUTES.class - minutes) / MINUTES.exercise));
  return { lessons, minutes, exercises: Math.min(offered, fitting) };
}
