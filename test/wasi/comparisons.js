/** Compares the runs of the compiled examples with the table of hazards, and with each other. */
import { check } from "../package/tools.js";
import { readPage } from "../support/manual.js";
import { run } from "../support/run.js";

/** @typedef {import("../../report/suite-report.ts").SuiteReport["entries"][number]} Entry */

export const COLUMNS = {
  A: "hazard-compaction",
  B: "hazard-manifest",
  C: "primary-partition",
  D: "primary-crash",
  E: "primary-disk-lost",
};

/** @typedef {readonly { row: number, mode: string, design: string, races: readonly string[] }[]} RealRows */

/** @type {RealRows} */
const LIBRARIES = [
  { row: 2, mode: "shared-disk:as-written", design: "./goleveldb/shared-disk.mjs", races: [COLUMNS.A, COLUMNS.B] },
  { row: 9, mode: "raft:read-index", design: "./etcd-raft/store.wasm", races: [] },
];

/** @type {RealRows} */
export const ETCD_SERVER = [{ row: 9, mode: "raft:read-index", design: "./etcd/etcd.mjs", races: [] }];

/** The harms of a race show only in some of its runs. */
const SEEDS_OF_RACE = 6;

/**
 * The harms that only one side may show. docs/benchmarks.md must give the cause of each.
 *
 * @type {Record<string, readonly string[]>}
 */
const DIFFERENCES = { A2: ["stale-reads"], E2: ["failed-reads"] };

/**
 * @param {string} project
 * @param {string} words those after `faultline run`
 * @returns {Promise<Entry[]>}
 */
async function runSeeds(project, words, node = process.execPath) {
  const command = [node, "node_modules/faultline/cli/faultline.js", "run", ...words.split(" "), "--json"];
  const { status, stdout } = await run(command, project);
  if (status !== 0 && status !== 1) throw new Error(`faultline run ${words} has exited with ${status}\n${stdout}`);
  return JSON.parse(stdout).entries;
}

/**
 * Requires each cell of the real libraries to show the harms that the table has recorded for our own design.
 *
 * @param {string} project
 * @param {number} seeds
 */
export async function compareWithTable(project, seeds, rows = LIBRARIES) {
  /** @type {Entry[]} */
  const table = JSON.parse(readPage("report/recorded-hazards.json"));
  for (const { row, mode, design, races } of rows) {
    const runAll = async (/** @type {readonly string[]} */ scenarios, /** @type {number} */ count) =>
      scenarios.length === 0
        ? []
        : runSeeds(project, `${scenarios.join(" ")} --design ${design} --seeds ${count} --workers 1`);
    const others = Object.values(COLUMNS).filter((scenario) => !races.includes(scenario));
    const real = [...(await runAll(races, SEEDS_OF_RACE)), ...(await runAll(others, seeds))];
    const ours = table.filter(({ topology }) => topology === mode);
    for (const [column, scenario] of Object.entries(COLUMNS)) {
      const cell = `${column}${row}`;
      const describe = (/** @type {Entry[]} */ entries) => {
        const data = entries.find((entry) => entry.scenario === scenario)?.data;
        if (data === undefined) throw new Error(`${cell} has no runs`);
        const harms = data.harms.map(({ harm, all }) => (all ? "lost-all" : harm));
        const compared = new Set(harms.filter((harm) => !DIFFERENCES[cell]?.includes(harm)));
        return [...compared].sort().join(", ") || data.state;
      };
      check(`${cell}: ${design} shows ${describe(ours)}`, describe(real) === describe(ours), describe(real));
    }
  }
}

/**
 * Requires the same fingerprints from two workers of this Node as from one worker of each of the others.
 *
 * @param {string} project
 * @param {readonly string[]} nodes
 */
export async function compareFingerprints(project, nodes, rows = LIBRARIES) {
  const designs = rows.map(({ design }) => `--design ${design}`).join(" ");
  // Each of the two workers needs a run.
  const scenarios = rows.length === 1 ? "hazard-crash register" : "hazard-crash";
  const fingerprintsOf = async (/** @type {string} */ node, /** @type {number} */ workers) => {
    const entries = await runSeeds(project, `${scenarios} ${designs} --seed 1 --workers ${workers}`, node);
    return entries.map(({ data }) => data?.fingerprint);
  };
  const expected = await fingerprintsOf(process.execPath, 2);
  check("two runs on two workers have two fingerprints", new Set(expected).size === 2, expected.join());
  for (const node of nodes) {
    const seen = (await fingerprintsOf(node, 1)).join();
    check(`one worker of ${node} gets the same`, seen === expected.join(), `${seen} instead of ${expected.join()}`);
  }
}
