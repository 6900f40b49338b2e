import type { ContentValue } from "../contents/contents.ts";

/** Fewer events of a type do not show that a field is a counter. */
const MIN_EVENTS = 8;

/** A number that changes in at least this share of the events of its type is a counter or a clock. */
const MIN_CHANGES = 0.75;

/** An event, as far as it is compared with earlier ones. */
export interface Utterance {
  readonly record: number;
  /** Events of one type have the same fields: for example, the heartbeats from one node to another. */
  readonly type: string;
  /** What is said. Its texts tell apart the requests of a loop that asks for several things in turn. */
  readonly said: ContentValue;
  /** What came of it, such as the reply. */
  readonly result: ContentValue;
}

interface Flattened {
  texts: string;
  readonly numbers: Map<string, number>;
}

/**
 * Finds the events that say the same as the last one of their type and have the same result. Numbers that change in
 * almost every event, such as the id of a request or the time of a heartbeat, are not compared.
 *
 * @returns for the record of each repeat, the record of the event before it
 */
export function findRepeats(utterances: readonly Utterance[]): Map<number, number> {
  const series = new Map<string, (Flattened & { readonly record: number })[]>();
  for (const { record, type, said, result } of utterances) {
    const flat = { record, texts: type, numbers: new Map<string, number>() };
    flatten(said, "", flat);
    if (!series.has(flat.texts)) series.set(flat.texts, []);
    series.get(flat.texts)?.push(flat);
    flat.texts = "";
    flatten(result, "result", flat);
  }
  const repeats = new Map<number, number>();
  for (const events of series.values()) {
    const counters = findCounters(events);
    for (const [at, { record, texts, numbers }] of events.entries()) {
      const before = events[at - 1];
      if (before?.texts !== texts || before.numbers.size !== numbers.size) continue;
      const isSame = [...numbers].every(([path, number]) => {
        const earlier = before.numbers.get(path) ?? Infinity;
        // A counter that goes back is news, because its owner has forgotten something.
        return number === earlier || (counters.has(path) && number > earlier);
      });
      if (isSame) repeats.set(record, before.record);
    }
  }
  return repeats;
}

function findCounters(events: readonly Flattened[]): Set<string> {
  if (events.length < MIN_EVENTS) return new Set();
  const fields = new Map<string, { last: number; count: number; changes: number }>();
  for (const { numbers } of events) {
    for (const [path, number] of numbers) {
      const field = fields.get(path) ?? { last: NaN, count: 0, changes: 0 };
      fields.set(path, field);
      field.count++;
      if (number !== field.last) field.changes++;
      field.last = number;
    }
  }
  const counters = [...fields].filter(
    ([, { count, changes }]) => count >= MIN_EVENTS && changes >= MIN_CHANGES * count,
  );
  return new Set(counters.map(([path]) => path));
}

function flatten(value: ContentValue, path: string, into: Flattened): void {
  if (typeof value === "number") into.numbers.set(path, value);
  else if (typeof value !== "object" || value === null) into.texts += `\n${path}=${String(value)}`;
  else for (const [name, field] of Object.entries(value)) flatten(field, `${path}.${name}`, into);
}
