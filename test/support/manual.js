/** Lists the pages of the manual and their projects, and compares their excerpts with the whole text. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { stepsOf } from "../../tooling/manual/steps.js";

const root = join(import.meta.dirname, "../..");

/** The pages that people write. `npm run renew` compares the others, and the generated parts of these. */
export const HAND_WRITTEN = [
  "README.md",
  "README.zh-CN.md",
  ...readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md") && !/^(api-|claim-list|commands\.md$)/.test(name))
    .map((name) => `docs/${name.replaceAll("\\", "/")}`),
];

/** @param {string} path within the repository */
export const readPage = (path) => readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n");

/**
 * Divides a page into the parts that a reader follows in an empty project each. A part names the job of the gate that
 * has its compiler. The part before the first mark needs no compiler.
 *
 * @param {string} page its text
 * @returns {{ job: string, steps: import("../../tooling/manual/steps.js").Step[] }[]}
 */
export function projectsOf(page) {
  return page
    .split(/(?=<!-- new project: )/)
    .map((part) => ({ job: /^<!-- new project: (.*?) -->/.exec(part)?.[1] ?? "package", steps: stepsOf(part) }))
    .filter(({ steps }) => steps.some(({ kind }) => kind === "run"));
}

/**
 * Returns the names that the API reference gives as the exports of a module: described, listed or shared.
 *
 * @param {string} module
 * @returns {string[]}
 */
export function documentedExportsOf(module) {
  const name = /(?<=^### )\w+|(?<=^- `)\w+|(?<=^This module also exports .*\[`)\w+/gm;
  return readPage(`docs/api-${module}.md`).match(name) ?? [];
}

/**
 * Returns the first line of an excerpt that does not occur in the whole text, after the lines before it. Spaces and line
 * breaks do not count, because they depend on the width of a terminal. An ellipsis stands for any text.
 *
 * @param {string} excerpt
 * @param {string} whole
 * @returns {string | undefined}
 */
export function findMissingLine(excerpt, whole) {
  const squeeze = (/** @type {string} */ text) => text.replaceAll(/\s+/g, " ").trim();
  const text = squeeze(whole);
  let position = 0;
  return excerpt.split("\n").find((line) =>
    line
      .replace(/^\s*(\/\/|#) …$/, "")
      .split("…")
      .map(squeeze)
      .some((part) => {
        const found = text.indexOf(part, position);
        position = found + part.length;
        return found < 0;
      }),
  );
}
