/** Compares the runs of the compiled examples with the table of hazards, and with each other. */
import { readPage } from "../../tooling/manual/pages.js";
import { check } from "../package/tools.js";
import { run } from "../support/run.js";

/** @typedef {import("../../report/suite-report.ts").SuiteReport["entries"][number]} Entry */

/** Lag is not among them. Its stale reads are compared in A and B, whose recorded runs still have them. */
export const COLUMNS = {
  A: "hazard-compaction",
  B: "hazard-manifest",
  C: "primary-partition",
  D: "primary-crash",
  E: "primary-disk-lost",
};

/**
 * A real system that stands for a row of the table.
 *
 * @typedef {object} RealRow
 * @property {number} row
 * @property {string} mode
 * @property {string} design
 * @property {readonly string[]} [columns] the letters of the columns to compare; by default all
 * @property {{ design: string, seeds: number }} [races] for columns A and B, if their harms show only in some runs
 * @property {Record<string, readonly string[]>} [differences] by column, the harms that only one side may show.
 *   The example's README must give the cause of each.
 * @property {number} [equalSeeds] the seeds of columns C to E in which both sides must have the same harms; by default all.
 *   In later ones, the real system may have fewer.
 */

/** @typedef {readonly RealRow[]} RealRows */

const RACES = [COLUMNS.A, COLUMNS.B];
const GOLEVELDB = "./goleveldb/shared-disk.mjs";

/** @type {RealRows} */
const LIBRARIES = [
  {
    row: 2,
    mode: "shared-disk:as-written",
    design: GOLEVELDB,
    races: { design: GOLEVELDB, seeds: 6 },
    differences: { A: ["stale-reads"], E: ["failed-reads"] },
  },
  { row: 9, mode: "raft:read-index", design: "./etcd-raft/store.wasm" },
];

/** @type {RealRows} */
export const ETCD_SERVER = [{ row: 9, mode: "raft:read-index", design: "./etcd/etcd.mjs" }];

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
 * Requires each cell of the real systems to show the harms that the table has recorded for our own design.
 *
 * @param {string} project
 * @param {number} seeds
 */
export async function compareWithTable(project, seeds, rows = LIBRARIES) {
  /** @type {Entry[]} */
  const table = JSON.parse(readPage("report/recorded-hazards.json"));
  for (const {
    row,
    mode,
    design,
    columns = Object.keys(COLUMNS),
    races = { design, seeds },
    differences = {},
    equalSeeds = seeds,
  } of rows) {
    const chosen = Object.entries(COLUMNS).filter(([column]) => columns.includes(column));
    const runAll = async (/** @type {boolean} */ isRace, /** @type {typeof races} */ each) => {
      const scenarios = chosen.map(([, scenario]) => scenario).filter((name) => RACES.includes(name) === isRace);
      if (scenarios.length === 0) return [];
      return await runSeeds(
        project,
        `${scenarios.join(" ")} --design ${each.design} --seeds ${each.seeds} --workers 1`,
      );
    };
    const real = [...(await runAll(true, races)), ...(await runAll(false, { design, seeds }))];
    for (const { scenario, data } of real)
      console.log(
        `  ${scenario}: ${data?.harms.map(({ harm, runs }) => `${harm} in ${runs} runs`).join(", ") || "no harm"}`,
      );
    const ours = table.filter(({ topology }) => topology === mode);
    for (const [column, scenario] of chosen) {
      const cell = `${column}${row}`;
      const [model, program] = [ours, real].map((entries) => entries.find((each) => each.scenario === scenario)?.data);
      if (model === undefined || program === undefined) throw new Error(`${cell} has no runs`);
      /** @param {typeof model} data @param {number} lastSeed */
      const listHarms = (data, lastSeed) => {
        const met = data.harms.filter(({ smallestSeed }) => smallestSeed <= lastSeed);
        const harms = new Set(met.map(({ harm, all }) => (all ? "lost-all" : harm)));
        return [...harms].filter((harm) => !differences[column]?.includes(harm)).sort();
      };
      const lastSeed = RACES.includes(scenario) ? races.seeds : equalSeeds;
      const describe = (/** @type {typeof model} */ data) =>
        listHarms(data, lastSeed).join(", ") || (data.harms.length > 0 ? "safe" : data.state);
      check(`${cell}: ${design} shows ${describe(model)}`, describe(program) === describe(model), describe(program));
      const further = listHarms(program, Infinity).filter((harm) => !listHarms(model, Infinity).includes(harm));
      check(`${cell}: no later seed has a harm that the model lacks`, further.length === 0, further.join(", "));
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
