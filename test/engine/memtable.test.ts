import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { compareBytes } from "../../engine/index.ts";
import { type Entry, EntryType } from "../../engine/base/internal-key.ts";
import { Memtable } from "../../engine/memtable.ts";
import { NodeSpareMemory } from "../../host/nodejs/spare-memory.ts";
import { walkBackwards, walkForwards } from "./support/walk.ts";

const keys = fc.uint8Array({ maxLength: 4, max: 3 });

function add(table: Memtable, sequence: number, key: Uint8Array, value: Uint8Array | undefined): void {
  const type = value === undefined ? EntryType.DELETION : EntryType.VALUE;
  const data = new Uint8Array([...key, ...(value ?? [])]);
  table.add(sequence, type, data, 0, key.length, key.length, data.length);
}

describe("memtable", () => {
  it("returns the entries as of any sequence number, and iterates in both directions", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.tuple(keys, fc.option(fc.uint8Array({ maxLength: 8 }), { nil: undefined })), { maxLength: 200 }),
        fc.integer({ min: 1, max: 2 ** 45 }),
        fc.boolean(),
        async (writes, first, sorted) => {
          const table = new Memtable();
          const ordered = sorted ? [...writes].sort(([a], [b]) => compareBytes(a, b)) : writes;
          for (const [i, [key, value]] of ordered.entries()) add(table, first + i, key, value);
          expect(table.count).toBe(writes.length);
          for (const [key] of ordered) {
            for (const asOf of [0, 1, Math.floor(writes.length / 2), writes.length]) {
              const visible = ordered.slice(0, asOf).filter(([k]) => compareBytes(k, key) === 0);
              const last = visible.at(-1);
              const expected = last === undefined ? undefined : (last[1] ?? null);
              expect(table.get(key, first + asOf - 1)).toEqual(expected);
            }
          }
          const expected = ordered
            .map(([key], i) => ({ key, sequence: first + i }))
            .sort((a, b) => compareBytes(a.key, b.key) || b.sequence - a.sequence);
          const iterator = table.iterator();
          const poll = (entry: Entry): unknown => ({ key: entry.copyKey(), sequence: entry.sequence });
          expect(await walkForwards(iterator, poll)).toEqual(expected);
          expect((await walkBackwards(iterator, poll)).reverse()).toEqual(expected);
        },
      ),
      { numRuns: 150 },
    );
  });

  it("leaves its memory to the next memtable only when no iterator reads it", { tags: ["slow"] }, () => {
    const value = (byte: number): Uint8Array => new Uint8Array(300_000).fill(byte);
    const memory = new NodeSpareMemory();
    const filled = (byte: number): Memtable => {
      const table = new Memtable(1 << 20, memory);
      add(table, 1, Uint8Array.of(1), value(byte));
      return table;
    };
    const flushed = filled(1);
    const iterator = flushed.iterator();
    void iterator.first();
    flushed.release();
    filled(2);
    const { valueData, valueStart, valueEnd } = iterator.entry;
    expect(compareBytes(valueData.subarray(valueStart, valueEnd), value(1))).toBe(0);

    iterator.close();
    flushed.release();
    filled(3);
    expect(valueData[valueStart]).toBe(3);
  });

  it("finds every key, and no other, while it grows to thousands of entries", { tags: ["slow"] }, () => {
    const table = new Memtable(1 << 16);
    const key = (i: number): Uint8Array => Uint8Array.of(i >> 8, i & 0xff, 7);
    // Steps of a prime number visit all keys in a mixed order. Odd keys are never written.
    for (let written = 0; written < 3_000; written++) {
      const i = ((written * 1_009) % 3_000) * 2;
      add(table, written + 1, key(i), Uint8Array.of(i & 0xff));
      expect(table.get(key(i), written + 1)).toEqual(Uint8Array.of(i & 0xff));
      expect(table.get(key(i + 1), written + 1)).toBeUndefined();
    }
    for (let i = 0; i < 6_000; i += 2) expect(table.get(key(i), 3_000)).toEqual(Uint8Array.of(i & 0xff));
  });

  it("reports the memory that it uses, which is small when it is empty", () => {
    const table = new Memtable();
    expect(table.size).toBe(0);
    add(table, 1, new Uint8Array(10), new Uint8Array(1_000));
    expect(table.size).toBeGreaterThan(1_010);
    expect(table.size).toBeLessThan(1_200);
  });
});
