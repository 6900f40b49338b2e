/** The facts about how a design has protected its data, and the files of a shared disk. */
export type ProtectionFact = never;
