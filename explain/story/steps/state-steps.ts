import type { Message } from "../../../host/text/message.ts";
import type { TraceValue } from "../../../host/trace.ts";
import { Weight, type Clue } from "../clues.ts";
import { groupRecords } from "../on-the-way/occurrence.ts";
import type { Moment } from "../../facts/cause-chain.ts";
import { is, recordsIn } from "../../facts/events.ts";
import type { FieldChange } from "../../facts/field-history.ts";
import { isDown } from "../../facts/outages.ts";
import type { ToldRun } from "../told-run.ts";
import type { FieldsChanged, State } from "../chains/facts.ts";

/** Finds the fields of a node's state that a failed check compared, such as a commit index, and the steps that last changed them. */

/** What a finding about the state of nodes names. */
export interface Subject {
  readonly params: Message["params"];
  readonly hosts: readonly string[];
  readonly group: number | undefined;
  /** The step after which the check failed. */
  readonly at: Moment;
}

interface Change extends FieldChange {
  /** Whether `before` is the value that the field had when the node went down. */
  readonly isRestart: boolean;
}

/** Numbers up to this one occur in many fields, so they do not show which field a finding has compared. */
const SMALL = 3;

/** A story has at most this many steps in which fields change. */
const MAX_CHANGES = 4;

/** A step names at most this many fields. */
const MAX_FIELDS = 3;

/** Returns the role of a node at a time, and its fields whose paths match. */
export function stateAt(
  run: ToldRun,
  changes: readonly FieldChange[],
  host: string,
  time: number,
  paths: RegExp,
): State {
  const now = new Map(changes.flatMap((change) => (change.host === host ? [[change.path, change.after]] : [])));
  const role = now.get("core.role") ?? now.get("role");
  const fields = [...now].flatMap(([path, value]) =>
    value !== undefined && paths.test(path) ? { name: shortPath(path), value } : [],
  );
  const last = recordsIn(run, 0, time).findLast(
    (each) => each.host === host && (isDown(each) || is(each, "host-started")),
  );
  return {
    kind: "state",
    host,
    isDown: last === undefined || isDown(last),
    ...(role && { role: String(role) }),
    fields,
  };
}

/** Returns the step after which the check failed, and the last ones that changed the compared fields, the latest first. */
export function stateClues(run: ToldRun, subject: Subject, all: readonly FieldChange[]): Clue[] {
  const { hosts, group, at } = subject;
  const own = all.filter(({ host, path }) => hosts.includes(host) && [group, undefined].includes(groupOf(path)));
  // Of a field that changed in the last step, it also matters where its former value came from.
  const chosen = groupRecords(acrossRestarts(own), ({ host, path }) => `${host} ${path}`).flatMap((history) => {
    const last = history.at(-1) as Change;
    const relevance = relevanceOf(last, subject);
    const count = last.event === at.event && relevance > 1 ? 2 : 1;
    return relevance === 0 ? [] : history.slice(-count).map((change) => ({ ...change, relevance }));
  });
  chosen.sort((a, b) => b.event - a.event || b.relevance - a.relevance);
  const steps = groupRecords(chosen, ({ host, event, path }) => `${host} ${event} ${groupOf(path)}`).slice(
    0,
    MAX_CHANGES,
  );
  return steps.flatMap((changes): Clue | [] => {
    const { host, time, event, path, isRestart } = changes[0] as Change;
    // The step may have left no record, so the clue has its own node and time.
    const record = run.trace.records.findLast((each) => each.event <= event);
    // A design may report the same field in `fields` and for its invariants.
    const distinct = new Map(changes.map((change) => [shortPath(change.path), change]));
    const fields = [...distinct]
      .slice(0, MAX_FIELDS)
      .map(([name, { before, after }]) => ({ name, before, value: after }));
    const fact: FieldsChanged = {
      kind: "fields-changed",
      host,
      group: groupOf(path),
      kernelEvent: event,
      isRestart,
      fields,
    };
    const weight = time === at.time ? Weight.ESSENTIAL : Weight.IMPORTANT;
    return record === undefined ? [] : { record, host, time, weight, fact, act: { host, event, time } };
  });
}

/** Compares what a node has after a restart with what it had before, instead of with nothing. */
function acrossRestarts(changes: readonly FieldChange[]): Change[] {
  const stops = new Set(
    changes.flatMap(({ event, path, after }) => (path === "role" && after === undefined ? event : [])),
  );
  const lost = new Map<string, TraceValue>();
  return changes.flatMap((change) => {
    const name = `${change.host} ${change.path}`;
    if (stops.has(change.event)) {
      if (!lost.has(name)) lost.set(name, change.before);
      return [];
    }
    // Once a node changes its role again, its restart is over. A field that returns later belongs to the new role.
    if (!lost.has(name) && /(^|\.)role$/.test(change.path))
      for (const each of lost.keys()) if (each.startsWith(`${change.host} `)) lost.delete(each);
    const [isRestart, before] = [lost.has(name), lost.get(name) ?? change.before];
    if (isRestart && change.after === "none") return [];
    lost.delete(name);
    return before === change.after ? [] : { ...change, before, isRestart };
  });
}

/** Fields that change all the time, or that tell a reader nothing. */
const UNTELLING =
  /(^|\.)(now|traced|digest|id|member|identity|incarnation|cluster|ready|\w+At|longestSilence|boundFor)$/;

/**
 * Rates how likely it is that the finding has compared a field: 2 or more if it reports the field's name or value, 1
 * if the field changed in the last step, and else 0.
 */
function relevanceOf({ path, before, after, event, isRestart }: Change, { params, at }: Subject): number {
  if (UNTELLING.test(path)) return 0;
  const name = path.slice(path.lastIndexOf(".") + 1);
  const isLast = event === at.event;
  const reported = Object.entries(params).filter(([each]) => !["host", "group", "invariant"].includes(each));
  const isTelling = (value: TraceValue): boolean =>
    reported.some(([, each]) => each === value && (typeof value !== "number" || value > SMALL));
  const isNamed = reported.some(([each, value]) => each === name || value === name);
  const hasValue = isTelling(after) || ((isLast || isRestart) && isTelling(before));
  // Ignore a small number with which a field was only initialised.
  if (before === undefined && !isLast && typeof after === "number" && after <= SMALL) return 0;
  if (isNamed || hasValue) return Number(isNamed) + Number(isNamed && hasValue) + 2;
  return Number(isLast && (path.startsWith("fields.") || typeof after !== "number"));
}

function groupOf(path: string): number | undefined {
  const [, group] = /^(?:groups|ownerships)\.(\d+)\./.exec(path) ?? [];
  return group === undefined ? undefined : Number(group);
}

/** Leaves out the parts of a path that only say where a design keeps the field. */
function shortPath(path: string): string {
  return path
    .replace(/^(groups|ownerships)\.\d+\./, "")
    .replace(/^(fields|core)\./, "")
    .replace(".configuration.", ".");
}
