/** Words the facts about the values and states of nodes. */
import type { StateFact } from "../trails/facts.ts";
import type { Wordings } from "./phrase.ts";

export const STATE_WORDINGS: Wordings<StateFact> = {};
