/**
 * Turns each file into a function, once. Every start of a node calls these functions again, and so gets modules of its
 * own.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unescape } from "node:querystring";
import { compileFunction } from "node:vm";
import { nodeBinding } from "../patches/patches.ts";
import { REQUIRE_ALIVE, withGuardedCatches } from "./catch-guard.ts";
import { withOwnImport, IMPORT } from "./dynamic-import.ts";
import { HELPER, transformModule, type ModuleShape } from "./es-transform.ts";
import { oncePerFile } from "./file-cache.ts";
import { DATA_URL, TYPESCRIPT } from "./resolve.ts";
import { rememberSourceMap } from "./source-maps.ts";
import { toolkit } from "./toolkit.ts";

/** Node's own `fetch`. The built-in copy has one pool of connections and one timer, so each process loads it anew. */
export const UNDICI = "node:internal/deps/undici/undici";

/** The outer names of every file. */
const GLOBALS = ["global", "globalThis", REQUIRE_ALIVE];
const COMMON_JS = ["exports", "require", "module", "__filename", "__dirname"];

/** What V8 says if it compiles an ES module as CommonJS. */
const MODULE_SYNTAX = /import statement outside|token 'export'|'import\.meta' outside|await is only valid/;

/** Takes the values of the outer names, and returns the function that runs the file. */
type Wrapper = (...outer: unknown[]) => (...args: unknown[]) => unknown;

export type Compiled =
  /** Its further outer name is `import()`. */
  | { readonly format: "commonjs"; readonly wrapper: Wrapper }
  /** TypeScript that may be meant as CommonJS also gets its three usual names. */
  | { readonly format: "module"; readonly wrapper: Wrapper; readonly shape: ModuleShape };

/** The field `type` of the package that a folder belongs to. */
const packageType: (folder: string) => unknown = oncePerFile((folder) => {
  if (basename(folder) === "node_modules") return undefined;
  const manifest = join(folder, "package.json");
  if (existsSync(manifest)) return (JSON.parse(read(manifest)) as { readonly type?: unknown }).type;
  return folder === dirname(folder) ? undefined : packageType(dirname(folder));
});

/** @throws SyntaxError, or MissingToolkitError */
export const compiled: (file: string) => Compiled = oncePerFile((file) => {
  if (file === UNDICI) return commonJs(file, String(nodeBinding("natives")[UNDICI.slice("node:".length)]));
  if (DATA_URL.test(file)) return esModule(file, sourceIn(file), []);
  if (file.endsWith(".json")) return commonJs(file, `module.exports = ${literalOf(file)};`);
  const isTyped = TYPESCRIPT.test(file);
  const written = read(file).replace(/^#!/, "//");
  const source = isTyped ? withoutTypes(file, written) : written;
  if (/\.m[jt]s$/.test(file) || (!/\.c[jt]s$/.test(file) && packageType(dirname(file)) === "module")) {
    return esModule(file, source, []);
  }
  try {
    return commonJs(file, source);
  } catch (error) {
    const isDeclared = !isTyped && (file.endsWith(".cjs") || packageType(dirname(file)) === "commonjs");
    if (!(error instanceof SyntaxError) || !MODULE_SYNTAX.test(error.message) || isDeclared) throw error;
    return esModule(file, source, isTyped ? ["require", "__filename", "__dirname"] : []);
  }
});

function sourceIn(dataUrl: string): string {
  const text = unescape(dataUrl.replace(DATA_URL, "").replace(/[?#].*/s, ""));
  return DATA_URL.exec(dataUrl)?.[1]?.endsWith(";base64") === true ? Buffer.from(text, "base64").toString() : text;
}

function read(file: string): string {
  return readFileSync(file, "utf8").replace(/^\uFEFF/, "");
}

/** Copying a literal takes a quarter of the time of parsing, and express reads 200 KB of JSON at every start. */
function literalOf(file: string): string {
  const text = read(file);
  // In a literal, this name would set the prototype.
  if (text.includes("__proto__")) return `JSON.parse(${JSON.stringify(text)})`;
  return JSON.stringify(JSON.parse(text));
}

function commonJs(file: string, source: string): Compiled {
  const compile = (text: string): Wrapper =>
    wrap(file, `return (function (${COMMON_JS.join(", ")}) {${text}\n})`, [IMPORT]);
  const wrapper = compile(source);
  const changed = withOwnImport(file === UNDICI ? source : withGuardedCatches(file, source), compile);
  return { format: "commonjs", wrapper: changed === source ? wrapper : compile(changed) };
}

function esModule(file: string, source: string, outer: readonly string[]): Compiled {
  const { program, errors } = toolkit().parse(file, source, {
    lang: "js",
    sourceType: "module",
    showSemanticErrors: true,
  });
  const [error] = errors;
  if (error !== undefined) {
    const line = source.slice(0, error.labels[0]?.start ?? 0).split("\n").length;
    throw new SyntaxError(`${error.message} (${file}:${line})`);
  }
  const { body, shape } = transformModule(source, program);
  const code = `"use strict"; return (${shape.isAsync ? "async " : ""}function* (${HELPER}) {${body}\n})`;
  return { format: "module", wrapper: wrap(file, withGuardedCatches(file, code), outer), shape };
}

function wrap(filename: string, code: string, outer: readonly string[]): Wrapper {
  try {
    return compileFunction(code, [...GLOBALS, ...outer], { filename }) as Wrapper;
  } catch (error) {
    // Node names the place in the first line of the stack only, which a failure does not show.
    if (error instanceof SyntaxError) error.message += ` (${error.stack?.split("\n", 1)[0] ?? filename})`;
    throw error;
  }
}

function withoutTypes(file: string, source: string): string {
  const { code, map, errors } = toolkit().transform(file, source, { sourcemap: true });
  const [error] = errors;
  if (error !== undefined) throw new SyntaxError(`${file}: ${error.message}`);
  if (map !== undefined) rememberSourceMap(file, map);
  // This marks a file whose imports were only types. It may still be CommonJS.
  return code.replace(/^export \{\};$/m, "");
}
