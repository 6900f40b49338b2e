import type { HazardId } from "../../../scenarios/hazards/all.ts";
import { storyMessage } from "../clues.ts";
import { prove } from "../evidence/prove.ts";
import type { Story } from "../story.ts";
import type { ToldRun } from "../told-run.ts";

/** The causes in which the node that answered had lost nothing, and had not yet received or applied the write. */
const LAGS = ["story-why-read-without", "story-why-read-unapplied", "story-why-lagged"];

/**
 * Two hazards are named after files that nodes share. If each node has its own files, this adds a sentence that says
 * so. Without it, a reader would look for a manifest or a compaction behind a read that is stale for another reason.
 */
export function addOwnFiles(run: ToldRun, story: Story, hazard: HazardId | undefined): Story {
  if (hazard !== "manifest" && hazard !== "compaction") return story;
  const lags = story.harm?.harm === "stale-reads" && LAGS.includes(story.why.id);
  const [first] = run.trace.records;
  if (!(lags || story.safe) || first === undefined) return story;
  const files = storyMessage(`own-files-${hazard}`);
  if (prove({ ...run, fields: [], reported: undefined }, files, first) === undefined) return story;
  return { ...story, facts: [files, ...(story.facts ?? [])] };
}
