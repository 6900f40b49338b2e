import type { Message } from "../../../host/text/message.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isTakeover } from "../../facts/leaders.ts";
import { clueAt, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";

/** The most takeovers that a story shows between two entries. */
const MAX_TAKEOVERS = 3;

/** One of the two observations of a finding: a node led an epoch, or had committed an entry. */
interface Observation {
  readonly record: StoryRecord;
  readonly message: Message;
}

/**
 * Follows a broken ready-made invariant: the two observations that contradict each other, and what led to each.
 * Returns undefined for any other finding, and if the trace lacks one of the observations.
 */
export function followContradiction(run: ToldRun, finding: Finding): Trail | undefined {
  const [first, second] = observationsOf(run, finding);
  if (first === undefined || second === undefined) return undefined;
  const { index } = finding.message.params;
  return {
    clues: [
      { ...second, weight: Weight.ESSENTIAL, wrong: true, act: second.record },
      { ...first, weight: Weight.ESSENTIAL, act: first.record },
      ...(typeof index === "number" ? entryClues(run, index, first.record, second.record) : []),
    ],
    why: undefined,
  };
}

/** Returns the earlier and the later observation that a finding states. */
export function observationsOf(
  run: Pick<ToldRun, "trace">,
  { message: { id, params }, time }: Pick<Finding, "message" | "time">,
): (Observation | undefined)[] {
  const { host = "", other = "", otherTime, epoch = "", index = "", entry = "", otherEntry = "" } = params;
  if (typeof otherTime !== "number") return [];
  const observe = (at: number, message: Message, fits: (record: StoryRecord) => boolean): Observation | undefined => {
    const record = recordsIn(run, at, at).findLast((each) => each.host === message.params["host"] && fits(each));
    return record && { record, message };
  };
  if (id === "invariant-two-primaries") {
    const begins = (record: StoryRecord): boolean => is(record, "epoch-began") && record.data.epoch === epoch;
    return [
      observe(otherTime, storyMessage("observed-leader", { host: other, epoch }), begins),
      observe(time, storyMessage("observed-leader", { host, epoch }), begins),
    ];
  }
  if (id !== "invariant-two-entries" && id !== "invariant-entry-changed") return [];
  const commits = (record: StoryRecord): boolean => is(record, "state-reported", "log-appended", "log-opened");
  return [
    observe(otherTime, storyMessage("observed-entry", { host: other, index, entry: otherEntry }), commits),
    observe(time, storyMessage("observed-entry", { host, index, entry }), commits),
  ];
}

/** Shows when the two nodes appended their entries, where a log lost that index, and who took over meanwhile. */
function entryClues(run: ToldRun, index: number, first: StoryRecord, second: StoryRecord): Clue[] {
  const past = run.trace.records.slice(0, second.index + 1);
  const appendsIndex = (record: StoryRecord): boolean =>
    is(record, "log-appended") && index >= record.data.first && index < record.data.first + record.data.entries;
  const removesIndex = (record: StoryRecord): boolean =>
    is(record, "log-shortened") && index > record.data.length && index <= record.data.length + record.data.dropped;
  const appends = [first, second].flatMap(
    (seen) => past.findLast((each) => each.host === seen.host && each.index <= seen.index && appendsIndex(each)) ?? [],
  );
  const since = past.slice(Math.min(first.index, ...appends.map((record) => record.index)));
  const removal = since.findLast(removesIndex);
  const takeovers = since.filter(isTakeover).slice(-MAX_TAKEOVERS).reverse();
  return [...takeovers, ...appends, removal]
    .filter((record) => record !== first && record !== second)
    .flatMap((record) => clueAt(record, Weight.IMPORTANT));
}
