/**
 * A run of a user's design as a report's page contains it. The page has none of the design's code, so it cannot repeat
 * the run.
 */

import type { Plan } from "../../runs/plans/plan.ts";
import type { Story } from "../story/story.ts";
import type { RunOutcome } from "./run-outcome.ts";

export interface SavedRun {
  readonly outcome: RunOutcome;
  /** The story of each kind of finding and of each harm, by its name. */
  readonly stories: readonly (readonly [topic: string, story: Story | undefined])[];
}

/** A saved run that has not been unpacked. */
export interface PackedRun extends Pick<Plan, "scenario" | "topology" | "seed"> {
  /** Undefined if the run is known by its seed. A run of a hunt is known by its plan, even without a file. */
  readonly case?: { readonly file: string | undefined; readonly plan: Plan } | undefined;
  /** Present if its plan is a smaller one than that of its seed, and tells the failure of that seed. */
  readonly isShrunk?: true;
  /** The result of {@link savedRunText}, packed like all data of a page. */
  readonly packed: string;
}

/** A value that JSON cannot represent is stored as an object with only this key. */
const TAG = "\u0000";

type Tagged = readonly ["undefined"] | readonly ["number", string] | readonly ["uint32", readonly number[]];

/** Returns JSON that also keeps infinite numbers, gaps in lists, and the arrays of a causal graph. */
export function savedRunText(run: SavedRun): string {
  return JSON.stringify(run, function (this: unknown, _, value: unknown) {
    const tagged = tag(value, Array.isArray(this));
    return tagged === undefined ? value : { [TAG]: tagged };
  });
}

function tag(value: unknown, isInList: boolean): Tagged | undefined {
  if (value instanceof Uint32Array) return ["uint32", [...value]];
  if (typeof value === "number" && !Number.isFinite(value)) return ["number", String(value)];
  return value === undefined && isInList ? ["undefined"] : undefined;
}

export function parseSavedRun(text: string): SavedRun {
  return JSON.parse(text, (_, value: unknown) => {
    if (typeof value !== "object" || value === null || !(TAG in value)) return value;
    const tagged = value[TAG] as Tagged;
    if (tagged[0] === "undefined") return undefined;
    return tagged[0] === "number" ? Number(tagged[1]) : Uint32Array.from(tagged[1]);
  }) as SavedRun;
}

/** Returns the outcome with the story of `topic`, or with its default story if the run has no story on that topic. */
export function outcomeAbout({ outcome, stories }: SavedRun, topic: string | undefined): RunOutcome {
  const told = stories.find(([name]) => name === topic);
  const { recording } = outcome;
  return told === undefined || recording === undefined
    ? outcome
    : { ...outcome, recording: { ...recording, story: told[1] } };
}
