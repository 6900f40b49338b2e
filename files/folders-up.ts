import { dirname } from "node:path";

/** Returns a folder and those above it, the nearest first, as far as `top` or the root. Both paths are absolute. */
export function foldersUp(folder: string, top?: string): string[] {
  return folder === top || folder === dirname(folder) ? [folder] : [folder, ...foldersUp(dirname(folder), top)];
}
