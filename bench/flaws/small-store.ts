/**
 * A correct LSM store for one node, into which `storage-flaws.ts` plants published mistakes. It shares no code with
 * Faultline's engine. It stops on any disk error, and keeps a copy of each table in memory.
 */
import { defineDesign, Mutex, OpenFlag, type FileHandle, type FileSystem } from "faultline/topologies";

/** Of the versions of a key, the one with the highest sequence number counts. A null value is a tombstone. */
interface KeyVersion {
  readonly key: string;
  readonly value: string | null;
  readonly sequence: number;
}

interface StoreManifest {
  /** The names of the tables in each of three levels. */
  readonly levels: readonly string[][];
  readonly log?: string;
  readonly sequence: number;
  readonly nextFile: number;
}

const MAX_LOG_RECORDS = 12;
const MAX_TABLE_BYTES = 16_384;
const MAX_TABLES_IN_LEVEL = 2;
const LAST_LEVEL = 2;
const NEW_FILE = OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.TRUNCATE | OpenFlag.APPEND;

function computeChecksum(text: string): string {
  let sum = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) sum = Math.imul(sum ^ text.charCodeAt(at), 0x01000193);
  return (sum >>> 0).toString(16).padStart(8, "0");
}

async function appendRecord(file: FileHandle, record: unknown): Promise<void> {
  const text = JSON.stringify(record);
  const bytes = new TextEncoder().encode(`${computeChecksum(text)}${text}\n`);
  let done = 0;
  while (done < bytes.length) done += await file.write(bytes, done, bytes.length - done, 0);
}

async function readText(file: FileHandle): Promise<string> {
  const bytes = new Uint8Array((await file.stat()).size);
  let done = 0;
  while (done < bytes.length) {
    const count = await file.read(bytes, done, bytes.length - done, done);
    done += count;
    if (count === 0) break;
  }
  return new TextDecoder().decode(bytes.subarray(0, done));
}

function keepNewest(versions: readonly KeyVersion[]): KeyVersion[] {
  const ordered = [...versions].sort((a, b) => a.sequence - b.sequence);
  return [...new Map(ordered.map((version) => [version.key, version])).values()];
}

function splitBySize(versions: readonly KeyVersion[]): KeyVersion[][] {
  const parts: KeyVersion[][] = [];
  let bytes = Infinity;
  for (const version of versions) {
    if (bytes >= MAX_TABLE_BYTES) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(version);
    bytes += version.key.length + (version.value?.length ?? 0);
  }
  return parts;
}

class SmallStore {
  private readonly fs: FileSystem;
  private readonly tables = new Map<string, KeyVersion[]>();
  private manifest: StoreManifest = { levels: [[], [], []], sequence: 0, nextFile: 1 };
  private memtable: KeyVersion[] = [];
  private log: FileHandle | undefined;
  private sequence = 0;
  private nextFile = 1;

  constructor(fs: FileSystem) {
    this.fs = fs;
  }

  async recover(): Promise<void> {
    // A killed process may have renamed the manifest without making that durable.
    await this.fs.syncDirectory("/");
    const names = await this.fs.readdir("/");
    if (names.includes("MANIFEST")) this.manifest = await this.readWhole<StoreManifest>("MANIFEST");
    const { levels, log, sequence, nextFile } = this.manifest;
    for (const name of levels.flat()) this.tables.set(name, await this.readWhole<KeyVersion[]>(name));
    if (log !== undefined) this.memtable = await this.readRecords<KeyVersion>(log);
    this.sequence = this.memtable.at(-1)?.sequence ?? sequence;
    this.nextFile = nextFile;
    // The old log may end in a torn record or in pages that a failed sync has dropped, so it is not continued.
    await this.flush();
  }

  get(key: string): string | null {
    const versions = [...this.tables.values(), this.memtable].flatMap((all) => all.filter((each) => each.key === key));
    return keepNewest(versions)[0]?.value ?? null;
  }

  async put(key: string, value: string | null): Promise<void> {
    if (this.memtable.length >= MAX_LOG_RECORDS) {
      await this.flush();
      for (let level = 0; level < LAST_LEVEL; level++) await this.compact(level);
    }
    const version = { key, value, sequence: ++this.sequence };
    const log = this.log as FileHandle;
    await appendRecord(log, version);
    await log.datasync();
    this.memtable.push(version);
  }

  private async flush(): Promise<void> {
    const written = await this.writeTables([keepNewest(this.memtable)]);
    const log = `${this.nextFile++}.log`;
    const file = await this.fs.open(`/${log}`, NEW_FILE);
    await file.sync();
    await this.fs.syncDirectory("/"); // The manifest must not name files that a power loss can remove.
    const [newest = [], ...older] = this.manifest.levels;
    await this.commit({ levels: [[...newest, ...written], ...older], log, sequence: this.sequence });
    await this.log?.close();
    this.log = file;
    this.memtable = [];
  }

  private async compact(level: number): Promise<void> {
    const levels = this.manifest.levels.map((names) => [...names]);
    const [source = [], target = []] = levels.slice(level);
    if (source.length <= MAX_TABLES_IN_LEVEL) return;
    const isLast = level + 1 === LAST_LEVEL;
    const inputs = [...(isLast ? target.splice(0) : []), ...source.splice(0)];
    const merged = keepNewest(inputs.flatMap((name) => this.tables.get(name) ?? []));
    const kept = merged.filter(({ value }) => value !== null || !isLast);
    target.push(...(await this.writeTables(splitBySize(kept))));
    await this.fs.syncDirectory("/");
    await this.commit({ levels });
  }

  private async writeTables(parts: readonly KeyVersion[][]): Promise<string[]> {
    const names: string[] = [];
    for (const versions of parts.filter((part) => part.length > 0)) {
      const name = `${this.nextFile++}.table`;
      await this.writeWhole(name, versions);
      this.tables.set(name, versions);
      names.push(name);
    }
    return names;
  }

  private async commit(changes: Partial<StoreManifest>): Promise<void> {
    const manifest = { ...this.manifest, ...changes, nextFile: this.nextFile };
    await this.saveManifest(manifest);
    this.manifest = manifest;
    await this.removeObsolete();
  }

  private async saveManifest(manifest: StoreManifest): Promise<void> {
    await this.writeWhole("MANIFEST.new", manifest);
    await this.fs.rename("/MANIFEST.new", "/MANIFEST");
    await this.fs.syncDirectory("/");
  }

  private async removeObsolete(): Promise<void> {
    const live = new Set(["MANIFEST", this.manifest.log, ...this.manifest.levels.flat()]);
    for (const name of await this.fs.readdir("/")) {
      if (live.has(name)) continue;
      await this.fs.unlink(`/${name}`);
      this.tables.delete(name);
    }
  }

  private async writeWhole(name: string, content: unknown): Promise<void> {
    const output = await this.fs.open(`/${name}`, NEW_FILE);
    await appendRecord(output, content);
    await output.sync();
    await output.close();
  }

  private async readWhole<Content>(name: string): Promise<Content> {
    const [content] = await this.readRecords<Content>(name);
    if (content === undefined) throw new Error(`${name} is damaged`);
    return content;
  }

  /** Returns the records before the first damaged one. */
  private async readRecords<Content>(name: string): Promise<Content[]> {
    const file = await this.fs.open(`/${name}`, OpenFlag.READ);
    const text = await readText(file);
    await file.close();
    const records: Content[] = [];
    for (const line of text.split("\n")) {
      if (line.slice(0, 8) !== computeChecksum(line.slice(8))) break;
      records.push(JSON.parse(line.slice(8)) as Content);
    }
    return records;
  }
}

export default defineDesign({
  operations: ["read", "write", "delete"],
  place: () => ({ nodes: [{ name: "node-1", mounts: ["local"] }] }),
  async serve(host) {
    const store = new SmallStore(host.fs("local"));
    await store.recover();
    const lock = new Mutex();
    let hasFailed = false;
    return (operation) =>
      lock.run(async () => {
        // A request that waited for the lock must not use the files after the error that stops the node.
        if (hasFailed) return { ok: false, outcome: "unknown", code: "stopping", message: "the disk has failed" };
        if (operation.op === "read") return { ok: true, value: store.get(operation.key) };
        try {
          await store.put(operation.key, operation.op === "write" ? operation.value : null);
        } catch (error) {
          hasFailed = true;
          throw error;
        }
        return { ok: true };
      });
  },
});
