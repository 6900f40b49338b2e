/**
 * Minifies a bundle so that its stack traces stay readable. The package has no room for source maps, and Node prints the
 * line that threw an uncaught error. Functions and classes keep their names. Indentation, spaces and the names of
 * variables and imports go, because they would make the bundle much larger, and every thread reads it anew.
 */
import { RolldownMagicString } from "rolldown";
import { minifySync, parseSync, Visitor } from "rolldown/utils";

/** The characters after which the next member of a list or an object begins a new line. */
const LINE_WIDTH = 160;

/**
 * Takes the place of the bundler's option `minify`, which runs after all plugins and would join the lines again.
 *
 * @type {import("rolldown").Plugin}
 */
export const MINIFY = {
  name: "minify",
  renderChunk(code, { fileName }, { format, sourcemap }) {
    const minified = minifySync(fileName, code, {
      module: format === "es",
      sourcemap: sourcemap !== false,
      compress: {
        target: "node20.19",
        keepNames: { function: true, class: true },
        // Joined statements would share one line.
        sequences: false,
      },
      mangle: { keepNames: true, toplevel: true },
    });
    const [error] = minified.errors;
    if (error !== undefined) this.error(`${fileName} cannot be minified: ${error.message}`);
    return { code: minified.code, map: minified.map ?? null };
  },
};

/**
 * Gives each statement of minified code a line of its own. It must come after {@link MINIFY}.
 *
 * @type {import("rolldown").Plugin}
 */
export const BREAK_LINES = {
  name: "break-lines",
  renderChunk(code, _, { sourcemap }) {
    const text = new RolldownMagicString(code);
    for (const place of findLineEnds(code)) text.appendLeft(place, "\n");
    const map = sourcemap === false ? null : text.generateMap({ hires: "boundary" }).toString();
    return { code: text.toString(), map };
  },
};

/**
 * Returns the offsets in minified code at which a line should end: after each statement and each variable, and
 * within long literals.
 *
 * @param {string} code
 */
function findLineEnds(code) {
  /** @typedef {{ readonly start: number, readonly end: number }} Span */
  /** @type {Set<number>} */
  const places = new Set();
  const breakAfter = (/** @type {readonly Span[]} */ statements) => {
    // A closing brace needs no line of its own.
    for (const { end } of statements) if (code[end] !== "}") places.add(end);
  };
  const breakLiteral = (/** @type {Span} */ literal, /** @type {readonly (Span | null)[]} */ members) => {
    let lineStart = literal.start;
    for (const member of members) {
      if (member === null || member.end - lineStart <= LINE_WIDTH) continue;
      places.add(member.start);
      lineStart = member.start;
    }
  };
  new Visitor({
    Program: ({ body }) => breakAfter(body),
    BlockStatement: ({ body }) => breakAfter(body),
    ClassBody: ({ body }) => breakAfter(body),
    SwitchCase: ({ consequent }) => breakAfter(consequent),
    VariableDeclaration: ({ declarations }) => {
      for (const { start } of declarations.slice(1)) places.add(start);
    },
    ArrayExpression: (list) => breakLiteral(list, list.elements),
    ObjectExpression: (object) => breakLiteral(object, object.properties),
  }).visit(parseSync("bundle.js", code).program);
  return places;
}
