/**
 * Published mistakes of storage engines. A language model chose the reports, and wrote an analogous mistake into
 * `small-store.ts` for each. The order of the SHA-256 hashes of their names divides them into two halves.
 */
import type { Flaw } from "./flaws.ts";

/** The scenario for storage was tuned on these. */
export const TUNED_STORAGE_FLAWS: readonly Flaw[] = [
  // https://github.com/facebook/rocksdb/commit/d757355cbf
  {
    design: "store",
    name: "table-sync-ignored",
    rule: "A table whose sync failed does not replace the log.",
    change: ["await output.sync();", 'try { $& } catch (error) { if (!name.endsWith(".table")) throw error; }'],
  },
  // https://github.com/tikv/raft-engine/issues/141
  {
    design: "store",
    name: "tombstone-dropped",
    rule: "A tombstone stays as long as an older table may have the key.",
    change: ["value !== null || !isLast", "value !== null"],
  },
  // https://github.com/facebook/rocksdb/issues/6288
  {
    design: "store",
    name: "read-error-ends-log",
    rule: "A read error during recovery is not the end of the log.",
    change: [
      "await readText(file);",
      'await (name.endsWith(".log") ? readText(file).catch(() => "") : readText(file));',
    ],
  },
  // https://github.com/google/leveldb/issues/1285
  {
    design: "store",
    name: "short-read-ends-file",
    rule: "A read may return fewer bytes than the file has left.",
    change: ["if (count === 0) break;", "break;"],
  },
  // https://github.com/facebook/rocksdb/pull/12865
  {
    design: "store",
    name: "manifest-error-ignored",
    rule: "Files become obsolete only once the new manifest is written.",
    change: ['await this.writeWhole("MANIFEST.new", manifest);', "try { $& } catch { return; }"],
  },
  // Its hash put this mistake into the other half, but a mutation that served for tuning turned out to be the same.
  // https://github.com/facebook/rocksdb/pull/14780
  {
    design: "store",
    name: "recovered-table-unnamed",
    rule: "Recovery syncs the folder before the manifest names its new table.",
    change: ['await this.fs.syncDirectory("/"); //', "if (this.log !== undefined) $&"],
  },
];

/** These were kept aside until the scenario for storage was finished. */
export const UNSEEN_STORAGE_FLAWS: readonly Flaw[] = [
  // https://github.com/rustic-ai/uni-db/issues/275
  {
    design: "store",
    name: "manifest-required",
    rule: "A store that crashed before its first manifest must open again.",
    change: ['names.includes("MANIFEST")', "names.length > 0"],
  },
  // https://github.com/facebook/rocksdb/issues/4990
  {
    design: "store",
    name: "outputs-removed",
    rule: "A manifest whose sync failed may still count, so its new files must stay.",
    change: [
      "await this.saveManifest(manifest);",
      "try { $& } catch (error) { await this.removeObsolete(); throw error; }",
    ],
  },
  // https://github.com/vmware/splinterdb/issues/454
  {
    design: "store",
    name: "overflow-dropped",
    rule: "A compaction writes all its data, even if one table cannot hold it.",
    change: ["splitBySize(kept)", "splitBySize(kept).slice(0, 1)"],
  },
  // https://github.com/Log2n-io/Typhon/issues/712
  {
    design: "store",
    name: "sequence-reused",
    rule: "After recovery, sequence numbers continue behind those in the log.",
    change: ["this.memtable.at(-1)?.sequence ?? sequence", "sequence"],
  },
];
