/** Defines a transaction and its statements as a run recorded them, and classifies a statement by its SQL, such as a read or a write. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { StoryRecord } from "../../facts/events.ts";

export interface Statement {
  readonly text: string;
  /** Where the server got it or, if that is unknown or never happened, where the client sent or noted it. */
  readonly start: StoryRecord;
  readonly result?: string | undefined;
  /** Where the server sent the result. */
  readonly end?: StoryRecord | undefined;
  /** What the network never delivered. */
  readonly undelivered?: "request" | "reply" | undefined;
}

export interface Transaction {
  /** Empty only for an operation of which the trace has none. */
  readonly statements: readonly Statement[];
  /** Present if the trace proves that they were sent for it. */
  readonly operation?: RecordedOperation | undefined;
  /** Present if they were read from a connection. Connections are numbered from 1. */
  readonly connection?: { readonly number: number; readonly client: string; readonly server: string };
  /** Where the client's end of the connection was closed while it waited for a result. */
  readonly closing?: StoryRecord | undefined;
  /** How long its client has waited for the last result, if that came. */
  readonly lastWait?: number | undefined;
}

/** Other uses of SET may be changes, as in Redis. */
const BEGINNING = /^(begin|start ?transaction|set (session )?transaction)\b[^;]*;?$/i;
const ENDING = /^(commit|end|rollback|abort)(transaction)?\b/i;
const READ = /^\(?(select|with)\b/i;
/** A statement may follow others in one request, or stand in a WITH. "for update" is no change. */
const WRITE = /(^|[;()]\s*)(insert|update|delete|merge|replace|upsert)\s/i;
/** The name of a changed table, without its schema and its quotes. */
const CHANGED_TABLE = /\b(?:update|into|delete\s+from)\s+(?:[^\s.(]+\.)?["`]?(\w+)/g;
/** The tag of a change that has found no row, or the end of a transaction without effect. */
const WITHOUT_EFFECT = /^((INSERT 0|UPDATE|DELETE|MERGE) 0|ROLLBACK|no rows|ERROR .*)$/s;

export function isBeginning({ text }: Statement): boolean {
  return BEGINNING.test(text);
}

export function isEnding({ text }: Statement): boolean {
  return ENDING.test(text);
}

export function isWrite({ text }: Statement): boolean {
  return WRITE.test(text);
}

/** Returns the names in lower case. */
export function listChangedTables({ text }: Statement): string[] {
  return Array.from(text.toLowerCase().matchAll(CHANGED_TABLE), ([, table = ""]) => table);
}

export function isRead(statement: Statement): boolean {
  return READ.test(statement.text) && !isWrite(statement);
}

/** Whether nothing shows that a change or a commit was without effect. */
export function hasEffect({ result = "" }: Statement): boolean {
  return !WITHOUT_EFFECT.test(result);
}

/** Whether a transaction has sent a change in SQL and its commit, and nothing shows that they had no effect. */
export function hasWritten({ statements, operation }: Transaction): boolean {
  if (!statements.some((each) => isWrite(each) && hasEffect(each))) return false;
  if (operation?.outcome === "ok" || operation?.outcome === "fail") return operation.outcome === "ok";
  const last = statements.at(-1) as Statement;
  const isComplete = isEnding(last) || !statements.some(isBeginning);
  return isComplete && last.undelivered !== "request" && hasEffect(last) && !/^(rollback|abort)/i.test(last.text);
}

/** Returns the first and the last record of a transaction that has statements. */
export function spanOf({ statements }: Transaction): readonly [first: StoryRecord, last: StoryRecord] {
  const last = statements.at(-1) as Statement;
  return [(statements[0] as Statement).start, last.end ?? last.start];
}

export function compareBeginnings(one: Transaction, other: Transaction): number {
  return spanOf(one)[0].index - spanOf(other)[0].index;
}

export function overlaps(one: Transaction, other: Transaction): boolean {
  return spanOf(one)[0].index < spanOf(other)[1].index && spanOf(other)[0].index < spanOf(one)[1].index;
}

/** Whether a text has a key or a value as a whole word, so that "k1" is not found in "k10". */
export function mentions(text: string, word: string): boolean {
  const isPartOfWord = (character = ""): boolean => /[\p{L}\p{N}]/u.test(character);
  if (word === "") return false;
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
    if (!isPartOfWord(text[at - 1]) && !isPartOfWord(text[at + word.length])) return true;
  return false;
}
