import type { ContentValue } from "../contents/contents.ts";

/** Fewer events of a type do not show that a field is a counter. */
const MIN_EVENTS = 8;

/** A number that changes in at least this share of the events of its type is a counter or a clock. */
const MIN_CHANGES = 0.75;

/** An event, as far as it is compared with earlier ones. */
export interface Utterance {
  readonly record: number;
  /** Events of one type have the same fields, as all heartbeats do. */
  readonly type: string;
  /** The machine, or the two ends of a message. */
  readonly speaker: string;
  /** What is said. Its texts tell apart the requests of a loop that asks for several things in turn. */
  readonly said: ContentValue;
  /** What came of it, such as the reply. */
  readonly result: ContentValue;
}

interface Flattened extends Pick<Utterance, "record" | "type"> {
  texts: string;
  readonly numbers: Map<string, number>;
}

/** Two events that differ at most in their numbers. */
interface Successive {
  readonly before: Flattened;
  readonly event: Flattened;
}

/**
 * Finds the events that say the same as the last one of their speaker and type and have the same result. Numbers that change in
 * almost every event, such as the id of a request or the time of a heartbeat, are not compared.
 *
 * @returns for the record of each repeat, the record of the event before it
 */
export function findRepeats(utterances: readonly Utterance[]): Map<number, number> {
  const latest = new Map<string, Flattened>();
  const pairs: Successive[] = [];
  for (const { record, type, speaker, said, result } of utterances) {
    const event = { record, type, texts: `${speaker} ${type}`, numbers: new Map<string, number>() };
    flatten(said, "", event);
    const before = latest.get(event.texts);
    latest.set(event.texts, event);
    event.texts = "";
    flatten(result, "result", event);
    if (before?.texts === event.texts && before.numbers.size === event.numbers.size) pairs.push({ before, event });
  }
  const counters = findCounters(pairs);
  const isSame = ({ before, event }: Successive): boolean =>
    [...event.numbers].every(([path, number]) => {
      const earlier = before.numbers.get(path) ?? Infinity;
      // A counter that goes back is news, because its owner has forgotten something.
      return number === earlier || (number > earlier && counters.has(nameField(event, path)));
    });
  return new Map(pairs.filter(isSame).map(({ before, event }) => [event.record, before.record]));
}

function findCounters(pairs: readonly Successive[]): Set<string> {
  const fields = new Map<string, { count: number; changes: number }>();
  for (const { before, event } of pairs) {
    for (const [path, number] of event.numbers) {
      const name = nameField(event, path);
      const field = fields.get(name) ?? { count: 0, changes: 0 };
      fields.set(name, field);
      field.count++;
      if (number !== before.numbers.get(path)) field.changes++;
    }
  }
  const counters = [...fields].filter(
    ([, { count, changes }]) => count >= MIN_EVENTS && changes >= MIN_CHANGES * count,
  );
  return new Set(counters.map(([name]) => name));
}

/** The items of a list have the same fields. */
function nameField({ type }: Flattened, path: string): string {
  return type + path.replaceAll(/\.\d+/g, "");
}

function flatten(value: ContentValue, path: string, into: Flattened): void {
  if (typeof value === "number") into.numbers.set(path, value);
  else if (typeof value !== "object" || value === null) into.texts += `\n${path}=${String(value)}`;
  else for (const [name, field] of Object.entries(value)) flatten(field, `${path}.${name}`, into);
}
