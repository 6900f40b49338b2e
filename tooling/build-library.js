import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { buildDeclarations } from "./build-declarations.js";
import { computeBuildHash } from "./build-hash.js";
import { COMMON_JS_MODULES, ES_MODULES, MODULE_SOURCES, PEERS } from "./library-modules.js";
import { joinLicenses } from "./licenses.js";
import { BREAK_LINES, MINIFY } from "./readable-minify.js";
import { replaceFolder } from "./replace-folder.js";

const root = dirname(dirname(fileURLToPath(import.meta.url)));

/**
 * Writes the library into dist/lib. An ES module only passes on what its bundle in dist/cli exports, so build the command
 * line first. The CommonJS modules are bundled here.
 *
 * @param {{ readonly declarations: boolean }} options whether to write NAME.d.ts too, which takes most of the time
 * @throws {Error} if the sources do not compile
 */
export async function buildLibrary({ declarations }) {
  await replaceFolder(join(root, "dist/lib"), async (folder) => {
    await bundleCommonJs(folder, { ...COMMON_JS_MODULES, node: "programs/node/required.ts" });
    for (const [name, source] of Object.entries(COMMON_JS_MODULES)) await forward(folder, name, source);
    for (const name of Object.keys(ES_MODULES)) {
      writeFileSync(join(folder, `${name}.js`), `export * from "../cli/${name}.js";\n`);
    }
    if (declarations) await buildDeclarations(folder, MODULE_SOURCES, PEERS);
  });
}

/**
 * @param {string} outDir
 * @param {Readonly<Record<string, string>>} entries
 */
async function bundleCommonJs(outDir, entries) {
  const { build } = await import("vite");
  const input = Object.fromEntries(Object.entries(entries).map(([name, source]) => [name, join(root, source)]));
  await build({
    configFile: false,
    root,
    logLevel: "silent",
    define: { __FAULTLINE_BUILD__: JSON.stringify(computeBuildHash(root)) },
    ssr: { noExternal: true },
    plugins: [MINIFY, BREAK_LINES],
    build: {
      ssr: true,
      target: "node20.19",
      outDir,
      license: { fileName: "licenses.md" },
      rolldownOptions: {
        input,
        output: { format: "cjs", entryFileNames: "[name].cjs", chunkFileNames: "[name]-[hash].cjs", minify: false },
      },
    },
  });
  const licenses = join(outDir, "licenses.md");
  writeFileSync(licenses, joinLicenses([readFileSync(licenses, "utf8")]));
}

/**
 * Writes the ES module that passes on what a CommonJS module exports, and gives both the same declarations.
 *
 * @param {string} folder
 * @param {string} name
 * @param {string} source
 */
async function forward(folder, name, source) {
  const exported = /** @type {{ default: object }} */ (await import(pathToFileURL(join(folder, `${name}.cjs`)).href))
    .default;
  const names = Object.keys(exported).join(", ");
  if (names === "") throw new Error(`${source} exports nothing`);
  writeFileSync(join(folder, `${name}.js`), `import all from "./${name}.cjs";\nexport const { ${names} } = all;\n`);
  writeFileSync(join(folder, `${name}.d.cts`), `export * from "./${name}.js";\n`);
}

if (process.argv[1] !== undefined && pathToFileURL(process.argv[1]).href === import.meta.url) {
  await buildLibrary({ declarations: process.argv.includes("--declarations") });
}
