import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { copyProject } from "../../tooling/manual/project.js";
import { run } from "../support/run.js";
import { check } from "./tools.js";

const root = join(import.meta.dirname, "../..");

/**
 * Runs the workflow of `faultline init`, and breaks its design.
 *
 * @param {string} home a folder to create
 * @param {string} archive
 */
export async function checkFirstSteps(home, archive) {
  await copyProject(home, archive);
  const shell = (/** @type {string} */ command) => run(["sh", "-c", `${command} 2>&1`], home, { LC_ALL: "C" });
  const expectStatus = async (/** @type {string} */ command, /** @type {number} */ expected, what = command) => {
    const { status, stdout } = await shell(command);
    check(`first steps: ${what}`, status === expected, stdout);
    return stdout;
  };

  await expectStatus("npm init -y", 0);
  await expectStatus("npx faultline init", 0);
  const workflow = readFileSync(join(home, ".github/workflows/faultline.yml"), "utf8");
  const commands = workflow.match(/npx --no-install faultline .*/g) ?? [];
  check("first steps: the workflow has two commands", commands.length === 2, workflow);
  const repeatable = commands.map((command) => command.replace(" hunt ", " hunt --seed 1 --runs 20 "));
  for (const command of repeatable) await expectStatus(command, 0);

  const path = join(home, "design.mjs");
  writeFileSync(path, readFileSync(path, "utf8").replace(/sync: true(?=.*BREAK ME)/, "sync: false"));
  const failure = await expectStatus("npx vitest run design.test.mjs", 1, "the test fails without the sync");
  const namesCause = (/** @type {string} */ text) => /not synced\n[^]*loses power[^]*loses its copy/.test(text);
  check("first steps: the failure names its cause", namesCause(failure), failure);
  const [replay = "false"] = /npx faultline replay .*/.exec(failure) ?? [];
  const replayed = await expectStatus(replay, 1, "the command that it names replays the failure");
  check("first steps: the replay names the same cause", namesCause(replayed), replayed);

  const compiler = `node "${join(root, "node_modules/typescript/lib/tsc.js")}" --typeRoots "${join(root, "node_modules/@types")}"`;
  for (const file of readdirSync(join(root, "cli/project/templates/designs"))) {
    const name = basename(file, ".ts");
    await expectStatus(`npx faultline init ${name} --template ${name} --typescript`, 0);
    await expectStatus(`${compiler} --project ${name}`, 0, `the template ${name} has correct types`);
    await expectStatus(`cd ${name} && npx faultline run ./scenario.ts --seeds 10`, 0);
  }
  const examples = "node_modules/faultline/examples/*/repaired.ts";
  const options = "--noEmit --strict --module preserve --allowImportingTsExtensions";
  await expectStatus(`${compiler} ${options} ${examples}`, 0, "the examples have correct types");
}
