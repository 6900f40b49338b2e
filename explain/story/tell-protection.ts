import { lineagesOf } from "../facts/lineage.ts";
import { storyMessage } from "./clues.ts";
import { compose } from "./compose.ts";
import { addCopies } from "./protection/acknowledgement.ts";
import { followProtection, type ProtectionScope } from "./protection/follow-protection.ts";
import { MAX_STEPS, type Story } from "./story.ts";
import type { ToldRun } from "./told-run.ts";

/** Tells how the design protected the data of a run; undefined if the trace shows no danger to it. */
export async function tellProtection(base: ToldRun, scope: ProtectionScope = {}): Promise<Story | undefined> {
  const run = { ...base, lineageOf: lineagesOf(base) };
  // TEMPORARY: the first trail, and its first title, used to be chosen by their proofs (see tell.ts on main).
  for await (const found of followProtection(run, scope)) {
    const story = compose(run, await addCopies(run, found), MAX_STEPS);
    return { ...story, safe: true, title: storyMessage(`title-${found.titles[0]}`) };
  }
  return undefined;
}

/**
 * The checkers blame each missing table on the compaction, which is the document's first problem. If a cached manifest
 * has hidden the compaction, the run shows the timeline of its second problem.
 */
export function nameOldManifest(run: ToldRun, story: Story): Story {
  return story; // TEMPORARY: see story-of-run.ts on main, and the proof of "story-manifest-cached".
}
