// @module-tag slow
import fc from "fast-check";
import { expect, it } from "vitest";
import { type Database, type EngineOptions, openDatabase, type Snapshot } from "../../../engine/index.ts";
import { SimulatedMachine } from "../../../library/engine/index.ts";
import { bytes } from "../support/bytes.ts";
import { key } from "./databases.ts";

const VALUE_BYTES = 1_000;
const OPTIONS: Partial<EngineOptions> = {
  writeBufferBytes: 20_000,
  tableBytes: 10_000,
  level1Bytes: 50_000,
  blockBytes: 512,
  compression: "none",
  reserveSpace: false,
  sync: false,
};

const openOn = (machine: SimulatedMachine) => openDatabase({ ...machine.onDisk("/db"), options: OPTIONS });
const valuesStored = ({ version }: Database): number => Math.floor(version.size / VALUE_BYTES);

async function write(database: Database, count: number, size = VALUE_BYTES, first = 0): Promise<void> {
  for (let index = first; index < first + count; index++) await database.put(key(index), new Uint8Array(size));
}

/** Returns a database with 200 values in its tables. */
async function filled(machine = new SimulatedMachine()): Promise<Database> {
  const database = await openOn(machine);
  await write(database, 200);
  await database.compactRange();
  return database;
}

const REMOVALS: Readonly<Record<string, (database: Database) => Promise<void>>> = {
  "a range delete": (database) => database.deleteRange(key(0), key(200)),
  async deletions(database) {
    for (let index = 0; index < 200; index++) await database.delete(key(index));
  },
  "empty values": (database) => write(database, 200, 0),
};

it.each(Object.keys(REMOVALS))("frees by itself what %s in the memtable hides", async (name) => {
  const database = await filled();
  await REMOVALS[name](database);
  await database.settled();
  expect(valuesStored(database)).toBeLessThan(10);
});

it.each(Object.keys(REMOVALS))("frees what a snapshot kept from %s, once it is released", async (name) => {
  const database = await filled();
  const snapshot = database.snapshot();
  await REMOVALS[name](database);
  await database.compactRange();
  await database.settled();
  expect(await database.get(key(7), { snapshot })).toHaveLength(VALUE_BYTES);
  snapshot.release();
  await database.settled();
  expect(valuesStored(database)).toBeLessThan(10);
});

it("finds the garbage of a process that died with its snapshot, without being asked", async () => {
  const machine = new SimulatedMachine();
  const before = await filled(machine);
  before.snapshot();
  await write(before, 200);
  await before.compactRange();
  expect(valuesStored(before)).toBeGreaterThan(400);
  machine.kill();
  const database = await openOn(machine);
  await machine.onDisk("/db").host.clock.sleep(10e9);
  expect(valuesStored(database)).toBeLessThan(280);
});

it("compactRange() frees even a little garbage on the deepest level, and then has nothing to rewrite", async () => {
  const database = await filled();
  const snapshot = database.snapshot();
  await write(database, 2, VALUE_BYTES, 100);
  await database.delete(key(3));
  await database.compactRange();
  snapshot.release();
  await database.compactRange();
  expect((await database.verify()).entries).toBe(199);
  const { compactions } = database.metrics();
  await database.compactRange();
  expect(database.metrics().compactions).toBe(compactions);
});

it("keeps for each snapshot only the version that it sees, and no deletion of a key that none has seen", async () => {
  const database = await openOn(new SimulatedMachine());
  const snapshots: Snapshot[] = [];
  for (let round = 0; round < 300; round++) {
    await database.put(bytes("state"), bytes(String(round)));
    if (round % 100 === 0) snapshots.push(database.snapshot());
    await database.put(key(round), bytes("brief"));
    await database.delete(key(round));
  }
  await database.compactRange();
  expect((await database.verify()).entries).toBe(4);
  const seen = await Promise.all(snapshots.map((snapshot) => database.get(bytes("state"), { snapshot })));
  expect(seen).toEqual(["0", "100", "200"].map(bytes));
});

it("compacts nothing for deletions that hide nothing", async () => {
  const database = await filled();
  const { compactions } = database.metrics();
  for (let index = 0; index < 200; index++) await database.delete(Uint8Array.of(...key(index), 0));
  await database.flush();
  await database.settled();
  expect(database.metrics().compactions).toBe(compactions);
});

it("opens no table of range deletes for a seek beyond them", async () => {
  const machine = new SimulatedMachine();
  const options = { ...OPTIONS, tableBytes: 1_000_000 };
  const before = await openDatabase({ ...machine.onDisk("/db"), options });
  for (let index = 0; index < 50; index++) await before.deleteRange(key(2 * index), key(2 * index + 1));
  await before.flush();
  await before.put(bytes("zone"), bytes("x"));
  await before.flush();
  await before.close();
  const database = await openDatabase({ ...machine.onDisk("/db"), options });
  expect(await database.iterator({ gte: bytes("zone") }).take(2)).toHaveLength(1);
  expect(database.metrics().tableCache.open).toBe(1);
});

const span = { first: fc.nat(400), count: fc.integer({ min: 1, max: 300 }) };
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("write"), ...span, size: fc.constantFrom(0, 100, 2_000) }) },
  fc.record({ kind: fc.constantFrom("delete", "deleteRange"), ...span }),
  fc.record({ kind: fc.constantFrom("snapshot", "release", "flush", "compactRange", "reopen") }),
);

it("takes space in proportion to what its readers see, after any history", { tags: ["long"] }, async () => {
  const property = fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 14 }), async (steps) => {
    const machine = new SimulatedMachine();
    let database = await openOn(machine);
    // Each value is an object of its own, so that one which several readers see counts once.
    const live = new Map<number, { size: number }>();
    let snapshots: { snapshot: Snapshot; sees: typeof live }[] = [];
    for (const each of steps) {
      const indexes = "first" in each ? Array.from({ length: each.count }, (_, at) => each.first + at) : [];
      for (const index of indexes) {
        if (each.kind === "write") await write(database, 1, each.size, index);
        if (each.kind === "delete") await database.delete(key(index));
        if (each.kind === "write") live.set(index, { size: each.size });
        else live.delete(index);
      }
      if (each.kind === "deleteRange") await database.deleteRange(key(each.first), key(each.first + each.count));
      if (each.kind === "snapshot") snapshots.push({ snapshot: database.snapshot(), sees: new Map(live) });
      if (each.kind === "release") snapshots.shift()?.snapshot.release();
      if (each.kind === "flush" || each.kind === "compactRange") await database[each.kind]();
      if (each.kind !== "reopen") continue;
      await database.close();
      [database, snapshots] = [await openOn(machine), []];
    }
    const readers = [{ snapshot: undefined, sees: live }, ...snapshots];
    const seen = new Set(readers.flatMap(({ sees }) => [...sees.values()]));
    // An entry takes its key, and its share of the index and the filter. So does the deletion that may follow it.
    const needed = [...seen].reduce((sum, { size }) => sum + size + 80, 0);
    await database.settled();
    expect(database.version.size).toBeLessThanOrEqual(3 * needed + 4 * OPTIONS.tableBytes);
    await database.compactRange();
    expect(database.version.size).toBeLessThanOrEqual(needed + 1_000);
    for (const { snapshot, sees } of readers) {
      const found = await database.iterator({ snapshot }).take(Infinity);
      const expected = [...sees].sort(([a], [b]) => a - b).map(([index, { size }]) => `${key(index).join()} ${size}`);
      expect(found.map(([name, { length }]) => `${name.join()} ${length}`)).toEqual(expected);
    }
  });
  await fc.assert(property, { numRuns: 60 });
});
