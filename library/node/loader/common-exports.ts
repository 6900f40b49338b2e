/** An ES module can import by name only those exports of CommonJS that Node finds in its text, before it runs. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { isAbsolute } from "node:path";
import { packageOfNode } from "./packages-of-node.ts";

interface Found {
  readonly exports: readonly string[];
  /** The specifiers of the modules whose exports it passes on. */
  readonly reexports: readonly string[];
}

const ASSIGNED = /\bexports\s*(?:\.\s*([\p{ID_Continue}$]+)|[[,]\s*(["'])(.*?)\2)/gu;
const LITERAL = /\bmodule\s*\.\s*exports\s*=\s*\{/;
const WORDS = /[\p{ID_Continue}$]+/gu;
const QUOTED_KEYS = /(["'])([^"'\n]*)\1\s*:/g;
const PASSES_ON = /(\bexports\s*=|\.\.\.)\s*require\s*\(|__export|Object\s*\.\s*keys\s*\(/;
const REQUIRED = /\brequire\s*\(\s*(["'])(.*?)\1/g;

function lexer(): { parse(source: string): Found } | undefined {
  return packageOfNode("cjs-module-lexer/lexer") as ReturnType<typeof lexer>;
}

/** Whether {@link exportsOfCommonJs} gives no more names than Node finds. Since Node 24, its lexer is out of reach. */
export const knowsExactExports = (): boolean => lexer() !== undefined;

export function exportsOfCommonJs(first: string): ReadonlySet<string> {
  const names = new Set<string>();
  const files = new Set([first]);
  for (const file of files) {
    const { exports, reexports } = find(readFileSync(file, "utf8"));
    for (const name of exports) names.add(name);
    for (const other of reexports.flatMap((specifier) => resolved(specifier, file))) files.add(other);
  }
  return names;
}

function find(source: string): Found {
  try {
    return lexer()?.parse(source) ?? estimate(source);
  } catch {
    return { exports: [], reexports: [] };
  }
}

/** Finds all that Node's lexer does, and some more. */
function estimate(source: string): Found {
  const all = (pattern: RegExp): string[] =>
    [...source.matchAll(pattern)].map((match) => match.findLast(Boolean) as string);
  return {
    exports: [...all(ASSIGNED), ...(LITERAL.test(source) ? [...all(WORDS), ...all(QUOTED_KEYS)] : [])],
    reexports: PASSES_ON.test(source) ? all(REQUIRED) : [],
  };
}

function resolved(specifier: string, from: string): string[] {
  try {
    return [createRequire(from).resolve(specifier)].filter((file) => isAbsolute(file) && !/\.(json|node)$/.test(file));
  } catch {
    return [];
  }
}
