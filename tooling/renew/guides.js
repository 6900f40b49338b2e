/** The outputs that the guides quote, and the seeds of their hunts that must fail. Both come from following the pages. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listGuides } from "../manual/pages.js";
import { copyProject } from "../manual/project.js";
import { isRenewable, renewProject } from "../manual/renew-project.js";
import { provideCompilers, provideNewRust } from "../programs/compilers.js";
import { buildPackage, COMMAND_INPUTS, packInto, readText, RenewError, replaceFile } from "./step.js";
import { TUTORIAL } from "./tutorial.js";

/** The jobs whose guides need other compilers than the machine's. @type {Readonly<Record<string, (folder: string) => Record<string, string>>>} */
const COMPILERS = { wasi: provideCompilers, "linux-full": provideNewRust };

/** @type {string | undefined} */
let archive;

/** They share one listener, because Node warns of more than ten. @type {string[]} */
const folders = [];
process.once("exit", () => folders.forEach((folder) => rmSync(folder, { recursive: true })));

function createFolder() {
  const folder = mkdtempSync(join(tmpdir(), "faultline-guides-"));
  folders.push(folder);
  return folder;
}

/** Lists the projects of these jobs of the gate that have something to renew. @param {readonly string[]} jobs */
function listProjects(jobs) {
  return jobs
    .flatMap(listGuides)
    .flatMap(({ page, projects }) => projects.map((project) => ({ page, ...project })))
    .filter(({ page, steps }) => page !== TUTORIAL && steps.some(isRenewable));
}

/**
 * Follows the projects with what is built in dist/. Yields each with its renewed text.
 *
 * @param {readonly string[]} jobs
 */
async function* followProjects(jobs) {
  archive ??= packInto(createFolder());
  for (const { page, job, text: written } of listProjects(jobs)) {
    console.log(`  ${page}`);
    const folder = createFolder();
    const home = join(folder, "project");
    await copyProject(home, archive);
    const variables = COMPILERS[job]?.(join(folder, "bin")) ?? {};
    yield { page, written, ...(await renewProject(written, { home, variables })) };
  }
}

/**
 * @param {readonly string[]} jobs
 * @returns {import("./step.js").Step}
 */
function createStep(jobs) {
  return {
    async renew() {
      buildPackage();
      const renewed = new Set();
      const problems = [];
      for await (const { page, written, text, problem } of followProjects(jobs)) {
        if (problem !== undefined) problems.push(`${page}: ${problem}`);
        if (text === written) continue;
        replaceFile(
          page,
          readText(page).replace(written, () => text),
        );
        renewed.add(`${page} (check that its prose still fits)`);
      }
      if (problems.length > 0) throw new RenewError(problems.join("\n"));
      return [...renewed];
    },

    async check() {
      const problems = [];
      for await (const { page, written, text, problem } of followProjects(jobs)) {
        if (problem !== undefined) problems.push(`${page}: ${problem}`);
        else if (text !== written) problems.push(`${page} is out of date`);
      }
      return problems;
    },
  };
}

/** @type {import("./step.js").Step} */
export const guides = {
  ...createStep(["package"]),
  inputs: {
    ...COMMAND_INPUTS,
    files: [...COMMAND_INPUTS.files, ...new Set(listProjects(["package"]).map(({ page }) => page))],
  },
};

/** A step of its own, so that the others can be renewed on a machine without these compilers. */
export const compiledGuides = createStep(["wasi", "linux", "linux-full"]);
