import { expect, test } from "vitest";
import { HistoryReader, parseHistory } from "../../../checkers/formats/history-reader.ts";
import { OperationTable } from "../../../checkers/formats/operation-table.ts";
import { plainOperation, type HistoryValue } from "../../../checkers/history.ts";
import { SharedPrefixes } from "../../../checkers/support/shared-prefixes.ts";
import { drawing } from "../random-history.ts";

/** Draws entries of several processes, with values of every kind. */
function randomEntries(seed: number): string {
  const draw = drawing(seed);
  const values: readonly (() => HistoryValue)[] = [
    () => null,
    () => draw(9),
    () => "text",
    () => [1, [2, "x"]],
    () => [["append", draw(2), draw(99)]],
    () => [["r", draw(2), [1, 2, 3].slice(0, draw(4))]],
    () => [["r", draw(2), [3, 2, 1].slice(0, draw(4))]],
    () => [["r", "k", [{ a: 1 }]]],
  ];
  const open = new Map<number, object>();
  const lines: string[] = [];
  for (let time = 0; time < 60; time++) {
    const process = draw(4);
    const asked = open.get(process);
    const value = (values[draw(values.length)] as () => HistoryValue)();
    if (asked === undefined) {
      const entry = { process, f: ["pop", "drain", "poke"][draw(3)], ...(draw(3) === 0 ? { key: draw(3) } : {}) };
      open.set(process, entry);
      lines.push(JSON.stringify({ ...entry, type: "invoke", value, time: time * 1e10 }));
    } else {
      open.delete(process);
      const type = ["ok", "ok", "fail", "info"][draw(4)];
      const more = draw(4) === 0 ? { error: "gone", node: "n1", position: draw(9) } : {};
      lines.push(JSON.stringify({ ...asked, type, value, time: time * 1e10, ...more }));
    }
  }
  return lines.join("\n");
}

/** Returns a transaction without what it read, since a table keeps only that of its invocation. */
const asked = (value: HistoryValue | undefined): unknown =>
  JSON.stringify(value ?? null).startsWith('[["') ? "a transaction" : value;

test("operations in columns are the same as plain objects", { tags: ["slow"] }, () => {
  for (let seed = 1; seed <= 300; seed++) {
    const text = randomEntries(seed);
    const reader = new HistoryReader({}, () => new OperationTable());
    reader.push(text);
    const stored = reader.end().operations.map(plainOperation);
    const plain = parseHistory(text).operations;
    for (const [at, operation] of stored.entries()) {
      const { input, ...rest } = operation;
      expect({ ...rest, input: asked(input) }).toEqual({ ...plain[at], input: asked(plain[at]?.input) });
    }
    expect(stored.length).toBe(plain.length);
  }
});

test("lists that are prefixes of one another share their space, and others stay as they are", () => {
  const lists = new SharedPrefixes<number>();
  const added = [[1, 2], [], [1, 2, 3], [1], [2, 1], [1, 2, 3, 4]].map(
    (list) => [lists.add(0, list), list.length, list] as const,
  );
  expect(new Set(added.map(([number]) => number)).size).toBe(2);
  for (const [number, length, list] of added) expect(lists.get(number, length)).toEqual(list);
});
