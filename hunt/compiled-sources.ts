import { readdirSync, type Dirent } from "node:fs";
import { join, resolve, sep } from "node:path";

/** These hold packages and the results of builds. */
const SKIPPED = /^(\..*|node_modules|target|vendor)$/;
/** A hunt may be started in a folder that holds far more than one project. */
const MAX_FOLDERS = 500;

/**
 * Lists the files of a project from which a program may have been compiled. A program
 * outside the project, such as one from a package of the system, has none.
 */
export function listCompiledSources(program: string, project: string): string[] {
  if (!resolve(program).startsWith(resolve(project) + sep)) return [];
  const folders = [project];
  const files: string[] = [];
  for (const folder of folders) {
    for (const entry of readFolder(folder)) {
      const path = join(folder, entry.name);
      if (entry.isFile()) files.push(path.replaceAll(sep, "/"));
      else if (entry.isDirectory() && !SKIPPED.test(entry.name) && folders.length < MAX_FOLDERS) folders.push(path);
    }
  }
  return files;
}

function readFolder(path: string): Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true });
  } catch {
    // A folder that cannot be read has no sources to show.
    return [];
  }
}
