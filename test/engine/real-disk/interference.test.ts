// @module-tag slow
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Database, DatabaseFailedError, openDatabase, openReadOnlyDatabase } from "../../../engine/index.ts";
import { onDisk } from "../../../library/engine/on-disk.ts";
import { isTypedError } from "../../../runs/crash/engine/workload-database.ts";
import { bytes } from "../support/bytes.ts";
import { contentOf } from "../support/ledger.ts";

/** The folders of one story. `other` holds a database with the same history as `own`, but with other values. */
interface Folders {
  readonly own: string;
  readonly other: string;
  readonly moved: string;
}

/** What an operator or another program does to the files of an open database. */
interface Interference {
  readonly name: string;
  readonly act: (folders: Folders) => void;
  /** The folder that must hold all data afterwards. Without it, data may be destroyed, and openers may refuse. */
  readonly intact?: keyof Folders;
  /** Whether the other database has taken the path. */
  readonly replaces?: boolean;
}

const remove = (path: string): void => fs.rmSync(path, { recursive: true });

/** @param change gets each file of this kind, and the other database's file of the same kind and rank */
function eachFile(kind: RegExp, change: (path: string, baseline: string) => void): Interference["act"] {
  const pathsIn = (folder: string): string[] =>
    fs
      .readdirSync(folder)
      .filter((name) => kind.test(name))
      .map((name) => join(folder, name));
  return ({ own, other }) => {
    const baselines = pathsIn(other);
    expect(baselines).not.toEqual([]);
    pathsIn(own).forEach((path, rank) => change(path, baselines[rank % baselines.length] as string));
  };
}

function replaceByCopy(path: string): void {
  fs.cpSync(path, `${path}-copy`, { recursive: true });
  remove(path);
  fs.renameSync(`${path}-copy`, path);
}

const FILE_KINDS = { logs: /\.log$/, tables: /\.sst$/, manifest: /^MANIFEST/, CURRENT: /^CURRENT$/ };

const INTERFERENCES: readonly Interference[] = [
  { name: "LOCK is deleted", act: eachFile(/^LOCK$/, remove), intact: "own" },
  { name: "LOCK is replaced", act: eachFile(/^LOCK$/, replaceByCopy), intact: "own" },
  { name: "the folder is renamed", act: ({ own, moved }) => fs.renameSync(own, moved), intact: "moved" },
  { name: "the folder is replaced by its copy", act: ({ own }) => replaceByCopy(own), intact: "own" },
  {
    name: "another database takes the path",
    act: ({ own, other, moved }) => {
      fs.renameSync(own, moved);
      fs.renameSync(other, own);
    },
    intact: "moved",
    replaces: true,
  },
  ...Object.entries(FILE_KINDS).flatMap(([kind, pattern]) => [
    { name: `${kind}: deleted`, act: eachFile(pattern, remove) },
    { name: `${kind}: replaced by a copy`, act: eachFile(pattern, replaceByCopy) },
    {
      name: `${kind}: overwritten by the other's`,
      act: eachFile(pattern, (path, baseline) => fs.copyFileSync(baseline, path)),
    },
  ]),
];

const history = fc.array(fc.constantFrom("put", "synced put", "flush"), { maxLength: 4 });
const CALLS = ["put", "synced put", "flush", "compact", "read", "checkpoint", "second writer"] as const;
const calls = fc.array(fc.constantFrom(...CALLS), { maxLength: 6 });

type Call = (typeof CALLS)[number];

/** Each call is once the first to meet the interference. Random stories follow. */
const FIRST_CALLS = CALLS.map((call): [Call[], Call[]] => [[], [call, "synced put"]]);
const RUNS = { examples: FIRST_CALLS, numRuns: CALLS.length + Number(process.env["INTERFERENCE_RUNS"] ?? 1) };

/** Returns the result of a call, or undefined if it fails with an error that the manual names. */
async function unlessRefused<T>(call: Promise<T>): Promise<{ result: T } | undefined> {
  try {
    return { result: await call };
  } catch (error) {
    if (isTypedError(error)) return undefined;
    throw error;
  }
}

async function readClosed(path: string): Promise<Map<string, string>> {
  const database = await openDatabase(onDisk(path));
  try {
    return await contentOf(database);
  } finally {
    await database.close();
  }
}

/** A writer that knows what it was promised. Each write has a new key, and the writer's tag as its value. */
class Writer {
  /** The keys that must survive. */
  readonly durable = new Set<string>();
  private readonly acknowledged: string[] = [];
  private readonly database: Database;
  private readonly path: string;
  private readonly tag: string;
  private calls = 0;
  private sawFailure = false;

  constructor(database: Database, path: string, tag: string) {
    this.database = database;
    this.path = path;
    this.tag = tag;
  }

  /** Creates a database with a table and a log that both hold data. */
  static async create(path: string, tag: string, steps: readonly Call[]): Promise<Writer> {
    const writer = new Writer(await openDatabase({ ...onDisk(path), options: { reserveSpace: false } }), path, tag);
    for (const step of ["put", "flush", ...steps, "synced put"] as const) await writer.call(step);
    return writer;
  }

  async call(call: Call): Promise<void> {
    try {
      await this.carryOut(call);
    } catch (error) {
      this.sawFailure ||= error instanceof DatabaseFailedError;
      throw error;
    }
  }

  private async carryOut(call: Call): Promise<void> {
    const { database, path, tag } = this;
    const key = `key${this.calls++}`;
    switch (call) {
      case "put":
      case "synced put":
        await database.put(bytes(key), bytes(tag), { sync: call === "synced put" });
        this.acknowledged.push(key);
        if (call === "synced put") this.settle();
        return;
      case "flush":
        await database.flush();
        return this.settle();
      case "compact":
        return database.compactRange();
      case "read":
        return this.expectIn(await contentOf(database), this.acknowledged);
      case "checkpoint":
        await database.checkpoint(`${path}-${key}`);
        return this.expectIn(await readClosed(`${path}-${key}`).catch(expect.unreachable), this.acknowledged);
      case "second writer":
        return this.writeBeside(key);
    }
  }

  async close(): Promise<void> {
    await this.database.close();
    // A close does not repeat a failure that a caller has seen.
    if (!this.sawFailure) this.settle();
  }

  expectIn(content: ReadonlyMap<string, string>, keys: Iterable<string> = this.durable): void {
    expect(
      [...keys].filter((key) => !content.has(key)),
      "lost keys",
    ).toEqual([]);
    expect(
      [...content].filter(([, value]) => value !== this.tag),
      "entries of another database",
    ).toEqual([]);
  }

  private settle(): void {
    for (const key of this.acknowledged) this.durable.add(key);
  }

  private async writeBeside(key: string): Promise<void> {
    const second = await openDatabase({ ...onDisk(this.path), options: { createIfMissing: false } });
    try {
      // If another database has taken the path, it must stay as it is.
      if (![...(await contentOf(second)).values()].includes(this.tag)) return;
      await second.put(bytes(key), bytes(this.tag), { sync: true });
      this.durable.add(key);
    } finally {
      await second.close();
    }
  }
}

/** Runs a story with an open writer, and beside it a closed database of the same history. */
async function withWriter(
  steps: readonly Call[],
  story: (writer: Writer, other: Writer, folders: Folders) => Promise<void>,
): Promise<void> {
  const root = fs.mkdtempSync(join(tmpdir(), "faultline-interference-"));
  const folders = { own: join(root, "own"), other: join(root, "other"), moved: join(root, "moved") };
  const other = await Writer.create(folders.other, "b", steps);
  await other.close();
  const writer = await Writer.create(folders.own, "a", steps);
  try {
    await story(writer, other, folders);
  } finally {
    await unlessRefused(writer.close());
    remove(root);
  }
}

describe.concurrent.each(INTERFERENCES)("$name", ({ act, intact, replaces }) => {
  it(
    "under a writer: all that was promised is there, or opening fails, and no other database is harmed",
    { tags: ["long"] },
    async () => {
      const story = (before: Call[], after: Call[]): Promise<void> =>
        withWriter(before, async (writer, other, folders) => {
          act(folders);
          for (const call of after) await unlessRefused(writer.call(call));
          await unlessRefused(writer.close());
          if (replaces === true) other.expectIn(await readClosed(folders.own));
          if (intact !== undefined) return writer.expectIn(await readClosed(folders[intact]));
          const found = await unlessRefused(readClosed(folders.own));
          if (found !== undefined) writer.expectIn(found.result);
        });
      await fc.assert(fc.asyncProperty(history, calls, story), RUNS);
    },
  );

  it("under a reader: it serves the whole database that its path leads to, or fails", async () => {
    await withWriter([], async (writer, other, folders) => {
      const reader = await openReadOnlyDatabase(onDisk(folders.own));
      act(folders);
      const refreshed = await unlessRefused(reader.refresh());
      const found = await unlessRefused(contentOf(reader));
      await reader.close();
      const owner = replaces === true && refreshed !== undefined ? other : writer;
      if (found !== undefined) owner.expectIn(found.result);
    });
  });
});
