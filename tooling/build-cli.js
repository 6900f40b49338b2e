import { readFileSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { computeBuildHash } from "./build-hash.js";
import { joinLicenses } from "./licenses.js";
import { mergeChunks } from "./merge-chunks.js";
import { replaceFolder } from "./replace-folder.js";

const root = dirname(dirname(fileURLToPath(import.meta.url)));

/** Thrown if the sources cannot be bundled. The message is one plain line; the cause holds the bundler's full output. */
export class BundleError extends Error {
  /** @override */
  name = "BundleError";

  /** @param {unknown} cause */
  constructor(cause) {
    super(summarize(cause), { cause });
  }
}

/**
 * Returns the bundler's first error as one line.
 *
 * @param {unknown} cause
 */
function summarize(cause) {
  const { errors = [] } = /** @type {{ errors?: readonly unknown[] }} */ (cause);
  const [first = cause] = errors;
  const text = stripVTControlCharacters(first instanceof Error ? first.message : String(first));
  const what = (text.split("\n").find((line) => line.trim() !== "") ?? "no reason given")
    .replace(/^\[[^\]]*\] /, "")
    .trim();
  // The bundler prints the location above an excerpt of the source.
  const [, place] = /\[ (\S+:\d+:\d+) \]/.exec(text) ?? [];
  const others = errors.length > 1 ? ` (and ${errors.length - 1} more)` : "";
  return `${place === undefined ? "" : `${place}: `}${what}${others}`;
}

/**
 * Bundles the command line into dist/cli, together with the ES modules of the library.
 *
 * @param {{ readonly forPackage: boolean }} options whether each statement gets a line, and small chunks are merged. That
 *   more than doubles the time, and a checkout needs neither: it has source maps, and no limit on its size.
 * @throws {BundleError} if the bundler fails
 * @throws {import("./build-hash.js").PackageMismatchError} if the installed packages differ from package-lock.json
 */
export async function buildCommandLine({ forPackage }) {
  const { build } = await import("vite");
  const { BREAK_LINES } = await import("./readable-minify.js");
  // Vite's configuration computes the hash too, but Vite would wrap the error. Throw it here first.
  computeBuildHash(root);
  const start = new Date();
  await replaceFolder(join(root, "dist/cli"), async (folder) => {
    const plugins = forPackage ? [BREAK_LINES, await planChunks(build)] : [];
    await bundle(build, { outDir: folder }, plugins);
    const licenses = join(folder, "licenses.md");
    writeFileSync(licenses, joinLicenses([readFileSync(licenses, "utf8")]));
    // Date the bundle back to when it was begun, so that sources changed in the meantime count as newer.
    utimesSync(join(folder, "main.js"), start, start);
  });
}

/**
 * Bundles the sources once to see which program loads what, and returns a plugin that makes fewer chunks of them.
 *
 * @param {typeof import("vite").build} build
 * @returns {Promise<import("vite").Plugin>}
 */
async function planChunks(build) {
  const unwritten = await bundle(build, { write: false, sourcemap: false, license: false }, []);
  const { output } = /** @type {import("rolldown").RolldownOutput} */ (unwritten);
  const chunks = output.filter((part) => part.type === "chunk");
  const names = mergeChunks(chunks, root);
  const groups = [{ name: (/** @type {string} */ id) => names.get(id) ?? null }];
  return {
    name: "merge-chunks",
    outputOptions: (options) => ({ ...options, codeSplitting: { groups, includeDependenciesRecursively: false } }),
  };
}

/**
 * @param {typeof import("vite").build} build
 * @param {import("vite").BuildEnvironmentOptions} options
 * @param {import("vite").PluginOption[]} plugins they follow those of vite.config.ts
 */
async function bundle(build, options, plugins) {
  try {
    // Silent, because Vite also throws every error that it would print.
    return await build({ configFile: join(root, "vite.config.ts"), logLevel: "silent", plugins, build: options });
  } catch (error) {
    throw new BundleError(error);
  }
}

if (process.argv[1] !== undefined && pathToFileURL(process.argv[1]).href === import.meta.url) {
  await buildCommandLine({ forPackage: process.argv.includes("--package") });
}
