import { parseQuery } from "../../explain/timeline/query.ts";
import { RunSequence } from "../../explain/timeline/run-sequence.ts";
import {
  SEQUENCE_LEVELS,
  type Sequence,
  type SequenceLevel,
  type SequenceSource,
} from "../../explain/timeline/sequence.ts";
import { findRowOfStep } from "../../explain/story/steps/step-row.ts";
import { formatMoment } from "../../messages/format.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { StoryRows } from "../../terminal/print-story.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { numberRow, printSequence } from "../reporters/print-sequence.ts";
import { parseMoment } from "../shell/duration.ts";

const MAX_SHORT_RUN_OPERATIONS = 20;

/** The machine and the period that the options of a replay ask for. */
export interface Scope {
  readonly host: string | undefined;
  readonly from: number | undefined;
  readonly to: number | undefined;
}

/** The events that the options of a replay ask for. */
export interface EventChoice extends Scope {
  /** Undefined for the level with which the page would open the run. */
  readonly level: SequenceLevel | undefined;
  readonly follow: string | undefined;
  /** Whether the options only cut out a part of the trace. People search that by the run's names, not the story's. */
  readonly isTrace: boolean;
}

export interface ShownEvents {
  readonly choice: EventChoice;
  readonly source: SequenceSource;
  readonly run: RunSequence;
  readonly sequence: Sequence;
}

type EventOptions = Partial<
  Record<"messages" | "all" | "syscalls", boolean | undefined> &
    Record<"level" | "follow" | "host" | "from" | "to", string | undefined>
>;

/** @throws UsageError */
export function chooseScope(options: EventOptions): Scope {
  const from = options.from === undefined ? undefined : parseMoment("from", options.from);
  const to = options.to === undefined ? undefined : parseMoment("to", options.to);
  if (from !== undefined && to !== undefined && from > to) throw new UsageError(text("error-moments-reversed"));
  return { host: options.host, from, to };
}

/** @returns undefined if no option asks for events @throws UsageError */
export function chooseEvents(options: EventOptions): EventChoice | undefined {
  const { messages = false, all = false, syscalls = false, follow } = options;
  const { host, from, to } = chooseScope(options);
  let level = SEQUENCE_LEVELS.find((each) => each === options.level);
  if (options.level !== undefined && level === undefined) {
    throw new UsageError(
      text("error-no-level", { level: options.level }),
      ...didYouMean(options.level, SEQUENCE_LEVELS),
      text("error-valid", { names: SEQUENCE_LEVELS.join(", ") }),
    );
  }
  if (all && level !== undefined && level !== "all") throw new UsageError(text("error-two-levels", { level }));
  const [problem] = parseQuery(follow ?? "").problems;
  if (problem !== undefined)
    throw new UsageError(text("error-follow", {}, { problem: text(problem.id, { text: problem.text }) }));
  const isTrace = !messages && follow === undefined && level === undefined;
  if (all) level = "all";
  if (follow !== undefined) level ??= "related";
  if (!syscalls && (host ?? from ?? to) !== undefined) level ??= "distinct";
  return level === undefined && !messages ? undefined : { level, follow, host, from, to, isTrace };
}

/** Whether a record is of the machine and the period that were asked for. */
export function isInScope(
  { host, from = 0, to = Infinity }: Scope,
  record: Pick<TraceRecord, "host" | "time">,
): boolean {
  return (host === undefined || record.host === host) && record.time >= from && record.time <= to;
}

/** @throws UsageError if nothing in the run matches `--follow` */
export function selectEvents(choice: EventChoice, source: SequenceSource): ShownEvents {
  const run = new RunSequence(source);
  const { follow, level = run.defaultLevel } = choice;
  const sequence = run.select({ level, follow, scope: (record) => isInScope(choice, record) });
  if (follow !== undefined && sequence.matches === 0) {
    const queries = run.suggestions().map(({ query }) => query);
    throw new UsageError(
      text("error-follow-nothing", { follow }),
      text("error-follow-examples", { queries: queries.join(", ") }),
    );
  }
  return { choice, source, run, sequence };
}

export function printEvents(out: Terminal, { source, run, sequence }: ShownEvents): void {
  const { rows, level, followed } = sequence;
  out.write("\n");
  if (rows.length === 0) {
    out.write(out.dim(`  ${out.say("replay-empty", { time: formatMoment(source.records.at(-1)?.time ?? 0) })}\n`));
    return;
  }
  const count = rows.filter(({ kind }) => kind === "event").length;
  const heading = [out.say(`replay-level-${level}`, { count, total: source.records.length })];
  if (followed !== undefined)
    heading.push(out.say("replay-followed", { followed: run.describeFollowed(followed, out.language) }));
  printWrapped(out, `  ${heading.join(" · ")}`, "    ", out.bold);
  out.write("\n");
  printSequence(out, run, sequence);
  if (level === "all") return;
  out.write("\n");
  printWrapped(out, `  ${out.say("replay-rows-legend")}`, "    ", out.dim);
  printWrapped(out, `  ${out.say(`replay-more-than-${level}`)}`, "    ", out.dim);
}

/** Lets a story name the rows that were printed above it. */
export function rowsOfStory({ source, run, sequence }: ShownEvents): StoryRows {
  return {
    ofStep: (step) => findRowOfStep(step, source.records),
    ofCause: ({ sent }) => numberRow(run, sequence, sent),
  };
}

/**
 * Returns the level of `--messages --json`. A program can read any number of rows, and gets those that it got before
 * there was a level for the story.
 */
export function levelForPrograms(
  { story, operations = [], hasUnrelatedLogs }: SequenceSource,
  isSaved: boolean,
): SequenceLevel {
  const isShort = operations.filter(({ by }) => by === "client").length <= MAX_SHORT_RUN_OPERATIONS;
  return story === undefined || (hasUnrelatedLogs === true && (isSaved || isShort)) ? "distinct" : "related";
}
