import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { CorruptionError } from "../../../engine/index.ts";
import { LOG_BLOCK_BYTES, LOG_HEADER_BYTES } from "../../../engine/log/log-format.ts";
import { LogReader, type LogTail } from "../../../engine/log/log-reader.ts";
import { LogWriter } from "../../../engine/log/log-writer.ts";
import { OpenFlag } from "../../../host/file-system.ts";
import { sameBytes } from "../support/bytes.ts";
import { MemoryDisk } from "../support/memory-disk.ts";

const PATH = "/log";
const SECTOR_BYTES = 512;

async function writer(disk: MemoryDisk, number = 7, aheadBytes = 0): Promise<LogWriter> {
  const handle = await disk.mount().open(PATH, OpenFlag.WRITE | OpenFlag.CREATE);
  return new LogWriter(handle, "log", number, aheadBytes);
}

async function reader(disk: MemoryDisk, tail: LogTail, number = 7): Promise<LogReader> {
  return new LogReader(await disk.mount().open(PATH, OpenFlag.READ), "log", number, tail);
}

async function readAll(source: LogReader): Promise<Uint8Array[]> {
  const records: Uint8Array[] = [];
  for (let record = await source.next(); record !== undefined; record = await source.next())
    records.push(record.slice());
  return records;
}

function record(length: number, seed: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) bytes[i] = (seed * 31 + i * 7) & 0xff;
  return bytes;
}

/** Sizes around every edge: empty, small, exactly filling a block, leaving less than a header, spanning blocks. */
const sizes = fc.oneof(
  fc.nat(300),
  fc.integer({ min: LOG_BLOCK_BYTES - 3 * LOG_HEADER_BYTES, max: LOG_BLOCK_BYTES + 10 }),
  fc.integer({ min: 60_000, max: 100_000 }),
);

describe("log", () => {
  it("returns records of all sizes as written", { tags: ["slow"] }, async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(sizes, { maxLength: 12 }), async (lengths) => {
        const disk = new MemoryDisk();
        const log = await writer(disk);
        const written = lengths.map((length, i) => record(length, i));
        for (const each of written) await log.append(each);
        expect(log.offset).toBe(disk.contentOf(PATH).length);
        expect(sameBytes(await readAll(await reader(disk, "complete")), written)).toBe(true);
      }),
      { numRuns: 60 },
    );
  });

  it("takes a sector that a crash left unwritten for a torn end, even if it held a single bit", async () => {
    const disk = new MemoryDisk();
    const log = await writer(disk);
    const first = record(100, 1);
    await log.append(first);
    await log.sync();
    // The last character, a space, is alone in its sector.
    const second = record(SECTOR_BYTES - log.offset - LOG_HEADER_BYTES + 1, 2);
    second[second.length - 1] = 0x20;
    await log.append(second);
    expect(log.offset).toBe(SECTOR_BYTES + 1);
    disk.damage(PATH, (content) => content.fill(0, SECTOR_BYTES));
    const source = await reader(disk, "torn");
    expect(sameBytes(await readAll(source), [first])).toBe(true);
    expect(source.tornAt).toBe(100 + LOG_HEADER_BYTES);
  });

  it("returns a prefix of the records if the unsynced end is torn in any way", { tags: ["long"] }, async () => {
    const damage = fc.record({
      cut: fc.double({ min: 0, max: 1, noNaN: true }),
      holes: fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 4 }),
      sectors: fc.constantFrom(1, 8),
      garbage: fc.nat(255),
    });
    let torn = 0;
    await fc.assert(
      fc.asyncProperty(fc.array(sizes, { minLength: 1, maxLength: 10 }), fc.nat(10), damage, async (lengths, at, d) => {
        const disk = new MemoryDisk();
        const log = await writer(disk);
        const written = lengths.map((length, i) => record(length, i));
        const syncedCount = Math.min(at, written.length);
        for (const [i, each] of written.entries()) {
          if (i === syncedCount) await log.sync();
          await log.append(each);
        }
        const synced = log.syncedOffset;
        disk.damage(PATH, (content) => {
          const end = synced + Math.floor((content.length - synced) * d.cut);
          const result = content.slice(0, d.holes.length > 0 ? content.length : end);
          for (const hole of d.holes) {
            const sector = Math.floor((synced + Math.floor((content.length - synced) * hole)) / SECTOR_BYTES);
            result.fill(d.garbage, Math.max(synced, sector * SECTOR_BYTES), (sector + d.sectors) * SECTOR_BYTES);
          }
          return result;
        });
        const source = await reader(disk, "torn");
        const found = await readAll(source);
        expect(found.length).toBeGreaterThanOrEqual(syncedCount === written.length ? 0 : syncedCount);
        expect(sameBytes(found, written.slice(0, found.length))).toBe(true);
        if (found.length < written.length) torn++;
      }),
      { numRuns: 150 },
    );
    expect(torn).toBeGreaterThan(50);
  });

  it.each([
    ["below a synced offset", true],
    ["in a completely synced log, including its last record,", false],
  ])("reports any flipped bit %s as corruption, with file and offset", { tags: ["slow"] }, async (_where, goesOn) => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.oneof(fc.nat(200), fc.constant(40_000)), { minLength: 1, maxLength: 6 }),
        fc.double({ min: 0, max: 0.999999, noNaN: true }),
        fc.nat(7),
        async (lengths, where, bit) => {
          const disk = new MemoryDisk();
          const log = await writer(disk);
          for (const [i, length] of lengths.entries()) await log.append(record(length, i));
          await log.sync();
          const synced = log.syncedOffset;
          if (goesOn) await log.append(record(20, 99));
          const offset = Math.floor(synced * where);
          // The zeros at the end of a block contain no data.
          if (LOG_BLOCK_BYTES - (offset % LOG_BLOCK_BYTES) < LOG_HEADER_BYTES) return;
          disk.damage(PATH, (content) => {
            content[offset] = (content[offset] as number) ^ (1 << bit);
            return content;
          });
          const error = await readAll(await reader(disk, "torn")).then(
            () => undefined,
            (thrown: unknown) => thrown,
          );
          expect(error).toBeInstanceOf(CorruptionError);
          expect((error as CorruptionError).file).toBe("log");
          expect((error as CorruptionError).offset).toBeLessThanOrEqual(offset);
        },
      ),
      { numRuns: 150 },
    );
  });

  it.each(["torn", "complete"] as const)(
    "restores a record in a %s log that lacks only its last bit, as after a short write",
    async (tail) => {
      const disk = new MemoryDisk();
      const log = await writer(disk);
      const written = Uint8Array.of(7, 7, 7, 4, 0);
      await log.append(written);
      disk.damage(PATH, (content) => content.fill(0, -2));
      expect(await readAll(await reader(disk, tail))).toEqual([written]);
    },
  );

  it("reports a torn end as corruption if the log has a successor", async () => {
    const disk = new MemoryDisk();
    const log = await writer(disk);
    await log.append(record(100, 1));
    disk.damage(PATH, (content) => content.slice(0, -1));
    await expect(readAll(await reader(disk, "complete"))).rejects.toThrow(CorruptionError);
    expect(await readAll(await reader(disk, "torn"))).toEqual([]);
  });

  it("ends before blocks of another log in a recycled file", async () => {
    const disk = new MemoryDisk();
    const old = await writer(disk, 6);
    for (let i = 0; i < 5; i++) await old.append(record(90, i));
    const log = await writer(disk, 7);
    await log.append(record(90, 50));
    const source = await reader(disk, "torn");
    expect(await readAll(source)).toEqual([record(90, 50)]);
    expect(source.tornAt).toBe(log.offset);
  });

  it("does not accept a copy of a record at another place", async () => {
    const disk = new MemoryDisk();
    const log = await writer(disk);
    await log.append(record(50, 1));
    await log.sync();
    await log.append(record(50, 2));
    const copy = disk.contentOf(PATH).slice(LOG_HEADER_BYTES + 50);
    await log.append(copy);
    const whole = disk.contentOf(PATH);
    disk.damage(PATH, (content) => {
      // The second record is damaged. After it, only the copy would claim that this record had been synced.
      content[LOG_HEADER_BYTES + 60] = 0xff;
      return content;
    });
    expect(await readAll(await reader(disk, "torn"))).toEqual([record(50, 1)]);
    disk.damage(PATH, () => new Uint8Array([...whole, ...copy]));
    expect(await readAll(await reader(disk, "torn"))).toHaveLength(3);
  });

  it("a follower continues as the log grows, and waits for the rest of a torn end", async () => {
    const source = new MemoryDisk();
    const log = await writer(source);
    const written = Array.from({ length: 8 }, (_, i) => record(i === 4 ? 70_000 : 20 * i, i));
    for (const [i, each] of written.entries()) {
      await log.append(each);
      if (i % 3 === 0) await log.sync();
    }
    const whole = source.contentOf(PATH);
    const disk = new MemoryDisk();
    await (await disk.mount().open(PATH, OpenFlag.WRITE | OpenFlag.CREATE)).close();
    const follower = await reader(disk, "growing");
    const found: Uint8Array[] = [];
    for (let length = 0; length <= whole.length; length += 997) {
      disk.damage(PATH, () => whole.slice(0, length));
      found.push(...(await readAll(follower)));
    }
    disk.damage(PATH, () => whole);
    found.push(...(await readAll(follower)));
    expect(sameBytes(found, written)).toBe(true);
  });

  it("reports corruption to a follower, which can continue if the bytes were only stale", async () => {
    const disk = new MemoryDisk();
    const log = await writer(disk);
    await log.append(record(30, 1));
    await log.sync();
    await log.append(record(30, 2));
    const whole = disk.contentOf(PATH);
    disk.damage(PATH, (content) => content.fill(0, 0, 20));
    const follower = await reader(disk, "growing");
    await expect(follower.next()).rejects.toThrow(CorruptionError);
    disk.damage(PATH, () => whole);
    expect(await readAll(follower)).toEqual([record(30, 1), record(30, 2)]);
  });

  it("writes zeros ahead while each record is synced, and cuts them off when asked", async () => {
    const disk = new MemoryDisk();
    const log = await writer(disk, 7, 1_000);
    const lengths = new Set<number>();
    const written = Array.from({ length: 40 }, (_, i) => record(i === 30 ? 2_000 : 80, i));
    for (const each of written) {
      await log.append(each);
      await log.sync();
      lengths.add(disk.contentOf(PATH).length);
    }
    expect(lengths.size).toBeLessThan(9);
    expect(disk.contentOf(PATH).length).toBeGreaterThan(log.offset);
    const source = await reader(disk, "torn");
    expect(sameBytes(await readAll(source), written)).toBe(true);
    expect(source.tornAt).toBe(log.offset);

    await log.trim();
    await log.sync();
    await disk.mount().syncDirectory("/");
    disk.powerLoss();
    expect(disk.contentOf(PATH)).toHaveLength(log.offset);
    expect(sameBytes(await readAll(await reader(disk, "complete")), written)).toBe(true);
  });

  it("never appends or syncs again after a failure", async () => {
    const disk = new MemoryDisk();
    const log = await writer(disk);
    await log.append(record(30, 1));
    const failure = new Error("EIO");
    disk.onCall = ({ operation }) => {
      if (operation === "sync") throw failure;
    };
    await expect(log.sync()).rejects.toBe(failure);
    disk.onCall = () => {};
    await expect(log.sync()).rejects.toBe(failure);
    await expect(log.append(record(1, 1))).rejects.toBe(failure);
    expect(disk.count("sync")).toBe(1);
  });
});
