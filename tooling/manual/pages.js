/** Lists the pages of the manual, and the projects in which a reader follows them. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { stepsOf } from "./steps.js";

const root = join(import.meta.dirname, "../..");

/** The pages that people write. `npm run renew` compares the others, and the generated parts of these. */
export const HAND_WRITTEN = [
  "README.md",
  "README.zh-CN.md",
  ...readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md") && !/^(api-|claim-list|(commands|unsupported)\.md$)/.test(name))
    .map((name) => `docs/${name.replaceAll("\\", "/")}`),
];

/** @param {string} path within the repository */
export const readPage = (path) => readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n");

/**
 * Divides a page into the parts that a reader follows in an empty project each. A part names the job of the gate that
 * has its compiler. The part before the first mark needs no compiler.
 *
 * @param {string} page its text
 * @returns {{ job: string, text: string, steps: import("./steps.js").Step[] }[]}
 */
export function projectsOf(page) {
  return page
    .split(/(?=<!-- new project: )/)
    .map((text) => ({ job: /^<!-- new project: (.*?) -->/.exec(text)?.[1] ?? "package", text, steps: stepsOf(text) }))
    .filter(({ steps }) => steps.some(({ kind }) => kind === "run"));
}

/**
 * Returns the pages that have commands for a job of the gate, each with its projects for that job. A unit test holds the
 * commands of a Chinese page to its original.
 *
 * @param {string} job
 */
export function listGuides(job) {
  return HAND_WRITTEN.filter((page) => !page.endsWith(".zh-CN.md"))
    .map((page) => ({ page, projects: projectsOf(readPage(page)).filter((project) => project.job === job) }))
    .filter(({ projects }) => projects.length > 0);
}
