import type { Message } from "../../../host/text/message.ts";
import { nestedIn } from "../../../messages/render.ts";
import { shownParams } from "../../wording/record-message.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { EVENT_PROOFS, OUTAGE_PROOFS } from "./events.ts";
import { Evidence, Unproven, type Proofs, type Sources } from "./evidence.ts";
import { FILE_PROOFS } from "./files.ts";
import { PROTECTION_PROOFS } from "./protection.ts";
import { STATE_PROOFS } from "./state.ts";
import { VALUE_PROOFS } from "./values.ts";

export const PROOFS: Proofs = {
  ...EVENT_PROOFS,
  ...VALUE_PROOFS,
  ...FILE_PROOFS,
  ...STATE_PROOFS,
  ...OUTAGE_PROOFS,
  ...PROTECTION_PROOFS,
};

/**
 * Checks a sentence against the run. A sentence that has no proof fails, so none can be added without one.
 *
 * @param at the record of its step; for other sentences, that of the marked step
 * @returns the indexes of the records that prove it; undefined if the run does not show all that it states
 */
export function prove(sources: Sources, message: Message, at: StoryRecord): number[] | undefined {
  const cited = new Set<number>();
  try {
    if (message !== sources.reported) check(sources, message, at, cited);
  } catch (error) {
    if (error instanceof Unproven) return undefined;
    throw error;
  }
  return cited.size === 0 ? [at.index] : [...cited].sort((a, b) => a - b);
}

function check(sources: Sources, message: Message, at: StoryRecord, cited: Set<number>): void {
  const evidence = new Evidence(sources, message, at, cited);
  evidence.some(PROOFS[message.id])(evidence);
  for (const { name, format } of shownParams(message.id)) {
    const part = format === "nested" ? nestedIn(message.params, name) : undefined;
    // Other parts, such as the name of a message, are compared with a record by the proof of the whole.
    if (part !== undefined && /^(story|explain)-/.test(part.id)) check(sources, part, at, cited);
  }
}
