/** Follows each page of the manual in a project of its own, in which the package and vitest are installed. */
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { findMissingLine, HAND_WRITTEN, readPage, stepsOf } from "../support/manual.js";
import { run } from "../support/run.js";
import { check, QUIET } from "./tools.js";

/** The pages that have commands. A unit test holds those of a Chinese page to its original. */
export const GUIDES = HAND_WRITTEN.filter(
  (page) => !page.endsWith(".zh-CN.md") && stepsOf(readPage(page)).some(({ kind }) => kind === "run"),
);

/** test/wasi/run.js follows such pages. @param {string} page */
export const needsCompilers = (page) => page.startsWith("docs/wasi");

/** The pages must not depend on the language or the CI service of this machine. */
const ENVIRONMENT = { LC_ALL: "C", GITHUB_ACTIONS: "", npm_config_audit: "false", npm_config_fund: "false" };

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
 * @param {string} page
 * @param {string} home a folder to create
 * @param {string} archive
 */
export async function followPage(page, home, archive) {
  await copyProject(home, archive);
  await followSteps(page, home);
}

/**
 * @param {string} page
 * @param {string} home a project in which the package is installed
 */
export async function followSteps(page, home) {
  let printed = "";
  for (const step of stepsOf(readPage(page))) {
    if (step.kind === "save") {
      mkdirSync(dirname(join(home, step.file)), { recursive: true });
      writeFileSync(join(home, step.file), step.text);
    } else if (step.kind === "edit") {
      const text = readFileSync(join(home, step.file), "utf8");
      check(`${page}: ${step.file} contains ${step.old}`, text.includes(step.old), text);
      writeFileSync(
        join(home, step.file),
        text.replace(step.old, () => step.replacement),
      );
    } else if (step.kind === "run") {
      printed = "";
      for (const { command, status } of step.commands) {
        const ended = await run(["bash", "-c", `exec 2>&1\n${command}`], home, ENVIRONMENT);
        check(`${page}: ${command}`, ended.status === status, `${ended.stdout}exit code ${ended.status}`);
        printed += ended.stdout;
      }
    } else if (step.kind === "compare") {
      const missing = findMissingLine(step.text, printed);
      check(`${page}: the output is as shown`, missing === undefined, `${printed}\nlacks: ${missing}`);
    }
  }
}
