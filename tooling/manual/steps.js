/** Reads the examples of a page of the manual as steps that a reader would take. CONTRIBUTING.md has the notation. */

/**
 * @typedef {{ kind: "save", file: string, text: string }
 *   | { kind: "edit", file: string, old: string, replacement: string }
 *   | { kind: "run", commands: readonly { command: string, status: number }[] }
 *   | { kind: "compare", text: string }
 *   | { kind: "output", text: string }
 *   | { kind: "quote", file: string, text: string }
 *   | { kind: "unchecked", text: string }} Step
 */

const GENERATED = /<!-- generated\b.*?<!-- end -->/gs;
const EDIT = /<!-- edit: (?<edited>\S+): (?<old>.+?) => (?<replacement>.*?) ?-->/;
const BLOCK =
  /(?:<!-- (?<mark>file|from|patch|not run): (?<argument>.+?) -->\s*?|(?<output><!-- output -->)\s*?)?^(?<indent> *)```(?<language>\w*)\n(?<body>[^]*?)^ *```/;

/** @param {string} page its text @returns {Step[]} */
export function stepsOf(page) {
  const matches = page.replaceAll(GENERATED, "").matchAll(new RegExp(`${EDIT.source}|${BLOCK.source}`, "gm"));
  return [...matches].flatMap(({ groups = {} }) => {
    const { edited, old = "", replacement = "", mark, argument = "", indent = "", language, body = "" } = groups;
    if (edited !== undefined) return /** @type {Step} */ ({ kind: "edit", file: edited, old, replacement });
    if (mark === "not run" || language === "mermaid") return [];
    const text = body.replaceAll(new RegExp(`^${indent}`, "gm"), "");
    if (groups["output"] !== undefined) return { kind: "output", text };
    if (mark === "patch")
      return { kind: "edit", file: argument, old: sideOf(text, "-"), replacement: sideOf(text, "+") };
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

/** Returns the text before or after a diff. @param {string} diff @param {"-" | "+"} sign */
function sideOf(diff, sign) {
  const lines = diff.split("\n").filter((line) => line.startsWith(sign) || line.startsWith(" "));
  return lines.map((line) => line.slice(1)).join("\n");
}

/**
 * Replaces the contents of the blocks that are marked `<!-- output -->`.
 *
 * @param {string} page its text
 * @param {readonly string[]} outputs one for each such block, in the order of the page
 */
export function withOutputs(page, outputs) {
  let next = 0;
  return page.replaceAll(/(?<=<!-- output -->\s*```text\n)[^]*?(?=^```)/gm, (old) => outputs[next++] ?? old);
}
