import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { formatMoment } from "../../../messages/format.ts";
import { printable } from "../../../messages/printable.ts";
import type { Shrunk } from "../faults/shrink.ts";
import { evidenceOf } from "../history.ts";
import type { JournalEntry, Observation } from "../journal.ts";
import type { Run } from "../run-seed.ts";
import { errorText, failureText, shortened } from "./error-text.ts";
import { plainLine } from "./plain-text.ts";

/** How many lines are shown before the failure. As many are divided among the faults, at least FEW_LINES each. */
const LAST_LINES = 30;
const FEW_LINES = 3;

const MAX_TEXT = 140;

/** A line of a printed stack that says nothing about the program. */
const FRAME_OF_NODE = /^\s+at .*\bnode:/;

/** A message that takes longer has been held up by something. */
const LATE: Duration = 100 * MILLISECOND;

/** The characters around the first difference between two runs that are shown. */
const CONTEXT = 40;

/**
 * Tells a failing seed: the error, the faults that matter, what happened, and how to repeat it.
 *
 * @param shrunk undefined if faults have no bearing on this kind of failure
 * @param told the run whose events are shown
 * @param page where the timeline was written
 */
export function describeFailure(
  original: Run,
  shrunk: Shrunk | undefined,
  told: Run,
  page: string | undefined,
): string {
  const { seed, failure } = original;
  const [first, last] = [original, told].map((run) => (run.failure === undefined ? "" : errorText(run.failure)));
  return [
    `Seed ${seed} fails: ${failure === undefined ? "" : failureText(failure)}`,
    shrunk === undefined ? [] : describeFaults(original, shrunk, told),
    first === last ? [] : `The run that is shown fails alike: ${shortened(last ?? "")}`,
    describeEvents(told),
    [
      `To repeat it, set FAULTLINE_SEED=${seed} for the test's command, or add the option seed: ${seed}.`,
      page === undefined ? 'The option page: "run.html" draws the whole run.' : `The whole run: ${page}`,
    ].join("\n"),
  ]
    .flat()
    .filter((part) => part !== "")
    .join("\n\n");
}

function describeFaults({ faults: all }: Run, { run, isMinimal }: Shrunk, { faults }: Run): string {
  if (all.length === 0) return "No fault had been injected.";
  if (faults.length === 0) return `It fails without any fault too; the seed has ${all.length}. This is that run:`;
  if (run.faults.length === 0)
    return "Without its faults, the test fails with the same error. This is the run with them:";
  const title = isMinimal
    ? "Faults that matter"
    : "Faults that may matter; the option tries allows more runs to find out";
  const lines = faults.map(({ time, text }) => `${moment(time)}  ${shortLine(text)}`);
  return [`${title} (${faults.length} of ${all.length}):`, ...lines].join("\n");
}

function describeEvents({ entries: all, failure }: Run): string {
  const { times, until } = evidenceOf(failure);
  const evidence = new Set(times.slice(0, LAST_LINES));
  const entries = all.filter(({ time, text }) => time <= until && !FRAME_OF_NODE.test(text));
  const isFault = ({ kind }: JournalEntry): boolean => kind === "fault" || kind === "loss";
  const after = Math.max(FEW_LINES, Math.floor(LAST_LINES / Math.max(1, entries.filter(isFault).length)));
  const around = (at: number, back: number, on: number) => entries.slice(Math.max(0, at - back), at + on + 1);
  // The middle of a row of like messages, such as ticks, says nothing new.
  const isRoutine = (at: number): boolean =>
    at < entries.length - FEW_LINES && new Set(around(at, FEW_LINES, FEW_LINES).map(sortOf)).size === 1;
  const isShown = (at: number): boolean =>
    (at >= entries.length - LAST_LINES && !isRoutine(at)) ||
    evidence.has(entries[at]?.time ?? -1) ||
    around(at, after, 0).some(isFault);
  const shown = [...entries.entries()].filter(([at]) => isShown(at));
  const width = Math.max(0, ...shown.map(([, entry]) => whoOf(entry).length));
  const gap = (count: number): string[] => (count === 0 ? [] : [`${"…".padStart(moment(0).length)}  ${count} more`]);
  const lines = shown.flatMap(([at, entry], place) => [
    ...gap(at - (shown[place - 1]?.[0] ?? -1) - 1),
    `${moment(entry.time)}  ${whoOf(entry).padEnd(width)}  ${textOf(entry)}`,
  ]);
  return [...lines, ...gap(all.filter(({ time }) => time > until).length)].join("\n");
}

/** Messages are alike if they go the same way and agree up to their first digit. Other lines are like no other. */
function sortOf(entry: JournalEntry): unknown {
  return entry.kind === "message" && /^\D+\d/.test(entry.text)
    ? `${entry.who} ${entry.text.replace(/\d.*/s, "")}`
    : entry;
}

function moment(time: Duration): string {
  return formatMoment(time).padStart(14);
}

function whoOf({ kind, who }: JournalEntry): string {
  return kind === "fault" ? "fault" : who;
}

function textOf({ kind, text, time, arrived }: JournalEntry): string {
  const short = shortLine(text);
  if (kind !== "message") return kind === "output" ? `> ${short}` : short;
  if (arrived === undefined) return `${short}  (never read)`;
  return arrived - time < LATE ? short : `${short}  (read at ${formatMoment(arrived)})`;
}

function shortLine(text: string): string {
  const plain = plainLine(text);
  return plain.length <= MAX_TEXT ? plain : `${plain.slice(0, MAX_TEXT - 1)}…`;
}

/** Describes the first difference between two runs of one seed. */
export function describeDifference(one: Run, other: Run): string {
  const failures = [one, other].map(({ failure }, at) =>
    failure === undefined ? [] : `The ${at === 0 ? "first" : "second"} run fails: ${failureText(failure)}`,
  );
  return [
    `Seed ${one.seed} does not repeat: two runs of it differ, so something escapes the simulation.`,
    firstDifference(one.observations, other.observations),
    ...failures,
    "Look for state that outlives a run: a variable outside the test's function, or a library that the test's file imports.\n" +
      "Load such a library with sim.import(), which gives each run its own copy.",
  ]
    .flat()
    .join("\n\n");
}

function firstDifference(one: readonly Observation[], other: readonly Observation[]): string {
  const isSame = (a?: Observation, b?: Observation): boolean =>
    a?.time === b?.time && a?.who === b?.who && a?.text === b?.text;
  const at = (one.length > other.length ? one : other).findIndex((_, index) => !isSame(one[index], other[index]));
  if (at === -1)
    return "They begin with the same messages and output, and part later, or in their timers, files or random numbers.";
  const [first = "", second = ""] = [one[at]?.text, other[at]?.text];
  let same = 0;
  while (same < first.length && first[same] === second[same]) same++;
  const from = same === first.length ? 0 : Math.max(0, same - CONTEXT);
  const line = (seen: Observation | undefined): string =>
    seen === undefined
      ? "nothing more"
      : `${formatMoment(seen.time)}  ${seen.who}: ${printable(seen.text.slice(from, from + 2 * CONTEXT))}`;
  return `  first run:   ${line(one[at])}\n  second run:  ${line(other[at])}`;
}
