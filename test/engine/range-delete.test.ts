import { beforeEach, describe, expect, it } from "vitest";
import type { EngineContext } from "../../engine/base/context.ts";
import { EntryType } from "../../engine/base/internal-key.ts";
import { type Database, type EngineOptions, openDatabase, WriteBatch } from "../../engine/index.ts";
import type { TableCache } from "../../engine/table/table-cache.ts";
import { TableFile, type TableProperties } from "../../engine/table/table-file.ts";
import { Version } from "../../engine/version/version.ts";
import { bytes, text, TINY } from "./support/bytes.ts";
import { contentOf } from "./support/ledger.ts";
import { MemoryDisk } from "./support/memory-disk.ts";
import { MemoryHost } from "./support/memory-host.ts";

describe("deleteRange", () => {
  let disk: MemoryDisk;

  beforeEach(() => {
    disk = new MemoryDisk();
  });

  const open = (options: Partial<EngineOptions> = TINY): Promise<Database> => {
    const fs = disk.mount();
    return openDatabase({ host: new MemoryHost(fs, 1), fs, directory: "/db", options });
  };
  const fill = async (database: Database, value: string): Promise<void> => {
    for (let i = 10; i < 60; i++) await database.put(bytes(`k${i}`), bytes(value.padEnd(30)));
  };
  const keysOf = async (database: Database): Promise<string[]> => [...(await contentOf(database)).keys()];
  const expected = (without: (i: number) => boolean): string[] =>
    [...Array(50).keys()]
      .map((i) => i + 10)
      .filter((i) => !without(i))
      .map((i) => `k${i}`);

  it("deletes from the first key up to, but not including, the last, and is applied in order within a batch", async () => {
    const database = await open();
    await fill(database, "a");
    const batch = new WriteBatch()
      .put(bytes("k20"), bytes("before"))
      .deleteRange(bytes("k20"), bytes("k30"))
      .put(bytes("k25"), bytes("after"));
    expect(batch.operations()[1]).toEqual({ type: "deleteRange", from: bytes("k20"), to: bytes("k30") });
    expect(await database.write(batch)).toBe(53);
    expect(await keysOf(database)).toEqual(expected((i) => i >= 20 && i < 30 && i !== 25));
    expect(text(await database.get(bytes("k25")))).toBe("after");
    expect(await database.get(bytes("k20"))).toBeUndefined();
    expect(text(await database.get(bytes("k30")))).toBeDefined();
    await expect(database.deleteRange(bytes("b"), bytes("b"))).rejects.toThrow(RangeError);
    expect(() => new WriteBatch().deleteRange(bytes("b"), bytes("a"))).toThrow(RangeError);
    await database.close();
  });

  it.each([false, true])(
    "is skipped without reading its tables, but later writes stay (reverse: %s)",
    async (reverse) => {
      const database = await open();
      for (let i = 1_000; i <= 1_500; i++) await database.put(bytes(`k${i}`), new Uint8Array(30));
      await database.compactRange();
      await database.deleteRange(bytes("k1001"), bytes("k1500"));
      await database.put(bytes("k1250"), bytes("later"));
      await database.flush();
      const found = await database.iterator({ reverse }).take(10);
      expect(found.map(([key]) => text(key)).join()).toBe(reverse ? "k1500,k1250,k1000" : "k1000,k1250,k1500");
      expect(database.metrics().blockCache.misses).toBeLessThan(6);
    },
  );

  it("is left out of a flush if a later one includes it, unless a snapshot lies between them", async () => {
    const database = await open({});
    await fill(database, "a");
    for (const head of ["k20", "k30"]) await database.deleteRange(bytes("k"), bytes(head));
    const snapshot = database.snapshot();
    await database.deleteRange(bytes("k"), bytes("k40"));
    await database.flush();
    expect(database.version.files()[0]?.rangeDeletions).toBe(2);
    expect(await database.iterator({ snapshot }).take(99)).toHaveLength(30);
  });

  it("survives power losses, flushes and compactions, and disappears once everything it hid is gone", async () => {
    let database = await open();
    await fill(database, "a");
    await database.compactRange();
    await database.deleteRange(bytes("k15"), bytes("k50"), { sync: true });
    disk.powerLoss();
    database = await open();
    const left = expected((i) => i >= 15 && i < 50);
    expect(await keysOf(database)).toEqual(left);
    expect(database.version.files().some((file) => file.rangeDeletions > 0)).toBe(true);
    await database.verify();
    await database.compactRange();
    expect(await keysOf(database)).toEqual(left);
    expect(database.version.files().some((file) => file.rangeDeletions > 0)).toBe(false);
    expect(database.version.files().reduce((sum, file) => sum + file.entries, 0)).toBe(left.length);
    await database.deleteRange(bytes(""), bytes("z"));
    await database.compactRange();
    expect(database.version.files()).toEqual([]);
    await database.close();
  });

  it("is compacted in a table of its own, above the entries that it hides", async () => {
    const options = { ...TINY, level0CompactionTrigger: 2, level1Bytes: 1_000_000 };
    const database = await open(options);
    await fill(database, "a");
    await database.flush();
    await database.settled();
    for (let level = 0; level < 2; level++) await database.compactRange();
    const deepest = database.version.levels.findLastIndex((files) => files.length > 0);
    expect(deepest).toBeGreaterThanOrEqual(1);
    const snapshot = database.snapshot();
    // Two flushes fill level 0, and contain only range deletions.
    await database.deleteRange(bytes("k10"), bytes("k40"));
    await database.flush();
    await database.deleteRange(bytes("k35"), bytes("k55"));
    await database.flush();
    await database.settled();
    expect(database.version.level(0)).toEqual([]);
    expect(await keysOf(database)).toEqual(expected((i) => i < 55));
    expect(await database.get(bytes("k12"))).toBeUndefined();
    expect(text(await database.get(bytes("k12"), { snapshot }))).toBe("a".padEnd(30));
    await database.verify();
    snapshot.release();
    await database.compactRange();
    expect(await keysOf(database)).toEqual(expected((i) => i < 55));
    await database.close();
  });

  it("does not affect snapshots, even those taken between two range deletes", async () => {
    const database = await open();
    const snapshots = [];
    for (const value of ["a", "b", "c"]) {
      await fill(database, value);
      snapshots.push(database.snapshot());
      await database.deleteRange(bytes("k20"), bytes("k40"));
      snapshots.push(database.snapshot());
      await database.compactRange();
    }
    for (const [i, snapshot] of snapshots.entries()) {
      const value = await database.get(bytes("k30"), { snapshot });
      expect(text(value)).toBe(i % 2 === 0 ? "abc"[i / 2]?.padEnd(30) : undefined);
      const iterator = database.iterator({ snapshot });
      expect((await iterator.take(100)).length).toBe(i % 2 === 0 ? 50 : 30);
      iterator.close();
      snapshot.release();
    }
    await database.verify();
    await database.close();
  });

  it("can cover more keys than fit into a table; each table then contains its part", async () => {
    const database = await open({ ...TINY, tableBytes: 200 });
    await fill(database, "a");
    await database.compactRange();
    const snapshot = database.snapshot();
    await database.deleteRange(bytes("k00"), bytes("k99"));
    await fill(database, "b");
    await database.compactRange();
    const parts = database.version.files().filter((file) => file.rangeDeletions > 0);
    expect(parts.length).toBeGreaterThan(3);
    await database.verify();
    const iterator = database.iterator({ snapshot });
    expect((await iterator.take(100)).map(([, value]) => text(value)?.trim())).toEqual(Array(50).fill("a"));
    iterator.close();
    expect([...(await contentOf(database)).values()].map((value) => value.trim())).toEqual(Array(50).fill("b"));
    snapshot.release();
    await database.close();
  });

  it("can be more in one table than a call can have arguments", { tags: ["slow"] }, async () => {
    const range = { from: bytes("a"), to: bytes("b"), sequence: 1 };
    const many = Array.from({ length: 200_000 }, () => range);
    const table = { rangeDeletions: { within: () => many }, unpin: () => undefined };
    const file = new TableFile({ ...NOTHING, rangeDeletions: many.length });
    const tables = { acquire: () => table } as unknown as TableCache;
    const version = new Version({} as EngineContext, tables, 1, [[file]], () => undefined);
    expect((await version.rangeDeletionsOf(version.files())).within()).toEqual([range]);
  });
});

const KEY = { userKey: bytes(""), sequence: 0, type: EntryType.VALUE };
const NOTHING: TableProperties = {
  number: 1,
  size: 0,
  entries: 0,
  deletions: 0,
  rangeDeletions: 0,
  smallest: KEY,
  largest: KEY,
  smallestSequence: 0,
  largestSequence: 0,
};
