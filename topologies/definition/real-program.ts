import type { CompiledProgram } from "./compiled-program.ts";
import type { Topology } from "./topology.ts";

/** The part of a design that {@link realProgramOf} needs. */
export type WithRealProgram = Pick<Topology, "wasiProgram">;

/**
 * Returns the program that the nodes of a design run, whether it is for WASI, Linux, Node, Python or Java. Returns
 * undefined for a model. Read the field only here: its name is too narrow, but it is public and cannot change.
 */
export function realProgramOf(design: WithRealProgram): CompiledProgram | undefined {
  return design.wasiProgram;
}

/**
 * The keys that the check of an adapter may leave on a server. They have the characters of a scenario's keys and sort after
 * them, so that few scans meet them. Other names would change the fingerprints of saved cases.
 */
export const ADAPTER_CHECK_KEYS = ["~trial-0", "~trial-2", "~trial-3", "~trial-4"] as const;

/** A model and a script for Node stay compiled. Any other program is loaded again, which costs as much as many requests. */
export function restartsCheaply(design: WithRealProgram): boolean {
  const program = realProgramOf(design);
  return program === undefined || program.isScript === true;
}
