import type { TraceRecord } from "../../sim/trace.ts";
import { timesOf, type SearchOperator, type Query, type Status, type Token } from "./query.ts";

/** What a search needs to know about records in addition to their data. */
export interface Surroundings {
  /** Returns a test for the records that a token matches by more than their own fields, such as by their sentence. */
  widen(token: Token): Matcher | undefined;
  /** Returns whether the record has a status. */
  has(record: TraceRecord, status: Status): boolean;
}

export type Matcher = (record: TraceRecord) => boolean;

/** Returns a function that tests whether a record satisfies all tokens of a query. */
export function matcherOf(query: Query, surroundings: Surroundings): Matcher {
  const tests = query.tokens.map((token) => testOf(token, surroundings));
  return (record) => tests.every((test) => test(record));
}

function testOf(token: Token, surroundings: Surroundings): Matcher {
  const own = fieldTest(token, surroundings);
  const wider = surroundings.widen(token);
  const test: Matcher = wider === undefined ? own : (record) => own(record) || wider(record);
  return token.negated ? (record) => !test(record) : test;
}

function fieldTest({ field, comparison, values }: Token, surroundings: Surroundings): Matcher {
  switch (field) {
    case undefined: {
      const [word = ""] = values.map((value) => value.toLowerCase());
      return (record) => contains(record, word);
    }
    case "node": {
      const patterns = values.map(patternOf);
      return ({ host }) => patterns.some((pattern) => pattern.test(host));
    }
    case "kind": {
      const words = values.map((value) => value.toLowerCase());
      const patterns = values.map(patternOf);
      return ({ data }) =>
        words.some((word) => data.kind.includes(word)) || patterns.some((pattern) => pattern.test(data.kind));
    }
    case "status":
      return (record) => values.some((value) => surroundings.has(record, value as Status));
    case "time": {
      const ranges = values.flatMap((value) => {
        const range = timesOf(value);
        return range === undefined ? [] : [range];
      });
      return ({ time }) => ranges.some(([from, to]) => compares(time, comparison, from, to));
    }
    default: {
      const patterns = values.map(patternOf);
      return ({ data }) => {
        const found = data[field];
        if (found === undefined) return false;
        if (comparison === ":") return patterns.some((pattern) => pattern.test(String(found)));
        return values.some((value) => compares(Number(found), comparison, Number(value), Number(value)));
      };
    }
  }
}

function compares(found: number, comparison: SearchOperator, from: number, to: number): boolean {
  switch (comparison) {
    case ":":
      return found >= from && found <= to;
    case "<":
      return found < from;
    case "<=":
      return found <= to;
    case ">":
      return found > to;
    case ">=":
      return found >= from;
  }
}

/** Searches the record's data. This is faster than rendering its sentence, and independent of the language. */
function contains({ host, data }: TraceRecord, word: string): boolean {
  if (host.toLowerCase().includes(word)) return true;
  for (const name in data) {
    const value = data[name];
    if (typeof value === "string" && value.toLowerCase().includes(word)) return true;
  }
  return false;
}

/** Returns a pattern for the whole value that ignores case. `*` matches any text. */
export function patternOf(value: string): RegExp {
  const escaped = value.replaceAll(/[.+?^${}()|[\]\\]/g, String.raw`\$&`).replaceAll("*", ".*");
  return new RegExp(`^${escaped}$`, "iu");
}
