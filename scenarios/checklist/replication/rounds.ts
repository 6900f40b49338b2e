/** Packs rounds into items. */

import type { Need } from "../../../runs/faults/needs.ts";
import { realProgramOf } from "../../../topologies/definition/real-program.ts";
import { isReplicated } from "../../profile/node-roles.ts";
import type { Item, Subject } from "../item.ts";
import { ClusterPlan } from "./cluster-plan.ts";

/** A part of a plan that asks one question, and leaves the cluster whole. */
export type Round = (cluster: ClusterPlan) => void;

export interface Packing {
  /** The number of rounds in one item. */
  readonly size: number;
  /** The rank of each of the first items. */
  readonly ranks: readonly Item["rank"][];
  /**
   * The rank of the further items. By default there are none, and their rounds are left out: later variants of a question
   * find less than `fault-chains` does in the same time.
   */
  readonly further?: Item["rank"];
  readonly needs?: Need;
  /** Whether the runs have the smallest limits that the adapter declares. Default false. */
  readonly hasSmallLimits?: boolean;
}

export function packRounds(subject: Subject, rounds: readonly Round[], packing: Packing): Item[] {
  if (!isReplicated(subject)) return [];
  const { size, ranks, further, needs = "kill-or-network", hasSmallLimits = false } = packing;
  // Each client that waits takes a process of a client program. The items of cluster-items.ts, which have
  // fewer clients, then come first.
  const best = realProgramOf(subject.design)?.hasClientProgram === true ? 2 : 0;
  const length = Math.min(Math.ceil(rounds.length / size), further === undefined ? ranks.length : Infinity);
  return Array.from({ length }, (_, place) => ({
    rank: Math.max(best, ranks[place] ?? further ?? best) as Item["rank"],
    needs,
    plan(builder) {
      const cluster = new ClusterPlan(builder, subject);
      cluster.useWatchers();
      if (hasSmallLimits) cluster.useSmallestSettings();
      for (const round of rounds.slice(place * size, (place + 1) * size)) round(cluster);
    },
  }));
}
