// @module-tag slow
import { expect, it } from "vitest";
import { defaultEngineParts, openDatabase, WriteBatch } from "../../../engine/index.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { SimulatedMachine } from "../../../library/engine/index.ts";
import { Explorer } from "../../../runs/crash/engine/explore.ts";
import { COMPACT, FLUSH, later, put, remove, synced } from "../../../runs/crash/engine/steps.ts";
import { SMALL } from "../../../runs/crash/engine/workload.ts";
import { bytes } from "../support/bytes.ts";

it("compresses by default, and compacts several levels in one pass", async () => {
  const options = { writeBufferBytes: 20_000, tableBytes: 10_000, level1Bytes: 10_000, sync: false };
  const database = await openDatabase({ ...new SimulatedMachine().onDisk("/db"), options });
  const write = (first: number): Promise<number> => {
    const batch = new WriteBatch();
    for (let i = first; i < first + 100; i++) batch.put(bytes(String((i * 7_919) % 10_007)), new Uint8Array(100));
    return database.write(batch);
  };
  for (let first = 0; first < 3_000; first += 100) await write(first);
  await database.flush();
  await database.settled();
  await write(3_000);
  const before = database.metrics();
  expect(before.levels[2]?.files).toBeGreaterThan(0);
  await database.compactRange();
  const after = database.metrics();
  expect(after.levels[1]?.compactionBytesWritten).toBe(before.levels[1]?.compactionBytesWritten);
  expect(after.levels[2]?.bytes).toBeLessThan((3_100 * 100) / 4);
  expect((await database.verify()).entries).toBe(3_100);
});

it("gives up a compaction that compactRange() would repeat, and deletes its tables", async () => {
  const place = new SimulatedMachine().onDisk("/db");
  const options = { tableBytes: 2_000, level0CompactionTrigger: 2, compression: "none" as const };
  const database = await openDatabase({ ...place, options });
  for (let round = 0; round < 3; round++) {
    const batch = new WriteBatch();
    for (let i = round; i < 3_000; i += 3) batch.put(bytes(String(i)), new Uint8Array(100));
    await database.write(batch);
    await database.flush();
  }
  await database.compactRange();
  const { levels } = database.metrics();
  expect(levels[1]?.compactionBytesWritten).toBe(levels[1]?.bytes);
  expect((await database.verify()).entries).toBe(3_000);
  await database.close();
  const tables = (await place.fs.readdir("/db")).filter((name) => name.endsWith(".sst"));
  expect(tables).toHaveLength(levels[1]?.files as number);
});

it("loses nothing in a crash at any point of such compactions", { tags: ["long"] }, async () => {
  const writes = (keys: string) => keys.split("").map((key) => later(put(key, 250)));
  const workload = {
    name: "compressed",
    summary: "",
    standalone: true,
    options: { ...SMALL, writeBufferBytes: 2_000, level0CompactionTrigger: 2, level1Bytes: 250 },
    steps: [...writes("adg"), FLUSH, ...writes("bfh"), COMPACT, ...writes("c"), synced(remove("d")), COMPACT],
  };
  const options = {
    drain: new NodeDrain(),
    parts: defaultEngineParts,
    seed: 1,
    bound: 6,
    nestedEvery: 0,
    nestedBound: 0,
  };
  expect((await new Explorer(workload, options).explore()).failures).toEqual([]);
});
