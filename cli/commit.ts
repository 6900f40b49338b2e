import { spawnSync } from "node:child_process";

/** A repository with many files takes its time, and a report must not wait long for a detail. */
const TIMEOUT = 5_000;

/** Runs Git in the current folder. @returns what it printed; undefined if it failed or is not installed */
export function git(...words: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", words, { encoding: "utf8", timeout: TIMEOUT });
  return status === 0 ? stdout.trim() : undefined;
}

/**
 * Returns the commit of the current folder. undefined outside of a repository, and if tracked files were changed: then the
 * commit alone would not bring back what ran.
 */
export function currentCommit(): string | undefined {
  if (git("status", "--porcelain", "--untracked-files=no") !== "") return undefined;
  return git("rev-parse", "HEAD");
}
