// @module-tag slow
import { cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, it } from "vitest";
import { CorruptionError, openDatabase, salvageDatabase } from "../../../engine/index.ts";
import { SYNCED_NAME } from "../../../engine/synced-mark.ts";
import { OpenFlag } from "../../../host/file-system.ts";
import { onDisk, SimulatedMachine } from "../../../library/engine/index.ts";
import { temporaryFolder } from "../../library/engine/support/folder.ts";
import { bytes } from "../support/bytes.ts";
import { fileOf, key, open, openReader, values, valuesOf } from "./databases.ts";

/** Returns the files that a process leaves if it dies after 100 synced writes, and where a value lies in its log. */
async function crashed() {
  const folder = temporaryFolder();
  const database = await open(join(folder, "running"));
  for (const [index, value] of values(100, "value").entries()) await database.put(key(index), bytes(value));
  const path = join(folder, "crashed");
  cpSync(join(folder, "running"), path, { recursive: true });
  const log = fileOf(path, ".log");
  return { path, log, endOf: (value: string) => readFileSync(log).indexOf(value) + value.length };
}

it.each<[string, (log: string, endOf: (value: string) => number) => void]>([
  ["emptied", (log) => truncateSync(log, 0)],
  ["cut in a record", (log, endOf) => truncateSync(log, endOf("value50") - 3)],
  ["cut between two records", (log, endOf) => truncateSync(log, endOf("value98"))],
  ["zeroed in its last sector", (log, endOf) => writeFileSync(log, readFileSync(log).fill(0, endOf("value99") & ~511))],
])("a log that was %s after a crash is an error, and a salvage trusts no key", async (_, damage) => {
  const { path, log, endOf } = await crashed();
  damage(log, endOf);
  await expect(openReader(path)).rejects.toThrow(CorruptionError);
  await expect(open(path)).rejects.toMatchObject({ name: "CorruptionError", file: basename(log) });
  const { lost } = await salvageDatabase(onDisk(path), onDisk(`${path}-saved`));
  expect(lost.map(({ file, gte }) => [file, gte])).toEqual([[basename(log), undefined]]);
});

it("an intact log opens whole and drops nothing, but a salvage cannot vouch for its end", async () => {
  const { path } = await crashed();
  expect(await salvageDatabase(onDisk(path), onDisk(`${path}-saved`))).toMatchObject({
    keys: 100,
    lost: [{ cause: "unclosed" }],
  });
  expect(await valuesOf(await openReader(path))).toEqual(values(100, "value"));
  const database = await open(path);
  expect([await valuesOf(database), database.dropped]).toEqual([values(100, "value"), []]);
});

it("without evidence that a torn write was synced, opening says what it has dropped", async () => {
  const { path, log, endOf } = await crashed();
  const [offset, cut] = [endOf("value98"), endOf("value99") - 3];
  truncateSync(log, cut);
  rmSync(join(path, SYNCED_NAME));
  const database = await open(path);
  expect(await valuesOf(database)).toHaveLength(99);
  expect(database.dropped).toEqual([{ file: basename(log), offset, bytes: cut - offset }]);
});

it.each(["1", "2", "3"])("an emptied log is noticed after a power loss too (seed %s)", async (seed) => {
  const machine = new SimulatedMachine({ seed });
  const database = await openDatabase(machine.onDisk("/db"));
  await database.put(key(1), bytes("durable"));
  machine.powerLoss();
  const place = machine.onDisk("/db");
  const log = (await place.fs.readdir("/db")).find((name) => name.endsWith(".log"));
  await (await place.fs.open(`/db/${log}`, OpenFlag.WRITE | OpenFlag.TRUNCATE)).close();
  await expect(openDatabase(place)).rejects.toThrow(CorruptionError);
});
