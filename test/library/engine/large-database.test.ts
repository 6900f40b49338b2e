// @module-tag slow
import { expect, it, vi } from "vitest";
import { FaultlineLevel } from "../../../library/abstract-level/faultline-level.ts";
import { DEFAULT_OPTIONS, openDatabase, SimulatedMachine, WriteBatch } from "../../../library/engine/index.ts";
import { bytes, text } from "../../engine/support/bytes.ts";
import { temporaryFolder } from "./support/folder.ts";

const KEYS = Array.from({ length: 6_000 }, (_, i) => String((i * 7_919) % 10_007));
const PUTS = KEYS.map((key) => ({ type: "put" as const, key, value: key.padEnd(100) }));

it("slows large batches down so much that none has to stop", async () => {
  const sizes = { writeBufferBytes: 20_000, tableBytes: 2_000, transferBytes: 1_000, compression: "none" as const };
  const level = new FaultlineLevel(new SimulatedMachine().onDisk("/db"), { engine: sizes });
  for (let i = 0; i < PUTS.length; i += 50) await level.batch(PUTS.slice(i, i + 50));
  const { stalls } = level.database.metrics();
  expect([stalls["level0-slowdown"].count > 0, stalls["level0-stop"].count]).toEqual([true, 0]);
  await level.close();
});

it.each([false, true])("lets the host do other work while it passes deleted keys (reverse: %s)", async (reverse) => {
  const place = new SimulatedMachine().onDisk("/db");
  const level = new FaultlineLevel(place);
  await level.batch(KEYS.map((key) => ({ type: "del", key })));
  const turns = vi.spyOn(place.host, "cpu");
  expect(await level.keys({ reverse }).all()).toEqual([]);
  expect(turns.mock.calls.length).toBeGreaterThan(10);
});

it.each([false, true])("does not visit every version of a key that is often written (reverse: %s)", async (reverse) => {
  const place = new SimulatedMachine().onDisk("/db");
  const database = await openDatabase(place);
  const overwrite = async (round: string): Promise<void> => {
    const batch = new WriteBatch();
    for (let i = 0; i < 2_000; i++) for (const key of "abc") batch.put(bytes(key), bytes(`${round}${i}`));
    await database.write(batch.delete(bytes("b")));
  };
  await overwrite("flushed");
  await database.flush();
  await overwrite("seen");
  const snapshot = database.snapshot();
  await overwrite("later");
  const work = vi.spyOn(place.host, "cpu");
  const entries = await database.iterator({ reverse, snapshot }).take(9);
  const expected = ["a=seen1999", "c=seen1999"];
  expect(entries.map((entry) => entry.map(text).join("="))).toEqual(reverse ? expected.toReversed() : expected);
  const nanoseconds = work.mock.calls.reduce((sum, [each]) => sum + each, 0);
  expect(nanoseconds / DEFAULT_OPTIONS.cpuCosts.tableEntry).toBeLessThan(2_000);
});

it("finds the head of a queue without visiting the cleared entries, but not past one that was put back", async () => {
  const place = new SimulatedMachine().onDisk("/db");
  const level = new FaultlineLevel(place);
  await level.batch([...PUTS, { type: "put", key: "z", value: "" }]);
  await level.clear({ lt: "a" });
  await level.put("y", "");
  const work = vi.spyOn(place.host, "cpu");
  expect(await level.keys().all()).toEqual(["y", "z"]);
  expect(work.mock.calls.length).toBeLessThan(2);
  await level.put("5", "");
  await level.put("x", "");
  expect(await level.keys().all()).toEqual(["5", "x", "y", "z"]);
});

it("reads many keys beyond the cache as of one moment, even if they are cleared and the level is closed", async () => {
  const level = new FaultlineLevel(temporaryFolder(), { engine: { blockCacheBytes: 20_000 } });
  await level.batch(PUTS);
  await level.database.flush();
  const [values] = await Promise.all([level.getMany(KEYS), level.clear({ lt: "a" }), level.close()]);
  expect(values).toEqual(PUTS.map(({ value }) => value));
});
