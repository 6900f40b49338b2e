/** The hosts of each group's replicas. */
export type GroupHosts = ReadonlyMap<number, readonly string[]>;

/** Moves a group's replica from one node to another. */
export interface Relocation {
  readonly group: number;
  readonly from: string;
  readonly to: string;
}

/** Why no replicas are moved. */
export interface PlanRefusal {
  readonly code: "no-member" | "too-few-nodes" | "has-its-share";
  readonly message: string;
}

/**
 * Plans how to empty a node: each of its replicas moves to the node with the fewest replicas that has none of the same
 * group.
 *
 * @param nodes the nodes that can have replicas
 */
export function drained(hosts: GroupHosts, nodes: readonly string[], node: string): Relocation[] | PlanRefusal {
  const counts = countsOf(hosts, nodes);
  const plan: Relocation[] = [];
  for (const [group, members] of hosts) {
    if (!members.includes(node)) continue;
    const to = fewest(
      counts,
      nodes.filter((each) => !members.includes(each)),
    );
    if (to === undefined) {
      const message = `group ${group} has a replica on every node that answers; add a node first`;
      return { code: "too-few-nodes", message };
    }
    plan.push({ group, from: node, to });
    counts.set(to, (counts.get(to) ?? 0) + 1);
  }
  return plan.length === 0 ? { code: "no-member", message: `${node} has no replicas` } : plan;
}

/** Plans how to give a node as many replicas as the others have on average. They come from the nodes with the most. */
export function filled(hosts: GroupHosts, nodes: readonly string[], node: string): Relocation[] | PlanRefusal {
  const counts = countsOf(hosts, nodes);
  const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
  // Nodes without replicas are spares, or are being emptied.
  const serving = nodes.filter((each) => each === node || (counts.get(each) ?? 0) > 0).length;
  const share = Math.floor(total / serving);
  const plan: Relocation[] = [];
  const left = new Map([...hosts].filter(([, members]) => !members.includes(node)));
  while ((counts.get(node) ?? 0) < share) {
    const choices = [...left].flatMap(([group, members]) => members.map((from) => ({ group, from, to: node })));
    const best = choices.reduce<Relocation | undefined>(
      (max, each) => ((counts.get(each.from) ?? 0) > (counts.get(max?.from ?? "") ?? 0) ? each : max),
      undefined,
    );
    if (best === undefined) break;
    plan.push(best);
    left.delete(best.group);
    counts.set(best.from, (counts.get(best.from) ?? 0) - 1);
    counts.set(node, (counts.get(node) ?? 0) + 1);
  }
  const message = `${node} has its share of the replicas already`;
  return plan.length === 0 ? { code: "has-its-share", message } : plan;
}

function countsOf(hosts: GroupHosts, nodes: readonly string[]): Map<string, number> {
  const all = [...hosts.values()].flat();
  return new Map(nodes.map((node) => [node, all.filter((each) => each === node).length]));
}

function fewest(counts: ReadonlyMap<string, number>, nodes: readonly string[]): string | undefined {
  return nodes.reduce<string | undefined>(
    (min, node) => (min === undefined || (counts.get(node) ?? 0) < (counts.get(min) ?? 0) ? node : min),
    undefined,
  );
}
