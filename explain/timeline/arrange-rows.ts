import { partitionPoint } from "../../host/partition-point.ts";
import type { EventOf } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { hasTrait } from "../facts/event-kinds.ts";
import { isDown } from "../facts/outages.ts";
import { isService } from "../facts/traffic.ts";
import { Presence, type EventSelection } from "./event-selection.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { positionOf } from "./row-position.ts";
import type { RecordRange, Repeats, RowTone, Sequence, SequenceArrow, SequenceRow } from "./sequence.ts";
import { MAX_PROMPT_DELIVERY, type Transmission } from "./transmissions.ts";

/** Hidden events get a row if they take this share of the time that the rows span, or if they are this many. */
const MIN_GAP_SHARE = 0.05;
const MIN_GAP_EVENTS = 100;

const NO_STEPS: readonly number[] = [];

export interface ArrangedRows extends Pick<Sequence, "rows" | "arrows"> {
  /** The machines that the rows and arrows touch. */
  readonly hosts: ReadonlySet<string>;
}

interface ArrangeOptions {
  /** The records to arrange. No message may travel across its ends. */
  readonly range: RecordRange;
  /** The time that the rows of the whole level span. */
  readonly span: number;
  /** Hidden events get no row unless they take longer than this. */
  readonly minGap: number;
  /** Contains 1 for each record of the followed thing. */
  readonly found: Uint8Array;
}

/** Turns selected records into rows and arrows. */
export function arrangeRows(run: IndexedRun, selection: EventSelection, options: ArrangeOptions): ArrangedRows {
  const selected = selection.list(options.range);
  const merged = mergeRows(run, selection, selected);
  const rows = listRows(run, selection, { selected, merged }, options);
  const arrows = listArrows(run, selection, { rows, merged }, options);
  const hosts = new Set<string>();
  for (const row of rows) if (row.kind === "event" && row.host !== "") hosts.add(row.host);
  for (const { from, to } of arrows) hosts.add(from).add(to);
  return { rows, arrows, hosts };
}

/** Returns the number of rows that the events of a selection take. */
export function countRows(run: IndexedRun, selection: EventSelection): number {
  const selected = selection.list();
  return selected.length - mergeRows(run, selection, selected).size;
}

interface Arrangement {
  readonly selected: readonly number[];
  /** See {@link mergeRows}. */
  readonly merged: ReadonlyMap<number, number>;
  readonly rows: readonly SequenceRow[];
}

function listRows(
  run: IndexedRun,
  selection: EventSelection,
  { selected, merged }: Omit<Arrangement, "rows">,
  { span, minGap, found }: ArrangeOptions,
): SequenceRow[] {
  const repeats = new Map<number, Repeats>();
  for (const record of selected) {
    const repeated = selection.repeats.get(record);
    if (repeated !== undefined) repeats.set(rowRecordOf(merged, record), repeated);
  }
  const rows: SequenceRow[] = [];
  let previous = Infinity;
  let above: TraceRecord | undefined;
  let firstHidden = 0;
  let hidden = 0;
  for (const record of selected) {
    // A gap must not contain the end of an arrow, so it is the longest stretch between two selected records.
    if (record - previous - 1 > hidden) {
      firstHidden = previous + 1;
      hidden = record - firstHidden;
    }
    previous = record;
    // The arrow of this record begins at the row above, so a gap of earlier events would seem to follow its start.
    if (above !== undefined && merged.get(record) === above.index) hidden = 0;
    if (merged.has(record)) continue;
    const { time, host } = run.at(record);
    const duration = time - (above?.time ?? Infinity);
    const isLong = duration > minGap && (hidden >= MIN_GAP_EVENTS || duration > MIN_GAP_SHARE * span);
    const range = { first: firstHidden, last: firstHidden + hidden - 1 };
    if (hidden > 0 && isLong) rows.push({ kind: "gap", ...range, duration, count: record - (above?.index ?? 0) - 1 });
    hidden = 0;
    above = run.at(record);
    const steps = run.steps.get(record) ?? NO_STEPS;
    const tone = toneOf(run, record, found);
    rows.push({ kind: "event", record, time, host, steps, tone, repeats: repeats.get(record) });
  }
  return rows;
}

function listArrows(
  run: IndexedRun,
  selection: EventSelection,
  { rows, merged }: Omit<Arrangement, "selected">,
  { range, found }: ArrangeOptions,
): SequenceArrow[] {
  const countSentBefore = (record: number): number => partitionPoint(run.messages.all, ({ sent }) => sent < record);
  const messages = run.messages.all.slice(countSentBefore(range.first), countSentBefore(range.last + 1));
  const arrows: SequenceArrow[] = [];
  /** The places between rows at which a sloped arrow reaches each machine. */
  const tips = new Map<string, Set<number>>();
  for (const { from, to, sent, ended, fate, answered } of messages) {
    const last = ended ?? sent;
    if (!selection.has(sent) && !selection.has(last)) continue;
    // The row of a service's answer has room for only one arrow.
    if (run.messages.byRecord[rowRecordOf(merged, sent)]?.sent !== sent) continue;
    const isHarm = run.harms.has(sent) || run.harms.has(answered ?? last);
    const tone = isHarm ? "harm" : toneOf(run, sent, found);
    const file = (run.at(sent).data as EventOf<"message-sent">).aboutFile;
    const start = positionOf(rows, rowRecordOf(merged, sent));
    let end = positionOf(rows, rowRecordOf(merged, last));
    // A level arrow would seem to overtake an earlier message that arrives just below its row.
    if (end - start === 0.5 && selection.has(sent) && tips.get(to)?.has(end) !== true) end = start;
    if (!Number.isInteger(end)) tips.set(to, (tips.get(to) ?? new Set<number>()).add(end));
    arrows.push({ from, to, sent, ended, fate, start, end, tone, file });
  }
  return arrows;
}

/** Returns the record in whose row a record is shown. */
function rowRecordOf(merged: Arrangement["merged"], record: number): number {
  const other = merged.get(record);
  return other === undefined || other === BETWEEN_ROWS ? record : rowRecordOf(merged, other);
}

/** The record is an arrival that only the tip of its arrow shows. */
const BETWEEN_ROWS = -1;

/**
 * Lets the records of one message share a row wherever that hides nothing of the order. An arrival keeps its row if the
 * receiver did or heard something else while the message travelled. A prompt call of a service has only the row of
 * its answer, which is when it takes effect.
 *
 * @returns for each record without a row, the record whose row it shares, or BETWEEN_ROWS
 */
function mergeRows(run: IndexedRun, { presence }: EventSelection, selected: readonly number[]): Map<number, number> {
  const merged = new Map<number, number>();
  const canMerge = (record: number): boolean => presence[record] === Presence.SHOWN && !merged.has(record);
  const isPrompt = (first: number, last: number): boolean =>
    run.at(last).time - run.at(first).time <= MAX_PROMPT_DELIVERY;
  const lastActive = new Map<string, number>();
  for (let at = 0; at < selected.length; at++) {
    const record = selected[at] as number;
    const { host } = run.at(record);
    const message = run.messages.byRecord[record];
    const before = selected[at - 1] ?? -1;
    let active = record;
    const answer = message && findServiceAnswer(run, message);
    if (
      message !== undefined &&
      answer !== undefined &&
      presence[answer] !== Presence.HIDDEN &&
      isPrompt(message.sent, answer)
    ) {
      if (canMerge(record)) merged.set(record, answer);
      continue;
    }
    if (message?.sent === record) {
      if (before === message.invoked && run.messages.byRecord[before] === message && canMerge(record))
        merged.set(record, before);
    } else if (message?.ended === record) {
      const { sent, answered, fate } = message;
      const isDirect =
        presence[sent] !== Presence.HIDDEN && isPrompt(sent, record) && run.messages.byRecord[sent] === message;
      if (canMerge(record) && answered !== undefined && answered === selected[at + 1]) merged.set(record, answered);
      if (isDirect && fate === "delivered" && canMerge(record) && (lastActive.get(host) ?? -1) <= sent) {
        merged.set(record, BETWEEN_ROWS);
        active = sent;
      } else if (isDirect && before === sent && canMerge(sent)) merged.set(sent, record);
    }
    lastActive.set(host, active);
  }
  return merged;
}

/** Returns a service's answer to a request that arrived at the first try. A loss and a retransmission need their rows. */
export function findServiceAnswer(run: IndexedRun, request: Transmission): number | undefined {
  if (!isService(request.to) || request.fate !== "delivered") return undefined;
  return run.originalOf(request).sent === request.sent ? run.replyTo(request)?.sent : undefined;
}

function toneOf(run: IndexedRun, record: number, found: Uint8Array): RowTone {
  if (run.harms.has(record)) return "harm";
  const message = run.messages.byRecord[record];
  const own = run.at(record);
  if (message === undefined && (isDown(own) || hasTrait(own.data.kind, "fault"))) return "fault";
  if (found[record] === 1) return "followed";
  if (message === undefined) return "plain";
  const { sent, ended = sent, invoked = sent, answered = sent } = message;
  return found[sent] || found[ended] || found[invoked] || found[answered] ? "followed" : "plain";
}
