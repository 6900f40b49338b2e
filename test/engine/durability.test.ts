import { describe, expect, it } from "vitest";
import {
  CorruptionError,
  type Database,
  DatabaseFailedError,
  defaultEngineParts,
  type EngineParts,
  UnsupportedFormatError,
  WriteBatch,
} from "../../engine/index.ts";
import { LogWriter } from "../../engine/log/log-writer.ts";
import { encodeVersionEdit, FORMAT_VERSION } from "../../engine/version/version-edit.ts";
import { EMPTY_STATE, snapshotEdit } from "../../engine/version/version-state.ts";
import { FileSystemError } from "../../host/file-system-error.ts";
import { OpenFlag } from "../../host/file-system.ts";
import { bytes, text, TINY } from "./support/bytes.ts";
import { check, type Death, die, DIRECTORY, open } from "./support/deaths.ts";
import { contentOf, Ledger } from "./support/ledger.ts";
import { type DiskCall, MemoryDisk } from "./support/memory-disk.ts";

/** Writes with and without sync, through flushes and compactions, until the disk dies. */
async function workload(database: Database, ledger: Ledger): Promise<void> {
  for (let i = 0; i < 90; i++) {
    const key = `k${(i * 7) % 20}`;
    const sync = i % 5 === 4;
    const value = i % 11 === 10 ? undefined : `${i}-${"x".repeat(30)}`;
    ledger.begin([key, value]);
    if (value === undefined) await database.delete(bytes(key), { sync });
    else await database.put(bytes(key), bytes(value), { sync });
    ledger.acknowledge(sync);
  }
  await database.settled();
}

/** Runs until the `k`-th call on the disk, after which the disk dies. @returns whether the run ended before that */
async function until(disk: MemoryDisk, k: number, death: Death, run: () => Promise<unknown>): Promise<boolean> {
  let calls = 0;
  let died: () => void = () => {};
  const dead = new Promise<boolean>((resolve) => {
    died = () => resolve(false);
  });
  disk.afterCall = () => {
    calls++;
    if (calls !== k) return;
    die(disk, death);
    died();
  };
  const finished = await Promise.race([run().then(() => true), dead]);
  disk.afterCall = () => {};
  if (finished) die(disk, death);
  return finished;
}

/** Lets the disk die at every call of the workload in turn, recovers, and checks the content. @returns the number of calls */
async function dieEverywhere(death: Death, parts?: EngineParts): Promise<number> {
  for (let k = 1; ; k++) {
    const disk = new MemoryDisk();
    // Logs are written in another way on such a disk. Taking turns tests both in the time of one.
    disk.syncsSlowly = k % 2 === 0;
    const ledger = new Ledger();
    const options = { ...TINY, writeBufferBytes: 400 };
    const finished = await until(disk, k, death, async () => workload(await open(disk, options, parts), ledger));
    await check(disk, ledger, death, `${death} after call ${k}`, parts);
    if (finished) return k;
  }
}

describe("durability", () => {
  it(
    "after a power loss at any point, recovers a prefix that contains every synced write",
    { tags: ["slow"] },
    async () => {
      expect(await dieEverywhere("power loss")).toBeGreaterThan(300);
    },
  );

  it("after the process is killed at any point, recovers every acknowledged write", { tags: ["slow"] }, async () => {
    expect(await dieEverywhere("kill")).toBeGreaterThan(300);
  });

  it("these tests detect zeros at the end of a log that has a successor", async () => {
    const parts = {
      ...defaultEngineParts,
      LogWriter: class extends LogWriter {
        override trim = () => undefined;
      },
    };
    await expect(dieEverywhere("power loss", parts)).rejects.toThrow("zeros instead of a record");
  });

  it.each(["kill", "power loss"] as const)(
    "recovers even if recovery itself is interrupted at any point by %s",
    { tags: ["slow"] },
    async (death) => {
      for (let k = 40; k < 320; k += 93) {
        for (let j = 1, finished = false; !finished; j++) {
          const disk = new MemoryDisk();
          const ledger = new Ledger();
          const options = { ...TINY, writeBufferBytes: 400 };
          await until(disk, k, death, async () => workload(await open(disk, options), ledger));
          finished = await until(disk, j, death, () => open(disk));
          await check(disk, ledger, death, `${death} after call ${k}, and call ${j} of the recovery`);
        }
      }
    },
  );

  it.each([
    [
      "the log",
      {
        LogWriter: class extends LogWriter {
          protected override syncFile = () => Promise.resolve();
        },
      },
    ],
    [
      "the new log's name",
      {
        WriteAheadLog: class extends defaultEngineParts.WriteAheadLog {
          protected override syncNewName = () => Promise.resolve();
        },
      },
    ],
    [
      "the table",
      {
        TableBuilder: class extends defaultEngineParts.TableBuilder {
          protected override syncFile = () => Promise.resolve();
        },
      },
    ],
    [
      "the table's name",
      {
        FlushJob: class extends defaultEngineParts.FlushJob {
          protected override syncDirectory = () => Promise.resolve();
        },
        WriteAheadLog: class extends defaultEngineParts.WriteAheadLog {
          protected override syncNewName = () => Promise.resolve();
        },
      },
    ],
    [
      "the manifest's edit",
      {
        VersionSet: class extends defaultEngineParts.VersionSet {
          protected override syncManifest = () => Promise.resolve();
        },
      },
    ],
    [
      "the content of CURRENT and the names before the rename",
      {
        CurrentFile: class extends defaultEngineParts.CurrentFile {
          protected override writeTemporary = async (path: string, content: Uint8Array) => {
            const handle = await this.context.fs.open(path, OpenFlag.WRITE | OpenFlag.CREATE);
            await handle.write(content, 0, content.length, 0);
            await handle.close();
          };
        },
      },
    ],
    [
      "the rename of CURRENT",
      {
        CurrentFile: class extends defaultEngineParts.CurrentFile {
          protected override syncAfterRename = () => Promise.resolve();
        },
        WriteAheadLog: class extends defaultEngineParts.WriteAheadLog {
          protected override syncNewName = () => Promise.resolve();
        },
      },
    ],
    [
      "the parent directory",
      {
        Recovery: class extends defaultEngineParts.Recovery {
          protected override syncParentDirectory = () => Promise.resolve();
        },
      },
    ],
  ] as [string, Partial<EngineParts>][])("these tests detect a missing sync of %s", async (_what, replaced) => {
    const parts = { ...defaultEngineParts, ...replaced };
    await expect(dieEverywhere("power loss", parts)).rejects.toThrow();
  });

  const failing = (call: DiskCall, operation: string, part: string): void => {
    if (call.operation === operation && call.path.includes(part))
      throw new FileSystemError("EIO", operation, call.path);
  };

  it.each([
    ["sync", ".log"],
    ["write", ".log"],
    ["write", ".sst"],
    ["sync", ".sst"],
    ["close", ".sst"],
    ["sync", "MANIFEST"],
    ["write", "MANIFEST"],
  ])("after a failed %s of %s, refuses all writes, deletes nothing, and can be recovered", async (operation, part) => {
    const disk = new MemoryDisk();
    const database = await open(disk);
    const acknowledged = new Map<string, string>();
    for (let i = 0; i < 10; i++) {
      await database.put(bytes(`k${i}`), bytes(`${i}`), { sync: true });
      acknowledged.set(`k${i}`, `${i}`);
    }
    disk.onCall = (call) => failing(call, operation, part);
    const failure = await (async () => {
      for (let i = 10; ; i++) {
        await database.put(bytes(`k${i}`), bytes("x".repeat(100)), { sync: true });
        acknowledged.set(`k${i}`, "x".repeat(100));
      }
    })().catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(DatabaseFailedError);
    disk.onCall = () => {};
    const unlinks = disk.count("unlink");
    const syncs = disk.count("sync", (path) => path.includes(part));
    await expect(database.put(bytes("a"), bytes("b"))).rejects.toThrow(DatabaseFailedError);
    await expect(database.flush()).rejects.toThrow(DatabaseFailedError);
    for (const [key, value] of acknowledged) expect(text(await database.get(bytes(key)))).toBe(value);
    await database.close();
    expect(disk.count("unlink")).toBe(unlinks);
    expect(disk.count("sync", (path) => path.includes(part))).toBe(syncs);
    disk.powerLoss();
    const recovered = await open(disk);
    for (const [key, value] of acknowledged) expect(text(await recovered.get(bytes(key)))).toBe(value);
    await recovered.close();
  });

  it("reports an error from closing a file, since it may mean a lost write", async () => {
    const disk = new MemoryDisk();
    const database = await open(disk);
    await database.put(bytes("a"), bytes("1"));
    disk.onCall = (call) => failing(call, "close", ".log");
    await expect(database.close()).rejects.toThrow("EIO");
    disk.onCall = () => {};
    await (await open(disk)).close();
  });

  it("reports an error if the last background work fails while the database closes", async () => {
    const disk = new MemoryDisk();
    const database = await open(disk);
    let flushing = false;
    disk.onCall = (call) => {
      flushing ||= call.path.endsWith(".sst");
      return failing(call, "sync", ".sst");
    };
    for (let i = 0; !flushing; i++) await database.put(bytes(`k${i}`), bytes("x".repeat(80)));
    await expect(database.close()).rejects.toThrow(DatabaseFailedError);
  });

  it("reports a failed sync of the last write, although a flush has met that failure before", async () => {
    const disk = new MemoryDisk();
    const database = await open(disk, { ...TINY, writeBufferBytes: 400, walBytesPerSync: 1 });
    const [first] = disk.namesIn("/db").filter((name) => name.endsWith(".log"));
    const isNext = (path: string): boolean => path.endsWith(".log") && !path.endsWith(`/${first}`);
    disk.onCall = (call) => {
      if (isNext(call.path)) failing(call, "sync", ".log");
    };
    while (!disk.calls.some(({ path }) => isNext(path))) await database.put(bytes("a"), bytes("x".repeat(80)));
    await expect(database.close()).rejects.toThrow(DatabaseFailedError);
  });

  it.each(["close", "settled"] as const)("reports a background flush that failed unnoticed: %s", async (call) => {
    const disk = new MemoryDisk();
    const database = await open(disk);
    disk.onCall = (call) => failing(call, "sync", ".sst");
    for (let i = 0; i < 12; i++) await database.put(bytes(`k${i}`), bytes("x".repeat(80)));
    // Gives the flush time to fail while no write follows it.
    for (let i = 0; i < 200; i++) await Promise.resolve();
    await expect(database[call]()).rejects.toThrow(DatabaseFailedError);
    disk.onCall = () => {};
    if (call === "settled") await database.close();
  });

  it(
    "a flipped bit anywhere is reported as corruption, or reads still return the right data",
    { tags: ["slow"] },
    async () => {
      const disk = new MemoryDisk();
      const database = await open(disk);
      const expected = new Map<string, string>();
      for (let i = 0; i < 60; i++) {
        await database.put(bytes(`k${i}`), bytes(`${i}`.repeat(10)), { sync: true });
        expected.set(`k${i}`, `${i}`.repeat(10));
      }
      await database.settled();
      disk.kill();
      let noticed = 0;
      for (const name of disk.namesIn(DIRECTORY)) {
        const path = `${DIRECTORY}/${name}`;
        const size = disk.contentOf(path).length;
        for (let position = 0; position < size; position += 11) {
          const copy = new MemoryDisk();
          await copy.mount().mkdir(DIRECTORY);
          for (const other of disk.namesIn(DIRECTORY)) {
            await (await copy.mount().open(`${DIRECTORY}/${other}`, OpenFlag.WRITE | OpenFlag.CREATE)).close();
            copy.damage(`${DIRECTORY}/${other}`, () => disk.contentOf(`${DIRECTORY}/${other}`));
          }
          copy.damage(path, (content) => {
            content[position] = (content[position] as number) ^ 0x10;
            return content;
          });
          try {
            const reopened = await open(copy);
            const content = await contentOf(reopened);
            await reopened.close();
            expect(content).toEqual(expected);
          } catch (error) {
            expect(error, `${name} at ${position}: ${String(error)}`).toSatisfy(
              (e) => e instanceof CorruptionError || e instanceof UnsupportedFormatError,
            );
            noticed++;
          }
        }
      }
      expect(noticed).toBeGreaterThan(100);
    },
  );

  it("names the file and offset of damage in a table", async () => {
    const disk = new MemoryDisk();
    const database = await open(disk);
    await database.put(bytes("a"), bytes("1"));
    await database.flush();
    const file = database.version.files()[0]?.name as string;
    await database.close();
    disk.damage(`${DIRECTORY}/${file}`, (content) => {
      content[3] = 0xff;
      return content;
    });
    const reopened = await open(disk);
    const error = await reopened.get(bytes("a")).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name: "CorruptionError", file, offset: 0 });
    await reopened.close();
  });

  it("refuses a manifest in a newer format", async () => {
    const disk = new MemoryDisk();
    const fs = disk.mount();
    await fs.mkdir(DIRECTORY);
    const handle = await fs.open(`${DIRECTORY}/MANIFEST-000001`, OpenFlag.WRITE | OpenFlag.CREATE);
    const edit = { ...snapshotEdit({ ...EMPTY_STATE, versionNumber: 1 }), formatVersion: FORMAT_VERSION + 1 };
    await new LogWriter(handle, "MANIFEST-000001", 1).append(encodeVersionEdit(edit));
    const current = await fs.open(`${DIRECTORY}/CURRENT`, OpenFlag.WRITE | OpenFlag.CREATE);
    await current.write(bytes("MANIFEST-000001\n"), 0, 16, 0);
    await expect(open(disk)).rejects.toThrow(UnsupportedFormatError);
    expect(disk.namesIn(DIRECTORY)).toEqual(["CURRENT", "LOCK", "MANIFEST-000001"]);
  });

  it("syncs once for a group of writes, and never for writes that do not require it", async () => {
    const disk = new MemoryDisk();
    const database = await open(disk, { sync: false });
    const isLog = (path: string): boolean => path.endsWith(".log");
    await database.put(bytes("a"), bytes("1"));
    await database.write(new WriteBatch().put(bytes("b"), bytes("2")));
    expect(disk.count("sync", isLog)).toBe(0);
    await Promise.all(Array.from({ length: 50 }, (_, i) => database.put(bytes(`${i}`), bytes("x"), { sync: true })));
    // The first write is synced alone, because no other was waiting; the rest share a sync.
    expect(disk.count("sync", isLog)).toBe(2);
    await database.close();
  });

  it("syncs for a write that waits behind writes that require no sync", async () => {
    const disk = new MemoryDisk();
    const database = await open(disk, { sync: false });
    // The first write is logged alone, so the second leads the group that the third could join.
    await Promise.all([false, false, true].map((sync, i) => database.put(bytes(`${i}`), bytes("x"), { sync })));
    expect(disk.count("sync", (path) => path.endsWith(".log"))).toBe(1);
    await database.close();
  });
});
