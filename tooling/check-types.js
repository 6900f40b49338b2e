/** `npm run typecheck`: checks each source file once, with the types of only the platform that it runs on. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = join(import.meta.dirname, "..");
// The native compiler needs a fifth of the time. The package `typescript` is still needed for its API.
const compiler = join(dirname(fileURLToPath(import.meta.resolve("typescript-native/package.json"))), "bin/tsc");
const state = join(root, "node_modules/.cache/typescript");

/** Most of the sources are in this project. The others read its declarations, or each would check those sources again. */
const PORTABLE = "tsconfig.portable.json";
const OTHERS = [
  "tsconfig.json",
  "host/browser/tsconfig.json",
  "report-ui/tsconfig.json",
  "bench/protocols/tsconfig.json",
  "tsconfig.examples.json",
];

/**
 * Writes a configuration that extends a project, and returns its path. The projects themselves have no references,
 * because editors, lint and the bundler must read the sources, and not declarations that may be missing or outdated.
 *
 * @param {string} project
 * @param {object} compilerOptions
 * @param {readonly string[]} references
 */
function extendProject(project, compilerOptions, references) {
  const path = join(state, project.replaceAll("/", "-"));
  const configuration = {
    extends: join(root, project),
    compilerOptions: { incremental: true, tsBuildInfoFile: `${path}.tsbuildinfo`, rootDir: root, ...compilerOptions },
    references: references.map((reference) => ({ path: reference })),
  };
  writeFileSync(path, JSON.stringify(configuration));
  return path;
}

/**
 * Checks a project and prints its errors.
 *
 * @param {string} project
 * @param {string} configuration
 * @returns {Promise<boolean>} whether there were no errors
 */
async function check(project, configuration) {
  // Each further checker of a project would work out the shared types again.
  const parameters = ["-p", configuration, "--checkers", "1"];
  const child = spawn(process.execPath, [compiler, ...parameters], { cwd: root, stdio: ["ignore", "pipe", "inherit"] });
  let printed = "";
  child.stdout.setEncoding("utf8").on("data", (text) => (printed += text));
  const [status] = await once(child, "close");
  if (status !== 0) process.stdout.write(`${project}:\n${printed}`);
  return status === 0;
}

mkdirSync(state, { recursive: true });
const emitting = { composite: true, noEmit: false, emitDeclarationOnly: true, outDir: join(state, "portable") };
const portable = extendProject(PORTABLE, emitting, []);
const outcomes = [
  await check(PORTABLE, portable),
  ...(await Promise.all(OTHERS.map((project) => check(project, extendProject(project, {}, [portable]))))),
];
process.exitCode = outcomes.every(Boolean) ? 0 : 1;
