/**
 * Packs the package, installs it into an empty folder under each supported version of Node, and runs a suite and the scenario of
 * docs/scenarios.md there. Installs it for all projects and from a git URL. Then tests libraries with it, as
 * docs/crash-testing.md describes, follows docs/node-programs.md, runs examples/, weighs the package, and uses it with each
 * supported version of fast-check.
 *
 * `node test/package/run.js [PART...]` runs only some of the parts below, or a page of the manual such as "docs/ci.md".
 * "first-tier", "manual" and "second-tier" stand for the parts of the gate's jobs package, manual and package-full.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { listGuides } from "../../tooling/manual/pages.js";
import { otherNodes } from "../../tooling/programs/other-nodes.js";
import { run } from "../support/run.js";
import { checkCrashTest } from "./crash-test.js";
import { checkFastCheck, checkWeight } from "./light-package.js";
import { checkTestRunners } from "./test-runners.js";
import { checkFirstSteps } from "./first-steps.js";
import { followGuide } from "./manual.js";
import { checkNodePrograms } from "./node-programs.js";
import { checkNodeVersion } from "./node-version.js";
import { checkGitInstall, checkGlobalInstall, checkOtherManagers } from "./other-installs.js";
import { checkStackTraces } from "./stack-traces.js";
import { pack } from "./tools.js";

const root = join(import.meta.dirname, "../..");

/** The tutorial has a server, and the other page a test with `faultline/node`. */
const FIRST_TIER = ["docs/tutorial.md", "docs/node-programs.md", "this-node", "weight"];

const guides = listGuides("package");
const pages = guides.map(({ page }) => page);

/**
 * @param {readonly string[]} nodes
 * @param {string} home each version gets a folder whose path begins with this
 * @param {string} archive
 */
async function checkNodeVersions(nodes, home, archive) {
  for (const node of nodes) {
    const version = (await run([node, "--print", "process.versions.node"], root)).stdout.trim();
    await checkNodeVersion(node, version, `${home}-${version}`, archive);
  }
}

const folder = mkdtempSync(join(tmpdir(), "faultline-package-"));
try {
  const archive = await pack(folder);

  /** Those that take longest come first. @type {Map<string, (home: string) => Promise<void>>} */
  const parts = new Map([
    ["node-programs", (home) => checkNodePrograms(home, archive, [process.execPath, ...otherNodes()])],
    ["other-nodes", (home) => checkNodeVersions(otherNodes(), home, archive)],
    ["git", (home) => checkGitInstall(home, root)],
    ["test-runners", (home) => checkTestRunners(home, archive)],
    ["init", (home) => checkFirstSteps(home, archive)],
    ["crash-test", (home) => checkCrashTest(home, archive)],
    ["fast-check", (home) => checkFastCheck(home, archive)],
    ["managers", (home) => checkOtherManagers(home, archive)],
    ["stack-traces", (home) => checkStackTraces(home, archive)],
    ["this-node", (home) => checkNodeVersions([process.execPath], home, archive)],
    ["weight", (home) => checkWeight(home, archive)],
  ]);
  for (const guide of guides) parts.set(guide.page, (home) => followGuide(guide, home, archive));
  parts.set("global", (home) => checkGlobalInstall(home, archive));

  const others = [...parts.keys()].filter((part) => !FIRST_TIER.includes(part));
  const tiers = new Map([
    ["first-tier", FIRST_TIER],
    ["manual", others.filter((part) => pages.includes(part))],
    ["second-tier", others.filter((part) => !pages.includes(part))],
  ]);
  const given = process.argv.slice(2).flatMap((word) => tiers.get(word) ?? word);
  const wanted = given.length > 0 ? given : [...parts.keys()];
  const unknown = wanted.find((part) => !parts.has(part));
  if (unknown !== undefined) throw new Error(`unknown part '${unknown}'; known: ${[...parts.keys()].join(", ")}`);

  // Most parts use one processor at a time. One more part keeps them busy while npm waits for the registry.
  const worker = async () => {
    for (let part = wanted.shift(); part !== undefined; part = wanted.shift()) {
      const start = performance.now();
      await parts.get(part)?.(join(folder, part));
      process.stdout.write(`✔ ${part}: ${((performance.now() - start) / 1000).toFixed(0)} s\n`);
    }
  };
  const ended = await Promise.allSettled(Array.from({ length: availableParallelism() + 1 }, worker));
  for (const { reason } of ended.filter((each) => each.status === "rejected")) {
    process.stderr.write(`${reason.message}\n`);
    process.exitCode = 1;
  }
} finally {
  rmSync(folder, { recursive: true });
}
