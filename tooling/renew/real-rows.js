/** The table in docs/designs.md that puts real systems beside their models. It needs the programs of the gate's job `linux-full`. */
import { existsSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fromCondaForge } from "../programs/conda-forge.js";
import {
  digestOfFiles,
  faultline,
  generating,
  loadProduct,
  readText,
  RenewError,
  replaceFile,
  ROOT,
  withPart,
} from "./step.js";

const PAGE = "docs/designs.md";
const EXAMPLES = "examples/real-systems";
const SEEDS = 3;

/** In the order in which a shell lists the files, so that the rows have the same numbers as with the manual's command. */
const SYSTEMS = [
  { file: "etcd.mjs", name: "etcd", model: "raft:read-index" },
  { file: "postgresql.mjs", name: "PostgreSQL", model: "wal-stream:standby" },
  { file: "redis-cluster.mjs", name: "Redis Cluster", model: "sharded:as-written" },
  { file: "rocksdb.mjs", name: "RocksDB", model: "shared-disk:as-written" },
].map(({ file, ...system }) => ({ ...system, design: `./${EXAMPLES}/${file}` }));

/** What can change a run of these systems, besides the build. */
const SOURCES = {
  files: ["cli/project/templates/etcd", EXAMPLES, "examples/postgresql", "examples/rocksdb"],
  ignored: ["examples/postgresql/README.md", "examples/rocksdb/README.md", "examples/rocksdb/server"],
};

/**
 * Returns a report of these sources, from an earlier try if there is one, because the runs take minutes.
 *
 * @param {string} build
 * @returns {import("../../report/suite-report.ts").SuiteReport}
 */
function runSystems(build) {
  const folder = `out/renew/real-rows/${build}-${digestOfFiles(SOURCES)}`;
  const complete = `${folder}/complete.json`;
  if (!existsSync(join(ROOT, complete))) {
    const etcd = dirname(fromCondaForge(["etcd=3.4.16"], "etcd"));
    const words = ["start", ...SYSTEMS.map(({ design }) => design), "--seeds", `${SEEDS}`, "--out", folder];
    const { status, stdout } = faultline(words, { env: { PATH: [etcd, process.env["PATH"]].join(delimiter) } });
    if (status !== 0) throw new RenewError(`faultline start ended with exit code ${status}:\n${stdout}`);
    replaceFile(complete, readText(`${folder}/report.json`));
  }
  return JSON.parse(readText(complete));
}

/** @type {import("./step.js").Step} */
export const realRows = generating(async () => {
  const { build, compareRealRows } = await loadProduct();
  const { table, differences } = compareRealRows(runSystems(build), SYSTEMS);
  const page = readText(PAGE);
  const explained = [...page.matchAll(/(?<=^- \*\*(?:[A-F]\d+, )*)[A-F]\d+/gm)].map(([address]) => address);
  if (explained.sort().join() !== differences.toSorted().join())
    throw new RenewError(`${PAGE} must explain exactly the cells that differ: ${differences.join(", ")}\n${table}`);
  return new Map([[PAGE, withPart(page, "real-rows", table)]]);
});
