import { copyFileSync, mkdirSync, readdirSync, readlinkSync, statSync, symlinkSync, type Dirent } from "node:fs";
import { join } from "node:path";

/** Node resolves imports from the real path of a module, so modules are copied. For other files, a link will do. */
const MODULE = /\.[cm]?[jt]sx?$/;

/** Merges several folders into `target`. If several sources have the same path, the first source wins. */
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
    if (name === "node_modules" || name === ".git") link(path, merged);
    else if (entry.isDirectory()) mergeFolders(folders, merged);
    else if (entry.isFile() && MODULE.test(name)) copyFileSync(path, merged);
    else link(path, merged, entry.isSymbolicLink() ? readlinkSync(path) : path);
  }
}

/** On Windows, symbolic links need a privilege, so a folder gets a junction and a file a copy. */
function link(source: string, place: string, target = source): void {
  if (process.platform !== "win32") symlinkSync(target, place);
  else if (statSync(source).isDirectory()) symlinkSync(source, place, "junction");
  else copyFileSync(source, place);
}

function entriesOf(folder: string): Dirent[] {
  try {
    // The temporary folder may lie within the project, and must not be merged into itself.
    return readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !name.startsWith(MERGED_PREFIX));
  } catch {
    // Skip unreadable folders, such as a container's volume that belongs to another user.
    return [];
  }
}

/** The required prefix of a target folder's name, by which the merge recognises and skips that folder. */
export const MERGED_PREFIX = "faultline-merged-";
