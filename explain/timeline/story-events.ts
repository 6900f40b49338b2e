import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { findRowOfStep } from "../story/steps/step-row.ts";
import type { StoryStep } from "../story/story.ts";
import { countRows } from "./arrange-rows.ts";
import { preferDisputedObjects } from "./disputed-objects.ts";
import { EventSelection } from "./event-selection.ts";
import type { IndexedRun } from "./indexed-run.ts";
import type { Transmission } from "./transmissions.ts";

/** A person reads this many rows, including those for gaps. */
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
