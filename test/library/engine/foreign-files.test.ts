// @module-tag posix
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { checkpointForeignDatabase } from "../../../engine/index.ts";
import {
  CheckpointTargetError,
  CorruptionError,
  type EngineOptions,
  onDisk,
  openDatabase,
  openReadOnlyDatabase,
  UnsupportedFormatError,
} from "../../../library/engine/index.ts";
import { bytes, text } from "../../engine/support/bytes.ts";
import { temporaryFolder } from "./support/folder.ts";

/** Opens a database, writes these keys to a table each, and one more to the log. */
async function use(folder: string, keys: string, value = "v", options: Partial<EngineOptions> = {}): Promise<void> {
  const database = await openDatabase({ ...onDisk(folder), options: { level0CompactionTrigger: 12, ...options } });
  for (const key of keys) {
    await database.put(bytes(key), bytes(value));
    await database.flush();
  }
  await database.put(bytes("last"), bytes(keys), { sync: true });
  await database.close();
}

const named = (folder: string, suffix: string): string[] => readdirSync(folder).filter((name) => name.endsWith(suffix));

describe("somebody else's files in a database's folder", () => {
  const FILES = {
    "20241226.log": "a journal\n",
    "20241227.log": "",
    "000003.log": "a number that the engine would use next\n",
    "000009.log": "and one that it reaches later\n",
    "0000001.log": "",
    "000000.log": "",
    "000007.sst": "not a table",
    "123456.nextlog": "x",
    "000004.dbtmp": "x",
    "MANIFEST-000006": "a list of parcels\n",
    "notes.txt": "x",
  };

  it.each(["before", "after"])(
    "stay as they are and disturb nothing, if they come %s the database",
    { tags: ["slow"] },
    async (when) => {
      const folder = temporaryFolder();
      if (when === "after") await use(folder, "");
      for (const [name, content] of Object.entries(FILES)) writeFileSync(join(folder, name), content, { flag: "wx" });
      mkdirSync(join(folder, "000012.log"));
      await use(folder, "abc");
      copyFileSync(join(folder, named(folder, ".sst").at(-1) as string), join(folder, "900000.sst"));
      await use(folder, "de");

      const copies = temporaryFolder();
      const database = await openDatabase(onDisk(folder));
      await database.put(bytes("last"), bytes("now"), { sync: true });
      await database.verify();
      await database.checkpoint(join(copies, "own"));
      await checkpointForeignDatabase(onDisk(folder), join(copies, "foreign"));
      for (const place of [folder, join(copies, "own"), join(copies, "foreign")]) {
        const reader = await openReadOnlyDatabase(onDisk(place));
        expect([text(await reader.get(bytes("a"))), text(await reader.get(bytes("last")))]).toEqual(["v", "now"]);
        await reader.close();
      }
      await database.compactRange();
      // The engine's numbers did not jump to where tomorrow's journal will be.
      expect(Math.max(...database.version.files().map(({ number }) => number))).toBeLessThan(100);
      await database.close();

      for (const [name, content] of Object.entries(FILES))
        expect(readFileSync(join(folder, name), "utf8")).toBe(content);
      expect(readdirSync(folder)).toEqual(expect.arrayContaining(["000012.log", "900000.sst"]));
    },
  );

  it("are not replaced by a log that gets their name while the database is open", async () => {
    const folder = temporaryFolder();
    const database = await openDatabase(onDisk(folder));
    await database.put(bytes("a"), bytes("1"), { sync: true });
    writeFileSync(join(folder, "000003.log"), "mine");
    await expect(database.flush()).rejects.toThrow("EEXIST");
    await database.close();
    await use(folder, "b");
    expect(readFileSync(join(folder, "000003.log"), "utf8")).toBe("mine");
  });

  it("are not taken for the remains of a checkpoint", async () => {
    const parent = temporaryFolder();
    const database = await openDatabase(onDisk(join(parent, "db")));
    mkdirSync(join(parent, "copy.unfinished-checkpoint"));
    const file = join(parent, "copy.unfinished-checkpoint", "20241226.log");
    writeFileSync(file, "mine");
    await expect(database.checkpoint(join(parent, "copy"))).rejects.toThrow(CheckpointTargetError);
    await database.close();
    expect(readFileSync(file, "utf8")).toBe("mine");
  });
});

describe("the engine's own files", () => {
  it.each([
    ["complete", "v", undefined],
    ["empty", "v", 0],
    ["cut after its first block", "v".repeat(5_000), 5_040],
    ["cut within a long value", "v".repeat(100_000), 70_000],
  ])("are deleted if a crash has left a table %s", { tags: ["slow"] }, async (_, value, length) => {
    const [folder, ahead] = [temporaryFolder(), temporaryFolder()];
    await use(folder, "");
    await use(ahead, "a", value);
    const [table] = named(ahead, ".sst") as [string];
    copyFileSync(join(ahead, table), join(folder, table));
    if (length !== undefined) truncateSync(join(folder, table), length);
    await use(folder, "");
    expect(existsSync(join(folder, table))).toBe(false);
  });

  it("do not become somebody else's by damage", async () => {
    const [folder, later] = [temporaryFolder(), temporaryFolder()];
    const database = await openDatabase(onDisk(folder));
    await database.put(bytes("last"), bytes(""));
    const before = readFileSync(join(folder, "MANIFEST-000002"));
    const log = readFileSync(join(folder, "000001.log"));
    await database.flush();
    for (const key of "xyz") await database.put(bytes(key), bytes("v"));
    await database.settled();
    // The same database after a crash, whose manifest is put back to before it named the second log.
    cpSync(folder, later, { recursive: true });
    await database.close();
    writeFileSync(join(later, "MANIFEST-000002"), before);
    writeFileSync(join(later, "000001.log"), log);
    writeFileSync(join(later, "000003.log"), readFileSync(join(later, "000003.log")).fill(0x41, 0, 20));
    await expect(openDatabase(onDisk(later))).rejects.toMatchObject({ name: CorruptionError.name, file: "000003.log" });
  });
});

describe("the folder of another program", () => {
  /** The manifest of a new database, as classic-level 3 writes it. */
  const LEVELDB = Buffer.from(
    "56f9b8f81c0001011a6c6576656c64622e4279746577697365436f6d70617261746f72a49c8bbe0800010203090003040400",
    "hex",
  );

  it.each([
    ["LevelDB", { CURRENT: "MANIFEST-000002\n", "MANIFEST-000002": LEVELDB, "000003.log": "" }],
    ["a relative without CURRENT", { "MANIFEST-000002": LEVELDB }],
    ["a program with its own CURRENT", { CURRENT: "version 12\n" }],
  ])("is called foreign and stays untouched: %s", async (_, files) => {
    const folder = temporaryFolder();
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
    for (const open of [openDatabase, openReadOnlyDatabase]) {
      const opening = open(onDisk(folder));
      await expect(opening).rejects.toThrow(UnsupportedFormatError);
      await expect(opening).rejects.toThrow("foreign");
    }
    expect(readdirSync(folder).sort()).toEqual(Object.keys(files).sort());
  });

  it("is not what a damaged CURRENT makes of a database", async () => {
    const folder = temporaryFolder();
    await use(folder, "a");
    writeFileSync(join(folder, "CURRENT"), "garbage");
    await expect(openDatabase(onDisk(folder))).rejects.toThrow(CorruptionError);
  });
});
