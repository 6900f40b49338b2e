import { text, UsageError } from "../terminal/usage-error.ts";

/** A key that one object has twice. Parsers keep the second value and drop the first without a word. */
interface RepeatedKey {
  readonly key: string;
  /** Counted from 1. */
  readonly firstLine: number;
  readonly line: number;
}

/** Space or a comment, a text in quotes, a word, or any other character. */
const TOKEN =
  /(\s+|\/\/.*|\/\*[^]*?\*\/)|"[^"\\\n]*(?:\\[^][^"\\\n]*)*"|'[^'\\\n]*(?:\\[^][^'\\\n]*)*'|[\p{ID_Continue}$]+|[^]/uy;
const REGULAR_EXPRESSION = /\/(?:[^/\\[\n]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\//y;
/** The text of a template, up to its end or its next expression. */
const TEMPLATE_TEXT = /(?:[^`\\$]|\\[^]|\$(?!\{))*(`|\$\{)/y;
/** After a value, a slash divides. Elsewhere it begins a regular expression. */
const END_OF_VALUE = /(?<!^return)[\p{ID_Continue}$)\]"'`]$/u;
/**
 * A key is a word or a string. This excludes the ")" in TypeScript's `(a, b,): Type`, which is also between "," and
 * ":".
 */
const KEY = /^[\p{ID_Continue}$"']/u;

interface Bracket {
  readonly opening: string;
  /** The position of each key. */
  readonly keys: Map<string, number>;
  /** Reported only at the closing brace, because destructuring, as in `const { a: x, a: y } = b`, may repeat a key. */
  repeated?: RepeatedKey;
}

/**
 * Checks JSON, JSON5, or the object literals of a JavaScript module. Errors of syntax are left to the parser.
 *
 * @throws UsageError that names the key and both lines
 */
export function refuseRepeatedKey(source: string): void {
  const found = findRepeatedKey(source);
  if (found !== undefined) throw new UsageError(text("file-repeated-key", { ...found }));
}

// oxlint-disable-next-line complexity
function findRepeatedKey(source: string): RepeatedKey | undefined {
  const open: Bracket[] = [];
  let [beforeLast, last, lastAt] = ["", "", 0];
  let closed: RepeatedKey | undefined;
  for (let at = 0; at < source.length;) {
    const start = at;
    const [token = "", blank] = matchAt(TOKEN, source, at) ?? [];
    at += Math.max(1, token.length);
    if (blank !== undefined) continue;
    if (closed !== undefined && token !== "=" && token !== "of") return closed;
    closed = undefined;
    const inner = open.at(-1);
    if (token === "`" || (token === "}" && inner?.opening === "${")) {
      if (token === "}") open.pop();
      const [part = "", end] = matchAt(TEMPLATE_TEXT, source, at) ?? [];
      at += part.length;
      if (end === "${") open.push({ opening: end, keys: new Map() });
    } else if (token === "/" && !END_OF_VALUE.test(last)) {
      at = start + (matchAt(REGULAR_EXPRESSION, source, start)?.[0].length ?? 1);
    } else if (token === "{" || token === "[" || token === "(") {
      open.push({ opening: token, keys: new Map() });
    } else if (token === "}" || token === "]" || token === ")") {
      closed = open.pop()?.repeated;
    } else if (
      token === ":" &&
      inner?.opening === "{" &&
      (beforeLast === "{" || beforeLast === ",") &&
      KEY.test(last)
    ) {
      const key = last.replace(/^(["'])(.*)\1$/, "$2");
      const first = inner.keys.get(key);
      if (first === undefined) inner.keys.set(key, lastAt);
      else inner.repeated ??= { key, firstLine: lineAt(source, first), line: lineAt(source, lastAt) };
    }
    [beforeLast, last, lastAt] = [last, token, start];
  }
  return closed;
}

function matchAt(pattern: RegExp, source: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(source);
}

function lineAt(source: string, position: number): number {
  return source.slice(0, position).split("\n").length;
}
