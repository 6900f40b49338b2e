/** The parts that nodes have in a cluster across sites: full members, standbys, witnesses and preferred leaders. */
import { nodeNames } from "../replication/local-disks.ts";
import { count, words } from "./declare.ts";
import { resolveSettings, type DeclaredSettings } from "./settings.ts";
import { protocolOf } from "./protocol.ts";
import type { ClusterConfig, Topology } from "./topology.ts";

/** Groups of nodes. Commas join the nodes of a group, and spaces separate the groups. */
export const NODE_GROUPS = {
  example: "node-1,node-2 node-3",
  accepts: (value: string): boolean => /^(node-[1-9]\d*([, ](?!$)|$))*$/.test(value),
};

export function splitGroups(groups: string): string[][] {
  return groups === "" ? [] : groups.split(" ").map((group) => group.split(","));
}

/** The settings of a design whose nodes all hold data. */
export const DATA_MEMBER_SETTINGS = {
  standbys: count(0, "how many nodes after the full members serve reads, but never vote or delay a write", {
    min: 0,
    level: "operator",
  }),
  leaders: words("the preferred leaders, best first; commas join equally good ones", {
    format: NODE_GROUPS,
    level: "operator",
  }),
};

/** A design declares those that it honours. */
export const MEMBER_SETTINGS = {
  ...DATA_MEMBER_SETTINGS,
  witnesses: count(0, "how many of the last nodes vote for the lease, but hold no data", { min: 0, level: "operator" }),
};

/** The nodes of a cluster by their parts, in the order of the placement. */
export interface Members {
  readonly full: readonly string[];
  readonly standbys: readonly string[];
  readonly witnesses: readonly string[];
}

/** Divides the nodes of a cluster. The first node is always a full member. @throws SettingError */
export function membersOf(config: ClusterConfig): Members {
  const { standbys, witnesses } = resolveSettings(config, MEMBER_SETTINGS);
  const nodes = nodeNames(config);
  const withData = Math.max(1, nodes.length - witnesses);
  const full = Math.max(1, withData - standbys);
  return { full: nodes.slice(0, full), standbys: nodes.slice(full, withData), witnesses: nodes.slice(withData) };
}

/** Returns the preferred leaders in groups of equally good ones, the best group first. @throws SettingError */
export function leadersOf(config: ClusterConfig): string[][] {
  return splitGroups(resolveSettings(config, MEMBER_SETTINGS).leaders);
}

/** Returns those of some nodes that are most preferred as leaders, in their order. That is all if none is preferred. */
export function mostPreferred(config: ClusterConfig, nodes: readonly string[]): readonly string[] {
  const best = leadersOf(config).find((group) => nodes.some((node) => group.includes(node)));
  return best === undefined ? nodes : nodes.filter((node) => best.includes(node));
}

/** What a design makes of the machines that a system offers besides its full members. */
export interface MemberUse {
  /** "copy": the machine is a full member, with all data. "unused": the design has no node there. */
  readonly witnesses: "witness" | "copy" | "unused";
  readonly standbys: "standby" | "unused";
  /** Whether the design honours the setting `leaders`. */
  readonly prefersLeaders: boolean;
}

/** Only the settings that a design declares may be set for it. A witness that is a copy counts as a full member. */
export function memberUseOf(topology: Topology): MemberUse {
  const { failover, memberSettings } = protocolOf(topology);
  const honours = (name: keyof typeof MEMBER_SETTINGS): boolean => memberSettings && name in (topology.settings ?? {});
  return {
    witnesses: honours("witnesses") ? "witness" : failover === "majority" ? "copy" : "unused",
    standbys: honours("standbys") ? "standby" : "unused",
    prefersLeaders: honours("leaders"),
  };
}

/** Returns the settings of a mode for another one that builds on it, but has only full members. */
export function withoutMemberSettings(settings: DeclaredSettings = {}): DeclaredSettings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !(name in MEMBER_SETTINGS)));
}

/** Removes the settings that a mode does not declare, because the code that it shares with other modes would read them. */
export function withDeclaredMembers(config: ClusterConfig, { settings: declared = {} }: Topology): ClusterConfig {
  if (config.settings === undefined) return config;
  const kept = Object.entries(config.settings).filter(([name]) => !(name in MEMBER_SETTINGS) || name in declared);
  return { ...config, settings: Object.fromEntries(kept) };
}
