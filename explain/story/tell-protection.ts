/** Tells how a design protected its data in a safe run. Also recognises a failed read that an outdated, cached manifest has caused. */
import { isFromCache } from "../facts/events.ts";
import { lineagesOf } from "../facts/lineage.ts";
import { compose } from "./compose.ts";
import { addCopies } from "./protection/acknowledgement.ts";
import { followProtection, type ProtectionScope } from "./protection/follow-protection.ts";
import { findCompaction } from "./steps/compaction-steps.ts";
import { decisiveStep, MAX_STEPS, type Story } from "./story.ts";
import type { ToldRun } from "./told-run.ts";
import { OLD_MANIFEST_TITLE, titleOfSafeguard } from "./words/protection.ts";
import { word } from "./words/word.ts";

/** Tells how the design protected the data of a run; undefined if the trace shows no danger to it. */
export async function tellProtection(base: ToldRun, scope: ProtectionScope = {}): Promise<Story | undefined> {
  const run = { ...base, lineageOf: lineagesOf(base) };
  const found = await followProtection(run, scope);
  if (found === undefined) return undefined;
  const story = compose(run, await addCopies(run, found), MAX_STEPS);
  return { ...story, safe: true, title: word(titleOfSafeguard(found.why)) };
}

/**
 * The checkers blame each missing table on the compaction, which is the document's first problem. If a cached manifest
 * has hidden the compaction, the run shows the timeline of its second problem.
 */
export function nameOldManifest(run: ToldRun, story: Story): Story {
  const { why, facts = [] } = story;
  const at = run.trace.records[decisiveStep(story)?.record ?? -1];
  if (why.kind !== "file-gone" || why.how !== "table-vanished" || at === undefined) return story;
  const { host, file } = why;
  const cached = run.trace.records
    .slice(findCompaction(run, file, at)?.installed.index ?? at.index, at.index)
    .findLast((each) => each.host === host && isFromCache(each) && each.data.path?.includes("MANIFEST"));
  if (cached === undefined) return story;
  const fact = { kind: "manifest-cached", host, file, evidence: [cached.index] } as const;
  return { ...story, title: word(OLD_MANIFEST_TITLE), claim: "SD-26", facts: [fact, ...facts] };
}
