/** Follows each page of the manual in a project of its own, in which the package and vitest are installed. */
import { cpSync } from "node:fs";
import { basename, join } from "node:path";
import { findMissingLine } from "../../tooling/manual/excerpts.js";
import { takeSteps, withoutVariableParts } from "../../tooling/manual/follow.js";
import { readPage } from "../../tooling/manual/pages.js";
import { copyProject } from "../../tooling/manual/project.js";
import { stepsOf } from "../../tooling/manual/steps.js";
import { check } from "./tools.js";

/** @typedef {import("../../tooling/manual/steps.js").Step} Step */

/**
 * @param {{ page: string, projects: readonly { steps: readonly Step[] }[] }} guide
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
      check(
        `${page}: the output is as shown`,
        missing === undefined,
        `${printed}\nlacks: ${missing}\nRun: npm run renew`,
      );
    } else if (step.kind === "output") {
      const isSame = withoutVariableParts(step.text) === withoutVariableParts(printed);
      check(`${page}: the whole output is as shown`, isSame, `${printed}\nshown:\n${step.text}\nRun: npm run renew`);
    }
  }
}
