import type { HazardId } from "../../scenarios/hazards/all.ts";
import { storyMessage } from "./clues.ts";
import { is } from "./events.ts";
import type { Story } from "./story.ts";
import type { ToldRun } from "./told-run.ts";

/** The causes in which the node that answered had lost nothing, and had not yet received or applied the write. */
const LAGS = ["story-why-read-without", "story-why-read-unapplied", "story-why-lagged"];

/**
 * Two hazards are named after files that nodes share. If each node has its own files, this adds a sentence that says
 * so. Without it, a reader would look for a manifest or a compaction behind a read that is stale for another reason.
 */
export function addOwnFiles(run: ToldRun, story: Story, hazard: HazardId | undefined): Story {
  if (hazard !== "manifest" && hazard !== "compaction") return story;
  const lags = story.harm?.harm === "stale-reads" && LAGS.includes(story.why.id);
  if (!(lags || story.safe) || !hasOwnManifests(run)) return story;
  const files = storyMessage(`own-files-${hazard}`);
  const fact = lags ? storyMessage("own-files-lags", { host: String(story.why.params["host"]) }, { files }) : files;
  return { ...story, facts: [fact, ...(story.facts ?? [])] };
}

/** A sync is traced on the machine that has the disk, so a manifest on a shared disk counts for no node. */
function hasOwnManifests({ trace, machines: { nodes } }: ToldRun): boolean {
  const syncs = trace.records.filter((each) => is(each, "file-synced") && each.data.path.includes("MANIFEST"));
  return nodes.length > 1 && nodes.every((node) => syncs.some(({ host }) => host === node));
}
