import type { Topology } from "../../topologies/definition/topology.ts";
import { defaultEngineParts, type EngineParts } from "../../engine/index.ts";

/** A crash exploration that reveals a bug: its kind and its workload. */
export interface Hunt {
  readonly kind: "states" | "errors" | "rot";
  readonly workload: string;
  /** For explorations of errors: the bug is that an error goes unreported. Otherwise, the bug must cause data loss. */
  readonly silence?: boolean;
}

/** A published bug that is planted in this engine. */
export interface PlantedBug {
  /** The id in the list of published bugs. */
  readonly id: string;
  /** A short description of the bug. */
  readonly title: string;
  /** Where the bug was published. */
  readonly source: string;
  /** The engine with the bug. */
  readonly plant: { readonly parts: EngineParts };
  /** The explorations to run, in this order. */
  readonly hunts: readonly Hunt[];
}

/** A published bug of a replicated design, planted in one of its modes. */
export interface PlantedDesignBug extends Pick<PlantedBug, "id" | "title" | "source"> {
  /** The mode with the bug. */
  readonly topology: Topology;
  /**
   * The same mode without the bug, with the same promises and settings. Needed only if this mode is not in the
   * catalogue.
   */
  readonly healthy?: Topology;
  /** A scenario that reveals the bug within this number of seeds. */
  readonly hunt: { readonly scenario: string; readonly seeds: number };
}

/** A published bug that cannot occur in this engine. */
export interface ExcludedBug {
  readonly id: string;
  readonly title: string;
  readonly source: string;
  readonly reason: string;
}

/** Returns the engine with some of its classes replaced. */
export function planted(parts: Partial<EngineParts>): PlantedBug["plant"] {
  return { parts: { ...defaultEngineParts, ...parts } };
}

/** Runs `work` and ignores its errors. Several of the bugs consist of this. */
export async function unchecked(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch {
    // Ignoring the error is the bug.
  }
}
