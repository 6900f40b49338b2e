import { readFileSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { computeBuildHash } from "./build-hash.js";
import { joinLicenses } from "./licenses.js";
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
 * @param {{ readonly lines: boolean }} options whether each statement gets a line, which takes a third of the time. Only the
 *   package needs that, because a checkout has source maps.
 * @throws {BundleError} if the bundler fails
 * @throws {import("./build-hash.js").PackageMismatchError} if the installed packages differ from package-lock.json
 */
export async function buildCommandLine({ lines }) {
  const { build } = await import("vite");
  const { BREAK_LINES } = await import("./readable-minify.js");
  // Vite's configuration computes the hash too, but Vite would wrap the error. Throw it here first.
  computeBuildHash(root);
  const start = new Date();
  await replaceFolder(join(root, "dist/cli"), async (folder) => {
    await bundle(build, folder, lines ? [BREAK_LINES] : []);
    const licenses = join(folder, "licenses.md");
    writeFileSync(licenses, joinLicenses([readFileSync(licenses, "utf8")]));
    // Date the bundle back to when it was begun, so that sources changed in the meantime count as newer.
    utimesSync(join(folder, "main.js"), start, start);
  });
}

/**
 * @param {typeof import("vite").build} build
 * @param {string} outDir
 * @param {import("vite").PluginOption[]} plugins they follow those of vite.config.ts
 */
async function bundle(build, outDir, plugins) {
  try {
    // Silent, because Vite also throws every error that it would print.
    await build({ configFile: join(root, "vite.config.ts"), logLevel: "silent", plugins, build: { outDir } });
  } catch (error) {
    throw new BundleError(error);
  }
}

if (process.argv[1] !== undefined && pathToFileURL(process.argv[1]).href === import.meta.url) {
  await buildCommandLine({ lines: process.argv.includes("--lines") });
}
