/**
 * Compiles small programs, and runs them on Linux and with the packed package, in a folder outside the checkout.
 *
 * `node test/linux/run.js [PART...]` runs only some of the parts below, or "first-tier" or "second-tier" of the gate.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { listGuides } from "../../tooling/manual/pages.js";
import { copyProject } from "../../tooling/manual/project.js";
import { provideNewRust } from "../../tooling/programs/compilers.js";
import { fastestNode, otherNodes } from "../../tooling/programs/other-nodes.js";
import { followGuide, followSteps } from "../package/manual.js";
import { pack } from "../package/tools.js";
import { runParts } from "../support/run-parts.js";
import { checkBugs } from "./bugs.js";
import { compareCalls } from "./calls/compare.js";
import { checkOtherCopy } from "./copies.js";
import { checkPlugins, checkPolling, checkPostgres } from "./databases.js";
import { checkDatagrams } from "./datagrams.js";
import { checkRedis, checkRocksDb } from "./examples.js";
import {
  checkAssertions,
  checkCallLog,
  checkCrashStory,
  checkFailures,
  checkHangStory,
  checkPanics,
  checkRefusals,
  checkSurvivedFailures,
  FAILURES,
} from "./failures.js";
import { checkLockUpgrade, checkPermissions, checkRealExecutable } from "./files.js";
import { checkOwnAbort, checkRedisCrashes, checkThreeBugs } from "./findings.js";
import { checkInterpretedInput, checkNativeInput } from "./input/check.js";
import { checkJepsenCases } from "./jepsen/replay.js";
import { checkMappedLog } from "./mappings.js";
import { checkNativeUpgrade, checkProxy } from "./mixed.js";
import { checkDataOutside } from "./outside-disk.js";
import { checkOrdinaryServers } from "./ordinary/check.js";
import { checkMergedImages, checkMigrations, checkSerializableStandby } from "./postgres-image.js";
import { checkScriptWithHelper, checkSingleProcesses } from "./processes.js";
import { Project } from "./project.js";
import { checkRealNode } from "./real-node.js";
import { checkCase, checkRace, checkRepeats, checkSpins, checkWithoutHome } from "./repeats.js";
import { checkPatroni } from "./root-folder.js";
import {
  checkClientPrograms,
  checkJava,
  checkNativeGo,
  checkPython,
  checkPythonForMaelstrom,
  checkPythonUpgrade,
} from "./runtimes.js";
import { checkStartedPrograms, checkStartScripts } from "./scripts.js";
import { checkLifetime, checkSeal } from "./sealing.js";
import { checkLossStories } from "./stories/losses.js";
import { checkTranscripts } from "./stories/transcripts.js";
import { checkServerTemplates } from "./templates.js";
import { checkRedisUpgrades } from "./upgrades.js";

const folder = mkdtempSync(join(tmpdir(), "faultline-linux-test-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
const archive = await pack(folder);
const project = new Project(join(folder, "project"));

/**
 * Compares the calls with a shim that this compiler has built without a warning.
 *
 * @param {string} compiler
 * @param {string} linking
 */
function compareWithShimOf(compiler, linking) {
  const bin = join(folder, compiler);
  mkdirSync(bin);
  writeFileSync(join(bin, "cc"), `#!/bin/sh\nexec ${compiler} -Werror "$@"\n`, { mode: 0o755 });
  compareCalls(project, `${compiler} ${linking}`, { PATH: bin + delimiter + process.env["PATH"], XDG_CACHE_HOME: bin });
}

/** @param {string} job */
async function followGuides(job) {
  for (const guide of listGuides(job)) await followGuide(guide, join(folder, job, guide.page), archive);
}

const FIRST_TIER = {
  seal: () => checkSeal(project),
  repeats: () => checkRepeats(project, [fastestNode()]),
  case: () => checkCase(project),
};

const SECOND_TIER = {
  guide: () => followGuides("linux"),
  calls() {
    compareWithShimOf("gcc", "-pie");
    compareWithShimOf("clang", "-static");
  },
  files() {
    checkPermissions(project);
    checkLockUpgrade(project);
  },
  lifetime: () => checkLifetime(project),
  failures() {
    checkFailures(project, FAILURES.quick);
    checkCrashStory(project);
    checkAssertions(project);
  },
  spins: () => checkSpins(project),
  maelstrom: () => checkPythonForMaelstrom(project),
  node: () => checkRealNode(project),
  rocksdb: () => checkRocksDb(project.folder),
  redis: () => checkRedis(project.folder),
  templates: () => checkServerTemplates(project),
  plugins: () => checkPlugins(project),
  scripts() {
    checkStartScripts(project);
    checkStartedPrograms(project);
  },
  outside: () => checkDataOutside(project),
  polling: () => checkPolling(project),
  postgresql: () => checkPostgres(project),
  migrations() {
    checkMigrations(project);
    checkMergedImages(project);
    checkSerializableStandby(project);
  },
  beanstalkd: () => followSteps("examples/beanstalkd/README.md", project.folder),
  patroni: () => checkPatroni(project),
  rabbitmq: () => followSteps("examples/rabbitmq/README.md", project.folder),
  consul: () => followSteps("examples/consul/README.md", project.folder),
  zookeeper: () => followSteps("examples/zookeeper/README.md", project.folder),
  jepsen: () => checkJepsenCases(project),
  bugs: () => checkBugs(project),
  async "guide-full"() {
    const { PATH } = process.env;
    Object.assign(process.env, provideNewRust(join(folder, "rust")));
    // The parts that follow expect the panics of the machine's own Rust.
    await followGuides("linux-full").finally(() => Object.assign(process.env, { PATH }));
  },
  python() {
    checkPython(project);
    checkPythonUpgrade(project);
  },
  java: () => checkJava(project),
  go: () => checkNativeGo(project),
  input() {
    checkNativeInput(project);
    checkInterpretedInput(project);
  },
  clients: () => checkClientPrograms(project),
  musl() {
    for (const linking of ["-pie", "-static"]) compareCalls(project, `musl-gcc ${linking}`);
    checkRealExecutable(project);
    checkAssertions(project, "musl-gcc -static");
  },
  "failures-full"() {
    checkFailures(project, FAILURES.others);
    checkFailures(project, { abort: FAILURES.others.abort }, "cc -static");
    checkHangStory(project);
    checkPanics(project);
    checkSurvivedFailures(project);
    checkRefusals(project);
  },
  async findings() {
    checkOwnAbort(project);
    checkRedisCrashes(project);
    await checkThreeBugs(project);
  },
  stories() {
    checkTranscripts(project);
    checkLossStories(project);
  },
  "repeats-full": () =>
    checkRepeats(
      project,
      otherNodes().filter((node) => node !== fastestNode()),
    ),
  syscalls: () => checkCallLog(project),
  processes() {
    checkScriptWithHelper(project);
    checkSingleProcesses(project);
  },
  datagrams: () => checkDatagrams(project),
  ordinary: () => checkOrdinaryServers(project),
  copies: () => checkOtherCopy(project),
  mappings: () => checkMappedLog(project),
  race: () => checkRace(project),
  mixed() {
    checkProxy(project);
    checkNativeUpgrade(project);
  },
  upgrades: () => checkRedisUpgrades(project),
  unprivileged: () => checkWithoutHome(project),
};

await runParts(FIRST_TIER, SECOND_TIER, () => copyProject(project.folder, archive));
