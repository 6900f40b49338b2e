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
const PROGRESS_LINE = /^ {2}\d.*(?:Ctrl-C stops and reports|smallest so far: .*|seeds\/s, .* left)\n/gm;

/**
 * Saves and edits the files of a page, and runs its commands. Yields each step after taking it, together with what the
 * last block of commands printed.
 *
 * @param {string} page its path, for error messages
 * @param {readonly import("./steps.js").Step[]} steps
 * @param {string} home the reader's folder
 * @throws Error if a file lacks the text to replace, or if a command has another exit code than the page says
 */
export async function* takeSteps(page, steps, home) {
  let printed = "";
  for (const step of steps) {
    if (step.kind === "save") {
      mkdirSync(dirname(join(home, step.file)), { recursive: true });
      writeFileSync(join(home, step.file), step.text);
    } else if (step.kind === "edit") {
      const text = readFileSync(join(home, step.file), "utf8");
      if (!text.includes(step.old)) throw new Error(`${page}: ${step.file} does not contain ${step.old}`);
      const edited = text.replace(step.old, () => step.replacement);
      writeFileSync(join(home, step.file), edited);
    } else if (step.kind === "run") {
      printed = "";
      for (const { command, status } of step.commands) {
        const { output, exitCode } = await runInShell(command, home);
        if (exitCode !== status) throw new Error(`${page}: ${command}\n${output}exit code ${exitCode}, not ${status}`);
        printed += output.replaceAll(PROGRESS_LINE, "");
      }
    }
    yield { step, printed };
  }
}

/**
 * Runs a command, and returns its standard output and standard error interleaved, as a terminal shows them.
 *
 * @param {string} command
 * @param {string} cwd
 */
async function runInShell(command, cwd) {
  const env = { ...process.env, ...ENVIRONMENT };
  const child = spawn("bash", ["-c", `exec 2>&1\n${command}`], { cwd, env, stdio: ["ignore", "pipe", "inherit"] });
  const [output] = await Promise.all([readAll(child.stdout), once(child, "close")]);
  return { output, exitCode: child.exitCode };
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
    .replaceAll(/\([^()\n]+ seeds\/s\)$|(?<= {3})\([\d.]+ s\)$|\([\d.]+ms\)$|duration_ms [\d.]+$/gm, "DURATION");
}
