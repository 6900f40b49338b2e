import { expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { drawPlan } from "../../runs/draw-plan.ts";
import { runPlanOn } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { explain } from "../../scenarios/explain.ts";
import { cutHandover } from "../../scenarios/raft/cut-handover.ts";
import { RetainedTrace, type TraceRecord } from "../../sim/trace.ts";
import type { RaftNodeState } from "../../topologies/raft/node.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";

/** Explains an invariant that breaks as soon as there is a leader of a later term than the first. */
async function explained(fieldsFor: (leader: string) => object): Promise<{ finding: Finding; shown: TraceRecord[] }> {
  const check = (nodes: ReadonlyMap<string, RaftNodeState>) => {
    const [leader] = [...nodes].find(([, { core }]) => core?.role === "leader" && core.term > 1) ?? [];
    return leader === undefined ? undefined : { kind: "second-leader", ...fieldsFor(leader) };
  };
  const topology = { ...raftReadIndex, invariants: [{ name: "one-term", watch: () => ({ check }) }] };
  const trace = new RetainedTrace();
  const plan = drawPlan(cutHandover, topology.id, 1);
  const { findings, operations } = await runPlanOn(topology, plan, { drain: new NodeDrain(), trace });
  const { record, context, finding } = explain(findings[0], operations, trace);
  return { finding, shown: [...context, record] };
}

test("a broken invariant is explained by what the node that it names did last", async () => {
  const { finding, shown } = await explained((leader) => ({ host: leader }));
  expect(new Set(shown.map(({ host }) => host))).toEqual(new Set([finding.message.params["host"]]));
  expect(shown.at(-1)).toMatchObject({ time: finding.time });
  expect(shown.map(({ data }) => data.kind)).toContain("became-leader");
  // Frequent events do not crowd out the rare ones.
  const kinds = shown.map(({ data }) => data.kind);
  expect(kinds.filter((kind, at) => kinds.indexOf(kind) < at && kinds.lastIndexOf(kind) > at)).toEqual([]);
});

test("an invariant that names no node is explained by what all of them did", async () => {
  const { shown } = await explained(() => ({ term: 2 }));
  expect(new Set(shown.map(({ host }) => host)).size).toBeGreaterThan(2);
  expect(shown.every(({ host }) => host.startsWith("node-"))).toBe(true);
});

test("what a node did not clean up is explained by what it did last, too", async () => {
  const leftovers = () => [{ kind: "leftover-copy", host: "node-2", path: "/old" }];
  const trace = new RetainedTrace();
  const drawn = drawPlan(cutHandover, raftReadIndex.id, 1);
  const plan = { ...drawn, healing: { ...drawn.healing, rest: true } };
  const { findings, operations } = await runPlanOn({ ...raftReadIndex, leftovers }, plan, {
    drain: new NodeDrain(),
    trace,
  });
  expect(findings).toMatchObject([{ kind: "not-cleaned-up" }]);
  const { record, context } = explain(findings[0], operations, trace);
  expect(record).toMatchObject({ host: "node-2" });
  expect(new Set(context.map(({ host }) => host))).toEqual(new Set(["node-2"]));
});
