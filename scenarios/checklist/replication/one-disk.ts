/** Fits the items for disks to a cluster, whose runs cost several times as much as those of one node. */

import { isReplicated } from "../../profile/node-roles.ts";
import { chooseHardestCrash, toleratesOnAll, type ItemPlan } from "../item-plan.ts";
import type { DiskSubject, Item } from "../item.ts";
import { ClusterPlan } from "./cluster-plan.ts";
import { listMembers, pickInTurn } from "./members.ts";
import { depose, relyOn } from "./reliance.ts";

/**
 * Most items hit all nodes, so that no replica can repair what a mistake has lost. They ask the same of a lone node.
 * A lone node always leads, however, so one item for each kind of call and of fault hits a follower instead.
 */
export function fitToCluster(subject: DiskSubject, items: readonly Item[]): Item[] {
  const { design, storage, node } = subject;
  const place = listMembers(subject).replicas.findIndex((replica) => replica.subject.choice === node);
  if (!isReplicated(subject) || storage.isShared === true || place < 0) return [...items];
  const targetsAll = toleratesOnAll(design, chooseHardestCrash(design)?.kind ?? "kill");
  const ofFollowers = chooseFollowerItems(items);
  return items.map((item): Item => {
    if (ofFollowers.has(item))
      return { ...item, plan: (builder) => injectIntoOneNode(builder, subject, item, place, true) };
    // The most basic questions are also about how the nodes acknowledge each other's changes.
    if (item.rank === 0) return item;
    const planOnOneNode = (builder: ItemPlan): void => injectIntoOneNode(builder, subject, item, place, false);
    return targetsAll ? { ...item, planOnOneNode } : { ...item, plan: planOnOneNode };
  });
}

/** Prefers the most urgent items. No node follows another before its first start. */
function chooseFollowerItems(items: readonly Item[]): ReadonlySet<Item> {
  const chosen = new Map<string, Item>();
  for (const item of items.toSorted((a, b) => (a.rank || Infinity) - (b.rank || Infinity) || 0)) {
    const { aim } = item;
    if (aim === undefined || aim.phase === "first-start") continue;
    const question = `${aim.call.call} ${aim.fault}`;
    if (!chosen.has(question)) chosen.set(question, item);
  }
  return new Set(chosen.values());
}

/** The cluster must afterwards rely on that node, or the others would hide what is wrong with its copy. */
function injectIntoOneNode(
  builder: ItemPlan,
  subject: DiskSubject,
  item: Item,
  place: number,
  mustFollow: boolean,
): void {
  const cluster = new ClusterPlan(builder, subject);
  const isFixedPrimary = cluster.leadership === "fixed" && place === 0;
  const member = pickInTurn(cluster.replicas, mustFollow && isFixedPrimary ? 1 : place);
  builder.node = member.subject;
  builder.targetsOneNode = true;
  if (mustFollow && cluster.leadership === "moving") depose(cluster, member);
  item.plan(builder);
  builder.write();
  relyOn(cluster, member, () => cluster.readBack([member], builder.listReads()));
}
