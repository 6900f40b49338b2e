import { basename } from "node:path";
import { LOCK_FILES } from "../../project/package-managers.ts";

/** What a patch changes in one place of a file. */
export interface Hunk {
  readonly file: string;
  /** The number of its first line, after the change. */
  readonly line: number;
  /** Each begins with "-" or "+". */
  readonly lines: string[];
}

/** Whether a file says which versions of packages to install. */
export function isLockFile(file: string): boolean {
  return LOCK_FILES.includes(basename(file));
}

/** Reads a patch of Git without lines of context. Prose is left out, because no run depends on it. */
export function hunksOf(patch: string): Hunk[] {
  return patch.split(/^diff --git /m).flatMap((part) => {
    const [head = "", ...hunks] = part.split(/^(?=@@ )/m);
    const file = (/^\+\+\+ b\/(.*?)\t?$/m.exec(head) ?? /^--- a\/(.*?)\t?$/m.exec(head))?.[1];
    if (file === undefined || file.endsWith(".md")) return [];
    return hunks.map((hunk) => ({
      file,
      line: Number(/\+(\d+)/.exec(hunk)?.[1]),
      lines: hunk.split(/\r?\n/).filter((line) => /^[-+]/.test(line)),
    }));
  });
}
