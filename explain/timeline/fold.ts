import type { Message } from "../../host/text/message.ts";
import { isMessageId } from "../../messages/english.ts";
import { signOf, Weight } from "./glyph.ts";
import { isRoutineMessage } from "./message-name.ts";
import { AS_TRACED, shownParams } from "./record-message.ts";
import type { TimelineRow } from "./timeline.ts";

/** Events of clients, hosts and faults are always shown individually. */
const NEVER_FOLDED = /^(client|host|fault)-/;

/**
 * The minimum number of similar rows to fold. Rows that cannot be summarized in one line keep their first and last row,
 * so folding fewer would save too little.
 */
const MIN_RUN = 4;

/**
 * Folds sequences ("runs") of similar rows, which are rows of one machine whose texts differ only in numbers. A
 * sequence ends at the next event of another kind on any machine, so that no row moves past an event that it could have
 * caused. Heartbeats and polls do not end other sequences, and their own sequences last until a fault or a role change.
 */
export function folded(rows: readonly TimelineRow[]): TimelineRow[] {
  const runs: number[][] = [];
  const routine = new Map<string, number[]>();
  const open = new Map<string, number[]>();
  let openKind: string | undefined;
  for (const [place, row] of rows.entries()) {
    const kind = row.event?.kind;
    const isRoutine = isRoutineRow(row);
    if (!isRoutine && kind !== openKind) open.clear();
    if (!isRoutine) openKind = kind;
    if (kind !== undefined && changesCluster(kind)) routine.clear();
    if (kind === undefined || NEVER_FOLDED.test(kind) || row.violation) {
      open.clear();
      continue;
    }
    const pattern = patternOf(row.message);
    const [among, key] = isRoutine ? [routine, `${row.host} ${pattern}`] : [open, row.host];
    const run = among.get(key);
    if (run !== undefined && patternOf((rows[run[0] as number] as TimelineRow).message) === pattern) {
      run.push(place);
    } else {
      runs.push([place]);
      among.set(key, runs.at(-1) as number[]);
    }
  }
  const result: (TimelineRow | undefined)[] = [...rows];
  for (const run of runs.filter(({ length }) => length > 1)) {
    const lines = linesOf(run.map((place) => rows[place] as TimelineRow));
    for (const [at, place] of run.entries()) result[place] = lines[at];
  }
  return result.filter((row) => row !== undefined);
}

function isRoutineRow({ event }: TimelineRow): boolean {
  return event !== undefined && isRoutineMessage({ data: event });
}

function changesCluster(kind: string): boolean {
  const { weight, place } = signOf(kind);
  return /^(host|fault)-/.test(kind) || (place === "node" && weight > Weight.ROUTINE);
}

/** Returns what similar messages have in common. */
function patternOf({ id, params }: Message): string {
  const names = namesIn({ id, params });
  // Messages with a single parameter, such as "deletes {file}", are similar whatever its value, because the values can
  // be listed.
  const values = names.length === 1 && id !== AS_TRACED ? [] : names.map((name) => params[name]);
  return `${id} ${params["group"] ?? ""} ${values.join("\n").replaceAll(/\d+/g, "0")}`;
}

function namesIn({ id, params }: Message): string[] {
  return shownParams(id).flatMap(({ name, format }) =>
    format === "nested" ? [name, ...namesIn({ id: String(params[name]), params })] : [name],
  );
}

/**
 * Returns the replacement for each row of a sequence, or undefined to drop the row. Summary rows have no `event`, so
 * they are not folded again.
 */
function linesOf(run: readonly TimelineRow[]): (TimelineRow | undefined)[] {
  const { event: _, ...first } = run[0] as TimelineRow;
  const last = run.at(-1) as TimelineRow;
  const { id, params } = first.message;
  const valuesOf = (name: string): (string | number | undefined)[] => run.map(({ message }) => message.params[name]);
  const varying = namesIn(first.message).filter((name) => new Set(valuesOf(name)).size > 1);
  const field = varying.length === 1 && id !== AS_TRACED ? listable(id, varying[0] as string) : undefined;
  const distinct = field === undefined ? [] : [...new Set(valuesOf(field))];
  const [from = "", to = ""] = [distinct[0], last.message.params[field ?? ""]];
  const isRange = typeof from === "number" && isMessageId(`${id}-run`);
  const values = typeof from === "number" ? `${from}…${to}` : distinct.join(", ");
  const listed = field === undefined ? params : { ...params, [field]: values };
  const counted = (text: string, count: number, own: Message["params"]): TimelineRow => ({
    ...first,
    message: { id: text, params: { ...own, repeated: id, repeats: count, until: last.time } },
  });
  if (isRange) return [{ ...first, message: { id: `${id}-run`, params: { ...params, first: from, last: to } } }];
  if (distinct.length === run.length) return [{ ...first, message: { id, params: listed } }];
  if (varying.length === 0 || field !== undefined || isRoutineRow(last)) {
    return [counted("timeline-repeated", run.length, listed)];
  }
  if (run.length < MIN_RUN) return [...run];
  return [counted("timeline-similar", run.length - 2, params), ...run.slice(2).map(() => undefined), last];
}

/** Returns the name of a parameter if its format can show a list of values. */
function listable(id: string, name: string): string | undefined {
  const format = shownParams(id).find((param) => param.name === name)?.format;
  return format === "" || format === "name" ? name : undefined;
}
