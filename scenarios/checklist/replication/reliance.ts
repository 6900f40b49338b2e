/** Makes a cluster depend on one node, because the other nodes would otherwise hide what is wrong with its copy. */

import { LONG_OUTAGE, SHORT_OUTAGE, type ClusterPlan } from "./cluster-plan.ts";
import { chooseAbsence } from "./failures.ts";
import type { Member } from "./members.ts";

/**
 * Half of the other replicas miss a change, and return when the other half leaves. No node but `member` is then up to
 * date, so it must lead, or be a part of every quorum. A primary that never moves cannot be replaced, so its replica
 * only answers.
 *
 * @param read plans the reads at the node, from the present time of the schedule on
 */
export function relyOn(cluster: ClusterPlan, member: Member, read: () => void): void {
  const { builder, subject, watchers } = cluster;
  const absence = chooseAbsence(subject);
  if (absence === undefined || cluster.leadership === "fixed") return read();
  const others = builder.random.shuffle(cluster.listOthers(member));
  const half = Math.floor(others.length / 2);
  const lasts = cluster.failovers(LONG_OUTAGE);
  const takeAway = (members: readonly Member[], use: () => void): void => {
    const from = builder.now;
    for (const other of members) absence.inject(cluster, other.subject, lasts);
    builder.awaitChange(cluster.failovers(2));
    use();
    if (builder.now < from + lasts) builder.awaitChange(from + lasts - builder.now);
    // The next outage begins only after this one, because a fault model may allow just one at a time.
    builder.now += 1;
  };
  const [newKey = "register"] = watchers.changes.kinds;
  if (half > 0)
    takeAway(others.slice(0, half), () => watchers.change(builder.now, member, watchers.changes.create(newKey)));
  takeAway(others.slice(others.length - Math.max(1, half)), read);
  builder.awaitChange(cluster.failovers(1));
}

/** Takes a node away until the others serve without it, so that it returns as a follower. */
export function depose(cluster: ClusterPlan, member: Member): void {
  const lasts = cluster.failovers(2);
  chooseAbsence(cluster.subject)?.inject(cluster, member.subject, lasts);
  cluster.builder.awaitChange(lasts);
  cluster.builder.awaitChange(cluster.failovers(SHORT_OUTAGE));
}
