import { expect, test } from "vitest";
import { testedText } from "../../../explain/describe-tested.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { completeTopology, failed, MILLISECOND, SECOND, uncertain } from "../../../topologies/index.ts";
import type { ClientReply, Design } from "../../../topologies/index.ts";
import { answered, clientDoing, planOf, runOn, write } from "../../runs/support/scripted.ts";
import { saying } from "../../support/saying.ts";

const NODES = ["node-1", "node-2", "node-3"];

/** Writes thirty keys to three nodes, of which the first answers with `reply`. */
async function runWrites(
  faults: PlannedFault[],
  reply: ClientReply = answered(),
  design: Design = { leaderless: true },
) {
  const topology = completeTopology({
    ...design,
    serve: async (host) => async () => (host.name === "node-1" ? reply : answered()),
  });
  const writes = Array.from({ length: 30 }, (_, key) => write(`k${key}`, "v"));
  const run = await runOn(
    topology,
    planOf([clientDoing("client", writes)], { cluster: { replicas: 2, engine: {} }, faults }),
  );
  const done = run.operations.filter(({ outcome }) => outcome === "ok");
  return { ...run, errors: writes.length - done.length, nodes: [...new Set(done.map(({ node = "" }) => node))].sort() };
}

function crash(kind: "kill" | "power-loss", role: "primary" | "replica", at = 0, choice = 0): PlannedFault {
  return { at, lasts: 20 * SECOND, duringWrite: false, on: { role, choice }, fault: { kind } };
}

test("a client spreads its writes over all nodes", async () => {
  expect(await runWrites([])).toMatchObject({ errors: 0, nodes: NODES });
});

test.each([
  ["is killed", 0, [crash("kill", "primary")], answered()],
  ["is unavailable", 0, [], failed("unavailable", "")],
  ["is silent", 1, [crash("power-loss", "primary")], answered()],
  ["may have carried out the write", 1, [], uncertain("unavailable", "")],
])("if a node %s, %i writes fail, and the others go to the other nodes", async (_, errors, faults, reply) => {
  expect(await runWrites(faults, reply)).toMatchObject({ errors, nodes: NODES.slice(1) });
});

test("a client does not avoid a node for a conflict", async () => {
  expect((await runWrites([], failed("conflict", ""))).errors).toBeGreaterThan(5);
});

test("a fault for the primary can hit any node, and one for a replica hits the next", async () => {
  const { faults } = await runWrites([crash("kill", "primary", 0, 2), crash("kill", "replica", MILLISECOND)]);
  expect(faults.map(({ injection }) => injection?.hosts)).toEqual([["node-3"], ["node-2"]]);
});

test.each([
  [{}, true],
  [{ leaderless: true }, false],
])("whether the output for %o says that one node got all writes: %s", async (design, says) => {
  const { tested } = await runWrites([], answered(), design);
  expect(
    saying("tested-one-writer", { node: "node-1" }).test(testedText({ seeds: 1, faults: [], tested }, "en").join()),
  ).toBe(says);
});
