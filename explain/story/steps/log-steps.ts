/**
 * Chooses the lines of the programs' logs that a story quotes: rare lines near a decisive moment, such as a takeover or a restart. The
 * meaning of a line plays no part, so this works for any server.
 */
import { patternOfLine } from "../../../host/text/line-pattern.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { findBeginning, is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { eventAt, stepAt, Weight, type Clue } from "../clues.ts";
import { groupRecords } from "../on-the-way/occurrence.ts";
import { omitErrorsOfTransactions } from "../statements/failed-statement.ts";
import type { ToldRun } from "../told-run.ts";

/** Lines that are further from every turn of their node belong to something else. */
const MAX_DISTANCE = 1_500 * MILLISECOND;
/** A node that logs a line so often does so for each request, or on a timer. */
const MIN_ROUTINE = 15;
/** What a program does fewer times after the last fault may be a part of an ordinary recovery. */
const MIN_LOOP = 5;
const MAX_STEPS = { ofDecisive: 3, ofStory: 6, ofLoops: 2 };
const OPENINGS = ["host-started", "state-reported", "fault-ended"] as const;

/**
 * Returns the rarest lines that nodes logged around the turns of a story, without those that a healthy start has too.
 *
 * @param turns the moments that matter. All lines of the first one's node count, from `since` until that moment
 * @param until the index of the last record that counts
 */
export function listLogSteps(run: ToldRun, turns: readonly StoryRecord[], since: number, until: number): Clue[] {
  const { records } = run.trace;
  const logged = omitErrorsOfTransactions(
    run,
    records.filter((record) => is(record, "program-logged")),
  );
  const [decisive, second] = turns;
  const beginning = findBeginning(run);
  const isAnnouncement = ({ index }: StoryRecord): boolean => {
    const next = records[index + 1];
    return next !== undefined && is(next, "state-reported");
  };
  // A node logs what leads to a takeover or an answer, and what follows from a restart or a new role.
  const distanceTo = (turn: StoryRecord | undefined, { host, time, index }: StoryRecord): number => {
    if (turn?.host !== host || index > until) return Infinity;
    if (index > turn.index) return is(turn, ...OPENINGS) ? time - turn.time : Infinity;
    return Math.min(turn.time - time, turn === decisive && time >= since ? MAX_DISTANCE : Infinity);
  };
  const distanceOf = (line: StoryRecord): number => Math.min(...turns.map((turn) => distanceTo(turn, line)));
  const candidates = groupRecords(logged, patternOf)
    .filter(([first]) => first !== undefined && first.index > beginning)
    .flatMap((alike) =>
      groupRecords(alike, ({ host }) => host)
        .filter((own) => own.length < MIN_ROUTINE)
        .flatMap((own) => own.toReversed().sort((a, b) => distanceOf(a) - distanceOf(b))[0] ?? [])
        .map((line) => ({ line, count: alike.length, distance: distanceOf(line), isPlain: !("level" in line.data) })),
    )
    .filter(({ line, distance }) => distance <= MAX_DISTANCE && !isAnnouncement(line))
    .sort((a, b) => Number(a.isPlain) - Number(b.isPlain) || a.count - b.count || a.distance - b.distance)
    .map(({ line }) => line);
  const own = candidates.filter(({ host }) => host === decisive?.host).slice(0, MAX_STEPS.ofDecisive);
  const ofSecond = candidates.find((line) => !own.includes(line) && distanceTo(second, line) <= MAX_DISTANCE);
  const first = [own.slice(0, 2), ofSecond ?? []].flat();
  return [...new Set([...first, ...own, ...candidates])].slice(0, MAX_STEPS.ofStory).map((record, place) => ({
    record,
    weight: first.includes(record) ? Weight.ESSENTIAL : place <= first.length ? Weight.IMPORTANT : Weight.HELPFUL,
  }));
}

/** Returns what programs kept logging or doing after the last fault, and had not done before the first one. */
export function listLoopSteps(run: ToldRun, at: StoryRecord): Clue[] {
  const past = recordsIn(run, 0, at.time);
  const injected = past.find((record) => is(record, "fault-began"))?.index ?? 0;
  const healed = past.findLast((record) => is(record, "fault-began", "fault-ended"))?.index ?? 0;
  const acts = past.filter((record) => is(record, "program-logged", "program-ended", "file-renamed"));
  const nameOf = (record: StoryRecord): string =>
    [record.host, record.data.kind, patternOf(record), patternOfLine(String(record.data.to))].join();
  const isError = ([first]: readonly StoryRecord[]): number => Number(first !== undefined && "level" in first.data);
  return groupRecords(acts, nameOf)
    .filter((loop) => loop.filter(({ index }) => index > healed).length >= MIN_LOOP)
    .filter((loop) => loop.filter(({ index }) => index < injected).length < MIN_LOOP)
    .sort((one, other) => isError(other) - isError(one) || other.length - one.length)
    .slice(0, MAX_STEPS.ofLoops)
    .map((loop) => {
      const [first, last] = [loop[0], loop.at(-1)] as [StoryRecord, StoryRecord];
      const lasted = last.time - first.time;
      return stepAt(first, Weight.FIRST, { kind: "recurring", event: eventAt(first), count: loop.length, lasted });
    });
}

/** Adds to each change of a role the line from which the adapter has read it. */
export function addAnnouncements({ trace }: ToldRun, steps: readonly Clue[]): Clue[] {
  return steps.map((step) => {
    const { record } = step;
    const line = trace.records[record.index - (is(record, "epoch-began") ? 2 : 1)];
    const isAnnounced = is(record, "epoch-began", "state-reported") && line && is(line, "program-logged");
    return isAnnounced ? { ...step, log: [line.data.line] } : step;
  });
}

function patternOf({ data }: StoryRecord): string {
  return patternOfLine(data.line ?? "");
}
