/** Chooses the lines of the servers' logs that belong to the steps of a story. It reads none of their words. */
import { MILLISECOND } from "../../../host/time.ts";
import { printable } from "../../../messages/printable.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { Weight, type Clue } from "../clues.ts";
import { patternOf } from "../steps/program-steps.ts";
import type { ToldRun } from "../told-run.ts";
import type { Cluster } from "./cluster.ts";

/** Lines of one node that follow each other within this time form one step. A longer one would hide what came between. */
const MAX_GAP = 5 * MILLISECOND;
/** Lines that are further from every step belong to something else. */
const MAX_DISTANCE = 1_500 * MILLISECOND;
/** Lines on another node than that of a step count as this much further away. */
const OTHER_NODE = MAX_DISTANCE - 20 * MILLISECOND;
/** A node that logs a line so often does so for each request, or on a timer. */
const MIN_ROUTINE = 15;
const MAX_STEPS = 6;
const MAX_LINES = { ofStep: 20, ofStory: 40 };

/**
 * @param turns the steps in which a node changes its role, restarts, loses a change or is reached again
 * @param steps all steps, between which the lines keep their places
 */
export function listLogSteps({ run }: Cluster, turns: readonly StoryRecord[], steps: readonly Clue[]): Clue[] {
  const indexes = steps.map(({ record }) => record.index);
  const first = Math.min(...indexes);
  // What a former leader logs after it has stepped down says what became of its data.
  const ends = steps.map(({ record }) => record.time + (is(record, "state-reported") ? MAX_DISTANCE : 0));
  const isInStory = ({ index, time, host }: StoryRecord): boolean =>
    index > first &&
    (index < Math.max(...indexes) || steps.some(({ record }, at) => record.host === host && time < (ends[at] ?? 0)));
  const logged = run.trace.records.filter((record) => is(record, "program-logged"));
  const counts = new Map<string, number>();
  const nameOf = (line: StoryRecord): string => `${line.host} ${patternOf(line)}`;
  for (const line of logged) counts.set(nameOf(line), (counts.get(nameOf(line)) ?? 0) + 1);
  const announcements = steps.map(({ record }) => findAnnouncement(run, record));
  const lines = logged.filter(
    (line) =>
      isInStory(line) &&
      !indexes.includes(line.index) &&
      !announcements.includes(line) &&
      (counts.get(nameOf(line)) ?? 0) < MIN_ROUTINE,
  );
  const distanceOf = (burst: readonly StoryRecord[]): number =>
    Math.min(
      ...burst.flatMap((line) =>
        turns.map(({ host, time }) => Math.abs(time - line.time) + (host === line.host ? 0 : OTHER_NODE)),
      ),
    );
  const bursts = groupLines(lines, steps)
    .map((burst) => ({ burst, distance: distanceOf(burst) }))
    .filter(({ distance }) => distance <= MAX_DISTANCE)
    .sort((one, other) => one.distance - other.distance);
  let room = MAX_LINES.ofStory;
  return bursts.slice(0, MAX_STEPS).flatMap(({ burst }) => {
    const [record, ...rest] = burst.slice(-Math.max(1, Math.min(MAX_LINES.ofStep, room)));
    room -= 1 + rest.length;
    const log = rest.map(({ data }) => printable(data.line ?? ""));
    return record === undefined ? [] : { record, weight: Weight.IMPORTANT, log };
  });
}

/** Adds to each change of a role the line from which the adapter has read it. */
export function addAnnouncements({ run }: Cluster, steps: readonly Clue[]): Clue[] {
  return steps.map((step) => {
    const line = findAnnouncement(run, step.record);
    return line === undefined ? step : { ...step, log: [printable(line.data.line ?? "")] };
  });
}

function findAnnouncement({ trace }: ToldRun, change: StoryRecord): StoryRecord | undefined {
  if (!is(change, "epoch-began", "state-reported")) return undefined;
  const line = trace.records[change.index - (is(change, "epoch-began") ? 2 : 1)];
  return line !== undefined && is(line, "program-logged") ? line : undefined;
}

/** A step of the same node between two lines divides them, and so does any takeover. */
function groupLines(lines: readonly StoryRecord[], steps: readonly Clue[]): StoryRecord[][] {
  const bursts: StoryRecord[][] = [];
  for (const line of lines) {
    const burst = bursts.findLast(([first]) => first?.host === line.host);
    const former = burst?.at(-1);
    const isDivided = steps.some(
      ({ record }) =>
        (record.host === line.host || is(record, "epoch-began")) &&
        record.index > (former?.index ?? 0) &&
        record.index < line.index,
    );
    if (former !== undefined && !isDivided && line.time - former.time <= MAX_GAP) burst?.push(line);
    else bursts.push([line]);
  }
  return bursts;
}
