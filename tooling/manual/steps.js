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

/** @typedef {{ step: Step, start: number, body: [number, number] | undefined, indent: string }} LocatedStep */

const GENERATED = /(?<generated><!-- generated\b[^]*?<!-- end -->)/;
const EDIT = /<!-- edit: (?<edited>\S+): (?<old>.+?) => (?<replacement>.*?) ?-->/;
const BLOCK =
  /(?:<!-- (?<mark>file|from|patch|not run): (?<argument>.+?) -->\s*?|(?<output><!-- output -->)\s*?)?^(?<indent> *)```(?<language>\w*)\n(?<body>[^]*?)^ *```/;

/** @param {string} page its text @returns {Step[]} */
export function stepsOf(page) {
  return locateSteps(page).map(({ step }) => step);
}

/**
 * Returns the steps of a page, each with the place where it begins, and the range and the indentation of its code.
 *
 * @param {string} page its text
 * @returns {LocatedStep[]}
 */
export function locateSteps(page) {
  const matches = page.matchAll(new RegExp(`${GENERATED.source}|${EDIT.source}|${BLOCK.source}`, "dgm"));
  return [...matches].flatMap(({ groups = {}, index: start, indices }) => {
    const step = readStep(groups);
    return step === undefined ? [] : { step, start, body: indices?.groups?.["body"], indent: groups["indent"] ?? "" };
  });
}

/** @param {Readonly<Record<string, string | undefined>>} groups @returns {Step | undefined} */
function readStep(groups) {
  const { edited, old = "", replacement = "", mark, argument = "", indent = "", language, body = "" } = groups;
  if (edited !== undefined) return { kind: "edit", file: edited, old, replacement };
  if (groups["generated"] !== undefined || mark === "not run" || language === "mermaid") return undefined;
  const text = body.replaceAll(new RegExp(`^${indent}`, "gm"), "");
  if (groups["output"] !== undefined) return { kind: "output", text };
  if (mark === "patch") return { kind: "edit", file: argument, old: sideOf(text, "-"), replacement: sideOf(text, "+") };
  if (mark === "from") return { kind: "quote", file: argument, text };
  const file = mark === "file" ? argument : /^(?:\/\/|#) ([\w./-]+\.\w+)\n/.exec(text)?.[1];
  if (file !== undefined) return { kind: "save", file, text };
  if (language === "sh") return { kind: "run", commands: commandsOf(text) };
  return { kind: language === "text" ? "compare" : "unchecked", text };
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
 * Replaces the code of one step.
 *
 * @param {string} page its text
 * @param {number} index the step's place among those of the page
 * @param {string} code
 */
export function withBlock(page, index, code) {
  const { body, indent = "" } = locateSteps(page)[index] ?? {};
  if (body === undefined) throw new RangeError(`step ${index} has no block of code`);
  return page.slice(0, body[0]) + code.replaceAll(/^(?=.)/gm, indent) + page.slice(body[1]);
}
