/**
 * A plugin for Vitest that compiles the portable sources ahead of the tests, so that Node itself loads them. Vitest
 * would send each of their 1,600 modules through Vite and to each worker, which takes ten times as long. These sources
 * import none of the others and never ask where their file is, so no module is loaded twice or behaves differently.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { transformSync } from "rolldown/utils";
import { PORTABLE_FOLDERS } from "../../tooling/source-folders.js";

const root = join(import.meta.dirname, "../..");
/** loading/code-owner.ts takes what is in dist/ for Faultline's own code. */
const OUTPUT = join(root, "dist/portable");
/** @type {import("rolldown/utils").TransformOptions} */
const OPTIONS = {
  sourcemap: true,
  tsconfig: false,
  typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: "rewrite" },
};

/** @param {string} path */
const changedAt = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** @param {string} source */
const outputOf = (source) => join(OUTPUT, relative(root, source)).replace(/\.ts$/, ".js");

/** @param {string} source */
function compile(source) {
  const text = readFileSync(source, "utf8");
  if (source.endsWith(".json")) return text;
  const { code, map, errors } = transformSync(source, text, OPTIONS);
  if (errors.length > 0) throw errors[0];
  // With the map, the stack of a failed test names the lines of the source.
  const encoded = Buffer.from(JSON.stringify({ ...map, sources: [source], sourcesContent: [] })).toString("base64");
  return `${code}//# sourceMappingURL=data:application/json;base64,${encoded}\n`;
}

/** Compiles the sources that have changed, and returns all of them. */
function compileChanged() {
  const compilerChangedAt = Math.max(changedAt(import.meta.filename), changedAt(join(root, "package-lock.json")));
  const sources = PORTABLE_FOLDERS.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((path) => join(root, folder, path)),
  ).filter((path) => /(?<!\.d)\.(ts|json)$/.test(path) && !path.startsWith(join(root, "host/nodejs", sep)));
  for (const source of sources) {
    const output = outputOf(source);
    if (changedAt(output) > Math.max(changedAt(source), compilerChangedAt)) continue;
    mkdirSync(dirname(output), { recursive: true });
    // The gate runs Vitest twice at the same time, and neither may load a file that the other has half written.
    writeFileSync(`${output}.${process.pid}`, compile(source));
    renameSync(`${output}.${process.pid}`, output);
  }
  return new Set(sources);
}

/** @returns {import("vite").Plugin} */
export function compiledSources() {
  const compiled = compileChanged();
  return {
    name: "compiled-sources",
    enforce: "pre",
    config: () => ({ test: { server: { deps: { external: [/\/dist\/portable\//] } } } }),
    resolveId(specifier, importer = root) {
      const source = resolve(dirname(importer), specifier);
      return source.endsWith(".ts") && compiled.has(source) ? outputOf(source) : undefined;
    },
  };
}
