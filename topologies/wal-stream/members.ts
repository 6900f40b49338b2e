import { words } from "../definition/declare.ts";
import { leadersOf, membersOf, NODE_GROUPS, splitGroups } from "../definition/members.ts";
import { resolveSettings } from "../definition/settings.ts";
import type { SyncMode } from "../clients/client-interface.ts";
import type { ClusterConfig } from "../definition/topology.ts";

export const SITE_SETTINGS = {
  sites: words("nodes that share a site, joined by commas; a write then waits for a replica at another site", {
    format: NODE_GROUPS,
  }),
};

/**
 * Returns the nodes at the site of a node, including itself. A node that the setting does not list has a site of its own.
 * So has each node if one site has all full members, because no other site could acknowledge a write.
 *
 * @throws SettingError
 */
export function listSite(config: ClusterConfig, node: string): string[] {
  const site = splitGroups(resolveSettings(config, SITE_SETTINGS).sites).find((group) => group.includes(node));
  return site === undefined || membersOf(config).full.every((each) => site.includes(each)) ? [node] : site;
}

/** Returns the nodes that hold data, in the order that numbers their epochs. The first one founds the cluster. */
export function streamNodesOf(config: ClusterConfig): string[] {
  const { full, standbys } = membersOf(config);
  return [...orderByPreference(config, full), ...standbys];
}

/** Puts the preferred leaders first. Equally good nodes keep their order. */
export function orderByPreference(config: ClusterConfig, nodes: readonly string[]): string[] {
  const preferred = leadersOf(config).flatMap((group) => nodes.filter((node) => group.includes(node)));
  return [...new Set([...preferred, ...nodes])];
}

/** Reports whether a cluster is a semi-synchronous pair with a witness, of which either node may go on alone. */
export function isWitnessedPair(config: ClusterConfig, sync: SyncMode): boolean {
  const { full, witnesses } = membersOf(config);
  return sync === "semi" && full.length === 2 && witnesses.length > 0;
}
