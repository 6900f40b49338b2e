/** Reads source files as the compiler does, so that a comment, a type or the layout is no change. */
import { minifySync, parseSync, transformSync, Visitor } from "rolldown/utils";

const KEEP_CODE = { compress: false, mangle: false };

/** Most steps read the same files. @type {Map<string, string>} */
const stripped = new Map();

/**
 * Returns what a file does when it runs. Only TypeScript is stripped: scripts are templates and examples, which guides quote.
 *
 * @param {string} path
 * @param {string} source
 */
export function stripCode(path, source) {
  if (!/\.tsx?$/.test(path)) return source;
  let code = stripped.get(source);
  if (code === undefined) {
    const compiled = transformSync(path, source, { tsconfig: false });
    code = compiled.errors.length > 0 ? source : minifySync("code.js", compiled.code, KEEP_CODE).code;
    stripped.set(source, code);
  }
  return code;
}

/**
 * Lists the strings of a TypeScript file that have a space, such as summaries and the messages of errors.
 *
 * @param {string} path
 * @param {string} source
 */
export function listTexts(path, source) {
  /** @type {string[]} */
  const strings = [];
  new Visitor({
    Literal: ({ value }) => void (typeof value === "string" && strings.push(value)),
    TemplateElement: ({ value }) => void strings.push(value.raw),
  }).visit(parseSync("code.js", stripCode(path, source)).program);
  return strings.filter((text) => text.includes(" "));
}
