/** The facts about faults, operations, and the files, logs and statements of programs. */
export type ProgramFact = never;
