// @module-tag slow
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  CheckpointTargetError,
  DatabaseExistenceError,
  type DatabaseSettings,
  type EngineOptions,
  type LostRange,
  openDatabase,
  salvageDatabase,
} from "../../engine/index.ts";
import { decodeFooter, FOOTER_BYTES } from "../../engine/table/table-format.ts";
import { FileSystemError } from "../../host/file-system-error.ts";
import { bytes, text, TINY } from "./support/bytes.ts";
import { contentOf } from "./support/ledger.ts";
import { MemoryDisk } from "./support/memory-disk.ts";
import { MemoryHost } from "./support/memory-host.ts";

const keyOf = (index: number): string => `key${String(index).padStart(4, "0")}`;

/** All hosts share it, so that their databases get different identities. */
const random = new MemoryHost(new MemoryDisk().mount(), 1).random();

/** A disk with the database /db, and what that database should hold. */
class Subject {
  readonly disk = new MemoryDisk();
  readonly expected = new Map<string, string>();

  at(directory: string, options: Partial<EngineOptions> = {}): DatabaseSettings {
    const fs = this.disk.mount();
    const host = Object.assign(new MemoryHost(fs, 1), { standalone: true, random: () => random });
    return { host, fs, directory, options: { ...options, reserveSpace: false } };
  }

  /** Writes 500 keys to one table, or leaves them in the log. */
  async fill(place: "table" | "log", options: Partial<EngineOptions> = {}, value = "value"): Promise<this> {
    const database = await openDatabase(this.at("/db", { blockBytes: 256, sync: false, ...options }));
    for (let i = 0; i < 500; i++) {
      this.expected.set(keyOf(i), value.repeat(8));
      await database.put(bytes(keyOf(i)), bytes(value.repeat(8)));
    }
    if (place === "table") await database.flush();
    await database.close();
    return this;
  }

  files(pattern = /./): string[] {
    return this.disk
      .namesIn("/db")
      .filter((name) => pattern.test(name))
      .map((name) => `/db/${name}`);
  }

  file(pattern: RegExp): string {
    return this.files(pattern).at(-1) as string;
  }

  /** Inverts bytes. A negative offset counts from the end. */
  invert(path: string, ...offsets: number[]): void {
    this.disk.damage(path, (old) =>
      old.map((byte, i) => (offsets.includes(i) || offsets.includes(i - old.length) ? ~byte : byte)),
    );
  }

  /** Salvages /db, and checks what every salvage promises. */
  async salvage(): Promise<{ keys: number; lost: readonly LostRange[] }> {
    const image = (): string[] => this.files().map((path) => `${path} ${this.disk.contentOf(path).join()}`);
    const before = image();
    const report = await salvageDatabase(this.at("/db"), this.at("/new"));
    expect(image()).toEqual(before);
    this.disk.powerLoss();
    const database = await openDatabase(this.at("/new", { createIfMissing: false }));
    await database.verify();
    const found = await contentOf(database);
    await database.close();
    expect(report.keys).toBe(found.size);
    const isCertain = ([key]: [string, string]): boolean =>
      !report.lost.some(({ gte, lte }) => key >= (text(gte) ?? key) && key <= (text(lte) ?? key));
    expect(new Map([...found].filter(isCertain))).toEqual(new Map([...this.expected].filter(isCertain)));
    return report;
  }
}

describe.each(["none", "snappy", "deflate"] as const)("a salvage of a table with compression %s", (compression) => {
  const filled = async (): Promise<[Subject, string]> => {
    const subject = await new Subject().fill("table", { compression });
    return [subject, subject.file(/sst/)];
  };
  const indexOf = (table: Uint8Array): number =>
    decodeFooter(table, table.length - FOOTER_BYTES, "", table.length).index.offset;

  it.each(["nothing else", "index", "footer"])(
    "keeps the blocks between two bad ones, if %s is damaged",
    async (also) => {
      const [subject, table] = await filled();
      const more = { index: [indexOf(subject.disk.contentOf(table))], footer: [-20] }[also] ?? [];
      subject.invert(table, 1_000, 4_000, ...more);
      const { keys, lost } = await subject.salvage();
      const named = [...subject.expected.keys()].filter((key) =>
        lost.some(({ gte, lte }) => key >= (text(gte) ?? "") && key <= (text(lte) ?? "z")),
      );
      // A block holds five keys, and a range includes the two intact keys around it.
      expect([keys, lost.length, named.length]).toEqual([490, 2, 14]);
    },
  );

  it("loses nothing with the index and the footer", async () => {
    const [subject, table] = await filled();
    subject.disk.damage(table, (old) => old.slice(0, indexOf(old) + 3));
    expect(await subject.salvage()).toEqual({ keys: 500, lost: [] });
  });
});

describe("a salvage", () => {
  it("keeps the records between two bad ones of a log", async () => {
    const subject = await new Subject().fill("log");
    subject.invert(subject.file(/log/), 450, 20_000);
    expect(await subject.salvage()).toEqual({
      keys: 498,
      lost: [{ file: subject.file(/log/).slice(4), cause: "damaged" }],
    });
  });

  it("loses nothing without CURRENT, and trusts no key without the manifest", async () => {
    const [one, other] = [await new Subject().fill("table"), await new Subject().fill("table")];
    await one.disk.mount().unlink("/db/CURRENT");
    expect(await one.salvage()).toEqual({ keys: 500, lost: [] });
    const manifest = other.file(/MANIFEST/);
    await other.disk.mount().unlink(manifest);
    expect(await other.salvage()).toEqual({ keys: 500, lost: [{ file: manifest.slice(4), cause: "missing" }] });
  });

  it.each([
    ["table", /sst/],
    ["log", /log/],
  ] as const)("takes nothing from another database's %s of the same name and size", async (place, pattern) => {
    const [subject, other] = [await new Subject().fill(place), await new Subject().fill(place, {}, "other")];
    subject.disk.damage(subject.file(pattern), () => other.disk.contentOf(other.file(pattern)));
    expect(await subject.salvage()).toMatchObject({ keys: 0, lost: [{ cause: "foreign" }] });
  });

  it("uses the newer tables if an old manifest has come back", async () => {
    const subject = await new Subject().fill("log");
    const [manifest, fs] = [subject.file(/MANIFEST/), subject.disk.mount()];
    await fs.link(manifest, "/old");
    await subject.fill("table", {}, "newer");
    await fs.unlink(subject.file(/MANIFEST/));
    await fs.unlink("/db/CURRENT");
    await fs.rename("/old", manifest);
    expect((await subject.salvage()).keys).toBe(500);
  });

  it("reads around a sector that the disk cannot read", async () => {
    const subject = await new Subject().fill("table", { compression: "none" });
    const from = subject.at("/db");
    const open = async (path: string, flags: number): Promise<unknown> => {
      const handle = await from.fs.open(path, flags);
      const read = handle.read.bind(handle);
      handle.read = (buffer, offset, length, position) =>
        path.endsWith(".sst") && position <= 5_000 && 5_000 < position + length
          ? Promise.reject(new FileSystemError("EIO", "read", path))
          : read(buffer, offset, length, position);
      return handle;
    };
    const fs = Object.assign(Object.create(from.fs) as typeof from.fs, { open });
    const { keys, lost } = await salvageDatabase({ ...from, fs }, subject.at("/new"));
    expect(keys).toBeGreaterThan(400);
    expect(lost).toMatchObject([{ cause: "damaged" }]);
  });

  it("leaves nothing behind if it is refused or stopped", async () => {
    const subject = await new Subject().fill("table");
    const from = subject.at("/db");
    await expect(salvageDatabase(subject.at("/none"), subject.at("/new"))).rejects.toThrow(DatabaseExistenceError);
    for (const target of ["/db", "/db/new"]) {
      await expect(salvageDatabase(from, subject.at(target))).rejects.toThrow(CheckpointTargetError);
    }
    const stop = new AbortController();
    subject.disk.afterCall = ({ operation }) => void (operation === "mkdir" && stop.abort(new Error("stopped")));
    await expect(salvageDatabase(from, subject.at("/new"), stop)).rejects.toThrow("stopped");
    expect(subject.disk.namesIn("/")).toEqual(["db"]);
  });

  /** Returns a table without its index, whose one value is counters. Nearly each of them could begin a block. */
  async function cutCounters(count: number): Promise<Subject> {
    const subject = new Subject();
    const database = await openDatabase(subject.at("/db"));
    const counters = Uint32Array.from({ length: count }, () => random.below(50_000));
    await database.put(bytes("counters"), new Uint8Array(counters.buffer));
    await database.flush();
    await database.close();
    subject.disk.damage(subject.file(/sst/), (old) => old.slice(0, Math.floor(old.length * 0.9)));
    return subject;
  }

  it("searches a cut table with an effort that is linear, and can be stopped at any time", async () => {
    const effortFor = async (count: number): Promise<number> => {
      const subject = await cutCounters(count);
      const from = subject.at("/db");
      let effort = 0;
      const cpu = async (nanoseconds: number): Promise<void> => void (effort += nanoseconds);
      await salvageDatabase({ ...from, host: Object.assign(from.host, { cpu }) }, subject.at("/new"));
      return effort;
    };
    expect(await effortFor(100_000)).toBeLessThan(4 * (await effortFor(25_000)));

    const [subject, stop] = [await cutCounters(25_000), new AbortController()];
    const from = subject.at("/db");
    const host = Object.assign(from.host, { cpu: async () => stop.abort(new Error("stopped")) });
    await expect(salvageDatabase({ ...from, host }, subject.at("/new"), stop)).rejects.toThrow("stopped");
  });

  const key = fc.nat(150);
  const write = fc.oneof(
    { weight: 12, arbitrary: fc.record({ put: key }) },
    { weight: 4, arbitrary: fc.record({ delete: key }) },
    { weight: 1, arbitrary: fc.record({ from: key, count: fc.integer({ min: 1, max: 20 }) }) },
  );
  const damage = fc.record({
    kind: fc.constantFrom("invert", "zero", "cut", "delete"),
    file: fc.noBias(fc.nat()),
    offset: fc.noBias(fc.nat()),
    length: fc.integer({ min: 1, max: 300 }),
  });

  it("gives every key outside of the named ranges its right value", { tags: ["long"] }, async () => {
    const writes = fc.array(write, { maxLength: 400, size: "max" });
    const compressions = fc.constantFrom("none", "snappy", "deflate");
    await fc.assert(
      fc.asyncProperty(writes, fc.array(damage, { maxLength: 3 }), compressions, async (all, damages, compression) => {
        const subject = new Subject();
        const { disk, expected } = subject;
        const database = await openDatabase(subject.at("/db", { ...TINY, compression, sync: false }));
        for (const [index, each] of all.entries()) {
          if ("put" in each) {
            expected.set(keyOf(each.put), `value ${index} `.repeat(4));
            await database.put(bytes(keyOf(each.put)), bytes(`value ${index} `.repeat(4)));
          } else if ("delete" in each) {
            expected.delete(keyOf(each.delete));
            await database.delete(bytes(keyOf(each.delete)));
          } else {
            for (let i = 0; i < each.count; i++) expected.delete(keyOf(each.from + i));
            await database.deleteRange(bytes(keyOf(each.from)), bytes(keyOf(each.from + each.count)));
          }
        }
        await database.close();
        for (const { kind, file, offset, length } of damages) {
          const files = subject.files(/sst|log|MANIFEST|CURRENT/);
          const path = files[file % files.length] as string;
          const at = offset % (disk.contentOf(path).length || 1);
          if (kind === "cut") disk.damage(path, (old) => old.slice(0, at));
          else if (kind === "zero") disk.damage(path, (old) => old.slice().fill(0, at, at + length));
          else if (kind === "invert") subject.invert(path, at);
          else if (subject.files(/\d/).length > 1) await disk.mount().unlink(path);
        }
        const { lost } = await subject.salvage();
        if (damages.length === 0) expect(lost).toEqual([]);
      }),
      { numRuns: Number(process.env["SALVAGE_RUNS"] ?? 100) },
    );
  });
});
