import { spawnSync, type SpawnSyncOptions } from "node:child_process";
import { devNull } from "node:os";
import { text, UsageError } from "../../terminal/usage-error.ts";

/**
 * Git exports these to hooks, aliases and `git bisect run`. Any Git that inherits them acts on the user's index and
 * HEAD, in whichever folder it runs; see githooks(5). They are those of `git rev-parse --local-env-vars`, and two that
 * belong to a push. Settings of `git -c` stay, as they do when Git enters a submodule, because CI gives credentials
 * that way.
 */
const REPOSITORY_VARIABLES = new Set([
  "GIT_ALTERNATE_OBJECT_DIRECTORIES",
  "GIT_COMMON_DIR",
  "GIT_CONFIG",
  "GIT_DIR",
  "GIT_GRAFT_FILE",
  "GIT_IMPLICIT_WORK_TREE",
  "GIT_INDEX_FILE",
  "GIT_INTERNAL_SUPER_PREFIX",
  "GIT_NAMESPACE",
  "GIT_NO_REPLACE_OBJECTS",
  "GIT_OBJECT_DIRECTORY",
  "GIT_PREFIX",
  "GIT_QUARANTINE_PATH",
  "GIT_REPLACE_REF_BASE",
  "GIT_SHALLOW_FILE",
  "GIT_WORK_TREE",
]);

/** Otherwise `git status` would rewrite the index, and writing a temporary index would start the user's hooks. */
const NO_SIDE_EFFECTS = ["--no-optional-locks", "-c", `core.hooksPath=${devNull}`];

/** Returns the environment for a program that may start Git in a folder other than the user's. */
export function environmentWithoutRepository(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !REPOSITORY_VARIABLES.has(name)));
}

export type GitOptions = Pick<SpawnSyncOptions, "env" | "input" | "timeout">;

/** Git has failed, or is not installed. The message quotes Git's error. */
export class GitError extends UsageError {}

/** Runs Git in a folder, and returns what it printed. @throws GitError */
export function git(cwd: string, words: readonly string[], options: GitOptions = {}): string {
  const { status, signal, stdout, stderr, error } = spawnSync("git", [...NO_SIDE_EFFECTS, ...words], {
    ...options,
    cwd,
    env: { ...environmentWithoutRepository(), ...options.env },
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (status === 0) return stdout.trim();
  if (error !== undefined && "code" in error && error.code === "ENOENT") throw new GitError(text("error-no-git"));
  const reason = error?.message ?? signal ?? /^(fatal|error): .*/m.exec(stderr)?.[0] ?? stderr.trim();
  throw new GitError(text("error-git", { reason }));
}

/** Returns undefined if Git fails. Use this for queries that Git answers with a non-zero exit code. */
export function unlessGitFails<T>(ask: () => T): T | undefined {
  try {
    return ask();
  } catch (error) {
    if (error instanceof GitError) return undefined;
    throw error;
  }
}
