import { createHash } from "node:crypto";
import { copyFileSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommitFiles } from "../project/commit-files.ts";
import { git } from "../project/git.ts";
import { installPackages } from "../project/install-packages.ts";
import { foldersUp } from "../../files/folders-up.ts";
import { LOCK_FILES, manifestOf } from "../project/package-managers.ts";
import type { Repository } from "../project/repository.ts";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";
import { cachePath, fillCache } from "../../files/cache.ts";

/** A commit in the cache, with the packages of the project in the current folder. */
export interface Checkout {
  readonly top: string;
  /** The folder of the checkout that corresponds to the working directory. */
  readonly cwd: string;
  /** The command line that the commit used. */
  readonly launcher: string;
}

/**
 * Checks a commit out into the cache. It stays there, so only the first call has to install packages.
 *
 * @param repository that of the current folder
 * @throws UsageError if there is no such commit, or its packages cannot be installed
 */
export async function checkOut(
  repository: Repository,
  commit: string,
  note: (sentence: Sentence) => void,
  signal: AbortSignal,
): Promise<Checkout> {
  const hash = repository.commit(commit)?.hash;
  if (hash === undefined) throw new UsageError(text("error-no-commit", { commit }), repository.fetchHint());
  const files = new CommitFiles(repository, hash);
  for (const sentence of files.missing) note(sentence);
  const above = foldersUp(process.cwd(), repository.top).flatMap((each) => repository.pathOf(each) ?? []);
  const projects = above.filter((each) => LOCK_FILES.some((file) => files.paths.has(join(each, file))));
  const launcherIn = (top: string): string | undefined =>
    above.map((each) => launcherOf(join(top, each))).find(Boolean);
  const demandLauncher = (top: string): string => {
    const launcher = launcherIn(top);
    if (launcher !== undefined) return launcher;
    const id = projects.length === 0 ? "error-commit-without-lock" : "error-commit-without-faultline";
    throw new UsageError(text(id, { commit }));
  };
  // The cache key needs more than the commit: each project of a monorepo has its own packages, and a missing submodule
  // may be fetched later.
  const variant = createHash("sha256")
    .update(JSON.stringify([projects, files.missing]))
    .digest("hex");
  const top = cachePath("checkouts", `${hash}-${variant.slice(0, 8)}`);
  if (!existsSync(top)) {
    note(text("replay-preparing", { commit: hash.slice(0, 10), folder: top }));
    await fillCache(top, async (fresh) => {
      files.write(fresh);
      shareHistory(repository, hash, fresh);
      for (const project of projects) {
        await installPackages(join(fresh, project), fresh, { signal });
        if (launcherIn(fresh) !== undefined) break;
      }
      signal.throwIfAborted();
      demandLauncher(fresh);
    });
  }
  return { top, cwd: join(top, above[0] ?? ""), launcher: demandLauncher(top) };
}

/**
 * Makes a folder a repository that borrows the user's objects. `--against` needs the history there, and a script that
 * installs Git hooks must not find a repository further up. `git clone --shared` cannot borrow from a shallow clone.
 */
function shareHistory(repository: Repository, hash: string, folder: string): void {
  const format = repository.git(["rev-parse", "--show-object-format"]);
  git(folder, ["init", "--quiet", "--template=", `--object-format=${format}`]);
  writeFileSync(join(folder, ".git/objects/info/alternates"), `${repository.gitPath("objects")}\n`);
  const shallow = repository.gitPath("shallow");
  if (existsSync(shallow)) copyFileSync(shallow, join(folder, ".git/shallow"));
  git(folder, ["update-ref", "--no-deref", "HEAD", hash]);
  const names = ["refs/heads", "refs/tags", "refs/remotes"];
  const updates = repository.git(["for-each-ref", "--format=update %(refname) %(objectname)", ...names]);
  if (updates !== "") git(folder, ["update-ref", "--stdin"], { input: `${updates}\n` });
  git(folder, ["read-tree", "--no-recurse-submodules", "HEAD"]);
}

/** Finds the command line in a checkout of Faultline itself, or in a folder's packages. */
function launcherOf(folder: string): string | undefined {
  const root = manifestOf(folder)["name"] === "faultline" ? [folder] : [];
  return [...root, join(folder, "node_modules/faultline")]
    .map((each) => join(each, "cli/faultline.js"))
    .find((file) => existsSync(file));
}
