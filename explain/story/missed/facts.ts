/** The facts about the copies of a change, and why an answer lacks it. */
export type CopyFact = never;
