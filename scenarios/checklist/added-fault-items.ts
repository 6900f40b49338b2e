/** The items for the faults that an adapter adds to the common ones. They are the user's own questions, so they run first. */

import { drawFaultOf } from "../../runs/faults/draw-faults.ts";
import { findRarestNeed, needOfKind } from "../../runs/faults/needs.ts";
import { COMMON_FAULTS, listDrawnKinds, tolerates, type DrawnKind } from "../../topologies/definition/fault-model.ts";
import type { ProfiledDesign } from "../profile/design-profile.ts";
import type { Fault, RandomStream } from "../kit.ts";
import { isReplicated } from "../profile/node-roles.ts";
import type { ItemPlan } from "./item-plan.ts";
import type { Item, Subject } from "./item.ts";
import { ClusterPlan } from "./replication/cluster-plan.ts";
import { ALWAYS } from "../schedules/schedule.ts";
import { relyOn } from "./replication/reliance.ts";

/** However many kinds an adapter adds, they must leave room for its other questions among the first five runs. */
const MAX_ITEMS = 2;

export function listAddedKinds({ faultModel }: ProfiledDesign): DrawnKind[] {
  const common = tolerates(...COMMON_FAULTS).within;
  return listDrawnKinds(faultModel).filter((kind) => !common.has(kind));
}

/** Draws a fault that is sure to make a difference, because a real server gets too few runs to leave that to chance. */
export function drawAddedFault(random: RandomStream, kind: DrawnKind): Fault {
  const fault = drawFaultOf(random, kind);
  if (fault.kind === "disk-full") return { ...fault, untilRefused: true };
  return "perMillion" in fault ? { ...fault, perMillion: ALWAYS } : fault;
}

export function listAddedFaultItems(subject: Subject): Item[] {
  const kinds = listAddedKinds(subject.design);
  const size = Math.ceil(kinds.length / MAX_ITEMS);
  return Array.from({ length: Math.min(MAX_ITEMS, kinds.length) }, (_, part): Item => {
    const own = kinds.slice(part * size, (part + 1) * size);
    return {
      rank: 0,
      isDeclared: true,
      needs: findRarestNeed(own.map(needOfKind)),
      plan(builder) {
        if (!isReplicated(subject)) return injectEach(builder, own);
        const cluster = new ClusterPlan(builder, subject);
        // All kinds go to one node, because a fault model may allow damage to only one node in a run.
        const node = cluster.chooseReplica();
        builder.node = node.subject;
        builder.sharesMachine = true;
        injectEach(builder, own);
        relyOn(cluster, node, () => cluster.readBack([node], builder.listReads()));
      },
    };
  });
}

/** Clients write during each fault. The node then restarts, because only then does a server read most of its files. */
function injectEach(builder: ItemPlan, kinds: readonly DrawnKind[]): void {
  builder.targetsOneNode = true;
  for (const kind of kinds) {
    builder.writeOldData();
    const end = builder.now + builder.outage + builder.timeout;
    builder.injectIntoStores(drawAddedFault(builder.random, kind), end - builder.now);
    builder.now += builder.period;
    builder.writeOldData();
    builder.now = Math.max(builder.now, end);
    builder.awaitRecovery();
    builder.restart();
  }
  builder.writeOldData();
}
