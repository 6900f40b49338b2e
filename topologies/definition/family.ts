import { isVariant, withoutChanges } from "./variant-name.ts";
import type { Topology } from "./topology.ts";
import type { Mark } from "../../host/mark.ts";

/** The colours that the page has for designs. */
export type Colour = "slate" | "amber" | "teal" | "blue" | "purple" | "pink" | "olive";

/** Neighbouring rows of the table of hazards. */
interface ComparedRows {
  /** The rows share the message `hazard-group-GROUP` as their heading. */
  readonly group: string;
  /** The place among the groups of all families. A new group comes last, because addresses such as D4 count the rows. */
  readonly place: number;
  readonly modes: readonly Topology[];
}

/** A built-in design with all its modes. Each design describes itself in the `family.ts` of its folder. */
export interface DesignFamily<Name extends string = string> {
  readonly name: Name;
  /** Default "olive", which users' designs have too. */
  readonly colour?: Colour;
  /** In the order in which they are listed. */
  readonly modes: readonly Topology[];
  /** The mode that the family's name stands for on the command line. */
  readonly defaultMode?: Topology;
  /** The modes that are known to break their promises. General scenarios expect all others to hold. Default none. */
  readonly flawed?: readonly Topology[];
  /** Whether the modes only lead from one design to another, so that only scenarios about that step test them. */
  readonly isTransition?: boolean;
  /** The modes that the playground offers. It starts with the first. Default none. */
  readonly playground?: readonly Topology[];
  /** Its rows in the table of hazards, which suite `comparison` runs. Default none. */
  readonly compared?: readonly ComparedRows[];
  /** Returns the situations that tests must reach in a mode, besides those of every engine. Default none. */
  readonly coveragePoints?: (mode: Topology) => Readonly<Record<string, Mark>>;
}

/** Returns the mode of a topology, without switches and planted bugs: "raft:lease" for "raft:lease+RF-15". */
export function modeOf(topology: string): string {
  return topology.split("+", 1)[0] ?? topology;
}

/** Returns whether a topology is a module of the user's. It is then named by the path of its file. */
export function isOwnDesign(topology: string): boolean {
  return /[/\\]|\.([cm]?[jt]s|wasm)$/i.test(withoutChanges(topology));
}

/** Returns whether the product has no figures of a topology, and nobody has checked its promises. */
export function isOwnOrVariant(topology: string): boolean {
  return isOwnDesign(topology) || isVariant(topology);
}

/** Returns the user's designs that a report has run, and their variants. */
export function ownDesignsOf(
  report: { readonly entries: readonly { readonly topology: string }[] } | undefined,
): string[] {
  return [...new Set(report?.entries.map(({ topology }) => topology))].filter(isOwnDesign);
}
