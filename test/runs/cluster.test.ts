import { expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { buildWorld } from "../../runs/world.ts";
import { shardChaos } from "../../scenarios/sharded/shard-chaos.ts";
import { ObservedTrace } from "../../sim/trace.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import { groupsIn, tracedGroups } from "../../topologies/sharded/checks/group-views.ts";
import { shardedReadIndex } from "../../topologies/sharded/sharded.ts";
import type { NodeState, Topology } from "../../topologies/definition/topology.ts";

/** Compares what a look finds with the state of every node, now and then. @returns how many states were the same as before */
async function compare(topology: Topology, check: (seen: NodeState, now: NodeState) => void): Promise<number> {
  const plan = { ...drawPlan(shardChaos, shardedReadIndex.id, 12), topology: topology.id };
  const { simulation, cluster, finished } = buildWorld(topology, plan, { trace: new ObservedTrace([]) });
  const { kernel } = simulation;
  let before = cluster.sample();
  let kept = 0;
  await simulation.run({
    drain: new NodeDrain(),
    maxEvents: 2_000,
    until: () => {
      cluster.stepped(kernel.current);
      if (kernel.event % 13 !== 0) return finished();
      const seen = cluster.sample();
      const now = cluster.inspect();
      expect([...seen.keys()]).toEqual([...now.keys()]);
      for (const [host, state] of now) {
        if (seen.get(host) === before.get(host)) kept++;
        check(seen.get(host) as NodeState, state);
      }
      if (topology === shardedReadIndex) {
        const traced = tracedGroups(seen, before);
        const groups = groupsIn(seen);
        const others = groupsIn(before);
        // These nodes are unknown, so that their groups are put together anew.
        const anew = groupsIn(new Map(seen));
        expect(groups.size).toBe(anew.size);
        for (const [group, view] of anew) {
          expect(traced.has(group)).toBe(view.traced !== others.get(group)?.traced);
          expect(groups.get(group)?.traced).toBe(view.traced);
          for (const [host, state] of view.states) expect(groups.get(group)?.states.get(host)).toBe(state);
        }
      }
      before = seen;
      return finished();
    },
  });
  return kept;
}

test("a look that asks only nodes whose code has run misses no change", { tags: ["slow"] }, async () => {
  const sharded = await compare(shardedReadIndex, (seen, now) => {
    // A node that does not serve yet describes itself anew each time.
    if (now.role === "none") expect(seen).toEqual(now);
    else if (seen !== now) throw new Error("a sharded node has changed unnoticed");
  });
  const raft = await compare(raftReadIndex, (seen, now) => {
    expect(seen.ready).toBe(now.ready);
    expect(JSON.stringify(seen.fields)).toBe(JSON.stringify(now.fields));
  });
  // Otherwise it would save nothing.
  expect(Math.min(sharded, raft)).toBeGreaterThan(50);
});
