import { parseDuration } from "../../host/parse-duration.ts";
import { MILLISECOND } from "../../host/time.ts";

/** The operator of a token. */
export type SearchOperator = ":" | "<" | "<=" | ">" | ">=";

/** One token of a search: `node:n1`, `!s:ok`, `t>1.5ms`, `flush`. A record must satisfy all of them. */
export interface Token {
  readonly negated: boolean;
  /** The full name of the field; undefined for a word that may occur anywhere. */
  readonly field: string | undefined;
  readonly comparison: SearchOperator;
  /** The alternatives, of which one must match. */
  readonly values: readonly string[];
}

/** An error in a query: the id of its message, and the part of the text that it refers to. */
export interface QueryProblem {
  readonly id: "search-no-value" | "search-no-time" | "search-no-status" | "search-open-quote";
  readonly text: string;
}

export interface Query {
  readonly tokens: readonly Token[];
  readonly problems: readonly QueryProblem[];
}

/**
 * The names of common fields, in any case: a phone begins a search with a capital. All other fields have only their own
 * names.
 */
const COMMON: ReadonlyMap<string, string> = new Map([
  ...["node", "kind", "status", "time"].map((name) => [name, name] as const),
  ["n", "node"],
  ["host", "node"],
  ["k", "kind"],
  ["s", "status"],
  ["t", "time"],
]);

/** The values of the field `status`. */
export const STATUSES = ["ok", "failed", "unknown", "wrong", "violation", "past", "future"] as const;

export type Status = (typeof STATUSES)[number];

const TOKEN = /([!-]?)(?:([A-Za-z][\w-]*)(:|<=|>=|<|>))?("[^"]*"?|[^\s"]+)?/y;

/** Parses a query. Invalid tokens are reported as problems and otherwise ignored. */
export function parseQuery(text: string): Query {
  const tokens: Token[] = [];
  const problems: QueryProblem[] = [];
  const pattern = new RegExp(TOKEN);
  let at = 0;
  while (at < text.length) {
    if (/\s/.test(text[at] ?? "")) {
      at++;
      continue;
    }
    pattern.lastIndex = at;
    const [whole = "", sign, name, comparison = ":", value] = pattern.exec(text) ?? [];
    const token = readToken(whole, sign === "!" || sign === "-", name, comparison as SearchOperator, value);
    if ("id" in token) problems.push(token);
    else tokens.push(token);
    at += Math.max(1, whole.length);
  }
  return { tokens, problems };
}

function readToken(
  text: string,
  negated: boolean,
  name: string | undefined,
  comparison: SearchOperator,
  value: string | undefined,
): Token | QueryProblem {
  if (value === undefined) return { id: "search-no-value", text };
  const quoted = value.startsWith('"');
  if (quoted && (value.length === 1 || !value.endsWith('"'))) return { id: "search-open-quote", text };
  const values = quoted ? [value.slice(1, -1)] : name === undefined ? [value] : value.split(",");
  const kept = values.filter((each) => each !== "");
  if (kept.length === 0) return { id: "search-no-value", text };
  const lower = name?.toLowerCase();
  const field = lower === undefined ? undefined : (COMMON.get(lower) ?? name);
  if (field === "time" && kept.some((each) => timesOf(each) === undefined)) return { id: "search-no-time", text };
  if (field === "status" && kept.some((each) => !STATUSES.includes(each as Status))) {
    return { id: "search-no-status", text };
  }
  return { negated, field, comparison, values: kept };
}

/** Parses a time, such as "1.5ms", or a range, such as "1ms..2s". @returns nanoseconds */
export function timesOf(text: string): readonly [from: number, to: number] | undefined {
  const [from, to = from] = text.split("..").map((each) => parseDuration(each, MILLISECOND));
  return from === undefined || to === undefined ? undefined : [from, to];
}
