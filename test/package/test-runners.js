/** Checks that faultline/test works in node:test and in jest, installed from the package. vitest is tried with `faultline init`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../support/run.js";
import { check, QUIET } from "./tools.js";

const JEST = "jest@30";

/** @param {string} header what gives the file its `test` */
const testFile = (header) => `${header}
import * as fc from "fast-check";
import { assertHolds, planArbitrary, runPlan } from "faultline/test";

test("holds", () => assertHolds("hot-key", { topology: "single", seeds: 3 }));
test("property", () =>
  fc.assert(fc.asyncProperty(planArbitrary("register", "single"), async (plan) => (await runPlan(plan)).verdict === "holds"), { numRuns: 3, seed: 1 }));
test("fails", async () => {
  const message = await assertHolds("register", { topology: "raft:as-written", tries: 5 }).catch((error) => error.message);
  if (!/Why: [^]*Replay it: /.test(message)) throw new Error(message);
});
`;

/**
 * @param {string} home an empty folder
 * @param {string} archive the packed package
 */
export async function checkTestRunners(home, archive) {
  mkdirSync(home, { recursive: true });
  writeFileSync(join(home, "package.json"), JSON.stringify({ private: true, type: "module" }));
  await run(["npm", "install", ...QUIET, archive, "fast-check", JEST], home);
  writeFileSync(join(home, "node.mjs"), testFile(`import { test } from "node:test";`));
  writeFileSync(join(home, "jest.test.js"), testFile(""));
  const node = await run([process.execPath, "--test-reporter=tap", "node.mjs"], home);
  check("faultline/test works in node:test", node.stdout.includes("# pass 3"), node.stdout);
  const unawaited = `import { assertHolds } from "faultline/test";
import { test } from "node:test";
test("forgets", () => void assertHolds("hot-key", { topology: "single", seeds: 1000 }));`;
  writeFileSync(join(home, "unawaited.mjs"), unawaited);
  const forced = await run([process.execPath, "--test", "--test-force-exit", "unawaited.mjs"], home);
  const isNoticed = forced.status === 1 && forced.stdout.includes("ended while assertHolds was still running");
  check("a missing await fails a process that node:test ends by force", isNoticed, forced.stdout);
  const jest = ["--experimental-vm-modules", "node_modules/jest/bin/jest.js", "--testTimeout=300000"];
  const { stdout } = await run([process.execPath, ...jest, "--json"], home);
  check("faultline/test works in jest", stdout.includes('"numPassedTests":3,'), stdout);
}
