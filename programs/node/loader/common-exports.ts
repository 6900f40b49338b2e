/** An ES module can import by name only those exports of CommonJS that Node finds in its text, before it runs. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { isAbsolute } from "node:path";
import { initSync as initLexer, parse as lexCommonJs, type Exports } from "cjs-module-lexer";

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

function find(source: string): Exports {
  initLexer();
  try {
    return lexCommonJs(source);
  } catch {
    // Node also takes a file that its lexer cannot read to have no named exports.
    return { exports: [], reexports: [] };
  }
}

function resolved(specifier: string, from: string): string[] {
  try {
    return [createRequire(from).resolve(specifier)].filter((file) => isAbsolute(file) && !/\.(json|node)$/.test(file));
  } catch {
    return [];
  }
}
