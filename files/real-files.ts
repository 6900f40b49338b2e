/** Looks for the files of a program on the real machine. What the user may not read counts as missing. */

import { readdirSync, statSync, type Dirent, type Stats } from "node:fs";
import { delimiter, join, resolve } from "node:path";

const MAX_DEPTH = 16;
const EXECUTABLE = 0o111;

export function isFile(path: string): boolean {
  return stat(path)?.isFile() === true;
}

export function isFolder(path: string): boolean {
  return stat(path)?.isDirectory() === true;
}

export function findOnPath(name: string): string | undefined {
  const candidates = (process.env["PATH"] ?? "").split(delimiter).map((folder) => resolve(folder, name));
  return candidates.find((path) => isFile(path) && (statSync(path).mode & EXECUTABLE) !== 0);
}

export function listEntries(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

export function listNames(folder: string): string[] {
  return listEntries(folder)
    .map(({ name }) => name)
    .sort();
}

/** Whether a name is that of a tool's own file or folder, which is never a part of a program. */
export function isOfTool(name: string): boolean {
  return name.startsWith(".") || name === "node_modules" || name === "__pycache__";
}

/** Lists the files with an ending, at or below a path. */
export function listFiles(path: string, ending: string, depth = MAX_DEPTH): string[] {
  if (path.endsWith(ending) && isFile(path)) return [path];
  if (depth === 0 || !isFolder(path)) return [];
  return listNames(path).flatMap((name) => (isOfTool(name) ? [] : listFiles(join(path, name), ending, depth - 1)));
}

function stat(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
