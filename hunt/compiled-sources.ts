import { join, resolve, sep } from "node:path";
import { isOfTool, listEntries } from "../files/real-files.ts";

/** These hold the packages and the results of builds of Rust and Go. */
const SKIPPED: ReadonlySet<string> = new Set(["target", "vendor"]);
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
    for (const entry of listEntries(folder)) {
      const path = join(folder, entry.name);
      const isSkipped = isOfTool(entry.name) || SKIPPED.has(entry.name);
      if (entry.isFile()) files.push(path.replaceAll(sep, "/"));
      else if (entry.isDirectory() && !isSkipped && folders.length < MAX_FOLDERS) folders.push(path);
    }
  }
  return files;
}
