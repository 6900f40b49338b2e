import { expect, test } from "vitest";
import type { StoryRecord } from "../../../../explain/facts/events.ts";
import { isLostUpdate, listRaces } from "../../../../explain/story/statements/suspects.ts";
import type { Transaction } from "../../../../explain/story/statements/transaction.ts";

const READ = "select total from counters where name = 'k'";
const SET = "update counters set total = 3 where name = 'k'";
const UPSERT = "insert into counters values ('k', 3) on conflict (name) do update set";

/** @param lines each a statement, with its result after an arrow if it has one */
function transactionOf(firstRecord: number, lines: readonly string[]): Transaction {
  const statements = lines.map((line, place) => {
    const [text, result] = line.split(" → ");
    return { text, result, start: { index: firstRecord + 2 * place } as StoryRecord };
  });
  return { statements };
}

const linesOf = (write = SET, read = `${READ} → 1`, end = "commit → COMMIT") => [read, `${write} → UPDATE 1`, end];

test.for([
  [true, SET],
  [true, `${UPSERT} total = 3`],
  [true, `${UPSERT} total = excluded.total`],
  [true, `UPDATE counters SET "total" = 3, note = 'total' WHERE name = 'k' RETURNING total`],
  [false, "update counters set total = total + 2 where name = 'k'"],
  [false, `${UPSERT} total = counters.total + 2`],
  [false, "update counters set total = (select sum(amount) from items) where name = 'k'"],
  [false, "update counters set seen = 3 where name = 'k'"],
  [false, "update audit set total = 3 where name = 'k'"],
  [false, "update counters set total = 3 where name = 'k2'"],
  [false, "insert into counters values ('k', 3)"],
] as const)("after the same read, it is %s that this loses an update: %s", ([isLost, write]) => {
  expect(isLostUpdate(transactionOf(0, linesOf(write)), transactionOf(1, linesOf(write)), ["k"])).toBe(isLost);
});

test.for([
  ["has read another value", 1, linesOf(SET, `${READ} → 2`)],
  ["has read only after the first commit", 5, linesOf()],
  ["has found no row to change", 1, [`${READ} → 1`, `${SET} and total = 1 → UPDATE 0`, "commit → COMMIT"]],
  ["has no reply to its commit", 1, linesOf(SET, undefined, "commit")],
] as const)("no update is called lost if the second transaction %s", ([, firstRecord, lines]) => {
  expect(isLostUpdate(transactionOf(0, linesOf()), transactionOf(firstRecord, lines), ["k"])).toBe(false);
});

test.for([
  ["only the change to the table that was read", 'UPDATE public."counters" SET total = 3', 1],
  ["every change if none is to that table", "update totals set total = 3", 2],
] as const)("a race marks %s", ([, write, count]) => {
  const writes = [write, "insert into audit values (3)"];
  const lines = [`${READ} → 1`, ...writes, "commit → COMMIT"];
  const races = listRaces([transactionOf(0, lines), transactionOf(1, lines)], ["k"], () => true);
  const marked = races.flatMap((race) => race.marked);
  expect(new Set(marked.map(({ text }) => text))).toEqual(new Set([READ, ...writes.slice(0, count)]));
});
