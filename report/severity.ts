/** Rates runs and stories on the scale of the table of hazards, so that a cell and its story have the same mark. */

import type { CountedData } from "../runs/results/data-tally.ts";
import { mainHarm, type JudgedHarm } from "../runs/judge/data-outcome.ts";
import { nameHarm } from "../explain/describe-data.ts";
import { withSeverity, type Severity } from "./hazard-table.ts";
import type { FindingName } from "../runs/scenario.ts";
import type { Story } from "../explain/story/story.ts";

export function severityOfHarm(harm: Parameters<typeof nameHarm>[0]): Severity {
  return withSeverity(nameHarm(harm)).severity;
}

/** A write that was lost and then overwritten counts among the stale reads, but is as severe as any lost write. */
export function severityOfFinding(name: FindingName | undefined, harm: JudgedHarm): Severity {
  const isHiddenLoss = name === "lost-write" && harm.harm === "stale-reads";
  return severityOfHarm(isHiddenLoss ? { ...harm, harm: "lost-writes" } : harm);
}

export function severityOfData(data: CountedData): Severity {
  const harm = mainHarm(data);
  if (harm !== undefined) return severityOfHarm(harm);
  return withSeverity(data.state === "allowed" ? "untested" : data.state).severity;
}

/**
 * Returns the severity of the harm that a story explains, although its run may have worse harms. Returns undefined if
 * the story shows neither a harm, a finding, an outage nor a safe run.
 */
export function severityOfStory(story: Story | undefined): Severity | undefined {
  if (story?.harm !== undefined) return severityOfFinding(story.name, story.harm);
  if (story?.finding !== undefined) return withSeverity("broken").severity;
  if (story?.measure !== undefined)
    return story.steps.some(({ wrong }) => wrong) ? withSeverity("offline").severity : undefined;
  if (story?.isBesideLag === true) return withSeverity("no-added-harm").severity;
  return story?.safe === true ? "none" : undefined;
}
