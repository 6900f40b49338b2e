import type { Topology } from "./definition/topology.ts";
import { familyOf } from "./families.ts";

/** What a design makes of the machines that a system offers besides its full members. */
export interface MemberUse {
  /** "copy": the machine is a full member, with all data. "unused": the design has no node there. */
  readonly witnesses: "witness" | "copy" | "unused";
  readonly standbys: "standby" | "unused";
  /** Whether the design honours the setting `leaders`. */
  readonly prefersLeaders: boolean;
}

/** Only the settings that a design declares may be set for it. A witness that is a copy counts as a full member. */
export function memberUseOf({ id, settings = {} }: Topology): MemberUse {
  const family = familyOf(id);
  // The nodes of a user's design may vote, and its settings may have these names with another meaning.
  if (family === "other") return { witnesses: "copy", standbys: "unused", prefersLeaders: false };
  // In the remaining families, a person or a service chooses the primary.
  const votes = family === "raft" || family === "sharded";
  return {
    witnesses: "witnesses" in settings ? "witness" : votes ? "copy" : "unused",
    standbys: "standbys" in settings ? "standby" : "unused",
    prefersLeaders: "leaders" in settings,
  };
}
