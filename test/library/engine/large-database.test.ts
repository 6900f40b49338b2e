// @module-tag slow
import { expect, it, vi } from "vitest";
import { FaultlineLevel } from "../../../library/abstract-level/faultline-level.ts";
import { SimulatedMachine } from "../../../library/engine/index.ts";
import { temporaryFolder } from "./support/folder.ts";

const KEYS = Array.from({ length: 6_000 }, (_, i) => String((i * 7_919) % 10_007));
const PUTS = KEYS.map((key) => ({ type: "put" as const, key, value: key.padEnd(100) }));

it("slows large batches down so much that none has to stop", async () => {
  const sizes = { writeBufferBytes: 20_000, tableBytes: 2_000, transferBytes: 1_000 };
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

it("reads many keys beyond the cache as of one moment, even if they are cleared and the level is closed", async () => {
  const level = new FaultlineLevel(temporaryFolder(), { engine: { blockCacheBytes: 20_000 } });
  await level.batch(PUTS);
  await level.database.flush();
  const [values] = await Promise.all([level.getMany(KEYS), level.clear({ lt: "a" }), level.close()]);
  expect(values).toEqual(PUTS.map(({ value }) => value));
});
