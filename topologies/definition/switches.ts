import type { DeclaredSettings } from "./settings.ts";
import type { Topology } from "./topology.ts";

/** Which switches are on, by name. */
export type Positions = Readonly<Record<string, boolean>>;

/** The switches of a built-in mode. Unlike a setting, a switch also changes the mode's machines, checks or fault model. */
export interface ModeSwitches {
  /** The default of each is its position in this mode. */
  readonly declared: DeclaredSettings;
  /** The positions in the evaluated document's sketch. */
  readonly sketch: Positions;
  /** Builds the mode with some switches in other positions. */
  build(changed: Positions, id: string): Topology;
}

/** The key of a mode's switches. A symbol cannot collide with a field of the user. */
export const MODE_SWITCHES = Symbol("switches");

export type SwitchedTopology = Topology & { readonly [MODE_SWITCHES]?: ModeSwitches };
