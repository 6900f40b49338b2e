import { dirname, join, relative, sep } from "node:path";
import { defineConfig } from "vite";
import { computeBuildHash } from "./tooling/build-hash.js";
import { COMPRESS_CHINESE } from "./tooling/compress-chinese.js";
import { COMPRESS_RECORDS } from "./tooling/compress-records.js";
import { ES_MODULES, PEERS } from "./tooling/library-modules.js";
import { MINIFY } from "./tooling/readable-minify.js";
import { PORTABLE_FOLDERS } from "./tooling/source-folders.js";

const root = import.meta.dirname;

/** The main program and the programs of its threads and child processes. */
const entries = ["main", "worker", "crash-worker", "check-program", "record-program"];

/**
 * Returns the chunk for a small source that imports nothing. The modules for browsers must not load a source that
 * reads `process`, so the sources for Node get a chunk of their own.
 */
function nameLeaves(id: string, imports: readonly string[]): string | null {
  if (imports.length > 0) return null;
  const [folder = "", subfolder] = relative(root, id).split(sep);
  return PORTABLE_FOLDERS.includes(folder) && subfolder !== "nodejs" ? "leaves" : "node-leaves";
}

/** Bundles the command line and the library: one file for each program and module, and chunks for what they share. */
export default defineConfig({
  root,
  define: { __FAULTLINE_BUILD__: JSON.stringify(computeBuildHash(root)) },
  ssr: { noExternal: true },
  plugins: [COMPRESS_CHINESE, COMPRESS_RECORDS, MINIFY],
  build: {
    ssr: true,
    target: "node20.19",
    outDir: "dist/cli",
    emptyOutDir: true,
    // Only a checkout has the maps: `node --enable-source-maps` shows its stacks with the lines of the sources.
    sourcemap: true,
    license: { fileName: "licenses.md" },
    rolldownOptions: {
      input: Object.fromEntries([
        ...entries.map((name): [string, string] => [name, join(root, "cli", `${name}.ts`)]),
        ["wasi-thread", join(root, "programs/wasi/thread/main.ts")],
        // The module hooks load this by its path.
        ["typescript", join(root, "loading/typescript.ts")],
        ...Object.entries(ES_MODULES).map(([name, source]): [string, string] => [name, join(root, source)]),
      ]),
      external: PEERS,
      // Keep all files in one folder, because chunks locate the worker relative to themselves.
      output: {
        entryFileNames: "[name].js",
        chunkFileNames: "[name]-[hash].js",
        // Vite would turn each `const` into a `var`, whose value V8 must load at every use.
        topLevelVar: false,
        minify: false,
        // Each chunk costs time to load, and a whole block of the disk.
        codeSplitting: {
          groups: [
            // Nearly every program needs these small files.
            { name: "host", test: (id) => dirname(id) === join(root, "host") },
            {
              name: (id, modules) => nameLeaves(id, modules.getModuleInfo(id)?.importedIds ?? []),
              test: (id) => id.endsWith(".ts") && !id.includes("node_modules"),
              minShareCount: 2,
              maxModuleSize: 12_288,
            },
          ],
        },
      },
    },
  },
});
