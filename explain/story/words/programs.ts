/** Words the facts about faults, operations, and the files, logs and statements of programs. */
import type { ProgramFact } from "../on-the-way/facts.ts";
import type { Wordings } from "./phrase.ts";

export const PROGRAM_WORDINGS: Wordings<ProgramFact> = {};
