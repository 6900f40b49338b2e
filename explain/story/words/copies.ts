/** Words the facts about the copies of a change, and why an answer lacks it. */
import type { CopyFact } from "../missed/facts.ts";
import type { Wordings } from "./phrase.ts";

export const COPY_WORDINGS: Wordings<CopyFact> = {};
