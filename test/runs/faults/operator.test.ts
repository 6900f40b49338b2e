import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import type { Fault } from "../../../runs/faults/fault.ts";
import { OperationError } from "../../../topologies/clients/client-interface.ts";
import { NodeCaller } from "../../../topologies/clients/cluster-client.ts";
import type { OperatorAction } from "../../../topologies/definition/topology.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { clientDoing, planOf, read, registers, runOn, scripted, write, type Script } from "../support/scripted.ts";
import { planned } from "../support/faulty-cluster.ts";

/** An operator's tool that writes the register "mode" of a node over the network. */
const promote: OperatorAction = {
  name: "promote",
  description: "sets a register",
  run: async (host, _config, subject) => {
    await new NodeCaller(host).execute(subject, { op: "write", key: "mode", value: "promoted|0|" });
  },
};
const nonsense: OperatorAction = {
  name: "nonsense",
  description: "makes no sense",
  run: async () => {
    throw new OperationError("failed", "not-now", "there is nobody to promote");
  },
};
/** Claims to promote, but its effect never shows. */
const hasty: OperatorAction = { ...promote, name: "hasty", effect: () => () => false };
const broken: OperatorAction = {
  name: "broken",
  description: "has a bug",
  run: async () => {
    throw new TypeError("cannot read properties of undefined");
  },
};

/** Nodes are looked at after each step in which they trace something. */
const talkative: Script = (operation, node) => {
  node.host.trace({ kind: "served", op: operation.op });
  return registers(operation, node);
};
const topology = scripted(talkative, { promises: [], actions: [promote, nonsense, hasty, broken] });
const client = clientDoing("client", [write("k", "v"), read("mode"), read("k")], { wait: 50 * MILLISECOND });
const operator = (action: string): Fault => ({ kind: "operator", action });

async function run(...faults: Parameters<typeof planned>[]) {
  const trace = new RetainedTrace();
  const plan = planOf([client], { faults: faults.map((each) => planned(...each)) });
  const report = await runOn(topology, plan, { trace });
  const traced = trace.records.filter(({ data }) => data.kind.startsWith("operator-"));
  return { report, traced, fates: report.faults.map(({ fate }) => fate) };
}

test("an operator's step runs on a machine of its own, and every fault model allows it", async () => {
  const { report, traced, fates } = await run([operator("promote"), { at: 60, lasts: 0 }]);
  expect(fates).toEqual(["fired"]);
  expect(report.faults[0]?.beyond).toBe(false);
  expect(traced).toMatchObject([{ host: "operator-1", data: { kind: "operator-done", subject: "primary" } }]);
  const reads = report.operations.filter(({ outcome, op }) => outcome === "ok" && op === "read");
  expect(reads.map(({ value }) => value)).toEqual(["promoted", "v"]);
});

test("a step that makes no sense at the moment is refused with a reason and has no effect", async () => {
  const { report, traced, fates } = await run([operator("nonsense")], [operator("promote"), { at: 20 }]);
  expect(fates).toEqual(["vain", "fired"]);
  expect(traced.map(({ host, data }) => [host, data.kind])).toEqual([
    ["operator-1", "operator-refused"],
    ["operator-2", "operator-done"],
  ]);
  expect(traced[0]?.data).toMatchObject({ code: "not-now", reason: "there is nobody to promote" });
  expect(report.verdict).toBe("holds");
});

test("a step that reports success must have had its effect", async () => {
  const { report } = await run([operator("hasty"), { at: 20 }]);
  expect(report.findings).toMatchObject([
    { kind: "invariant-broken", message: { id: "invariant-success-too-early", params: { action: "hasty" } } },
  ]);
});

test("a step that gets no answer times out", async () => {
  const { fates, traced } = await run(
    [{ kind: "pause" }, { at: 40, lasts: 60_000 }],
    [operator("promote"), { at: 60, on: { role: "node" } }],
  );
  expect(traced).toMatchObject([{ data: { kind: "operator-refused", code: "timeout" } }]);
  expect(fates).toEqual(["fired", "vain"]);
});

test("a step that the topology does not have is inapplicable", async () => {
  const { fates, traced } = await run([operator("split")]);
  expect(fates).toEqual(["inapplicable"]);
  expect(traced).toEqual([]);
});

test("a step that crashes fails the run, because this says nothing about the design", async () => {
  const { report } = await run([operator("broken")]);
  expect(report.verdict).toBe("failed");
  expect(report.failure?.message).toMatch(/operator-1 crashed \(main\): TypeError: cannot read/);
});
