import { basename } from "node:path";
import { RERUNS_SUFFIX } from "../../../hunt/saved-reruns.ts";
import { parseCase } from "../../../runs/plans/case.ts";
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

/**
 * Reads a patch of Git without lines of context. Prose, saved cases and the results of their experiments are left out,
 * because the two runs cannot differ through them. A case is often committed with its repair, and its many lines would
 * hide the repair.
 */
export function hunksOf(patch: string): Hunk[] {
  return patch.split(/^diff --git /m).flatMap((part) => {
    const [head = "", ...hunks] = part.split(/^(?=@@ )/m);
    const file = (/^\+\+\+ b\/(.*?)\t?$/m.exec(head) ?? /^--- a\/(.*?)\t?$/m.exec(head))?.[1];
    if (file === undefined || file.endsWith(".md") || file.endsWith(RERUNS_SUFFIX)) return [];
    const changes = hunks.map((hunk) => ({
      file,
      line: Number(/\+(\d+)/.exec(hunk)?.[1]),
      lines: hunk.split(/\r?\n/).filter((line) => /^[-+]/.test(line)),
    }));
    return changes.filter((change) => !isWholeCase(change));
  });
}

/** Whether a hunk adds or removes the file of a case. */
function isWholeCase({ lines }: Hunk): boolean {
  try {
    parseCase(JSON.parse(lines.map((line) => line.slice(1)).join("\n")));
    return true;
  } catch {
    return false;
  }
}
