/**
 * Aliases that users may have in their scripts. Each stands for a general scenario on some modes. No suite runs them.
 */

import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "./expectations.ts";
import { CAREFUL as RAFT } from "../raft/expectations.ts";
import { CAREFUL as SHARDED } from "../sharded/expectations.ts";
import { CAREFUL as WAL_STREAM } from "../wal-stream/expectations.ts";

interface Preset {
  /** The general scenario. */
  readonly of: string;
  /** Default: all on which the general scenario holds. */
  readonly topologies?: readonly string[];
}

function named(preset: Preset, ...names: readonly string[]): [string, Preset][] {
  return names.map((name) => [name, preset]);
}

export const PRESETS: ReadonlyMap<string, Preset> = new Map([
  ...named({ of: "failover" }, "rich-failover"),
  ...named({ of: "failover", topologies: [...RAFT, ...SHARDED] }, "late-messages", "passed-on", "full-leaders"),
  ...named({ of: "failover", topologies: WAL_STREAM }, "unread-entries", "unconfirmed-primary", "crowded-primary"),
  ...named({ of: "long-outages", topologies: WAL_STREAM }, "longer-log", "kept-replica", "lone-nodes"),
  ...named({ of: "long-outages", topologies: ["shared-disk:careful"] }, "contested-disk"),
  ...named({ of: "raft-chaos" }, "rich-raft-chaos"),
  ...named({ of: "raft-chaos", topologies: RAFT }, "long-backlog", "changing-leaders", "rival-logs", "expiring-leases"),
  ...named({ of: "shard-chaos" }, "rich-shard-chaos", "stuck-moves", "settled-replicas", "wide-changes"),
  ...named({ of: "upgrade-chaos" }, "rich-upgrade-chaos", "upgrade-full-disks"),
]);

/** Returns the presets of a scenario. A plan depends on the name, so each has other plans for the same seeds. */
export function presetsOf(general: Scenario): Scenario[] {
  const holding = [...general.expectations].flatMap(([id, { kind }]) => (kind === "holds" ? [id] : []));
  return [...PRESETS]
    .filter(([, { of }]) => of === general.name)
    .map(([name, { of, topologies = holding }]) => ({
      ...general,
      name,
      summary: `a preset of ${of}`,
      claims: [],
      expectations: new Map(hold(...topologies)),
    }));
}
