/** Words the facts about how a design has protected its data, and the files of a shared disk. */
import type { ProtectionFact } from "../protection/facts.ts";
import type { Wordings } from "./phrase.ts";

export const PROTECTION_WORDINGS: Wordings<ProtectionFact> = {};
