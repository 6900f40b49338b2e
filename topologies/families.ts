/** The built-in designs. This is the only place in which a design is registered. */
import { modeOf, type DesignFamily, type Colour } from "./definition/family.ts";
import type { Topology } from "./definition/topology.ts";
import { singleFamily } from "./single/family.ts";
import { sharedDiskFamily } from "./shared-disk/family.ts";
import { walStreamFamily } from "./wal-stream/family.ts";
import { raftFamily } from "./raft/family.ts";
import { shardedFamily } from "./sharded/family.ts";
import { objectStoreFamily } from "./object-store/family.ts";
import { upgradeFamily } from "./upgrade/family.ts";
import type { SharedDiskEvent } from "./shared-disk/events.ts";
import type { WalStreamEvent } from "./wal-stream/events.ts";
import type { RaftEvent } from "./raft/events.ts";
import type { ShardedEvent, CommandEvent } from "./sharded/events.ts";
import type { ObjectStoreEvent } from "./object-store/events.ts";
import type { UpgradeEvent } from "./upgrade/events.ts";

const REGISTERED = [
  singleFamily,
  sharedDiskFamily,
  walStreamFamily,
  raftFamily,
  shardedFamily,
  objectStoreFamily,
  upgradeFamily,
] as const;

/** The events that the designs declare in their `events.ts`. */
export type FamilyEvent =
  | SharedDiskEvent
  | WalStreamEvent
  | RaftEvent
  | ShardedEvent
  | CommandEvent
  | ObjectStoreEvent
  | UpgradeEvent;

/** The headings in the table of hazards. */
export type ComparedGroup = Extract<(typeof REGISTERED)[number], { compared: unknown }>["compared"][number]["group"];

export type BuiltInFamily = (typeof REGISTERED)[number]["name"];

/** "other" stands for a design that this build does not have. */
export type Family = BuiltInFamily | "other";

/** Every family in the order of all lists, starting with the baseline. */
export const FAMILIES: readonly DesignFamily<BuiltInFamily>[] = REGISTERED;

/** Every mode of every family, by id. */
export const topologies: ReadonlyMap<string, Topology> = new Map(
  FAMILIES.flatMap(({ modes }) => modes.map((mode) => [mode.id, mode])),
);

/** The modes that one would deploy, and that keep their promises. */
export const CAREFUL_DESIGNS: readonly Topology[] = FAMILIES.flatMap(({ modes, flawed = [], isTransition = false }) =>
  isTransition ? [] : modes.filter((mode) => !flawed.includes(mode)),
);

const BY_MODE: ReadonlyMap<string, DesignFamily<BuiltInFamily>> = new Map(
  FAMILIES.flatMap((family) => family.modes.map(({ id }) => [id, family])),
);

/** Returns the family of a built-in mode, of its variants and of its planted bugs. Undefined for any other design. */
export function findFamily(topology: string): DesignFamily<BuiltInFamily> | undefined {
  return BY_MODE.get(modeOf(topology));
}

/** Returns "raft" for "raft:lease"; "other" for a user's design, and for a stored report's mode that no longer exists. */
export function familyOf(topology: string): Family {
  return findFamily(topology)?.name ?? "other";
}

export function colourOf(topology: string): Colour {
  return findFamily(topology)?.colour ?? "olive";
}
