/**
 * Measures the first seed of a sample of the shipped figures again, and fails if they no longer hold. So the product can
 * show them without a warning that another build measured them.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { measure, shippedFile } from "../../tooling/measure.js";
import { differences } from "./support/differences.js";

/** All main designs in one rack, and on each other system those that it treats differently. */
const SAMPLE = {
  "one-rack": [],
  "three-zones": ["shared-disk:careful"],
  "three-regions": ["wal-stream:semi", "raft:lease"],
  "twelve-machines": ["sharded:read-index"],
};

const read = (file) => JSON.parse(readFileSync(file, "utf8"));
const folder = mkdtempSync(join(tmpdir(), "faultline-figures-"));
try {
  for (const [system, designs] of Object.entries(SAMPLE)) {
    const file = join(folder, `${system}.json`);
    measure(system, file, ["--seeds", "1", ...designs]);
    const [shipped, repeated] = [read(shippedFile(system)), read(file)];
    const { equal, compared, wrong } = differences(shipped, repeated);
    if (!isDeepStrictEqual(shipped.system, repeated.system)) wrong.push("the system has changed");
    console.log(`${system}: ${equal} of ${compared} values are exactly the same, ${wrong.length} no longer hold`);
    for (const line of wrong) console.log(`  ${line}`);
    if (wrong.length === 0) continue;
    console.log(`  If that is intended, run: npm run measure -- ${system}`);
    process.exitCode = 1;
  }
} finally {
  rmSync(folder, { recursive: true });
}
