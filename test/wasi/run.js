/**
 * Builds programs in Go, Rust and C, and runs them with the packed package, in folders outside the checkout.
 *
 * `node test/wasi/run.js [PART...]` runs only some of the parts below, or "first-tier" or "second-tier" of the gate.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listGuides } from "../../tooling/manual/pages.js";
import { copyProject } from "../../tooling/manual/project.js";
import { GO_VERSIONS, provideCompilers, provideGo } from "../../tooling/programs/compilers.js";
import { checkWasiInput } from "../linux/input/check.js";
import { Project } from "../linux/project.js";
import { followGuide, followSteps } from "../package/manual.js";
import { check, pack } from "../package/tools.js";
import { otherNodes } from "../../tooling/programs/other-nodes.js";
import { runParts } from "../support/run-parts.js";
import { run } from "../support/run.js";
import { checkAdapters } from "./adapters/check.js";
import { checkBuildMistakes, checkModuleBuild, checkOtherLayouts } from "./builds/check.js";
import { compareCalls } from "./calls/compare.js";
import { compareFingerprints, compareWithTable, ETCD_SERVER } from "./comparisons.js";
import { addDebianModules } from "./go-modules.js";
import { checkReleasedCase } from "./released/check.js";
import { checkRequests } from "./requests/check.js";
import { checkStories } from "./stories.js";
import { compareGrpc, compareSystem } from "./system/compare.js";

const EXAMPLES = ["etcd-raft", "goleveldb"];

const folder = mkdtempSync(join(tmpdir(), "faultline-wasi-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
const archive = await pack(folder);
const project = join(folder, "project");

/** @typedef {import("../support/run-parts.js").Parts} Parts */

/** @type {Parts} */
const FIRST_TIER = {
  released: () => checkReleasedCase(project),
};

/** @type {Parts} */
const SECOND_TIER = {
  calls: () => compareCalls(project),
  async guides() {
    for (const guide of listGuides("wasi")) await followGuide(guide, join(folder, guide.page), archive);
  },
  async workflow() {
    const workflow = readFileSync(join(project, ".github/workflows/faultline.yml"), "utf8");
    const commands = workflow.match(/(?<=run: )(?!npm ci).*/g) ?? [];
    check("the workflow builds, runs and hunts", commands.length === 3, workflow);
    for (const command of commands)
      await shell(command.replace(/--seeds \d+/, "--seeds 1").replace(" hunt ", " hunt --seed 1 --runs 20 "));
  },
  async examples() {
    for (const name of EXAMPLES) await followSteps(`examples/${name}/README.md`, project);
  },
  async etcd() {
    await followSteps("examples/etcd/README.md", project);
    await compareWithTable(project, 1, ETCD_SERVER);
    await compareFingerprints(project, otherNodes().slice(-1), ETCD_SERVER);
    await compareGrpc(project, join(project, "etcd/_gopath"));
  },
  async build() {
    for (const version of Object.values(GO_VERSIONS)) await checkModuleBuild(project, version);
    await checkOtherLayouts(project);
    await checkBuildMistakes(project);
  },
  system: () => compareSystem(project),
  adapters: () => checkAdapters(project),
  input: () => checkWasiInput(new Project(project)),
  requests: () => checkRequests(project),
  stories: () => checkStories(project),
  table: () => compareWithTable(project, 3),
  fingerprints: () => compareFingerprints(project, otherNodes()),
};

/** Runs a command in the project, and requires it to succeed. @param {string} command */
async function shell(command) {
  const { status, stdout } = await run(["bash", "-c", `exec 2>&1\n${command}`], project, { GITHUB_ACTIONS: "" });
  check(command, status === 0, stdout);
}

async function buildExamples() {
  await shell("npx faultline init --template go");
  await shell(`cp -r node_modules/faultline/examples/{${EXAMPLES.join()}} .`);
  addDebianModules(project);
  await shell("go mod vendor && cp goleveldb/_storage/*.go vendor/github.com/syndtr/goleveldb/leveldb/storage/");
  for (const name of EXAMPLES)
    await shell(`GOOS=wasip1 GOARCH=wasm go build -trimpath -buildvcs=false -o ${name}/store.wasm ./${name}`);
}

await runParts(FIRST_TIER, SECOND_TIER, async (hasSecondTier) => {
  Object.assign(process.env, hasSecondTier ? provideCompilers(join(folder, "bin")) : provideGo());
  await copyProject(project, archive);
  if (hasSecondTier) await buildExamples();
});
