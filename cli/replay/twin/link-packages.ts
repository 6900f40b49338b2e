import { copyFileSync, existsSync, lstatSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import type { CommitFiles } from "../../project/commit-files.ts";
import { foldersUp } from "../../project/package-managers.ts";
import type { Repository } from "../../project/repository.ts";

/**
 * Links the packages of the work tree into a copy of a commit: those above the design, and those of each package of the
 * repository, because pnpm installs the dependencies of a workspace's package beside it.
 *
 * @param used the design's folder in the work tree
 */
export function linkPackages(repository: Repository, files: CommitFiles, copy: string, used: string): void {
  const link = (installed: string, links: string): void => {
    // Through a link that was committed, this would write outside of the copy.
    if (!existsSync(installed) || entryAt(links)?.isDirectory() === false) return;
    mkdirSync(links, { recursive: true });
    for (const name of readdirSync(installed)) {
      const [entry, place] = [join(installed, name), join(links, name)];
      if (name.startsWith("@")) link(entry, place);
      if (!existsSync(entry) || entryAt(place) !== undefined || name.startsWith(".vite")) continue;
      const real = realpathSync(entry);
      // A package of the same repository, as in a workspace, is linked to its files in the commit.
      const path = name === "faultline" ? undefined : repository.pathOf(real);
      const isOwn = path !== undefined && !path.split(sep).includes("node_modules");
      // Windows lets everybody make a junction, but no other link.
      if (name === ".package-lock.json") copyFileSync(real, place);
      else symlinkSync(isOwn ? join(copy, path) : real, place, "junction");
    }
  };
  const manifests = [...files.paths].filter((path) => basename(path) === "package.json");
  const packages = manifests.flatMap((path) => foldersUp(join(repository.top, dirname(path)), repository.top));
  for (const folder of new Set([...foldersUp(used), ...packages])) {
    const path = repository.pathOf(folder);
    // Node also finds packages above the repository.
    link(join(folder, "node_modules"), join(copy, path ?? "..", "node_modules"));
  }
}

function entryAt(path: string) {
  return lstatSync(path, { throwIfNoEntry: false });
}
