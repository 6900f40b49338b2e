/** Follows each page of the manual in a project of its own, in which the package and vitest are installed. */
import { copyFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { takeSteps, withoutVariableParts } from "../../tooling/manual/follow.js";
import { stepsOf } from "../../tooling/manual/steps.js";
import { findMissingLine, HAND_WRITTEN, projectsOf, readPage } from "../support/manual.js";
import { run } from "../support/run.js";
import { check, QUIET } from "./tools.js";

/** @typedef {import("../../tooling/manual/steps.js").Step} Step */

/**
 * Returns the pages that have commands for a job of the gate, each with the steps of its projects for that job. A unit
 * test holds the commands of a Chinese page to its original.
 *
 * @param {"package" | "wasi" | "linux"} job
 */
export function listGuides(job) {
  return HAND_WRITTEN.filter((page) => !page.endsWith(".zh-CN.md"))
    .map((page) => ({ page, projects: projectsOf(readPage(page)).filter((project) => project.job === job) }))
    .filter(({ projects }) => projects.length > 0);
}

/** @type {Promise<string> | undefined} */
let installed;

/** Installs once, because a copy is several times faster. @param {string} archive */
async function install(archive) {
  const project = join(dirname(archive), "manual");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), JSON.stringify({ name: "my-project", private: true }));
  copyFileSync(archive, join(project, basename(archive)));
  // The version that this checkout uses, so that a new release cannot change the result.
  const vitest = `vitest@${JSON.parse(readPage("package.json")).devDependencies.vitest}`;
  const { status, stdout } = await run(["npm", "install", "-D", ...QUIET, `./${basename(archive)}`, vitest], project);
  check("npm install of the archive and vitest", status === 0, stdout);
  return project;
}

/**
 * Creates a project in which the package and vitest are installed.
 *
 * @param {string} home a folder to create
 * @param {string} archive
 */
export async function copyProject(home, archive) {
  cpSync(await (installed ??= install(archive)), home, { recursive: true, verbatimSymlinks: true });
}

/**
 * @param {ReturnType<typeof listGuides>[number]} guide
 * @param {string} folder a folder to create
 * @param {string} archive
 */
export async function followGuide({ page, projects }, folder, archive) {
  for (const [index, { steps }] of projects.entries()) {
    const home = join(folder, String(index + 1));
    // The tutorial's reader begins with only the archive, and installs it as the first step.
    if (page === "docs/tutorial.md") cpSync(archive, join(home, basename(archive)));
    else await copyProject(home, archive);
    await followSteps(page, home, steps);
  }
}

/**
 * @param {string} page
 * @param {string} home the reader's folder
 * @param {readonly Step[]} [steps] by default, all steps of the page
 */
export async function followSteps(page, home, steps = stepsOf(readPage(page))) {
  for await (const { step, printed } of takeSteps(page, steps, home)) {
    if (step.kind === "compare") {
      const missing = findMissingLine(step.text, printed);
      check(`${page}: the output is as shown`, missing === undefined, `${printed}\nlacks: ${missing}`);
    } else if (step.kind === "output") {
      const isSame = withoutVariableParts(step.text) === withoutVariableParts(printed);
      check(`${page}: the whole output is as shown`, isSame, `${printed}\nshown:\n${step.text}\nRun: npm run renew`);
    }
  }
}
