import type { Message } from "../../checkers/message.ts";
import { isOfEngine } from "../../engine/base/events.ts";
import type { TraceValue } from "../../host/trace.ts";
import type { Finding } from "../../runs/scenario.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { hostOf } from "../../topologies/raft/group/members.ts";
import { shortened } from "../format.ts";
import { isMessageId } from "../messages/english.ts";
import { printable } from "../printable.ts";
import { isRoutineMessage, nameMessageOf } from "../timeline/message-name.ts";
import { messageOf } from "../timeline/record-message.ts";
import {
  clueAt,
  eventAt,
  faultClues,
  isDown,
  listOf,
  told,
  Weight,
  type Clue,
  type Parts,
  type Trail,
} from "./clues.ts";
import type { FieldChange } from "./field-history.ts";
import { commandsIn, isCommand } from "./shard-steps.ts";
import { lastRecord, messageBehind, recordsIn, type ToldRun } from "./told-run.ts";

/** What a finding about the state of nodes names. */
interface Subject {
  readonly params: Message["params"];
  readonly hosts: readonly string[];
  readonly group: number | undefined;
  readonly at: TraceRecord;
}

/** The changes of one node in one step. */
interface StateStep {
  readonly record: TraceRecord;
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

/** Numbers up to this one are everywhere, so that to find one in a field says nothing. */
const SMALL = 3;

/** A step names at most this many fields. */
const MAX_FIELDS = 3;

/**
 * Follows a finding about the state of nodes, such as a broken invariant. The values that it reports lead to the fields that
 * were compared, those to the steps that changed them, and those to the message or the restart behind each.
 */
export async function followState(run: ToldRun, finding: Finding): Promise<Trail> {
  const { params } = finding.message;
  const named = [finding.host, ...Object.values(params)].map((value) => hostOf(String(value)));
  const group = typeof params["group"] === "number" ? params["group"] : undefined;
  const lastEvent = recordsIn(run, 0, finding.time).at(-1)?.event ?? 0;
  const fields = await run.fieldsUntil(lastEvent);
  const known = named.filter((name) => run.machines.nodes.includes(name));
  // If the finding names nothing, it is about the node that changed last.
  const changed = group === undefined ? fields.slice(-1).map(({ host }) => host) : [];
  const hosts = known.length > 0 ? [...new Set(known)] : changed;
  const at = lastRecord(run, finding.time, hosts);
  if (at === undefined) return { clues: [], why: undefined };
  const subject = { params, hosts, group, at };
  const steps = stateSteps(run, subject, fields);
  const events = eventClues(run, subject);
  const stateClues = steps.flatMap((step, age): Clue[] => {
    const { record, isPointed } = step;
    // "Becomes leader of term 2" says the same better.
    if (record.time !== at.time && !step.isRestart && events.some((clue) => clue.record.event === record.event))
      return [];
    const weight =
      record.time === at.time ? Weight.ESSENTIAL : isPointed && age < 4 ? Weight.IMPORTANT : Weight.BACKGROUND;
    return [{ record, weight, message: told(step.isRestart ? "restarts" : "changes", {}, partsOf(run, step)) }];
  });
  const struck = hosts.length > 0 ? hosts : [at.host];
  const wrong: Clue = {
    record: at,
    weight: Weight.ESSENTIAL,
    wrong: true,
    message: withStates(run, finding.message, fields),
  };
  return {
    clues: [
      wrong,
      ...faultClues(run, struck, lastActive(run, at), at.time, Weight.IMPORTANT).slice(0, 2),
      ...setbackClues(run, subject, struck),
      ...elsewhere(run, subject, fields),
      ...events.filter(({ weight }) => weight === Weight.IMPORTANT),
      ...stateClues,
      ...faultClues(run, run.machines.nodes, at.time, at.time, Weight.HELPFUL).slice(0, 1),
      ...rareMessages(run, subject),
      ...events,
    ],
    why: whyOf(run, subject, steps[0], events),
    keys: params["key"] === undefined ? [] : [String(params["key"])],
  };
}

/** A user's invariant has no sentence, and may report nothing at all. Then the states that it has seen stand in for one. */
function withStates({ machines }: ToldRun, finding: Message, changes: readonly FieldChange[]): Message {
  if (isMessageId(finding.id)) return finding;
  const states = machines.nodes.map((host) => {
    const own = changes.filter((change) => change.host === host && /^(role$|fields\.)/.test(change.path));
    const values = [...new Map(own.map(({ path, after }) => [shortPath(path), after]))];
    const state = values.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${textOf(value)}`)).join(" ");
    return state === "" ? told("is-down", { host }) : told("state", { host, state });
  });
  const { invariant: _, ...fields } = finding.params;
  return told("with-states", {}, { finding: messageOf({ ...fields, kind: finding.id }), states: listOf(states) });
}

/** Returns when the node last sent something before a record. If that is long ago, a fault that has just ended may be why. */
function lastActive(run: ToldRun, { host, time }: TraceRecord): number {
  const sent = recordsIn(run, 0, time - NOTICED).findLast(
    (each) => each.host === host && each.data.kind === "message-sent",
  );
  return sent?.time ?? time;
}

/** Finds where other nodes reached a number that the finding reports, such as that of an entry that was acknowledged. */
function elsewhere(run: ToldRun, { params, hosts, group }: Subject, fields: readonly FieldChange[]): Clue[] {
  const numbers = [params["place"], params["index"]].filter((value) => typeof value === "number" && value > SMALL);
  const reached = fields.filter(
    ({ host, path, before, after }) =>
      !hosts.includes(host) &&
      groupOf(path) === group &&
      /\.(acknowledged|commit|flushed|sequence)$/.test(path) &&
      numbers.some((number) => Number(before) < Number(number) && Number(after) >= Number(number)),
  );
  const latest = [...new Map(reached.map((change) => [change.host, change])).values()];
  return latest.slice(0, 2).flatMap((change) => {
    const record = recordOf(run, change);
    return clueAt(record, Weight.IMPORTANT, record && told("changes", {}, partsOf(run, { record, changes: [change] })));
  });
}

function recordOf({ trace }: ToldRun, { host, event }: FieldChange): TraceRecord | undefined {
  return trace.records.findLast((each) => each.host === host && each.event <= event);
}

/** The events in which a node loses data, or gets other data than are on the disk. */
const SETBACKS =
  /^(bit-rotted|damage-read|write-lost|write-misdirected|sync-lied|write-back-lost|stale-\w+|log-truncated|rewound|full-sync-installed)$/;

/** Returns the last restarts and losses of the nodes concerned, and of the node whose message they were reacting to. */
function setbackClues(run: ToldRun, { at, group }: Subject, hosts: readonly string[]): Clue[] {
  const sender = messageBehind(run, at)?.data["from"];
  const past = recordsIn(run, 0, at.time).filter(({ data }) => [group, undefined].includes(data["group"] as number));
  const own = past.filter(({ host }) => hosts.includes(host) || host === sender);
  const restart = own.findLast((record) => isDown(record) && record.host === hosts[0]);
  return [
    ...(restart === undefined
      ? []
      : faultClues(run, [restart.host], restart.time, restart.time, Weight.IMPORTANT).slice(0, 1)),
    ...latestKinds(
      own.filter(({ data }) => SETBACKS.test(data.kind) && data["lsn"] !== 0),
      2,
    ).map((record) => ({ record, weight: Weight.IMPORTANT })),
  ];
}

/** A node sends a message of a rare kind at most this often in a run. */
const RARE = 3;
/** A message that was sent longer ago than this many nanoseconds has been answered or given up. */
const RECENT = 100_000_000;

/** Returns the last message of a rare kind that the first node sent, such as one that hands its role over. */
function rareMessages(run: ToldRun, { hosts: [host], at }: Subject): Clue[] {
  const kindOf = ({ data }: TraceRecord): string => String(data["name"]).split(" ")[0] ?? "";
  const sent = recordsIn(run, 0, at.time).filter(
    (record) =>
      record.host === host &&
      record.data.kind === "message-sent" &&
      run.machines.nodes.includes(String(record.data["to"])) &&
      "name" in record.data &&
      !isRoutineMessage(record),
  );
  const counts = new Map<string, number>();
  for (const record of sent) counts.set(kindOf(record), (counts.get(kindOf(record)) ?? 0) + 1);
  return clueAt(
    sent.findLast((record) => (counts.get(kindOf(record)) ?? 0) <= RARE && at.time - record.time < RECENT),
    Weight.HELPFUL,
  );
}

/** An invariant notices what a shard has done when the entry is applied, at most this many nanoseconds later. */
const NOTICED = 20_000_000;

/** Says which step broke it, if that step changed a field that was compared or traced something that the finding names. */
function whyOf(
  run: ToldRun,
  { at }: Subject,
  step: StateStep | undefined,
  events: readonly Clue[],
): Message | undefined {
  const isLast = step?.record.time === at.time;
  const started = recordsIn(run, at.time, at.time).find(
    ({ data, incarnation }) => data.kind === "node-ready" && incarnation > 1,
  );
  if (started !== undefined) return told("why-restart", { host: started.host });
  if (isLast && step.isPointed) return told("why-state", {}, partsOf(run, step));
  const [last] = events.map(({ record }) => record).sort((a, b) => b.index - a.index);
  if (last !== undefined && at.time - last.time <= (isCommand(last) ? NOTICED : 0))
    return told("why-event", {}, { event: eventAt(last) });
  return isLast ? told("why-state", {}, partsOf(run, step)) : undefined;
}

function partsOf(run: ToldRun, { record, changes }: Pick<StateStep, "record" | "changes">): Parts {
  const fields = changes.slice(0, MAX_FIELDS).map(({ path, before, after }) => {
    const field = printable(shortPath(path));
    const added = addedTo(before, after);
    if (added !== undefined) return told("field-grew", { field, added });
    return told(before === undefined ? "field-set" : "field-changed", {
      field,
      before: textOf(before),
      after: textOf(after),
    });
  });
  const group = groupOf(changes[0]?.path ?? "");
  const { host } = record;
  const arrival = messageBehind(run, record);
  const reason =
    arrival === undefined
      ? told("none")
      : told("after-message", { from: String(arrival.data["from"]) }, { name: nameMessageOf(arrival.data) });
  const replica = group === undefined ? told("host", { host }) : told("host-in-group", { host, group });
  return { replica, fields: listOf(fields), reason };
}

/** Returns what was appended to a list, such as one of files; undefined if the values are no such lists. */
function addedTo(before: TraceValue, after: TraceValue): string | undefined {
  const isLonger = typeof before === "string" && typeof after === "string" && /^[ ,]/.test(after.slice(before.length));
  return isLonger && after.startsWith(before) ? after.slice(before.length + 1) : undefined;
}

/** Returns the steps that last changed the compared fields, the latest first. */
function stateSteps(run: ToldRun, subject: Subject, all: readonly FieldChange[]): StateStep[] {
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
  return [...new Set(chosen.map(({ event }) => event))].flatMap((event) => {
    const changes = chosen.filter((change) => change.event === event);
    const { host, relevance, isRestart } = changes[0] as (typeof chosen)[number];
    const record = recordOf(run, changes[0] as FieldChange);
    // A design may report the same field in `fields` and for its invariants.
    const distinct = new Map(changes.filter((each) => each.host === host).map((each) => [shortPath(each.path), each]));
    return record === undefined ? [] : { record, changes: [...distinct.values()], isRestart, isPointed: relevance > 1 };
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
  // The value that a field gets at the start has no story.
  if (before === undefined && !isLast && typeof after === "number" && after <= SMALL) return 0;
  if (isNamed || hasValue) return Number(isNamed) + Number(isNamed && hasValue) + 2;
  return (name === "role" && before !== undefined && before !== "none") ||
    (isLast && (path.startsWith("fields.") || typeof after !== "number"))
    ? 1
    : 0;
}

/** Events that a node traces with every request or entry. */
const ROUTINE =
  /^(applied|get-|mark-reached|replication-lag|change-noticed|notice-sent|node-ready|client-|message-dropped|cluster-founded)/;

/** Returns what the nodes traced about the things that a finding names, and else what they traced last. The latest is first. */
function eventClues(run: ToldRun, { params, hosts, group, at }: Subject): Clue[] {
  const past = recordsIn(run, 0, at.time);
  const commands = commandsIn(past);
  const ofProcedures = commands.filter(({ data }) => data["procedure"] !== undefined && data["group"] === group);
  // A finding about the ranges of a group is about the last procedure that the group took part in.
  const procedure = params["procedure"] ?? (hosts.length === 0 ? ofProcedures.at(-1)?.data["procedure"] : undefined);
  const names = Object.entries(params)
    .filter(([name]) => ["key", "keys", "change", "command", "table", "now"].includes(name))
    .flatMap(([, value]) => String(value).split(" "));
  const mentions = ({ data }: TraceRecord): boolean =>
    (procedure !== undefined && data["procedure"] === procedure && !/^shard-(track|expect)$/.test(data.kind)) ||
    ["keys", "change", "file", "tables", "files", "removed"].some((field) =>
      String(data[field] ?? "")
        .split(/[ ,]/)
        .some((each) => names.includes(each.replace(/^0+(\d+)\.sst$/, "$1"))),
    );
  const isOwn = (record: TraceRecord): boolean => {
    const { host, incarnation, data } = record;
    if (isCommand(record)) return false;
    const isInGroup = data["group"] === undefined || group === undefined || data["group"] === group;
    return incarnation > 0 && isInGroup && (hosts.length === 0 ? run.machines.nodes : hosts).includes(host);
  };
  const isOfDesign = (record: TraceRecord): boolean => !isOfEngine(record.data) && !ROUTINE.test(record.data.kind);
  const isRetry = ({ data }: TraceRecord): boolean => data.kind === "shard-refused" && data["procedure"] === undefined;
  const related = [
    ...commands.filter((command) => mentions(command) && !isRetry(command)),
    ...past.filter((record) => isOwn(record) && mentions(record)),
  ];
  const recent = [...past.filter((record) => isOwn(record) && isOfDesign(record)), ...ofProcedures];
  const clues = [
    ...latestKinds(related, 6).map((record) => ({ record, weight: Weight.IMPORTANT })),
    ...latestKinds(recent, 6).map((record, age) => ({ record, weight: age < 1 ? Weight.IMPORTANT : Weight.HELPFUL })),
  ];
  return clues.sort((a, b) => b.weight - a.weight || b.record.index - a.record.index);
}

/** Returns the last record of each kind on each replica, the latest first, so that a frequent kind hides no other. */
export function latestKinds(records: readonly TraceRecord[], max: number): TraceRecord[] {
  const sorted = [...records].sort((a, b) => a.index - b.index);
  const nameOf = ({ host, data }: TraceRecord): string => [data["group"] ?? host, data.kind, data["phase"]].join(" ");
  const latest = new Map(sorted.map((record) => [nameOf(record), record]));
  return [...latest.values()].sort((a, b) => b.index - a.index).slice(0, max);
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
