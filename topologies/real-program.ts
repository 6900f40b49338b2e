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
