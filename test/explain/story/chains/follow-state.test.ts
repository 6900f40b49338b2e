import { expect, test } from "vitest";
import { MILLISECOND } from "../../../../host/time.ts";
import { render } from "../../../../messages/render.ts";
import { membersAgree } from "../../../../topologies/raft/checks/core-invariants.ts";
import { raftReadIndex } from "../../../../topologies/raft/raft.ts";
import type { StepWatch } from "../../../../topologies/definition/step-invariant.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { listFacts, planOf, told } from "../told.ts";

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
    const { story, finding } = await told(
      { ...planOf("register", topology.id, 1), faults: [] },
      "invariant-broken",
      topology,
    );
    const fields = [{ name: "expired", before: false, value: true }];
    expect(story.steps.at(-2).fact).toMatchObject({ kind: "fields-changed", host: "node-2", fields });
    expect(story.steps.at(-2).causes).toBeUndefined();
    expect(story.steps.slice(-2).map(({ time }) => time)).toEqual([finding.time, finding.time]);
  },
);

test(
  "changes of fields are true to the run if a node restores a field before it traces anything",
  { tags: ["slow"] },
  async () => {
    const plan = planOf("power-losses", "raft:read-index+RF-25", 2);
    const settings = { ...plan.cluster.settings, electionTicks: 23 };
    const { story } = await told({ ...plan, cluster: { ...plan.cluster, settings } });
    expect(listFacts(story)).toContainEqual(expect.objectContaining({ kind: "fields-changed" }));
  },
);

test("nodes that disagree about the members are told with both lists", () => {
  const cores = [["a", "b"], ["b"]].map((voters) => ({
    id: voters[0],
    commit: 5,
    committedConfiguration: { index: 0, configuration: { voters, learners: [], removed: [] } },
  }));
  const { kind, ...params } = membersAgree.watch().check(cores as never, undefined) as { kind: string };
  expect(render({ id: kind, params })).toMatch(/^b .* voters=\[b\], .* voters=\[a b\]$/);
});
