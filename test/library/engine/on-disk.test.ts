// @module-tag posix
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { FaultlineLevel } from "../../../library/abstract-level/faultline-level.ts";
import {
  DEFAULT_OPTIONS,
  InvalidOptionError,
  onDisk,
  openDatabase,
  openReadOnlyDatabase,
  SimulatedMachine,
  WriteBatch,
} from "../../../library/engine/index.ts";
import { bytes, sameBytes, text } from "../../engine/support/bytes.ts";
import { temporaryFolder } from "./support/folder.ts";

describe("a read-only instance", () => {
  it.each([{}, { followLog: "synced" as const }, DEFAULT_OPTIONS])("has every synced write (%#)", async (options) => {
    const parent = temporaryFolder();
    const valueIn = async (name: string): Promise<string | undefined> => {
      const reader = await openReadOnlyDatabase({ ...onDisk(join(parent, name)), options });
      const value = await reader.get(bytes("k"));
      await reader.close();
      return text(value);
    };
    const database = await openDatabase(onDisk(join(parent, "db")));
    await database.put(bytes("k"), bytes("while open"), { sync: true });
    expect(await valueIn("db")).toBe("while open");
    await database.put(bytes("k"), bytes("in the checkpoint"), { sync: false });
    await database.checkpoint(join(parent, "copy"));
    await database.put(bytes("k"), bytes("before the close"), { sync: false });
    await database.close();
    expect([await valueIn("copy"), await valueIn("db")]).toEqual(["in the checkpoint", "before the close"]);
  });

  it("shows nothing that a power loss takes back", { tags: ["slow"] }, async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const machine = new SimulatedMachine({ seed: String(seed) });
      const database = await openDatabase(machine.onDisk("/db"));
      const reader = await openReadOnlyDatabase(machine.onDisk("/db"));
      await database.put(bytes("k"), bytes("not synced by its writer"), { sync: false });
      await reader.refresh();
      const seen = text(await reader.get(bytes("k")));
      machine.powerLoss();
      expect(text(await (await openDatabase(machine.onDisk("/db"))).get(bytes("k")))).toBe(seen);
    }
  });
});

describe("an option that would be ignored is refused", () => {
  const place = (): ReturnType<typeof onDisk> => new SimulatedMachine().onDisk("/db");
  const loosely = (value: unknown): never => value as never;

  it.each([
    ["writeBuferBytes", { options: { writeBuferBytes: 1 } }],
    ["writeBufferSize", { options: { writeBufferSize: 1 } }],
    ["error_if_exists", { options: { error_if_exists: true } }],
    ["cacheSize", { options: { cacheSize: 1 } }],
    ["createIfMissing", { options: { createIfMissing: "false" } }],
    ["cpuCosts.wirte", { options: { cpuCosts: { ...DEFAULT_OPTIONS.cpuCosts, wirte: 1 } } }],
    ["cpuCosts.read", { options: { cpuCosts: { write: 1 } } }],
    ["errorIfExists", { errorIfExists: true }],
    ["readOnly", { readOnly: true }],
    ["option", { option: {} }],
  ])("when opening: %s", async (option, settings) => {
    for (const open of [openDatabase, openReadOnlyDatabase]) {
      await expect(open(loosely({ ...place(), ...settings }))).rejects.toMatchObject({
        name: "InvalidOptionError",
        option,
      });
    }
  });

  it("in another argument than the settings", async () => {
    await expect(openDatabase(place(), { compression: "deflate" })).rejects.toThrow("options: { compression");
    expect(() => onDisk("db", { compression: "deflate" })).toThrow("beside the place");
    expect(() => new SimulatedMachine(loosely({ sed: "2" }))).toThrow(InvalidOptionError);
    expect(() => new SimulatedMachine(loosely({ crashModel: "strikt" }))).toThrow(InvalidOptionError);
    for (const options of [{ writeBufferBytes: 1 }, { engin: {} }, { engine: { writeBuferBytes: 1 } }]) {
      const opening = new FaultlineLevel(place(), loosely(options)).open();
      await expect(opening).rejects.toMatchObject({ cause: { name: "InvalidOptionError" } });
    }
  });

  it("but a program's own settings may come along", async () => {
    const own = { name: "notes", logLevel: "debug", maxRetries: 3, timeout: 1, path: "x" };
    const database = await openDatabase(loosely({ ...place(), ...own, options: own }));
    await database.put(bytes("k"), bytes("v"), loosely(own));
    expect(database.lastSequence).toBe(1);
  });

  it("in reads and writes, and nothing is written", async () => {
    const database = await openDatabase(place());
    const key = bytes("k");
    for (const options of [{ synch: true }, { snyc: true }, { fsync: true }, { sync: 1 }, true]) {
      await expect(database.put(key, key, loosely(options))).rejects.toThrow(InvalidOptionError);
      await expect(database.write(new WriteBatch().put(key, key), loosely(options))).rejects.toThrow(
        InvalidOptionError,
      );
    }
    await expect(database.get(key, loosely({ snapshoot: 1 }))).rejects.toThrow(
      "there is no option snapshoot: did you mean snapshot?",
    );
    expect(() => database.iterator(loosely({ limit: 1 }))).toThrow("the options here are gte, gt");
    expect(database.lastSequence).toBe(0);
  });
});

describe("onDisk", () => {
  it("takes a backslash for part of a name", async () => {
    const parent = temporaryFolder();
    await (await openDatabase(onDisk(join(parent, "e\\x")))).close();
    expect(readdirSync(parent)).toEqual(["e\\x"]);
  });

  it.each(["win32", "aix"])(
    "names the supported systems on %s, where a simulated machine still works",
    async (value) => {
      const { platform } = process;
      onTestFinished(() => void Object.defineProperty(process, "platform", { value: platform }));
      Object.defineProperty(process, "platform", { value });
      expect(() => onDisk("db")).toThrow(/supported on Linux and macOS/);
      expect((await openDatabase(new SimulatedMachine().onDisk("/db"))).failed).toBe(false);
    },
  );
});

it(
  "a large value passes through log, table and compaction in pieces, between small ones",
  { tags: ["slow"] },
  async () => {
    const folder = temporaryFolder();
    const large = new Uint8Array(9_000_001).map((_, at) => at % 251);
    const before = await openDatabase({
      ...onDisk(folder),
      options: { writeBufferBytes: 1 << 25, reserveSpace: false },
    });
    await before.write(new WriteBatch().put(bytes("a"), bytes("1")).put(bytes("b"), large).put(bytes("c"), bytes("3")));
    await before.close();
    const database = await openDatabase(onDisk(folder));
    await database.put(bytes("bb"), bytes("2"));
    await database.compactRange();
    await database.verify();
    const values = (await database.iterator().take(5)).map(([, value]) => value);
    expect(sameBytes(values, [bytes("1"), large, bytes("2"), bytes("3")])).toBe(true);
    await database.close();
  },
);
