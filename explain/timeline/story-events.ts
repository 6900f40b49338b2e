import { isEvent, eventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { findRowOfStep } from "../story/steps/step-row.ts";
import type { StoryStep } from "../story/story.ts";
import { countRows } from "./arrange-rows.ts";
import { EventSelection } from "./event-selection.ts";
import type { IndexedRun } from "./indexed-run.ts";
import type { Transmission } from "./transmissions.ts";
import { NOTHING } from "../../runs/describe-stored.ts";
import { isService } from "../facts/traffic.ts";
import { storesData } from "../../topologies/blocks/services.ts";

/** An operator reads this many rows, including those for gaps. */
export const MAX_STORY_ROWS = 40;

/** Events leave this many of those rows to the longest gaps. */
const MIN_GAP_ROWS = 4;

export const MAX_CONSOLE_LINES = 12;

/** A step with more evidence than this stands for many events like it, which its sentence counts. */
const MAX_EVIDENCE = 3;

/**
 * Selects the story's chosen steps, and as many of its added steps, their direct causes and the outages between them as
 * there is room for.
 */
export function selectStory(run: IndexedRun): EventSelection {
  const steps = (run.source.story?.steps ?? []).toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
  const rowsOf = (added: StoryStep["added"]): number[] =>
    steps.filter((step) => step.added === added).map((step) => findRowOfStep(step, run.records));
  let selection = new EventSelection(run);
  for (const record of [...rowsOf(undefined), ...run.harms]) if (record in run.records) selection.require(record);
  const further = [...rowsOf("essential"), ...rowsOf("optional"), ...listCausesOfSteps(run)];
  for (const record of new Set([...further, ...listConsoleLines(run), ...listOutages(run)])) {
    const wider = new EventSelection(run, selection);
    if (run.steps.has(record)) wider.require(record);
    else wider.add(record);
    if (countRows(run, wider) <= MAX_STORY_ROWS - MIN_GAP_ROWS) selection = wider;
  }
  return selection;
}

/** Returns the records that directly led to the story's steps or that prove them, the most telling first. */
export function listCausesOfSteps(run: IndexedRun): readonly number[] {
  const told = (run.source.story?.steps ?? []).toReversed();
  const steps = [...run.steps.keys(), ...run.harms].reverse();
  const proofs = told.flatMap(({ evidence = [] }) => (evidence.length <= MAX_EVIDENCE ? evidence : []));
  const causes = [
    ...told.flatMap((step) => step.causes ?? []).map(({ record }) => record),
    ...proofs.filter((proof) => proof in run.records && !run.isBookkeeping(run.at(proof))),
    ...steps.flatMap((step) => [
      run.messages.otherEnds.get(step),
      findTruncation(run, step),
      ...listExchangeBehind(run, step),
    ]),
  ].filter((record) => record !== undefined);
  return preferDisputedObjects(run, causes);
}

/** A log loses its copy when a truncation ends, but only the record of its beginning has the dropped entries. */
function findTruncation({ records }: IndexedRun, step: number): number | undefined {
  const { host, data } = records[step] as TraceRecord;
  if (!isEvent(data, "log-truncated")) return undefined;
  return records.slice(0, step).findLast((each) => each.host === host && isEvent(each.data, "log-shortened"))?.index;
}

function listExchangeBehind(run: IndexedRun, step: number): (number | undefined)[] {
  const trigger = run.packetAt(step) ?? run.triggerOf(step);
  if (trigger === undefined || confirmsChange(run, trigger) || run.isBookkeeping(run.at(trigger.sent))) return [];
  // The request of a long poll came too early to explain anything.
  const request = run.requestOf(trigger);
  const isPrompt = run.clients.has(trigger.to) || run.triggerOf(trigger.sent) === request;
  return [trigger.sent, isPrompt ? request?.sent : undefined];
}

/** A shared disk's confirmation of a change tells a node nothing. It only lets the node go on with its work. */
function confirmsChange(run: IndexedRun, { from, sent }: Transmission): boolean {
  const before = run.records[sent - 1];
  return (
    run.source.machines.disks.includes(from) &&
    before?.event === run.at(sent).event &&
    before.data.kind.startsWith("file-")
  );
}

/** Whoever has added a few calls of `console.log` wants to see their lines. A server's many would bury the story. */
function listConsoleLines({ records }: IndexedRun): number[] {
  const lines = records.filter(({ data }) => isEvent(data, "program-logged"));
  return lines.length <= MAX_CONSOLE_LINES ? lines.map(({ index }) => index) : [];
}

/** A node forgets its memory when it goes down, which may matter even if the story has no room for that fault. */
function listOutages(run: IndexedRun): number[] {
  const [start, end] = [Math.min(...run.steps.keys()), Math.max(...run.steps.keys())];
  return run.lifetimes
    .filter(({ kind, first }) => kind === "down" && first >= start && first <= end)
    .flatMap(({ first, last = Infinity }) => (last < end ? [first, last] : [first]));
}

/**
 * If a finding is about some keys of a service, puts the requests for those ahead of the other causes of its steps, and
 * leaves out the reads of other keys.
 */
function preferDisputedObjects(run: IndexedRun, causes: readonly number[]): readonly number[] {
  const keys = findDisputedKeys(run, causes);
  if (keys.length === 0) return causes;
  const others = causes.filter((record) => !isGet(run, findRequest(run, record)));
  return [...keys.flatMap((key) => listRequests(run, key)), ...others];
}

/** A key is disputed if the finding names it, or if a step relies on a key that was deleted and then put again. */
function findDisputedKeys(run: IndexedRun, causes: readonly number[]): unknown[] {
  const { story } = run.source;
  if (story?.finding !== "invariant-broken") return [];
  const named = story.why.kind === "reported" ? story.why.message.params["object"] : undefined;
  if (named !== undefined) return [named];
  const deleted = new Set<unknown>();
  const reused = new Set<unknown>();
  for (const { host, data } of run.records.slice(0, Math.max(...run.steps.keys()))) {
    if (!storesData(host) || !isEvent(data, "key-stored")) continue;
    if (data.value === NOTHING) deleted.add(data.key);
    else if (deleted.has(data.key)) reused.add(data.key);
  }
  const used = causes.map((record) => keyOf(run, findRequest(run, record)));
  return [...reused].filter((key) => used.includes(key));
}

/**
 * Returns a row for each request for a key up to the story's end, the changes first. A node that polls the key gets only
 * one row between two changes.
 */
function listRequests(run: IndexedRun, key: unknown): number[] {
  const end = Math.max(...run.steps.keys());
  const changes: number[] = [];
  const reads = new Map<string, number>();
  for (const request of run.messages.all) {
    if (request.sent > end || !isService(request.to) || keyOf(run, request) !== key) continue;
    if (request.fate !== "delivered") continue;
    // The row of a service's answer shows the request too.
    const { sent } = run.replyTo(request) ?? request;
    if (isGet(run, request)) reads.set(`${request.from} ${changes.length}`, sent);
    else changes.push(sent);
  }
  return [...changes, ...reads.values()];
}

/** Returns the request to a service that a record sends, receives or answers. */
function findRequest(run: IndexedRun, record: number): Transmission | undefined {
  const packet = run.packetAt(record);
  return isService(packet?.to) ? packet : run.serviceRequestAt(record);
}

function keyOf(run: IndexedRun, request: Transmission | undefined): unknown {
  return request && eventField(run.at(request.sent).data, "aboutKey");
}

function isGet(run: IndexedRun, request: Transmission | undefined): boolean {
  return request !== undefined && eventField(run.at(request.sent).data, "aboutType") === "Get";
}
