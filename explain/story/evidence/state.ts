import type { TraceValue } from "../../../host/trace.ts";
import { statesTheSame } from "../../../messages/shown-values.ts";
import { printable } from "../../../messages/printable.ts";
import { fieldOf, type FieldChange, type StatePath } from "../../facts/field-history.ts";
import { observationsOf } from "../trails/follow-contradiction.ts";
import { shortPath, textOf } from "../steps/state-steps.ts";
import { joins } from "./events.ts";
import type { Evidence, Proofs } from "./evidence.ts";

/** Proves sentences about the states of nodes, by the values that `inspect()` gave between two steps. */
export const STATE_PROOFS: Proofs = {
  "story-with-states": (t) => t.some(t.sources.reported),
  "story-is-down": (t) => t.that(now(t, "role") === undefined),
  "story-reports-nothing": (t) => t.that(now(t, "role") === undefined),
  "story-has-failed": (t) => t.that(now(t, "fields.failed") === true),
  "story-has-no-role": (t) => t.that(now(t, "role") === "none"),
  "story-role": role,
  "story-role-in-term": (t) => {
    role(t);
    t.that(now(t, "fields.term") === t.number("number") && now(t, "core.lastIndex") === t.number("last"));
  },
  "story-role-in-epoch": (t) => {
    role(t);
    t.that(now(t, "fields.epoch") === t.number("number"));
  },
  "story-role-taken": roleThen,
  "story-role-shared": roleThen,
  "story-role-back": roleAfterRestart,
  "story-role-restarted": roleAfterRestart,
  "story-state": (t) => t.that(t.text("state").includes(`role=${textOf(now(t, "role"))}`)),

  "story-observed-leader": observed,
  "story-observed-entry": observed,

  "story-changes": joins,
  "story-restarts": (t) =>
    t.that(t.all({ host: t.text("replica.host"), kind: "host-started" }, 0, t.at.index).length > 1),
  "story-field-set": (t) => changed(t, ({ after }) => textOf(after) === t.text("after")),
  "story-field-changed": (t) => changed(t, ({ after }) => textOf(after) === t.text("after")),
  "story-field-grew": (t) => changed(t, ({ after }) => String(after).endsWith(t.text("added"))),
};

/** Returns a field of the sentence's host at the time of its step. */
function now(t: Evidence, path: StatePath): TraceValue {
  return fieldOf(t.sources.fields, t.text("host"), path, { time: t.number("stateTime") });
}

/** Requires that the invariant has stated this observation, and that the node reported something in that step. */
function observed(t: Evidence): void {
  const stated = observationsOf(t.sources, { message: t.some(t.sources.reported), time: t.at.time });
  t.cite(stated.find((each) => each?.record === t.at && statesTheSame(each.message, t.message))?.record);
}

function roleThen(t: Evidence): void {
  t.that(fieldOf(t.sources.fields, t.text("host"), "role", { event: t.number("kernelEvent") }) === t.text("role"));
}

function roleAfterRestart(t: Evidence): void {
  roleThen(t);
  t.that(t.find({ host: t.text("host"), kind: "host-started" }, 0, t.indexAt(t.at.time)).event > t.number("since"));
}

function role(t: Evidence): void {
  t.that((now(t, "core.role") ?? now(t, "role")) === t.text("role"));
}

/** Requires that a field changed in the kernel event of the sentence. */
function changed(t: Evidence, isAsTold: (change: FieldChange) => boolean): void {
  const [host, event] = [t.text("host"), t.number("kernelEvent")];
  const own = t.sources.fields.filter((each) => each.host === host && each.event === event);
  t.that(own.some((change) => printable(shortPath(change.path)) === t.text("field") && isAsTold(change)));
}
