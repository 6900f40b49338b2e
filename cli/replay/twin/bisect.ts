import type { Repository } from "../../project/repository.ts";

/** "skipped": the commit does not build, or says nothing about this failure. */
export type Mark = "good" | "bad" | "skipped";

export interface Bisection {
  /** The earliest commit that was found to fail; undefined if only the work tree does. */
  readonly bad: string | undefined;
  /** The commit to compare it with: its parent, or the nearest earlier one that passes. */
  readonly good: string;
  /** Skipped commits between the two, each of which may be the first bad one too. */
  readonly suspects: readonly string[];
}

/**
 * Finds the first commit at which a plan fails, also within merged branches.
 *
 * @param good a commit at which it passes, and from which `head` descends
 * @param head the commit of the work tree, which fails. It is run too, because the work tree may have edits or untracked files
 */
export async function bisect(
  repository: Repository,
  good: string,
  head: string,
  markOf: (hash: string) => Promise<Mark>,
): Promise<Bisection> {
  const goods = [good];
  const skipped = new Set<string>();
  let bad: string | undefined;
  for (;;) {
    const left = repository.history(bad ?? head, goods).filter((hash) => hash !== bad);
    const open = left.filter((hash) => !skipped.has(hash));
    // Most often the edits are to blame, which one run of the last commit shows.
    const next = bad === undefined && open[0] === head ? head : open[Math.floor(open.length / 2)];
    if (next === undefined) {
      const nearest = repository
        .history(bad ?? head, [`${good}^@`])
        .filter((hash) => hash !== bad && !left.includes(hash));
      // A parent that only leads to a good commit has not been run itself.
      for (const hash of nearest.slice(0, 2))
        if ((await markOf(hash)) === "good") return { bad, good: hash, suspects: left };
      return { bad, good, suspects: left };
    }
    const mark = await markOf(next);
    if (mark === "good") goods.push(next);
    else if (mark === "bad") bad = next;
    else skipped.add(next);
  }
}
