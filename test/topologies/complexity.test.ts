// @module-tag slow
/** The other designs count their parts from their types. These have too few to name them there, so runs count them. */
import { expect, test } from "vitest";
import { fieldsOf, type SentMessage } from "../../host/message-name.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../runs/run.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import type { NodeState, Topology } from "../../topologies/definition/topology.ts";
import { SURVEY_PORT } from "../../topologies/wal-stream/as-written/node.ts";

/** The events that show a state in which a node has no role yet. */
const PHASES = ["recovery-finished", "restore-awaited", "full-sync-installed"];

test.each([
  ["single", "hazard-crash", []],
  ["wal-stream:async:as-written", "hazard-crash", []],
  ["object-store:backup", "restored-backup", PHASES],
  ["object-store:writer", "absent-writer", PHASES],
])("%s has as many kinds of messages and states as it counts", async (id, scenario, phases) => {
  const design = topologyNamed(id) as Topology;
  const [messages, states] = [new Set<string>(), new Set<string>()];
  const nameMessage = ({ port, value, request }: SentMessage) => {
    const name = request === undefined ? `${port} ${String(fieldsOf(value)["type"])}` : `reply to ${request.name}`;
    // A survey serves only the checks.
    if (port !== SURVEY_PORT) messages.add(name);
    return { name };
  };
  const check = (nodes: ReadonlyMap<string, NodeState>): undefined => {
    for (const { role } of nodes.values()) if (role !== "none") states.add(role);
  };
  const topology = { ...design, nameMessage, invariants: [{ name: "roles", watch: () => ({ check }) }] };
  for (const seed of [1, 2, 3]) {
    const trace = new RetainedTrace();
    await runPlanOn(topology, drawPlan(scenarios.get(scenario), id, seed), { drain: new NodeDrain(), trace });
    for (const { data } of trace.records) if (phases.includes(data.kind)) states.add(data.kind);
  }
  expect({ messages: messages.size, states: states.size }).toEqual({
    messages: design.complexity?.messages,
    states: design.complexity?.states,
  });
});
