import type { Lifetime } from "../../explain/facts/lifetimes.ts";
import { positionOf } from "../../explain/timeline/row-position.ts";
import type { RunSequence } from "../../explain/timeline/run-sequence.ts";
import type { EventRow, GapRow, Sequence } from "../../explain/timeline/sequence.ts";
import { isService } from "../../explain/facts/traffic.ts";
import { formatMoment } from "../../messages/format.ts";
import { displayWidth, wrap, type Paint, type Terminal } from "../../terminal/terminal.ts";

/** The diagram is left out if it would leave less room than this for the sentences, which name their machines anyway. */
const MIN_TEXT_WIDTH = 56;

const OUTAGE = "· ";

const TONE_MARKS = { plain: " ", followed: "*", fault: "!", harm: "✘" } as const;

/** Prints one row for each event: its number, its time, its step of the story, a diagram, and what was said. */
export function printSequence(out: Terminal, run: RunSequence, sequence: Sequence): void {
  const { rows } = sequence;
  const last = rows.findLast((row) => row.kind === "event");
  if (last === undefined) return;
  const numberWidth = `#${last.record}`.length;
  const timeWidth = formatMoment(last.time).length;
  const margin = " ".repeat(numberWidth + timeWidth + 4);
  const hasDiagram =
    sequence.lanes.length > 1 && out.width - margin.length - 2 * sequence.lanes.length >= MIN_TEXT_WIDTH;
  const drawn = hasDiagram ? sequence : { ...sequence, lanes: [] };
  const room = out.width - margin.length - 2 * drawn.lanes.length - 2;
  const paints: Record<EventRow["tone"], Paint> = {
    plain: String,
    followed: out.cyan,
    fault: out.yellow,
    harm: out.red,
  };
  for (const [at, host] of drawn.lanes.entries())
    out.write(`${margin}${out.dim(`${"│ ".repeat(at)}┌`)} ${run.nameOf(host)}\n`);
  for (const [position, row] of rows.entries()) {
    const lanes = row.kind === "gap" ? drawGap(run, drawn, row, position) : drawLanes(drawn, position);
    const below = margin + out.dim(lanes.join(""));
    if (row.kind === "gap") {
      for (const line of wrap(`… ${run.describeGap(row, out.language)}`, room, "  "))
        out.write(`${below}  ${out.dim(line)}\n`);
      continue;
    }
    const { sentence, content, reference, notes, place } = run.describe(row.record, out.language);
    const steps = row.steps.map((step) => `[${step}]`);
    const remarks = [reference, ...listRemarks(out, run, sequence, row)].filter(Boolean).map((remark) => `(${remark})`);
    // The row of the sending has already shown the content.
    const parts =
      findSending(run, rows, row.record) === undefined ? [content, ...remarks, place && `@${place}`] : remarks;
    const text = [...steps, sentence, ...parts].filter(Boolean).join(" ");
    const [first = "", ...rest] = [text, ...notes.map((note) => `↳ ${note}`)].flatMap((each) =>
      wrapContent(each, room),
    );
    const paint = paints[row.tone];
    const left = ` ${`#${row.record}`.padStart(numberWidth)} ${formatMoment(row.time).padStart(timeWidth)}  `;
    out.write(`${out.dim(left)}${drawEvent(run, drawn, row, position)}${paint(`${TONE_MARKS[row.tone]} ${first}`)}\n`);
    for (const line of rest) out.write(`${below}  ${paint(line)}\n`);
  }
}

/** Contents may have words of any length, such as a value in Base64, which would run through the diagram. */
function wrapContent(text: string, width: number): string[] {
  return wrap(text, width, "  ").flatMap((line) => {
    if (displayWidth(line) <= width) return [line];
    const pieces: string[] = [];
    let piece = "";
    for (const character of line) {
      if (displayWidth(piece + character) > width) {
        pieces.push(piece);
        piece = "  ";
      }
      piece += character;
    }
    return [...pieces, piece];
  });
}

/**
 * Returns the number of the row that shows a record; undefined if no row does. A client's request shares the row in
 * which its operation begins, and a request to a service shares the row of its answer.
 */
export function numberRow(run: RunSequence, { rows }: Sequence, record: number): number | undefined {
  const { from, to, invoked, ended } = run.messageAt(record) ?? {};
  const isAnswer = (each: number): boolean => run.messageAt(each)?.from === to && run.messageAt(each)?.to === from;
  const answer = isService(to) ? run.effectsOf(record).find(isAnswer) : undefined;
  return [record, invoked, ended, answer].find((each) => each !== undefined && hasRow(rows, each));
}

function hasRow(rows: Sequence["rows"], record: number): boolean {
  return rows[positionOf(rows, record)]?.kind === "event";
}

/** For the arrival or loss of a message, returns the record of its sending, if that has a row. */
function findSending(run: RunSequence, rows: Sequence["rows"], record: number): number | undefined {
  const message = run.messageAt(record);
  return message?.ended === record && hasRow(rows, message.sent) ? message.sent : undefined;
}

/** Text cannot slope an arrow, so the two rows of one message name each other. */
function listRemarks(
  out: Terminal,
  run: RunSequence,
  { rows, level }: Sequence,
  { record, repeats }: EventRow,
): string[] {
  const remarks = repeats === undefined ? [] : [run.describeRepeats(repeats, out.language)];
  const message = run.messageAt(record);
  if (message === undefined) return remarks;
  const { sent, ended, fate } = message;
  if (ended === undefined) return [out.say("replay-row-under-way"), ...remarks];
  if (findSending(run, rows, record) !== undefined) remarks.unshift(out.say("replay-row-sent", { event: sent }));
  if (record <= sent && level !== "all" && hasRow(rows, ended)) {
    remarks.unshift(out.say(fate === "lost" ? "replay-row-lost" : "replay-row-arrives", { event: ended }));
  }
  return remarks;
}

/** Returns two columns for each lane, as it is right after a row. */
function drawLanes({ lanes, bars }: Sequence, position: number): string[] {
  return lanes.map((lane) => {
    const kinds = bars
      .filter(({ host, start, end }) => host === lane && start <= position && position < end)
      .map(({ kind }) => kind);
    if (kinds.some(isOutage)) return OUTAGE;
    return kinds.includes("primary") ? "┃ " : "│ ";
  });
}

/** A gap has one line for a long time, so it shows an outage in any part of that time. */
function drawGap(run: RunSequence, sequence: Sequence, gap: GapRow, position: number): string[] {
  const outages = run.lifetimes.filter(
    ({ kind, first, last = Infinity }) => isOutage(kind) && first <= gap.last && last >= gap.first,
  );
  return drawLanes(sequence, position).map((cell, lane) =>
    outages.some(({ host }) => host === sequence.lanes[lane]) ? OUTAGE : cell,
  );
}

function isOutage(kind: Lifetime["kind"]): boolean {
  return kind === "down" || kind === "paused";
}

function drawEvent(run: RunSequence, sequence: Sequence, { record, host }: EventRow, position: number): string {
  const message = run.messageAt(record);
  const from = sequence.lanes.indexOf(message?.from ?? host);
  const to = sequence.lanes.indexOf(message?.to ?? host);
  const left = Math.min(from, to);
  const right = Math.max(from, to);
  const tip = from < to ? ">" : "<";
  const cells = drawLanes(sequence, position).map((cell, lane) => {
    if (left < 0 || lane < left || lane > right) return cell;
    const line = lane === right ? " " : "─";
    if (lane === from) return `●${line}`;
    if (lane === to) return (message?.fate === "lost" ? "×" : tip) + line;
    return "──";
  });
  return cells.join("");
}
