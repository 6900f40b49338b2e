import type { Message } from "../../../host/text/message.ts";
import type { TraceValue } from "../../../host/trace.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { shortened } from "../../../messages/format.ts";
import { isMessageId } from "../../../messages/english.ts";
import { printable } from "../../../messages/printable.ts";
import { messageOf } from "../../wording/record-message.ts";
import { listOf, storyMessage, type Clue, type Parts } from "../clues.ts";
import type { Moment } from "../../facts/cause-chain.ts";
import { is, recordsIn } from "../../facts/events.ts";
import type { FieldChange } from "../../facts/field-history.ts";
import { isDown } from "../../facts/outages.ts";
import { withoutServices } from "../../facts/traffic.ts";
import type { ToldRun } from "../told-run.ts";

/** Finds the fields that a finding has compared, and describes the steps that changed them. */

/** What a finding about the state of nodes names. */
export interface Subject {
  readonly params: Message["params"];
  readonly hosts: readonly string[];
  readonly group: number | undefined;
  /** The step after which the check failed. */
  readonly at: Moment;
}

/** The changes of one node in one step. */
interface StateStep extends Moment {
  /** The most relevant first. */
  readonly changes: readonly FieldChange[];
  readonly isRestart: boolean;
  /** Whether the finding reports the name or the value of one of the fields. */
  readonly isPointed: boolean;
}

interface Change extends FieldChange {
  /** Whether `before` is the value that the field had when the node went down. */
  readonly isRestart: boolean;
}

/** Numbers up to this one occur in many fields, so they do not show which field a finding has compared. */
const SMALL = 3;

/** A step names at most this many fields. */
const MAX_FIELDS = 3;

/** Returns a finding's message. A user's invariant has no sentence of its own, so the nodes' states are added. */
export function withStates(
  run: ToldRun,
  { message: finding, time }: Finding,
  changes: readonly FieldChange[],
): Message {
  if (isMessageId(finding.id)) return finding;
  const states = withoutServices(run.machines.nodes).map((host) => {
    const own = changes.filter((change) => change.host === host && /^(role$|fields\.)/.test(change.path));
    const values = [...new Map(own.map(({ path, after }) => [shortPath(path), after]))];
    const state = values.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${textOf(value)}`)).join(" ");
    return state === "" ? describeAbsence(run, host, time) : storyMessage("state", { host, state });
  });
  const { invariant: _, ...fields } = finding.params;
  return storyMessage(
    "with-states",
    { stateTime: time },
    { finding: messageOf({ ...fields, kind: finding.id }), states: listOf(states) },
  );
}

/** Describes a node without a state. It need not be down: it may still recover its data. */
export function describeAbsence(run: Pick<ToldRun, "trace">, host: string, time: number): Message {
  const last = recordsIn(run, 0, time).findLast(
    (each) => each.host === host && (isDown(each) || is(each, "host-started")),
  );
  return storyMessage(last === undefined || isDown(last) ? "is-down" : "reports-nothing", { host });
}

/** Tells a step with its own node and time, since the last record of the trace may belong to an earlier step. */
export function stateClue(run: ToldRun, step: StateStep, weight: number): Clue[] {
  const { host, time, event, isRestart } = step;
  const record = run.trace.records.findLast((each) => each.event <= event);
  const message = storyMessage(isRestart ? "restarts" : "changes", {}, partsOfStateStep(step));
  return record === undefined ? [] : [{ record, host, time, weight, message, act: step }];
}

function partsOfStateStep({ host, event, time, changes }: StateStep): Parts {
  const step = { host, kernelEvent: event, stepTime: time };
  const fields = changes.slice(0, MAX_FIELDS).map(({ path, before, after }) => {
    const field = printable(shortPath(path));
    const added = addedTo(before, after);
    if (added !== undefined) return storyMessage("field-grew", { field, added, ...step });
    return storyMessage(before === undefined ? "field-set" : "field-changed", {
      field,
      ...step,
      before: textOf(before),
      after: textOf(after),
    });
  });
  const group = groupOf(changes[0]?.path ?? "");
  const replica = group === undefined ? storyMessage("host", step) : storyMessage("host-in-group", { ...step, group });
  return { replica, fields: listOf(fields) };
}

/** Returns what was appended to a list, such as one of files; undefined if the values are no such lists. */
function addedTo(before: TraceValue, after: TraceValue): string | undefined {
  const isLonger = typeof before === "string" && typeof after === "string" && /^[ ,]/.test(after.slice(before.length));
  return isLonger && after.startsWith(before) ? after.slice(before.length + 1) : undefined;
}

/** Returns the steps that last changed the compared fields, the latest first. */
export function stateSteps(subject: Subject, all: readonly FieldChange[]): StateStep[] {
  const { hosts, group, at } = subject;
  const own = all.filter(({ host, path }) => hosts.includes(host) && [group, undefined].includes(groupOf(path)));
  const histories = new Map<string, Change[]>();
  for (const change of acrossRestarts(own)) {
    const name = `${change.host} ${change.path}`;
    histories.set(name, [...(histories.get(name) ?? []).slice(-1), change]);
  }
  // Of a field that changed in the last step, it also matters where its former value came from.
  const chosen = [...histories.values()].flatMap((history) => {
    const last = history.at(-1) as Change;
    const relevance = relevanceOf(last, subject);
    const changes = last.event === at.event && relevance > 1 ? history : [last];
    return relevance === 0 ? [] : changes.map((change) => ({ ...change, relevance }));
  });
  chosen.sort((a, b) => b.event - a.event || b.relevance - a.relevance);
  return [...new Set(chosen.map(({ event }) => event))].map((event) => {
    const changes = chosen.filter((change) => change.event === event);
    const { host, time, relevance, isRestart } = changes[0] as (typeof chosen)[number];
    // A design may report the same field in `fields` and for its invariants.
    const distinct = new Map(changes.filter((each) => each.host === host).map((each) => [shortPath(each.path), each]));
    return { host, event, time, changes: [...distinct.values()], isRestart, isPointed: relevance > 1 };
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

/** Fields that change all the time, or that tell a person nothing. */
const UNTELLING =
  /(^|\.)(now|traced|digest|id|member|identity|incarnation|cluster|ready|\w+At|longestSilence|boundFor)$/;

/**
 * Rates how likely it is that the finding has compared a field: 2 or more if it reports the field's name or value, 1
 * if the field is the role or changed in the last step, and else 0.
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
  return (name === "role" && before !== undefined && before !== "none") ||
    (isLast && (path.startsWith("fields.") || typeof after !== "number"))
    ? 1
    : 0;
}

function groupOf(path: string): number | undefined {
  const [, group] = /^(?:groups|ownerships)\.(\d+)\./.exec(path) ?? [];
  return group === undefined ? undefined : Number(group);
}

/** Leaves out the parts of a path that only say where a design keeps the field. */
export function shortPath(path: string): string {
  return path.replace(/^(groups|ownerships)\.\d+\./, "").replace(/^(fields|core)\./, "");
}

export function textOf(value: TraceValue): string {
  return value === undefined || value === "" ? "–" : printable(shortened(String(value)));
}
