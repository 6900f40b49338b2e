/** The facts about the values and states of nodes. */
export type StateFact = never;
