import { folded } from "../../explain/timeline/fold.ts";
import { signOf } from "../../explain/timeline/glyph.ts";
import type { Timeline, TimelineRow } from "../../explain/timeline/timeline.ts";
import { formatMoment } from "../../messages/format.ts";
import { displayWidth, fit, wrap, type Terminal } from "../../terminal/terminal.ts";

const GAP = 2;
const WIDEST_LANE = 30;
/** Enough for the names of most machines. */
const NARROWEST_LANE = 12;
/** The width reserved for the last column. Other columns can overflow to the right, since a row has only one text. */
const LAST_LANE = 28;
/** How many rows before a finding are likely to belong to it. */
const ROWS_BEFORE = 100;
/** Events that name their group themselves. */
const NAMES_GROUP: ReadonlySet<string> = new Set(["event-replica-began", "event-replica-ended"]);

/**
 * Prints a timeline with one column for each machine, within the maximum width. If there are more machines than
 * columns, those that matter least share the first column, in which each text begins with the machine's name. Similar
 * rows are folded.
 *
 * @param all prints every row in full: none is folded, cut short, or left out because another implies it
 */
export function printTimeline(out: Terminal, timeline: Timeline, lanes: readonly string[], all = false): void {
  const rows = all ? timeline.rows : folded(timeline.rows.filter(({ implied }) => implied !== true));
  const moments = rows.map((row) => formatMoment(row.time));
  const momentWidth = moments.reduce((widest, { length }) => Math.max(widest, length), 4) + GAP;
  const room = out.width - momentWidth;
  const used = new Set(rows.map((row) => row.host));
  const machines = [...new Set([...lanes.filter((lane) => used.has(lane)), ...used])];
  const max = 1 + Math.max(1, Math.floor((room - LAST_LANE) / (NARROWEST_LANE + GAP)));
  const own = machines.length <= max ? machines : chosen(rows, machines, max - 1);
  const shared = own.length < machines.length ? [out.say("replay-others")] : [];
  const columns = [...shared, ...own];
  const even = Math.floor(room / Math.max(1, columns.length));
  const besideLast = Math.floor((room - LAST_LANE) / Math.max(1, columns.length - 1));
  const width = Math.min(WIDEST_LANE, Math.min(even, besideLast) - GAP);
  const time = out.say("replay-time");
  const header = columns.map((name) => fit(name, width)).join(" ".repeat(GAP));
  out.write(
    out.bold(`${" ".repeat(Math.max(0, momentWidth - displayWidth(time)))}${time}  ${header}`.trimEnd()) + "\n",
  );
  rows.forEach((row, index) => {
    const lane = own.indexOf(row.host);
    // A machine without a column of its own has the index -1, which leads to the shared column before the others.
    const indent = " ".repeat((lane + shared.length) * (width + GAP));
    const whole = (lane < 0 ? row.host + out.colon : "") + textOf(out, row) + (row.violation ? " ✘" : "");
    const cell = room - GAP - indent.length;
    for (const [line, text] of (all ? wrap(whole, cell, "  ") : cellLines(whole, cell)).entries()) {
      const moment = (line === 0 ? (moments[index] ?? "") : "").padStart(momentWidth);
      out.write(`${out.dim(moment)}  ${indent}${row.violation ? out.red(text) : text}\n`);
    }
  });
}

/** Breaks a text into at most two lines. Its end often matters most, such as the node that answered. */
function cellLines(text: string, width: number): string[] {
  if (displayWidth(text) <= width) return [text];
  const [first = "", ...rest] = wrap(text, width, "");
  return (rest.length === 0 ? [first] : [first, `  ${rest.join(" ")}`]).map((line) => fit(line, width).trimEnd());
}

/** On a machine with several Raft groups, an event such as an election says little without its group. */
function textOf(out: Terminal, { message }: TimelineRow): string {
  const { group } = message.params;
  const text = out.render(message);
  return group === undefined || NAMES_GROUP.has(message.id) ? text : out.say("replay-group", { group, text });
}

/**
 * Returns the machines that deserve columns of their own, in their order: those that the finding is about, then
 * those with the most notable events. If there is a finding, only the events right before it count.
 */
function chosen(rows: readonly TimelineRow[], machines: readonly string[], count: number): string[] {
  const finding = rows.findIndex(({ violation }) => violation);
  const near = finding < 0 ? rows : rows.slice(Math.max(0, finding + 1 - ROWS_BEFORE), finding + 1);
  const worth = new Map(machines.map((machine) => [machine, 0]));
  const add = (machine: unknown, points: number): void => {
    const before = worth.get(String(machine));
    if (before !== undefined) worth.set(String(machine), before + points);
  };
  for (const { host, event, message, violation } of near) {
    const { weight } = signOf(event?.kind ?? message.id.replace("event-", ""));
    add(host, weight > 0 ? rows.length : 1);
    if (!violation) continue;
    for (const machine of [host, ...Object.values(message.params)]) add(machine, rows.length ** 2);
  }
  const best = [...machines].sort((a, b) => (worth.get(b) ?? 0) - (worth.get(a) ?? 0)).slice(0, count);
  return machines.filter((machine) => best.includes(machine));
}
