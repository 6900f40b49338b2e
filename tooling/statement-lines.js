import { parseSync, Visitor } from "rolldown/utils";

/**
 * Gives each statement of minified code a line of its own. Node prints the line that threw an uncaught error, which
 * must not be a whole bundle; but indentation and spaces would make the library a fifth larger.
 *
 * @param {string} code
 */
export function withStatementLines(code) {
  /** @type {number[]} */
  const ends = [];
  const collect = (/** @type {{ readonly body: readonly { readonly end: number }[] }} */ { body }) => {
    for (const { end } of body) ends.push(end);
  };
  const { program } = parseSync("bundle.js", code);
  new Visitor({ Program: collect, BlockStatement: collect, ClassBody: collect }).visit(program);
  ends.sort((a, b) => a - b).push(code.length);
  return ends.map((end, at) => code.slice(ends[at - 1] ?? 0, end)).join("\n");
}
