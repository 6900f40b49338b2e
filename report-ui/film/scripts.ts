/** What happens in the film of each hazard. A script names machines by their roles, so it is the same for every design. */

import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { HAZARDS, type HazardId } from "../../scenarios/hazards/all.ts";

/** The only key that scripts use. The first write stores 1, the second 2, and so on. */
export const KEY = "x";

/**
 * Machines by the roles that they have when a script begins. "replica" is the first of the "replicas". "disk" is the
 * machine with the primary's files: the primary itself, or the server of a shared disk.
 */
export type Part = "primary" | "replica" | "replicas" | "disk";

export type Action =
  | { readonly kind: "write" | "flush" | "compact" | "on-call" | "wait" }
  /** Without `from`, the client looks for the primary. */
  | { readonly kind: "read"; readonly from?: "primary" | "replica" }
  | {
      readonly kind: "off" | "on" | "wipe" | "suspend" | "wake" | "isolate" | "rejoin" | "unplug" | "plug";
      readonly part: Part;
    };

/** An action, and the time until the next one. */
type Cue = readonly [action: Action, pause: Duration];

export interface ScriptStep<Id extends string = StepId> {
  /** Names the step's text, `film-step-ID`. */
  readonly id: Id;
  readonly cues: readonly Cue[];
}

export type StepId = (typeof LISTED)[ScriptedHazard][number]["id"];
/** A hazard without a script has no film, and the first screen leaves its column out. */
export type ScriptedHazard = HazardId & keyof typeof LISTED;

/** The pause between actions that belong together. */
const AT_ONCE: Duration = MILLISECOND;
/** Enough for a healthy cluster to finish an action, but less than an operator needs to react. */
const BRIEF: Duration = 100 * MILLISECOND;
/** A little longer than a client waits for an answer. */
const PATIENT: Duration = 2_100 * MILLISECOND;
/** By then, every design that can replace its primary has done so. */
const REPLACED: Duration = 5 * SECOND;
/** Enough for a machine to start, but not always to catch up. */
const STARTED: Duration = 50 * MILLISECOND;

const WRITE: Cue = [{ kind: "write" }, BRIEF];
const FLUSH: Cue = [{ kind: "flush" }, BRIEF];
const COMPACT: Cue = [{ kind: "compact" }, BRIEF];
const READ_REPLICA: Cue = [{ kind: "read", from: "replica" }, BRIEF];
const READ_OLD_PRIMARY: Cue = [{ kind: "read", from: "primary" }, PATIENT];

function step<Id extends string>(id: Id, ...cues: readonly Cue[]): ScriptStep<Id> {
  return { id, cues };
}

function on(part: Part, kind: Extract<Action, { part: Part }>["kind"], pause = AT_ONCE): Cue {
  return [{ kind, part }, pause];
}

/** The three ways to lose the primary begin alike. The operator needs a moment to get to know the healthy cluster. */
const FIRST_WRITE = step("write", [{ kind: "on-call" }, 3 * BRIEF], WRITE);
const READ: Cue = [{ kind: "read" }, PATIENT];
/** An operator may let a primary go on alone meanwhile, which puts its next failure beyond repair. */
const WAIT: Cue = [{ kind: "wait" }, REPLACED];
const LAST_WRITE = step("write-again", [{ kind: "write" }, PATIENT]);

const LISTED = {
  compaction: [
    step("two-files", WRITE, FLUSH, WRITE, FLUSH),
    step("read-replica", READ_REPLICA),
    step("slow-read", on("replica", "suspend"), READ_REPLICA),
    step("compact", COMPACT),
    step("read-goes-on", on("replica", "wake", BRIEF)),
  ],
  manifest: [
    step("one-file", WRITE, FLUSH),
    step("read-replica", READ_REPLICA),
    step("new-list", WRITE, FLUSH),
    step("read-again", READ_REPLICA),
    step("compact", COMPACT),
    step("read-again", READ_REPLICA),
  ],
  partition: [
    FIRST_WRITE,
    step("primary-cut-off", on("primary", "isolate"), WRITE),
    step("primary-unplugged", WAIT, on("primary", "unplug", REPLACED)),
    // A client may spend all its timeout on the silent primary, so it tries twice.
    step("read", READ, READ),
    LAST_WRITE,
    step("read-old-primary", on("primary", "plug", BRIEF), READ_OLD_PRIMARY),
  ],
  crash: [
    FIRST_WRITE,
    step("replicas-crash", on("replicas", "off"), WRITE),
    step("primary-crashes", WAIT, on("primary", "off"), on("replicas", "on", REPLACED)),
    step("read", READ),
    LAST_WRITE,
    step("primary-returns", on("primary", "on", STARTED), READ_OLD_PRIMARY),
  ],
  "disk-lost": [
    FIRST_WRITE,
    step("replicas-cut-off", on("replicas", "isolate"), WAIT, WRITE),
    step("disk-lost", on("disk", "wipe"), on("primary", "off"), on("replicas", "rejoin", REPLACED)),
    step("read", READ),
    LAST_WRITE,
    step("empty-disk", on("disk", "on"), on("primary", "on", STARTED), READ_OLD_PRIMARY),
  ],
} as const;

export const SCRIPTS: Readonly<Record<ScriptedHazard, readonly ScriptStep[]>> = LISTED;

export function hasScript(hazard: string | undefined): hazard is ScriptedHazard {
  return hazard !== undefined && Object.hasOwn(SCRIPTS, hazard);
}

/** Whether a hazard is about the files that a replica reads. The others are about the loss of the primary. */
export function isAboutFiles(hazard: ScriptedHazard): boolean {
  return HAZARDS.some(({ id, reads }) => id === hazard && reads === "replica");
}
