/** Does what a page of the manual tells its reader to do. The package's test and `npm run renew` both use this. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { text as readAll } from "node:stream/consumers";

/** The outputs must not depend on the language, the CI service or the npm settings of this machine. */
const ENVIRONMENT = {
  LC_ALL: "C",
  NO_COLOR: "1",
  FORCE_COLOR: undefined,
  GITHUB_ACTIONS: "",
  // A build with Vite sets this to "production" in its own process, and npm would then skip dev dependencies.
  NODE_ENV: undefined,
  // If a program is not installed, npx must fail instead of running a package of that name from the registry.
  npm_config_yes: "false",
  npm_config_audit: "false",
  npm_config_fund: "false",
  npm_config_loglevel: "error",
};

/** A hunt or a suite prints its progress every 30 seconds if its output is no terminal, so only a slow machine shows these lines. */
const PROGRESS_LINE = /^ {2}\d.*(?:Ctrl-C stops(?: and reports)?|smallest so far: .*|seeds\/s, .* left)\n/gm;

/**
 * @typedef {object} Reader
 * @property {string} home the reader's folder
 * @property {Readonly<Record<string, string>>} [variables] the environment that provides the reader's compilers
 */

/** Says that a page does not work as it is written. */
export class PageError extends Error {
  /** @override */
  name = "PageError";
}

/**
 * Saves and edits the files of a page, and runs its commands. Yields each step after taking it, together with what the
 * last block of commands printed.
 *
 * @param {string} page its path, for error messages
 * @param {readonly import("./steps.js").Step[]} steps
 * @param {string} home the reader's folder
 * @throws PageError if a file lacks the text to replace, or if a command has another exit code than the page says
 */
export async function* takeSteps(page, steps, home) {
  let printed = "";
  try {
    for (const step of steps) {
      if (step.kind === "run") {
        printed = "";
        for (const line of step.commands) printed += await runCommand(line, { home });
      } else changeFile(step, home);
      yield { step, printed };
    }
  } catch (error) {
    throw error instanceof PageError ? new PageError(`${page}: ${error.message}`) : error;
  }
}

/**
 * Saves or edits a file, if the step says so.
 *
 * @param {import("./steps.js").Step} step
 * @param {string} home
 */
export function changeFile(step, home) {
  if (step.kind === "save") {
    mkdirSync(dirname(join(home, step.file)), { recursive: true });
    writeFileSync(join(home, step.file), step.text);
  } else if (step.kind === "edit") {
    const text = readFileSync(join(home, step.file), "utf8");
    if (!text.includes(step.old)) throw new PageError(`${step.file} does not contain ${step.old}`);
    const edited = text.replace(step.old, () => step.replacement);
    writeFileSync(join(home, step.file), edited);
  }
}

/**
 * Runs a command that must end with a certain exit code, and returns its output.
 *
 * @param {{ command: string, status: number }} line
 * @param {Reader} reader
 */
export async function runCommand({ command, status }, reader) {
  const { output, exitCode } = await runInShell(command, reader);
  if (exitCode !== status) throw new PageError(`${command}\n${output}exit code ${exitCode}, not ${status}`);
  return output;
}

/**
 * Runs a command, and returns its standard output and standard error interleaved, as a terminal shows them.
 *
 * @param {string} command
 * @param {Reader} reader
 */
export async function runInShell(command, { home: cwd, variables }) {
  const env = { ...process.env, ...ENVIRONMENT, ...variables };
  const child = spawn("bash", ["-c", `exec 2>&1\n${command}`], { cwd, env, stdio: ["ignore", "pipe", "inherit"] });
  const [output] = await Promise.all([readAll(child.stdout), once(child, "close")]);
  return { output: output.replaceAll(PROGRESS_LINE, ""), exitCode: child.exitCode };
}

/**
 * Masks the parts of an output that differ between machines or builds: the number of workers, the build hash, and the
 * real durations that Faultline and node:test print. Simulated times stay, because they are the same everywhere.
 *
 * @param {string} output
 */
export function withoutVariableParts(output) {
  return output
    .replaceAll(/ · \d+ workers?\b/g, " · WORKERS")
    .replaceAll(/ · build [\da-f]+$/gm, " · BUILD")
    .replaceAll(/(?<=would take about )[\d.]+ (?:s|min|h)\b/g, "DURATION")
    .replaceAll(/\([^()\n]+ seeds\/s\)$|(?<= {3})\([\d.]+ s\)$|\([\d.]+ms\)$|duration_ms [\d.]+$/gm, "DURATION");
}
