/** Reads the examples of a page of the manual as steps that a reader would take. CONTRIBUTING.md has the notation. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");

/**
 * @typedef {{ kind: "save", file: string, text: string }
 *   | { kind: "edit", file: string, old: string, replacement: string }
 *   | { kind: "run", commands: readonly { command: string, status: number }[] }
 *   | { kind: "compare", text: string }
 *   | { kind: "quote", file: string, text: string }
 *   | { kind: "unchecked", text: string }} Step
 */

/** The pages that people write. `npm run renew` compares the others, and the generated parts of these. */
export const HAND_WRITTEN = [
  "README.md",
  "README.zh-CN.md",
  ...readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md") && !/^(api-|claim-list)/.test(name))
    .map((name) => `docs/${name.replaceAll("\\", "/")}`),
];

/** @param {string} path within the repository */
export const readPage = (path) => readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n");

const GENERATED = /<!-- generated\b.*?<!-- end -->/gs;
const EDIT = /<!-- edit: (?<edited>\S+): (?<old>.+?) => (?<replacement>.*?) ?-->/;
const BLOCK =
  /(?:<!-- (?<mark>file|from|not run): (?<argument>.+?) -->\s*?)?^(?<indent> *)```(?<language>\w*)\n(?<body>[^]*?)^ *```/;

/** @param {string} page its text @returns {Step[]} */
export function stepsOf(page) {
  const matches = page.replaceAll(GENERATED, "").matchAll(new RegExp(`${EDIT.source}|${BLOCK.source}`, "gm"));
  return [...matches].flatMap(({ groups = {} }) => {
    const { edited, old = "", replacement = "", mark, argument = "", indent = "", language, body = "" } = groups;
    if (edited !== undefined) return /** @type {Step} */ ({ kind: "edit", file: edited, old, replacement });
    if (mark === "not run" || language === "mermaid") return [];
    const text = body.replaceAll(new RegExp(`^${indent}`, "gm"), "");
    if (mark === "from") return { kind: "quote", file: argument, text };
    const file = mark === "file" ? argument : /^(?:\/\/|#) ([\w./-]+\.\w+)\n/.exec(text)?.[1];
    if (file !== undefined) return { kind: "save", file, text };
    if (language === "sh") return { kind: "run", commands: commandsOf(text) };
    return { kind: language === "text" ? "compare" : "unchecked", text };
  });
}

/** @param {string} block */
function commandsOf(block) {
  return block
    .split(/(?<!\\)\n/)
    .filter((line) => !/^\s*(#|$)/.test(line))
    .map((command) => ({ command, status: Number(/#.*(?:exits with|退出码为) (\d+)$/.exec(command)?.[1] ?? 0) }));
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
