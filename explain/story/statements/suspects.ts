/**
 * Finds pairs of transactions with a pattern that often explains a wrong value. A checker may name only the final read of a run, which does
 * not show the cause. Example: two overlapping transactions both read a balance of 100, and each writes its own new balance.
 */
import { MILLISECOND } from "../../../host/time.ts";
import {
  hasWritten,
  isBeginning,
  isRead,
  isWrite,
  listChangedTables,
  mentions,
  overlaps,
  spanOf,
  hasEffect,
  type Statement,
  type Transaction,
} from "./transaction.ts";

/** A client may have given up a statement that took this long, even if it has kept the connection. */
const LONG_WAIT = 100 * MILLISECOND;

export interface Suspects {
  readonly pattern: "lost-update" | "same-read" | "overlap" | "repeated";
  readonly transactions: readonly [Transaction, Transaction];
  /** The statements that make the pattern. */
  readonly marked: readonly Statement[];
}

/**
 * Lists the pairs that overlap, and both read and then write.
 *
 * @param all in the order of their beginnings
 * @param keys those of the finding
 * @param matters whether a statement may be about them
 */
export function listRaces(
  all: readonly Transaction[],
  keys: readonly string[],
  matters: (statement: Statement) => boolean,
): Suspects[] {
  const readsOf = ({ statements }: Transaction): Statement[] =>
    statements.slice(0, statements.findLastIndex(isWrite)).filter((each) => isRead(each) && matters(each));
  const racers = joinLoneReads(all).filter((each) => hasWritten(each) && readsOf(each).length > 0);
  return racers.flatMap((one, place) => {
    const later = racers.slice(place + 1).filter((other) => overlaps(one, other));
    return later.map((other): Suspects => {
      const [reads, otherReads] = [readsOf(one), readsOf(other)];
      const same = [
        ...reads.filter((read) => otherReads.some((each) => isSame(read, each))),
        ...otherReads.filter((read) => reads.some((each) => isSame(read, each))),
      ];
      const racing = same.length > 0 ? same : [...reads, ...otherReads];
      const marked = [...racing, ...listWritesTo(one, racing), ...listWritesTo(other, racing)];
      const unnamed = same.length > 0 ? "same-read" : "overlap";
      return { pattern: isLostUpdate(one, other, keys) ? "lost-update" : unnamed, transactions: [one, other], marked };
    });
  });
}

/** Lists a transaction's changes to the tables of some reads, or all its changes if none is known to be one. */
function listWritesTo({ statements }: Transaction, reads: readonly Statement[]): Statement[] {
  const writes = statements.filter(isWrite);
  const conflicting = writes.filter((write) =>
    listChangedTables(write).some((table) => reads.some(({ text }) => mentions(text.toLowerCase(), table))),
  );
  return conflicting.length > 0 ? conflicting : writes;
}

function isSame(one: Statement, other: Statement): boolean {
  return one.text === other.text && one.result === other.result;
}

/** Without BEGIN, a read and the write that depends on it are two transactions. This joins them on their connection. */
function joinLoneReads(all: readonly Transaction[]): Transaction[] {
  return all.map((transaction, place) => {
    const { statements, connection, operation } = transaction;
    if (connection === undefined || operation !== undefined || !statements.every(isRead)) return transaction;
    const next = all.find((other, at) => at > place && other.connection?.number === connection.number);
    const first = next?.statements.find((each) => !isBeginning(each));
    if (next === undefined || first === undefined || !isWrite(first)) return transaction;
    return { ...next, statements: [...statements, ...next.statements] };
  });
}

/**
 * Lists the changes whose client may not have learned of the commit, each with the next transaction that has committed
 * the same statements. Those whose reply has certainly not come are first.
 */
export function listRepetitions(all: readonly Transaction[]): Suspects[] {
  const committed = all.filter((each) => each.connection !== undefined && hasWritten(each));
  const isUnanswered = ({ closing, lastWait }: Transaction): boolean => closing !== undefined || lastWait === undefined;
  const slow = committed.filter((each) => !isUnanswered(each) && (each.lastWait ?? 0) >= LONG_WAIT);
  const textOf = ({ statements }: Transaction): string => statements.map(({ text }) => text).join("\n");
  return [...committed.filter(isUnanswered), ...slow].flatMap((first): Suspects[] => {
    const asked = (first.statements.at(-1) as Statement).start.time;
    const givenUp = first.closing?.time ?? (isUnanswered(first) ? asked : asked + LONG_WAIT);
    const second = committed.find(
      (each) =>
        spanOf(each)[0].time > givenUp && each.statements.at(-1)?.end !== undefined && textOf(each) === textOf(first),
    );
    if (second === undefined) return [];
    const marked = [...first.statements, ...second.statements].filter(isWrite);
    return [{ pattern: "repeated", transactions: [first, second], marked }];
  });
}

/** An update or an upsert, with its table and its assignments. */
const OVERWRITE = /^(?:update (?<updated>\S+)|insert into (?<inserted>[^\s(]+).* do update) set (?<assignments>.*)$/is;
/** Neither a quoted text nor the row that an upsert brings along refers to the stored value. */
const NOT_STORED = /'[^']*'|\bexcluded\.\S+| (where|returning) .*/gis;

/** @param keys those of the finding. Only a key in all four statements shows that they are about one row */
export function isLostUpdate(one: Transaction, other: Transaction, keys: readonly string[]): boolean {
  const listReads = (own: Transaction, rival: Transaction, key: string): Statement[] =>
    listOverwrittenReads(own, key).filter(({ start }) => start.index < spanOf(rival)[1].index);
  const sharesRead = (key: string): boolean =>
    listReads(one, other, key).some((read) =>
      listReads(other, one, key).some(({ text, result }) => text === read.text && result === read.result),
    );
  return hasEnded(one) && hasEnded(other) && keys.some(sharesRead);
}

/** A commit without a reply may not have happened. */
function hasEnded({ statements, operation }: Transaction): boolean {
  return operation?.outcome === "ok" || statements.at(-1)?.result !== undefined;
}

function listOverwrittenReads({ statements }: Transaction, key: string): Statement[] {
  const onKey = statements.filter(({ text }) => mentions(text, key));
  return onKey.filter(
    (read, place) =>
      isRead(read) && read.result !== undefined && onKey.slice(place + 1).some((write) => overwrites(write, read)),
  );
}

/** A change such as `total = total + 1` keeps what another transaction has added meanwhile. */
function overwrites(write: Statement, read: Statement): boolean {
  const { updated, inserted, assignments = "" } = OVERWRITE.exec(write.text)?.groups ?? {};
  if (!hasEffect(write) || !mentions(read.text, updated ?? inserted ?? "")) return false;
  // A subquery, or the missing end of a long statement, may use the stored value.
  if (/\bselect\b|…$/i.test(assignments)) return false;
  const code = assignments.replaceAll(NOT_STORED, "");
  const words = code.split(/\W+/);
  const columns = Array.from(code.matchAll(/(\w+)"? ?=/g), ([, column = ""]) => column);
  const isBlind = columns.every((column) => words.indexOf(column) === words.lastIndexOf(column));
  return isBlind && columns.some((column) => mentions(read.text, column) || /^select \*/i.test(read.text));
}
