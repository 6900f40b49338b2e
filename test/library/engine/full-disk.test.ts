import { describe, expect, it } from "vitest";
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
import { bytes } from "../../engine/support/bytes.ts";

const keyOf = (number: number): Uint8Array => bytes(String((number * 7_919) % 10_007).padStart(5, "0"));
const VALUE = new Uint8Array(2_000).fill(7);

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
      await database.put(keyOf(count), VALUE);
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
    for (let i = kept; i < kept + 20; i++) await database.put(keyOf(i), VALUE, { sync: true });
    await database.verify();
    disk.machine.powerLoss();
    expect(await countOf(await disk.open(options))).toBe(kept + 20);
  });

  it("takes deletions after another program has filled it", async () => {
    const disk = new SmallDisk();
    const database = await disk.open(options);
    for (let i = 0; i < 100; i++) await database.put(keyOf(i), VALUE);
    await database.settled();
    await disk.fillUp();
    for (let i = 0; i < 100; i++) await database.delete(keyOf(i), { sync: true });
    await database.compactRange();
    await database.put(keyOf(0), VALUE);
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
    for (let i = 0; i < 300; i++) await database.put(keyOf(i), VALUE);
    for (let i = 0; i < 50; i++) await database.delete(keyOf(i));
    await database.flush();
    expect(await disk.used()).toBeLessThan(1.5 * 300 * VALUE.length);
    await disk.fillUp();
    await database.compactRange();
    await database.verify();
    expect(await countOf(database)).toBe(250);
  },
);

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
    for (let i = 0; i < 90; i++) await database.put(keyOf(i), VALUE);
    await disk.fillUp();
    await expect(database.flush()).rejects.toMatchObject({ code: "ENOSPC" });
    disk.limit += 170_000;
    // Many small entries fill a memtable with little log.
    const batch = new WriteBatch();
    for (let i = 0; i < 6_000; i++) batch.put(keyOf(i), new Uint8Array(0));
    await database.write(batch);
    await expect(database.put(keyOf(0), VALUE)).rejects.toMatchObject({ code: "ENOSPC" });
    await database.delete(keyOf(1));
    disk.limit *= 10;
    await database.put(keyOf(0), VALUE);
    expect(await countOf(database)).toBe(6_000 - 1);
  });
});
