/** The measurements that the product contains, in evaluation/saved/. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { SIMULATED_FOLDERS } from "../source-folders.js";
import { differences, outdatedDesigns } from "./figure-differences.js";
import { faultline, loadProduct, RenewError, ROOT, WORK } from "./step.js";

/** Modes that nobody should choose, but about which the evaluated proposal makes claims. */
const FOR_CLAIMS = ["shared-disk:as-written", "wal-stream:full"];

/**
 * The lists of designs to measure on each standard system, and those that the gate measures again: all main designs in one
 * rack, and on each other system those that it treats differently. An empty list stands for the main designs.
 *
 * @type {readonly { readonly system: string, readonly lists: readonly string[][], readonly sample: readonly string[] }[]}
 */
const SYSTEMS = [
  { system: "one-rack", lists: [[], FOR_CLAIMS], sample: [] },
  { system: "three-zones", lists: [[]], sample: ["shared-disk:careful"] },
  { system: "three-regions", lists: [[]], sample: ["wal-stream:semi", "raft:lease"] },
  { system: "twelve-machines", lists: [["sharded:read-index"]], sample: ["sharded:read-index"] },
];

/** @param {string} system */
function shippedFile(system) {
  return join(ROOT, "evaluation/saved", `${system}.json`);
}

/**
 * Measures the seeds that a file lacks. The command saves each seed at once, so an interruption loses nothing.
 *
 * @param {string} system
 * @param {string} file
 * @param {readonly string[]} words
 */
function measure(system, file, words) {
  const command = ["compare", "--measure", "--system", system, "--from", file, ...words];
  const { status } = faultline(command);
  if (status !== 0) throw new RenewError(`faultline ${command.join(" ")} ended with exit code ${status}`);
}

/** @type {import("./step.js").Step} */
export const figures = {
  files: [...SIMULATED_FOLDERS, "package-lock.json"],
  ignored: ["scenarios/claims"],

  async renew() {
    const { build, readMeasurements, saveMeasurements } = await loadProduct();
    const renewed = [];
    for (const { system, lists } of SYSTEMS) {
      const file = join(WORK, `${system}-${build}.json`);
      for (const designs of lists) measure(system, file, ["--seeds", "1", ...designs]);
      const shipped = readMeasurements(shippedFile(system));
      const outdated = outdatedDesigns(shipped, readMeasurements(file));
      if (outdated.length === 0) continue;
      measure(system, file, outdated);
      const fresh = readMeasurements(file);
      const batches = [...new Set(fresh.batches.map(({ design }) => design))].flatMap((design) =>
        (outdated.includes(design) ? fresh : shipped).batches.filter((batch) => batch.design === design),
      );
      saveMeasurements(shippedFile(system), { ...fresh, batches });
      renewed.push(`${system} (${outdated.join(", ")})`);
    }
    return renewed;
  },

  async check() {
    const { readMeasurements } = await loadProduct();
    return SYSTEMS.flatMap(({ system, sample }) => {
      const file = join(WORK, `${system}-sample.json`);
      rmSync(file, { force: true });
      measure(system, file, ["--seeds", "1", ...sample]);
      const [shipped, repeated] = [readMeasurements(shippedFile(system)), readMeasurements(file)];
      const { equal, compared, wrong } = differences(shipped, repeated);
      if (!isDeepStrictEqual(shipped.system, repeated.system)) wrong.push("the system has changed");
      console.log(`${system}: ${equal} of ${compared} values are exactly the same, ${wrong.length} no longer hold`);
      return wrong.map((line) => `${system}: ${line}`);
    });
  },
};
