import { MILLISECOND } from "../../host/time.ts";
import { type EventOf, type TraceKind } from "../../runs/events.ts";
import { FILE_LOSSES } from "../../sim/fs/disk-events.ts";
import { isService } from "./bookkeeping.ts";
import { Presence, type EventSelection } from "./event-selection.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { positionOf } from "./row-position.ts";
import type { Repeats, RowTone, Sequence, SequenceArrow, SequenceRow } from "./sequence.ts";

/** A message that travels for longer has a row for its arrival, so that the delay can be seen. */
const MAX_PROMPT_DELIVERY = 20 * MILLISECOND;

/** Hidden events get a row if they take this share of the time that the rows span, or if they are this many. */
const MIN_GAP_SHARE = 0.05;
const MIN_GAP_EVENTS = 100;

const FAULTS: ReadonlySet<string> = new Set<TraceKind>([
  "fault-began",
  "host-killed",
  "host-lost-power",
  "host-crashed",
  "host-paused",
  "host-wiped",
  "disk-server-crashed",
  "bit-rotted",
  "sync-lied",
  "write-lost",
  "write-misdirected",
  ...FILE_LOSSES,
]);

const NO_STEPS: readonly number[] = [];

/** Turns selected records into rows and arrows. @param found contains 1 for each record of the followed thing */
export function arrangeRows(
  run: IndexedRun,
  selection: EventSelection,
  found: Uint8Array,
): Pick<Sequence, "rows" | "arrows"> {
  const selected = selection.list();
  const merged = mergeRows(run, selection, selected);
  const rowRecordOf = (record: number): number => {
    const other = merged[record] as number;
    return other < 0 ? record : rowRecordOf(other);
  };
  const repeats = new Map<number, Repeats>();
  for (const [record, repeated] of selection.repeats) repeats.set(rowRecordOf(record), repeated);
  const shown = selected.filter((record) => merged[record] === KEPT);
  const span = shown.length === 0 ? 0 : run.at(shown.at(-1) ?? 0).time - run.at(shown[0] ?? 0).time;
  const rows: SequenceRow[] = [];
  const places = new Int32Array(run.records.length).fill(-1);
  let previous: number | undefined;
  let hidden = { first: 0, last: -1 };
  for (const record of selected) {
    // A gap must not contain the end of an arrow, so it is the longest stretch between two selected records.
    if (previous !== undefined && record - previous - 2 > hidden.last - hidden.first)
      hidden = { first: previous + 1, last: record - 1 };
    previous = record;
    if (merged[record] !== KEPT) continue;
    const { time, host } = run.at(record);
    const before = rows.at(-1);
    const events = hidden.last - hidden.first + 1;
    if (events > 0) {
      const duration = before?.kind === "event" ? time - before.time : 0;
      const isLong = events >= MIN_GAP_EVENTS || duration > MIN_GAP_SHARE * span;
      if (isLong && duration > MAX_PROMPT_DELIVERY) rows.push({ kind: "gap", ...hidden, duration });
      hidden = { first: 0, last: -1 };
    }
    places[record] = rows.length;
    const steps = run.steps.get(record) ?? NO_STEPS;
    rows.push({
      kind: "event",
      record,
      time,
      host,
      steps,
      tone: toneOf(run, record, found),
      repeats: repeats.get(record),
    });
  }
  const placeOf = (record: number): number => {
    const place = places[rowRecordOf(record)] as number;
    return place < 0 ? positionOf(rows, record) : place;
  };
  const arrows: SequenceArrow[] = [];
  for (const { from, to, sent, ended, fate, answered } of run.messages.all) {
    const last = ended ?? sent;
    if (!selection.has(sent) && !selection.has(last)) continue;
    // The row of a service's answer has room for only one arrow.
    if (run.messages.byRecord[rowRecordOf(sent)]?.sent !== sent) continue;
    const isHarm = run.harms.has(sent) || run.harms.has(answered ?? last);
    const tone = isHarm ? "harm" : toneOf(run, sent, found);
    const file = (run.at(sent).data as EventOf<"message-sent">).aboutFile;
    const start = placeOf(sent);
    const end = placeOf(last);
    arrows.push({
      from,
      to,
      sent,
      ended,
      fate,
      start,
      end: end - start === 0.5 && selection.has(sent) ? start : end,
      tone,
      file,
    });
  }
  return { rows, arrows };
}

/** The record has a row. */
const KEPT = -1;
/** The record is an arrival that only the tip of its arrow shows. */
const BETWEEN_ROWS = -2;

/**
 * Lets the records of one message share a row wherever that hides nothing of the order. An arrival keeps its row if the
 * receiver did or heard something else while the message travelled. A prompt call of a service has only the row of
 * its answer, which is when it takes effect.
 *
 * @returns for each record, the record whose row it shares, KEPT or BETWEEN_ROWS
 */
function mergeRows(run: IndexedRun, { presence }: EventSelection, selected: readonly number[]): Int32Array {
  const merged = new Int32Array(run.records.length).fill(KEPT);
  const canMerge = (record: number): boolean => presence[record] === Presence.SHOWN && merged[record] === KEPT;
  const isPrompt = (first: number, last: number): boolean =>
    run.at(last).time - run.at(first).time <= MAX_PROMPT_DELIVERY;
  const lastActive = new Map<string, number>();
  for (let at = 0; at < selected.length; at++) {
    const record = selected[at] as number;
    const { host } = run.at(record);
    const message = run.messages.byRecord[record];
    const before = selected[at - 1] ?? -1;
    let active = record;
    const answer = message !== undefined && isService(message.to) ? run.replyTo(message)?.sent : undefined;
    if (
      message !== undefined &&
      answer !== undefined &&
      presence[answer] !== Presence.HIDDEN &&
      isPrompt(message.sent, answer)
    ) {
      if (canMerge(record)) merged[record] = answer;
      continue;
    }
    if (message?.sent === record) {
      if (before === message.invoked && canMerge(record) && isPrompt(before, record)) merged[record] = before;
    } else if (message?.ended === record) {
      const { sent, answered, fate } = message;
      const isDirect =
        presence[sent] !== Presence.HIDDEN && isPrompt(sent, record) && run.messages.byRecord[sent] === message;
      if (canMerge(record) && answered !== undefined && answered === selected[at + 1]) merged[record] = answered;
      if (isDirect && fate === "delivered" && canMerge(record) && (lastActive.get(host) ?? -1) <= sent) {
        merged[record] = BETWEEN_ROWS;
        active = sent;
      } else if (isDirect && before === sent && canMerge(sent)) merged[sent] = record;
    }
    lastActive.set(host, active);
  }
  return merged;
}

function toneOf(run: IndexedRun, record: number, found: Uint8Array): RowTone {
  if (run.harms.has(record)) return "harm";
  const message = run.messages.byRecord[record];
  if (message === undefined && FAULTS.has(run.at(record).data.kind)) return "fault";
  if (found[record] === 1) return "followed";
  if (message === undefined) return "plain";
  const { sent, ended = sent, invoked = sent, answered = sent } = message;
  return found[sent] || found[ended] || found[invoked] || found[answered] ? "followed" : "plain";
}
