/**
 * `npm test`: the quick static checks and unit tests. `--thorough` adds the other checks and the slow and long tests, and runs
 * all tests at their full size. All other arguments go to Vitest.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { delimiter, join, sep } from "node:path";

const root = join(import.meta.dirname, "..");
/** @type {{ readonly scripts: Readonly<Record<string, string>> }} */
const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

/** Scripts of package.json. Those that find most mistakes come first. */
const QUICK_CHECKS = ["typecheck", "lint:quick", "format:check"];
/** The rules of lint that need types take most of its time. The last two checks read every module again. */
const ALL_CHECKS = ["typecheck", "lint", "format:check", "boundaries", "knip"];

/** Lint and the type checker are programs in Go. They end before the memory is used up that their garbage collector would free. */
const GO_SETTINGS = { GOGC: "off", GOMEMLIMIT: "3GiB" };
/** Where scripts find their programs, as if npm had started them, which takes longer. */
const PATH = [join(root, "node_modules/.bin"), process.env["PATH"]].join(delimiter);

/**
 * @param {import("node:child_process").ChildProcess} child
 * @returns {Promise<boolean>} whether it succeeded
 */
async function ended(child) {
  const [status] = await once(child, "close");
  return status === 0;
}

/**
 * Runs a script and keeps its output for the end, because the tests are printing meanwhile.
 *
 * @param {string} name
 * @returns {Promise<{ readonly passed: boolean, readonly report: string }>}
 */
async function check(name) {
  const start = performance.now();
  const child = spawn(/** @type {string} */ (scripts[name]), {
    cwd: root,
    env: { ...process.env, ...GO_SETTINGS, PATH },
    shell: true,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let printed = "";
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (text) => (printed += text));
  const passed = await ended(child);
  if (!passed) process.stdout.write(`✘ npm run ${name} has failed; its output follows the tests\n`);
  const seconds = ((performance.now() - start) / 1000).toFixed(0);
  return { passed, report: `${passed ? "✔" : "✘"} npm run ${name}  ${seconds} s\n${passed ? "" : printed}` };
}

/**
 * Returns the options of Vitest that leave out the tests with a tag. They also exclude the files that have the tag as a
 * whole, because Vitest would load each, with all that it imports, and then run nothing.
 *
 * @param {string} tag
 */
function omitTagged(tag) {
  const comment = new RegExp(`^// @module-tag ${tag}$`, "m");
  const files = readdirSync(join(root, "test"), { recursive: true, encoding: "utf8" })
    .map((path) => `test/${path.replaceAll(sep, "/")}`)
    .filter((path) => path.endsWith(".test.ts") && comment.test(readFileSync(join(root, path), "utf8")));
  return [`--tagsFilter=!${tag}`, ...files.map((path) => `--exclude=${path}`)];
}

// The checks run beside the tests, because tests that wait for a timer or a program leave processors idle.
const vitest = join(root, "node_modules/vitest/vitest.mjs");
const isThorough = process.argv.includes("--thorough");
const given = process.argv.slice(2).filter((word) => word !== "--thorough");
const env = isThorough ? { ...process.env, FAULTLINE_THOROUGH: "1" } : process.env;
const output = ["--reporter=./tooling/short-reporter.js", "--silent=passed-only"];
const isWindows = process.platform === "win32";
const omitted = [...(isThorough ? [] : ["slow", "long"]), ...(isWindows ? ["posix"] : [])];
if (isWindows)
  process.stdout.write(
    "Skipping the tests that need a real disk, symbolic links, the paths or the tools of Linux or macOS.\n",
  );
const words = [vitest, "run", ...output, ...omitted.flatMap(omitTagged), ...given];
const tested = ended(spawn(process.execPath, words, { cwd: root, env, stdio: "inherit" }));
const outcomes = [];
for (const name of isThorough ? ALL_CHECKS : QUICK_CHECKS) outcomes.push(await check(name));
process.exitCode = (await tested) && outcomes.every(({ passed }) => passed) ? 0 : 1;
process.stdout.write(`\n${outcomes.map(({ report }) => report).join("")}`);
if (!isThorough)
  process.stdout.write("npm run test:thorough adds the slow and long tests, lint with types, boundaries and knip.\n");
