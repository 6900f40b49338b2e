import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { environmentWithoutRepository } from "./git.ts";
import { foldersUp } from "../../files/folders-up.ts";
import { managerOf, NPM, PNPM } from "./package-managers.ts";

/** The lines of a manager's output that are shown when it fails. */
const MAX_LINES = 12;

/**
 * Environment variables to hide from the package manager. NODE_ENV=production would omit the bundler, or Faultline
 * itself in a user's project. The other variables were set by the package manager that started this command, and would
 * point the installation or its scripts at the user's project instead of the copy.
 */
const WITHHELD = /^(NODE_ENV|INIT_CWD|PROJECT_CWD|npm_config_(local_prefix|dir|workspace_dir|lockfile_dir))$/i;

/**
 * Installs the packages of a lock file in a copy of a commit.
 *
 * @param top the root folder of the copy
 * @throws UsageError that quotes the package manager's output
 */
export async function installPackages(
  project: string,
  top: string,
  { signal, scripts = true }: { readonly signal: AbortSignal; readonly scripts?: boolean },
): Promise<void> {
  const manager = managerOf(project) ?? NPM;
  const isWorkspace = foldersUp(project, top).some((each) => existsSync(join(each, "pnpm-workspace.yaml")));
  const words = [
    ...manager.install,
    ...(manager === NPM ? ["--include=dev", "--no-audit", "--no-fund", "--loglevel=error"] : []),
    ...(manager === PNPM ? ["--prod=false"] : []),
    // CI often has the cache within the project. pnpm would find that workspace above the copy, and install there.
    ...(manager === PNPM && !isWorkspace ? ["--ignore-workspace"] : []),
    ...(scripts ? [] : ["--ignore-scripts"]),
  ];
  // node_modules may be a link to the user's installed packages, which the package manager would delete.
  rmSync(join(project, "node_modules"), { recursive: true, force: true });
  const child = spawn(manager.name, words, {
    cwd: project,
    env: Object.fromEntries(Object.entries(environmentWithoutRepository()).filter(([name]) => !WITHHELD.test(name))),
    stdio: ["ignore", "pipe", "pipe"],
    // On Windows, package managers are scripts that need a shell. That is safe, because the arguments are constants.
    shell: process.platform === "win32",
    signal,
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => void (output += String(chunk)));
  try {
    await once(child, "close");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT")
      throw new UsageError(text("error-no-manager", { manager: manager.name }));
    // Wait for the child to exit before its folder is removed. Do not wait for "close": its scripts may hold the pipes.
    if (signal.aborted && child.exitCode === null && child.signalCode === null) await once(child, "exit");
    for (const stream of [child.stdout, child.stderr]) stream.destroy();
    throw error;
  }
  if (child.exitCode === 0) return;
  const lines = stripVTControlCharacters(output).trim().split(/\s*\n/);
  const shown = lines.length > MAX_LINES ? lines.toSpliced(MAX_LINES / 2, lines.length - MAX_LINES, "…") : lines;
  const command = [manager.name, ...manager.install].join(" ");
  throw new UsageError(
    text("error-install", { command }),
    ...shown.map((line) => text("error-install-line", { line })),
  );
}
