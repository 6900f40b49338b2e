import { expect, test } from "vitest";
import { MILLISECOND } from "../../../../host/time.ts";
import { render } from "../../../../messages/render.ts";
import { membersAgree } from "../../../../topologies/raft/checks/core-invariants.ts";
import { raftReadIndex } from "../../../../topologies/raft/raft.ts";
import type { StepWatch } from "../../../../topologies/definition/step-invariant.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { planOf, told } from "../told.ts";

test(
  "a timer that breaks a rule and traces nothing is told at its own time, and no message is blamed",
  { tags: ["slow"] },
  async () => {
    const startNode: Topology["startNode"] = (host, config) => {
      let expired = false;
      if (host.name === "node-2") host.clock.timer(700 * MILLISECOND, () => void (expired = true));
      const node = raftReadIndex.startNode(host, config);
      const inspect = node.inspect.bind(node);
      return Object.assign(node, { inspect: () => ({ ...inspect(), fields: { expired } }) });
    };
    const check: StepWatch["check"] = (nodes) =>
      nodes.get("node-2")?.fields["expired"] ? { kind: "late" } : undefined;
    const invariants = [{ name: "in-time", watch: () => ({ check }) }];
    const topology = { ...raftReadIndex, tracesChanges: false, startNode, invariants };
    const { story, text, finding } = await told(
      { ...planOf("register", topology.id, 1), faults: [] },
      "invariant-broken",
      topology,
    );
    expect(text).toContain("node-2: expired false → true");
    expect(story.steps.at(-2).causes).toBeUndefined();
    expect(story.steps.slice(-2).map(({ time }) => time)).toEqual([finding.time, finding.time]);
  },
);

test("every step is proved if a node restores a field before it traces anything", { tags: ["slow"] }, async () => {
  const plan = planOf("power-losses", "raft:read-index+RF-25", 2);
  const settings = { ...plan.cluster.settings, electionTicks: 23 };
  const { story } = await told({ ...plan, cluster: { ...plan.cluster, settings } });
  expect(story.omitted).toEqual([]);
});

test("nodes that disagree about the members are told with both lists", () => {
  const cores = [["a", "b"], ["b"]].map((voters) => ({
    id: voters[0],
    commit: 5,
    committedConfiguration: { index: 0, configuration: { voters, learners: [], removed: [] } },
  }));
  const { kind, ...params } = membersAgree.watch().check(cores as never, undefined) as { kind: string };
  expect(render({ id: kind, params })).toMatch(/^b .* voters=\[b\], .* voters=\[a b\]$/);
});
