import { realpathSync } from "node:fs";
import { isAbsolute, relative, resolve, sep } from "node:path";
import { text, type Sentence } from "../../terminal/usage-error.ts";
import { git, unlessGitFails, type GitOptions } from "./git.ts";

/** The timeout of `git status` in milliseconds. It is slow in a large repository, and a report's commit is optional. */
const STATUS_TIMEOUT = 5_000;

export interface Commit {
  readonly hash: string;
  readonly subject: string;
}

/** A Git repository. Only commands that leave its work tree, index and references as they are run in it. */
export class Repository {
  readonly top: string;
  readonly gitDir: string;

  constructor(top: string, gitDir: string) {
    this.top = top;
    this.gitDir = gitDir;
  }

  /** @throws GitError if the folder belongs to no repository, or Git refuses to read it */
  static around(folder: string): Repository {
    const find = (cwd: string, env: NodeJS.ProcessEnv): Repository => {
      const found = git(cwd, ["rev-parse", "--show-toplevel", "--absolute-git-dir"], { env });
      const [top = "", gitDir = ""] = found.split("\n");
      return new Repository(realpathSync(top), gitDir);
    };
    try {
      return find(folder, {});
    } catch (error) {
      // A work tree without ".git" is known only by these variables.
      const { GIT_DIR, GIT_WORK_TREE } = process.env;
      const named = GIT_DIR === undefined ? undefined : unlessGitFails(() => find(".", { GIT_DIR, GIT_WORK_TREE }));
      if (named?.pathOf(folder) === undefined) throw error;
      return named;
    }
  }

  commit(revision: string): Commit | undefined {
    // Resolve the revision first, because a revision such as ":/fix" does not accept the suffix "^{commit}".
    const object = this.ask("rev-parse", "--verify", "--quiet", "--end-of-options", revision);
    const hash = object && this.ask("rev-parse", "--verify", "--quiet", `${object}^{commit}`);
    if (hash === undefined || !/^[\da-f]+$/.test(hash)) return undefined;
    return { hash, subject: this.ask("log", "-1", "--no-show-signature", "--format=%s", hash) ?? "" };
  }

  /** Returns the last commit, unless the work tree has changes. @param untracked "no" if new files do not count */
  cleanHead(untracked: "normal" | "no" = "normal", options?: GitOptions): string | undefined {
    const changes = unlessGitFails(() =>
      this.git(["status", "--porcelain", `--untracked-files=${untracked}`], options),
    );
    return changes === "" ? this.ask("rev-parse", "HEAD") : undefined;
  }

  /** Says how to get a commit that is not there. Git refuses `--unshallow` in a complete clone. */
  fetchHint(): Sentence {
    const isShallow = this.ask("rev-parse", "--is-shallow-repository") === "true";
    return text(isShallow ? "error-fetch-shallow" : "error-fetch-commit");
  }

  /** Lists the commits that are reachable from `hash` but not from `without`. Children come before their parents. */
  history(hash: string, without: readonly string[]): string[] {
    const listed = this.ask("rev-list", "--topo-order", hash, "--not", ...without) ?? "";
    return listed.split("\n").filter((line) => line !== "");
  }

  mergeBase(one: string, other: string): string | undefined {
    return this.ask("merge-base", one, other);
  }

  /** Returns the patch from a commit to another, or to the tracked files of the work tree, without lines of context. */
  patch(from: string, to: string | undefined): string {
    const command = to === undefined ? ["diff-index", from] : ["diff-tree", "-r", from, to];
    return this.ask("-c", "core.quotePath=false", ...command, "--patch", "--unified=0", "--no-color", "--") ?? "";
  }

  /** Returns the path of a file within the work tree; undefined if it lies outside. */
  pathOf(file: string): string | undefined {
    const path = relative(this.top, file);
    return path.split(sep)[0] === ".." || isAbsolute(path) ? undefined : path;
  }

  /** Returns the place of a file such as "objects", which linked work trees share. */
  gitPath(name: string): string {
    return resolve(this.top, this.git(["rev-parse", "--git-common-dir"]), name);
  }

  /** @throws GitError */
  git(words: readonly string[], options?: GitOptions): string {
    return git(this.top, [`--git-dir=${this.gitDir}`, `--work-tree=${this.top}`, ...words], options);
  }

  /** Returns undefined if Git fails. */
  ask(...words: readonly string[]): string | undefined {
    return unlessGitFails(() => this.git(words));
  }
}

/**
 * Returns the commit of the current folder. undefined outside of a repository, and if tracked files were changed: then
 * the commit alone would not bring back what ran.
 */
export function currentCommit(): string | undefined {
  return unlessGitFails(() => Repository.around(".").cleanHead("no", { timeout: STATUS_TIMEOUT }));
}
