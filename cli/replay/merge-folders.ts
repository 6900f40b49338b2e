import { copyFileSync, mkdirSync, readdirSync, readlinkSync, symlinkSync, type Dirent } from "node:fs";
import { join } from "node:path";

/** Node resolves imports from the real path of a module, so modules are copied. For other files, a link will do. */
const MODULE = /\.[cm]?[jt]sx?$/;

/** Fills a folder with the files of some others. Of several files with the same path, the first one counts. */
export function mergeFolders(sources: readonly string[], target: string): void {
  const versions = new Map<string, { readonly entry: Dirent; readonly path: string }[]>();
  for (const source of sources) {
    for (const entry of entriesOf(source)) {
      versions.set(entry.name, [...(versions.get(entry.name) ?? []), { entry, path: join(source, entry.name) }]);
    }
  }
  mkdirSync(target, { recursive: true });
  for (const [name, all] of versions) {
    const { entry, path } = all[0] as (typeof all)[number];
    const merged = join(target, name);
    const folders = all.flatMap((each) => (each.entry.isDirectory() ? each.path : []));
    if (name === "node_modules" || name === ".git") symlinkSync(path, merged);
    else if (entry.isDirectory()) mergeFolders(folders, merged);
    else if (entry.isFile() && MODULE.test(name)) copyFileSync(path, merged);
    else symlinkSync(entry.isSymbolicLink() ? readlinkSync(path) : path, merged);
  }
}

function entriesOf(folder: string): Dirent[] {
  try {
    // The temporary folder may lie within the project, and must not be merged into itself.
    return readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !name.startsWith(MERGED_PREFIX));
  } catch {
    // A project may contain folders of other users, such as the volume of a container.
    return [];
  }
}

/** How the name of a target must begin. */
export const MERGED_PREFIX = "faultline-merged-";
