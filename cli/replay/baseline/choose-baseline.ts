import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { VariantError } from "../../../scenarios/definition/parameters.ts";
import { findTopology } from "../../../loading/find-topology.ts";
import { isOwnDesign } from "../../../topologies/definition/family.ts";
import { loadTopology } from "../../../loading/load-topology.ts";
import { didYouMean } from "../../../terminal/arguments.ts";
import { text, UsageError, type Sentence } from "../../../terminal/usage-error.ts";
import { GitError } from "../../project/git.ts";
import { Repository, type Commit } from "../../project/repository.ts";
import { sourceOf, type Source } from "./source.ts";
import { expandDesignName, SHORT_NAMES } from "../../../scenarios/definition/short-names.ts";
import { withoutChanges } from "../../../topologies/definition/variant-name.ts";
import { FAMILIES, topologies } from "../../../topologies/families.ts";

/** What `--against` names. */
export type Baseline =
  | { readonly is: "mode" | "file"; readonly name: string; readonly isAlsoCommit: boolean }
  | { readonly is: "commit"; readonly name: string; readonly commit: Commit; readonly source: Source };

/**
 * Finds out whether a word is a mode, a design's file or a commit, in this order.
 *
 * @param topology the design under examination, whose repository has the commits
 * @throws UsageError if it is none of them
 */
export async function chooseBaseline(name: string, topology: string): Promise<Baseline> {
  const source = sourceOf(topology);
  const commit = source?.repository.commit(name);
  const isAlsoCommit = commit !== undefined;
  // A branch may well be called "raft", and the mode has a full name by which to ask for it.
  const isBranch = isAlsoCommit && SHORT_NAMES.has(name);
  if (isMode(name) && !isBranch) return { is: "mode", name: expandDesignName(name), isAlsoCommit };
  const base = withoutChanges(name);
  if (/\.([cm]?[jt]s|wasm)$/i.test(base) && (existsSync(base) || !isAlsoCommit)) {
    await loadTopology(name);
    findTopology(name);
    return { is: "file", name, isAlsoCommit };
  }
  if (source !== undefined && commit !== undefined) return { is: "commit", name, commit, source };
  // For a name with a known design's prefix, findTopology() throws an error that says which part is wrong.
  const isOfDesign = FAMILIES.some((family) => name.startsWith(`${family.name}:`));
  if (isOfDesign || isMode(base)) findTopology(name);
  const meant = didYouMean(name, [...topologies.keys()]);
  if (source !== undefined) {
    throw new UsageError(
      text("twin-error-unknown", { name, folder: source.repository.top }),
      ...(meant.length > 0 ? meant : [source.repository.fetchHint()]),
    );
  }
  if (!isOwnDesign(topology)) throw new UsageError(text("twin-error-installed", { name, topology }), ...meant);
  throw new UsageError(text("twin-error-no-repository", { name, topology }), ...meant, ...refusalOfGit(topology));
}

/** Git may be missing, or may distrust a repository of another owner, as in a container. */
function refusalOfGit(file: string): Sentence[] {
  try {
    Repository.around(dirname(file));
    return [];
  } catch (error) {
    if (error instanceof GitError) return [error.said];
    throw error;
  }
}

function isMode(name: string): boolean {
  try {
    return !isOwnDesign(name) && topologyNamed(name) !== undefined;
  } catch (error) {
    if (error instanceof VariantError) return false;
    throw error;
  }
}
