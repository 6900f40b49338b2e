import { describe, expect, it } from "vitest";
import { GRANDPARENT_TABLES } from "../../../engine/compaction-job.ts";
import type { FileSystem } from "../../../host/file-system.ts";
import {
  type Database,
  DatabaseFailedError,
  type EngineOptions,
  FileSystemError,
  openDatabase,
  SimulatedMachine,
  WriteBatch,
} from "../../../library/engine/index.ts";
import { NamedStream } from "../../../sim/random.ts";
import { bytes } from "../../engine/support/bytes.ts";

const keyOf = (number: number): Uint8Array => bytes(String((number * 7_919) % 10_007).padStart(5, "0"));
const VALUE_BYTES = 2_000;

/** Returns bytes that cannot be compressed, and that differ for each number. */
function valueOf(number: number, length = VALUE_BYTES): Uint8Array {
  const random = new NamedStream(`value/${number}`);
  return Uint8Array.from({ length }, () => random.below(256));
}

/** A simulated machine whose files cannot grow beyond a limit in all. */
class SmallDisk {
  readonly machine = new SimulatedMachine();
  limit = 1 << 20;

  open(options: Partial<EngineOptions>): Promise<Database> {
    const place = this.machine.onDisk("/db");
    const fs = Object.create(place.fs) as FileSystem;
    fs.open = async (path, flags) => {
      const handle = await place.fs.open(path, flags);
      const write = handle.write.bind(handle);
      handle.write = async (buffer, offset, length, position) => {
        const room = (await handle.stat()).size - position + Math.max(0, this.limit - (await this.used()));
        if (room <= 0) throw new FileSystemError("ENOSPC", "pwrite", path);
        return write(buffer, offset, Math.min(length, room), position);
      };
      return handle;
    };
    return openDatabase({ ...place, fs, options });
  }

  async used(): Promise<number> {
    const { totalBytes, freeBytes } = await this.machine.onDisk("/").fs.statfs();
    return totalBytes - freeBytes;
  }

  /** Lets another program take all that is free. */
  async fillUp(): Promise<void> {
    this.limit = await this.used();
  }
}

/** Writes until that fails. A write that waited for ever would end the test by its timeout. */
async function fill(database: Database): Promise<number> {
  for (let count = 0; ; count++) {
    try {
      await database.put(keyOf(count), valueOf(count));
    } catch (error) {
      expect(String(error)).toContain("ENOSPC");
      return count;
    }
  }
}

async function countOf(database: Database): Promise<number> {
  let count = 0;
  for await (const _ of database.iterator()) count++;
  return count;
}

describe.each([
  ["the default options", {}],
  ["a small write buffer", { writeBufferBytes: 20_000 }],
  ["more data than reserve", { writeBufferBytes: 20_000, tableBytes: 10_000, level1Bytes: 40_000 }],
])("a full disk, with %s", (_, options) => {
  it("refuses values, opens again without a free byte, and has room after deletions", { tags: ["slow"] }, async () => {
    const disk = new SmallDisk();
    const first = await disk.open(options);
    const count = await fill(first);
    expect(count).toBeGreaterThan(100);
    await first.close();
    await disk.fillUp();

    const database = await disk.open(options);
    expect(await countOf(database)).toBe(count);
    const kept = Math.floor(count / 2);
    for (let i = kept; i < count; i++) await database.delete(keyOf(i));
    await database.compactRange();
    for (let i = kept; i < kept + 20; i++) await database.put(keyOf(i), valueOf(i), { sync: true });
    await database.verify();
    disk.machine.powerLoss();
    expect(await countOf(await disk.open(options))).toBe(kept + 20);
  });

  it("takes deletions after another program has filled it", async () => {
    const disk = new SmallDisk();
    const database = await disk.open(options);
    for (let i = 0; i < 100; i++) await database.put(keyOf(i), valueOf(i));
    await database.settled();
    await disk.fillUp();
    for (let i = 0; i < 100; i++) await database.delete(keyOf(i), { sync: true });
    await database.compactRange();
    await database.put(keyOf(0), valueOf(0));
    expect(await countOf(database)).toBe(1);
  });
});

it(
  "keeps a small reserve despite a backlog, and compacts that backlog on a full disk",
  { tags: ["slow"] },
  async () => {
    const disk = new SmallDisk();
    // Such tables fill whole pages of the disk. Otherwise, splitting the data into many tables would use up the reserve.
    const small = { writeBufferBytes: 20_000, tableBytes: 11_000, level1Bytes: 40_000 };
    const database = await disk.open({ ...small, level0CompactionTrigger: 99, level0StopTrigger: 99 });
    for (let i = 0; i < 300; i++) await database.put(keyOf(i), valueOf(i));
    for (let i = 0; i < 50; i++) await database.delete(keyOf(i));
    await database.flush();
    expect(await disk.used()).toBeLessThan(1.5 * 300 * VALUE_BYTES);
    await disk.fillUp();
    await database.compactRange();
    await database.verify();
    expect(await countOf(database)).toBe(250);
  },
);

describe("a full disk with many small entries", { tags: ["slow"] }, () => {
  const KEYS = 12_000;
  const options = { writeBufferBytes: 80_000, tableBytes: 40_000, level1Bytes: 200_000, sync: false };
  const keyAt = (place: number): Uint8Array => bytes(String(place).padStart(16, "0"));
  const shuffled = (i: number): number => (i * 7_919) % KEYS;

  async function writeEach(database: Database, count: number, add: (batch: WriteBatch, i: number) => void) {
    for (let first = 0; first < count; first += 100) {
      const batch = new WriteBatch();
      for (let i = first; i < Math.min(count, first + 100); i++) add(batch, i);
      await database.write(batch);
    }
  }

  async function filled(prepare: "settled" | "compactRange"): Promise<[SmallDisk, Database]> {
    const disk = new SmallDisk();
    disk.limit = Infinity;
    const database = await disk.open(options);
    await writeEach(database, KEYS, (batch, i) => batch.put(keyAt(shuffled(i)), valueOf(i, 100)));
    await database[prepare]();
    await disk.fillUp();
    return [disk, database];
  }

  it.each(["keys", "ranges"])("compacts deleted %s that overlap more tables than the reserve holds", async (kind) => {
    const [disk, database] = await filled("compactRange");
    const tables = database.metrics().levels.reduce((sum, level) => sum + level.bytes, 0);
    const { size } = await disk.machine.onDisk("/").fs.stat("/db/faultline.reserve");
    expect(size).toBeLessThan(GRANDPARENT_TABLES * options.tableBytes);
    // Some of the ranges cross the end of a table.
    await writeEach(database, KEYS / 50, (batch, i) => {
      if (kind === "ranges") batch.deleteRange(keyAt(50 * i), keyAt(50 * i + 10));
      else for (let place = 50 * i; place < 50 * i + 10; place++) batch.delete(keyAt(place));
    });
    await database.compactRange();
    expect(await disk.used()).toBeLessThan(disk.limit - tables / 10);
    disk.machine.powerLoss();
    const after = await disk.open(options);
    await after.verify();
    expect(await countOf(after)).toBe(0.8 * KEYS);
  });

  it.each(["settled", "compactRange"] as const)("takes deletions during an iteration, after %s()", async (prepare) => {
    const [disk, database] = await filled(prepare);
    const iterator = database.iterator();
    await writeEach(database, 0.9 * KEYS, (batch, i) => batch.delete(keyAt(Math.floor(i / 0.9))));
    expect(await iterator.take(Infinity)).toHaveLength(KEYS);
    iterator.close();
    await database.compactRange();
    expect(await countOf(database)).toBe(0.1 * KEYS);
    expect(await disk.used()).toBeLessThan(disk.limit / 3);
  });

  it("takes deletions during an iteration that has begun together with an overdue compaction", async () => {
    const disk = new SmallDisk();
    disk.limit = Infinity;
    const first = await disk.open({ ...options, level0CompactionTrigger: 99, level0StopTrigger: 99 });
    const compacted = KEYS / 3;
    await writeEach(first, compacted, (batch, i) => batch.put(keyAt(shuffled(i)), valueOf(i, 100)));
    await first.compactRange();
    await writeEach(first, KEYS - compacted, (batch, i) => batch.put(keyAt(shuffled(compacted + i)), valueOf(i, 100)));
    await first.close();
    await disk.fillUp();

    const database = await disk.open(options);
    const iterator = database.iterator();
    await writeEach(database, KEYS, (batch, i) => batch.delete(keyAt(shuffled(i))));
    iterator.close();
    await database.compactRange();
    expect(await countOf(database)).toBe(0);
  });

  it("takes more deletions than the reserve holds, even if they free nothing", async () => {
    const [, database] = await filled("compactRange");
    await writeEach(database, 2 * KEYS, (batch, i) =>
      batch.delete(bytes(`${String(shuffled(i)).padStart(16, "0")}-${i}`)),
    );
    await database.verify();
    expect(await countOf(database)).toBe(KEYS);
  });
});

describe("a full disk without a reserve", () => {
  it("can be read, says why it takes no writes, and loses nothing", { tags: ["slow"] }, async () => {
    const disk = new SmallDisk();
    const options = { reserveSpace: false };
    const first = await disk.open(options);
    const count = await fill(first);
    await first.close();

    const database = await disk.open(options);
    expect(await countOf(database)).toBe(count);
    await expect(database.delete(keyOf(0))).rejects.toThrow(DatabaseFailedError);
    expect(database.failure?.message).toMatch(/ENOSPC.*free some space/);
    await database.close();
    disk.limit *= 3;
    const after = await disk.open(options);
    expect([after.failed, await countOf(after)]).toEqual([false, count]);
  });

  it("refuses a value instead of waiting for a flush, and takes it as soon as there is room", async () => {
    const disk = new SmallDisk();
    const database = await disk.open({ reserveSpace: false, writeBufferBytes: 200_000 });
    for (let i = 0; i < 90; i++) await database.put(keyOf(i), valueOf(i));
    await disk.fillUp();
    await expect(database.flush()).rejects.toMatchObject({ code: "ENOSPC" });
    disk.limit += 170_000;
    // Many small entries fill a memtable with little log.
    const batch = new WriteBatch();
    for (let i = 0; i < 6_000; i++) batch.put(keyOf(i), new Uint8Array(0));
    await database.write(batch);
    await expect(database.put(keyOf(0), valueOf(0))).rejects.toMatchObject({ code: "ENOSPC" });
    await database.delete(keyOf(1));
    disk.limit *= 10;
    await database.put(keyOf(0), valueOf(0));
    expect(await countOf(database)).toBe(6_000 - 1);
  });
});
