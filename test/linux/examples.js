/** Follows the examples for RocksDB and Redis with Debian's packages, and compares each with its row of the table of hazards. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { followSteps } from "../package/manual.js";
import { compareWithTable } from "../wasi/comparisons.js";

/** @param {string} project */
export async function checkRocksDb(project) {
  await followSteps("examples/rocksdb/README.md", project);
  const design = "./rocksdb/shared-disk.mjs";
  // In the compaction race, a read fails in only about one run of three.
  const races = { design, seeds: 60 };
  const differences = { E: ["failed-reads"] };
  await compareWithTable(project, 1, [{ row: 2, mode: "shared-disk:as-written", design, races, differences }]);
}

/** @param {string} project */
export async function checkRedis(project) {
  await followSteps("examples/redis/README.md", project);
  cpSync(join(project, "node_modules/faultline/examples/jepsen"), join(project, "jepsen"), { recursive: true });
  cpSync(join(import.meta.dirname, "redis-table"), join(project, "redis-table"), { recursive: true });
  const design = "./redis-table/sentinel.mjs";
  // In the compaction race, a read is stale in only a few runs.
  const races = { design: "./redis-table/replica-reads.mjs", seeds: 40 };
  await compareWithTable(project, 1, [{ row: 4, mode: "wal-stream:async", design, races }]);
}
