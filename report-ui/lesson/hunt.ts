import type { Engine } from "../engine-room/engine.ts";
import type { Recording, RunOutcome } from "../../explain/recording/run-outcome.ts";
import type { ToEngineRoom } from "../engine-room/messages.ts";
import type { Lesson, LessonMoment } from "./lesson.ts";
import { tell, type LessonStory } from "./story.ts";

/** A run that contains all the events that a lesson needs. */
export interface Shown {
  readonly topology: string;
  readonly outcome: RunOutcome;
  readonly recording: Recording;
  readonly story: LessonStory;
}

/** The runs of a lesson: its own, and one for each compared design. */
export interface FoundRuns {
  readonly end: "found";
  readonly seed: number;
  readonly own: Shown;
  readonly compared: readonly Shown[];
}

type Failure =
  | { readonly end: "not-found" }
  | { readonly end: "cancelled" }
  | { readonly end: "refused"; readonly reason: string };

/** The result of a hunt. */
export type Hunted = FoundRuns | Failure;

/**
 * Runs the seeds of a lesson in order until one of them shows all its moments, on each of its designs. A lesson has no
 * fixed seed, because code changes would invalidate it.
 *
 * @param first the seed to begin with
 */
export async function hunt(
  engine: Engine,
  lesson: Lesson,
  // A saved case shows its finding with its own seed.
  first = lesson.run.plan?.seed ?? 1,
): Promise<Hunted> {
  for (let seed = first; seed < first + lesson.run.seeds; seed++) {
    const hunted = await trySeed(engine, lesson, seed);
    if (hunted.end !== "not-found") return hunted;
  }
  return { end: "not-found" };
}

async function trySeed(engine: Engine, lesson: Lesson, seed: number): Promise<Hunted> {
  const show = async (topology: string, moments: readonly LessonMoment[]): Promise<Shown | Failure> => {
    const request = { subject: subjectOf(lesson, topology, seed), wanted: "recording" } as const;
    const answer = await engine.run(request, () => undefined);
    if (answer.type === "cancelled") return { end: "cancelled" };
    if (answer.type === "refused") return { end: "refused", reason: answer.reason };
    const { outcome } = answer;
    const { recording } = outcome;
    const story = recording && tell(moments, recording);
    return recording && story ? { topology, outcome, recording, story } : { end: "not-found" };
  };
  const own = await show(lesson.run.topology, lesson.moments);
  if ("end" in own) return own;
  const compared: Shown[] = [];
  const { designs = [], figures = [] } = lesson.comparison ?? {};
  for (const { topology, moments } of designs) {
    // Do not run a design for which the lesson shows only shipped measurements. The run would only delay the first
    // slide.
    if (moments === undefined && figures.length === 0) continue;
    const shown = topology === own.topology && moments === undefined ? own : await show(topology, moments ?? []);
    if ("end" in shown) return shown;
    compared.push(shown);
  }
  return { end: "found", seed, own, compared };
}

/** The run of a lesson's plan with a seed, on its own or another design. */
export function subjectOf({ id, run }: Lesson, topology: string, seed: number): ToEngineRoom["subject"] {
  if (run.scenario !== undefined) return { scenario: run.scenario, topology, seed };
  // Without faults, final reads would only add steps that the slides do not explain.
  const ending = (run.plan?.faults ?? []).length === 0 && { healing: undefined, onCall: undefined };
  return { name: id, draft: { ...ending, ...run.plan }, topology, seed };
}
