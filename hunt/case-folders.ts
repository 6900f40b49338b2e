/** The hashes of host folders and disk images, as a case has them. */
import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, sep } from "node:path";
import { foldersUp } from "../files/folders-up.ts";
import { isWithin } from "../programs/files/resolve-path.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";

type Hashes = Readonly<Record<string, string>>;

/**
 * Names each folder inside the project by its path from the adapter, because a case is committed, and the project's own
 * path differs from machine to machine.
 *
 * @param designWord the path of the adapter. With the name of a design, the hashes stay as they are
 */
export function nameFromAdapter(hashes: Hashes, designWord: string): Hashes {
  const file = withoutChanges(designWord);
  if (!isOwnDesign(file) || !existsSync(file)) return hashes;
  const home = dirname(realpathSync(file));
  const project = findProject(home);
  const rename = (name: string): string => {
    if (!isAbsolute(name) || project === undefined || !isWithin(withSlashes(name), withSlashes(project))) return name;
    const path = withSlashes(relative(home, name));
    return /^\.\.(\/|$)/.test(path) ? path : `./${path}`;
  };
  return Object.fromEntries(Object.entries(hashes).map(([name, hash]) => [rename(name), hash]));
}

/** Returns the nearest folder with a `package.json`, or else the adapter's own. The root has the whole machine in it. */
function findProject(home: string): string | undefined {
  const project = foldersUp(home).find((folder) => existsSync(join(folder, "package.json"))) ?? home;
  return project === dirname(project) ? undefined : project;
}

/** Names the folders whose content is not what a case has recorded. A folder that has only moved with its project is the same. */
export function listChangedFolders(saved: Hashes, present: Hashes): string[] {
  const listUnmatched = (these: Hashes, those: Hashes): string[] => {
    const moved = Object.keys(those).flatMap((name) => (name in these ? [] : those[name]));
    return Object.keys(these).filter((name) =>
      name in those ? these[name] !== those[name] : !moved.includes(these[name]),
    );
  };
  return [...new Set([...listUnmatched(present, saved), ...listUnmatched(saved, present)])];
}

function withSlashes(path: string): string {
  return path.replaceAll(sep, "/");
}
