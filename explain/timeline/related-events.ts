import { eventField, isEvent, type TraceKind } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { EventSelection } from "./event-selection.ts";
import type { Lifetime } from "../facts/lifetimes.ts";
import { writesIn } from "./mentions.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { findNeighbours } from "./neighbours.ts";
import type { Followable } from "./sequence.ts";
import { listCausesOfSteps, MAX_CONSOLE_LINES } from "./story-events.ts";
import { isRead } from "../contents/shown-operations.ts";

/** Pairs of events that tell of one change, of which one row is enough. */
const SAME_CHANGES: ReadonlyMap<string, TraceKind> = new Map<TraceKind, TraceKind>([
  ["applied", "key-stored"],
  ["log-shortened", "log-truncated"],
]);

/** A followed thing, and where it occurs in the run. */
export interface FollowedEvents {
  readonly followed: Followable | undefined;
  /** Whether it is what the story is about, or nothing is followed. */
  readonly isOfStory: boolean;
  /** Contains 1 for each record that concerns it. */
  readonly found: Uint8Array;
  /** Its copies, or its files. */
  readonly lifetimes: readonly Lifetime[];
}

/**
 * Selects the story's steps and whatever carries, stores or removes the followed thing. For the story's own subject, it
 * adds the exchange that directly caused each step, and ends with the story.
 */
export function selectRelated(run: IndexedRun, chain: FollowedEvents, distinct: () => EventSelection): EventSelection {
  const selection = new EventSelection(run);
  selection.addSteps();
  const steps = [...run.steps.keys(), ...run.harms];
  const end = chain.isOfStory && steps.length > 0 ? Math.max(...steps) : Infinity;
  const start = chain.isOfStory ? findStart(run, chain, steps) : 0;
  const found = run.records.filter(({ index }) => chain.found[index] === 1 && index >= start && index <= end);
  if (chain.isOfStory) for (const cause of listCausesOfSteps(run)) selection.add(cause);
  switch (chain.followed?.kind) {
    case "search":
      for (const { index } of found) selection.require(index);
      return selection;
    case "message":
      addMessages(run, selection, found);
      return selection;
    case "write":
      addWrite(run, selection, found);
      addOwnFiles(run, selection, chain.found);
      break;
    case "file":
      addFile(run, selection, found);
      break;
    case "key":
      addKey(run, selection, found, chain.isOfStory);
      break;
    case "node":
      for (const { index } of found) if (distinct().has(index)) selection.add(index);
      break;
    case undefined:
      if (run.steps.size === 0) addLandmarks(run, selection);
  }
  for (const { host, last } of chain.lifetimes) {
    if (last !== undefined && last <= end && run.at(last).host === host) selection.add(last);
  }
  addOutages(run, selection, found[0]?.index ?? Infinity);
  addServerRequests(run, selection);
  addConsoleLines(run, selection);
  return selection;
}

/** A key is written and deleted many times, but only the operations from those of the story on concern the story. */
function findStart(run: IndexedRun, { followed, found }: FollowedEvents, steps: readonly number[]): number {
  if (followed?.kind === "key") return Math.min(...steps);
  const told = steps.find(
    (step) => found[step] === 1 && run.messages.otherEnds.has(step) && !isRead(eventField(run.at(step).data, "op")),
  );
  return told === undefined ? 0 : Math.min(told, run.messages.otherEnds.get(told) ?? 0);
}

/** Adds the write's operation, its first way over each link, and the first time that each node stores it in some way. */
function addWrite(run: IndexedRun, selection: EventSelection, found: readonly TraceRecord[]): void {
  const isFirst = firstOfEach();
  const isFirstChange = ({ host, data }: TraceRecord): boolean =>
    isFirst(host, SAME_CHANGES.get(data.kind) ?? data.kind, eventField(data, "group"));
  for (const record of found) if (selection.has(record.index)) isFirstChange(record);
  for (const record of found) {
    const { index, host, data } = record;
    const message = run.packetAt(index);
    if (message !== undefined) {
      if (run.clients.has(message.from) || run.clients.has(message.to)) continue;
      if (!isFirst(message.from, message.to, message.fate)) continue;
      selection.add(index);
      selection.add(run.replyTo(message)?.sent);
    } else if (run.clients.has(host)) {
      if (eventField(data, "op") !== "read") selection.addExchange(index);
    } else if (!run.isBookkeeping(record) && isFirstChange(record)) selection.add(index);
  }
}

/**
 * Adds the operations on a key, and the ways of its values. A story about a key, such as one of an outage, may span any
 * number of operations, so it gets only what nodes stored.
 */
function addKey(run: IndexedRun, selection: EventSelection, found: readonly TraceRecord[], isOfStory: boolean): void {
  const isFirst = firstOfEach();
  for (const record of found) {
    const { index, host, data } = record;
    if (run.isBookkeeping(record) || data.kind === "applied") continue;
    const message = run.packetAt(index);
    if (isOfStory) {
      if (isEvent(data, "key-stored", "log-appended") && isFirst(host)) selection.add(index);
    } else if (message === undefined) selection.add(index);
    else {
      const writes = writesIn(run, record);
      if (writes.length > 0 && isFirst(message.from, message.to, message.fate, JSON.stringify(writes)))
        selection.add(index);
    }
  }
}

/** The format of a program's files is unknown, so this adds what a node wrote when it received the write. */
function addOwnFiles(run: IndexedRun, selection: EventSelection, found: Uint8Array): void {
  const written = new Set<string>();
  for (const { index, host, data } of run.records) {
    const trigger = isEvent(data, "file-written", "file-synced", "range-synced") ? run.triggerOf(index) : undefined;
    if (trigger === undefined || found[trigger.sent] !== 1 || !selection.has(trigger.sent)) continue;
    if (data.kind === "file-written") written.add(host);
    if (written.has(host)) selection.add(index);
  }
}

/** Of the many calls to a shared disk that name a file, only those count that create or remove it, or fail. */
function addFile(run: IndexedRun, selection: EventSelection, found: readonly TraceRecord[]): void {
  const isFirst = firstOfEach();
  for (const record of found) {
    const { index, host, data } = record;
    const message = run.packetAt(index);
    if (message !== undefined) {
      const isOfDisk = run.source.machines.disks.some((disk) => disk === message.from || disk === message.to);
      const counts = !isOfDisk || eventField(data, "outcome") === "refused";
      if (counts && isFirst(message.from, message.to, eventField(data, "aboutType"))) selection.addExchange(index);
    } else if (isEvent(data, "file-created", "file-unlinked", "file-renamed", "files-exchanged", "file-linked")) {
      selection.add(index);
      if (run.source.machines.disks.includes(host)) selection.add(run.triggerOf(index)?.sent);
    } else if (!run.isBookkeeping(record) && isFirst(host, ...Object.values(data))) selection.add(index);
  }
}

/** Adds messages with their replies. A single message also gets its causes and effects. */
function addMessages(run: IndexedRun, selection: EventSelection, found: readonly TraceRecord[]): void {
  for (const { index } of found) selection.addExchange(index);
  const [message, ...others] = new Set(found.map(({ index }) => run.packetAt(index)));
  if (message === undefined || others.some((other) => other?.sent !== message.sent)) return;
  for (const cause of findNeighbours(run, message.sent, "causes")) selection.add(cause);
  for (const effect of findNeighbours(run, message.ended ?? message.sent, "effects")) selection.add(effect);
}

/** Without a story or a followed thing, a run is outlined by its faults, its primaries and the causes of its failure. */
function addLandmarks(run: IndexedRun, selection: EventSelection): void {
  for (const record of run.records) {
    if (/^(host|fault)-/.test(record.data.kind) && !run.isBookkeeping(record)) selection.add(record.index);
  }
  for (const { first } of run.lifetimes) selection.add(first);
  for (const harm of run.harms) for (const cause of findNeighbours(run, harm, "causes")) selection.add(cause);
}

/** Adds the ends of the selected faults and primaries, and the selected machines' outages from the record `since` on. */
function addOutages(run: IndexedRun, selection: EventSelection, since: number): void {
  const selected = selection.list();
  const end = selected.at(-1) ?? 0;
  const isSharded = selected.some((record) => eventField(run.at(record).data, "group") !== undefined);
  const hosts = new Set(selected.map((record) => run.at(record).host));
  for (const { kind, host, last = Infinity } of run.lifetimes) {
    if (kind === "primary" && hosts.has(host) && last > (selected[0] ?? 0) && last < end && !isSharded)
      selection.add(last);
  }
  // A row may tell of an outage by its fault, which the same step of the simulator traces, or as the end of a primary.
  const shownSteps = new Set(selection.list().map((record) => run.at(record).event));
  for (const { kind, host, first, last = Infinity } of run.lifetimes) {
    if (kind === "primary" || !hosts.has(host) || first > end) continue;
    if (last < since && !shownSteps.has(run.at(first).event)) continue;
    selection.add(first);
    if (last < end) selection.add(last);
  }
  const open = new Set<string>();
  for (const record of run.records.slice(0, end)) {
    const { index, host, data } = record;
    if (isEvent(data, "fault-began") && selection.has(index)) open.add(`${host} ${data.fault}`);
    if (isEvent(data, "fault-ended") && open.delete(`${host} ${data.fault}`) && !run.isBookkeeping(record))
      selection.add(index);
  }
}

/** Adds a server's reply behind each selected answer to a client, and the latest request of that name. */
function addServerRequests(run: IndexedRun, selection: EventSelection): void {
  const answers = selection
    .list()
    .map((record) => run.at(record))
    .filter(({ data }) => isEvent(data, "message-sent") && run.clients.has(data.to));
  const events = new Set(answers.map(({ event }) => event));
  const requests = new Map<string, number>();
  for (const { index, event, host, data } of run.records) {
    if (isEvent(data, "server-asked")) requests.set(`${host} ${data.request}`, index);
    if (!isEvent(data, "server-replied") || !events.has(event)) continue;
    selection.add(requests.get(`${host} ${data.request}`));
    selection.add(index);
  }
}

/** Adds what the selected machines printed. Of many lines, it adds only those that came with a selected event. */
function addConsoleLines(run: IndexedRun, selection: EventSelection): void {
  const selected = selection.list().map((record) => run.at(record));
  const hosts = new Set(selected.map(({ host }) => host));
  const events = new Set(selected.map(({ event }) => event));
  const lines = run.records
    .slice(0, selected.at(-1)?.index)
    .filter(({ host, data }) => hosts.has(host) && isEvent(data, "program-logged"));
  for (const { index, event } of lines)
    if (lines.length <= MAX_CONSOLE_LINES || events.has(event)) selection.add(index);
}

/** Returns a function that tells whether it gets its arguments for the first time. */
function firstOfEach(): (...parts: readonly (string | number | boolean | undefined)[]) => boolean {
  const seen = new Set<string>();
  return (...parts) => {
    const name = parts.join("\n");
    const isFirst = !seen.has(name);
    seen.add(name);
    return isFirst;
  };
}
