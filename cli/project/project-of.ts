import { existsSync, realpathSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { unlessGitFails } from "./git.ts";
import { foldersUp } from "../../files/folders-up.ts";
import { managerOf, NPM, type PackageManager } from "./package-managers.ts";
import { Repository } from "./repository.ts";

/** The package and repository that contain a folder. The folder need not exist yet. */
export interface Project {
  /** The folder as the user has typed it. */
  readonly folder: string;
  /** The folder as an absolute path without symbolic links. `root` and `top` have this form too. */
  readonly home: string;
  /** Where its packages are installed from. */
  readonly root: string;
  /** The top of its repository, or of the one that it will probably have. */
  readonly top: string;
  readonly manager: PackageManager;
}

export function projectOf(folder: string): Project {
  const existing = foldersUp(resolve(folder)).find((each) => existsSync(each)) ?? ".";
  const home = join(realpathSync(existing), relative(existing, folder));
  const hasManifest = (place: string): boolean => existsSync(join(place, "package.json"));
  const repository = unlessGitFails(() => Repository.around(existing));
  // Disregard a repository that ignores the folder, such as a dotfiles repository in the home directory.
  const isIgnored = repository?.ask("check-ignore", join(home, "design.mjs")) !== undefined;
  const isBelowProject = foldersUp(home).includes(process.cwd()) && hasManifest(".") && !hasManifest(home);
  const top = repository !== undefined && !isIgnored ? repository.top : isBelowProject ? process.cwd() : home;
  const above = foldersUp(home, top);
  const root = above.find((each) => managerOf(each) !== undefined) ?? above.find(hasManifest) ?? home;
  return { folder, home, root, top, manager: managerOf(root) ?? NPM };
}
