// @module-tag slow
import { expect, test } from "vitest";
import type { ServerOptions } from "../../../programs/server/index.ts";
import { findMissedGoals } from "../../../runs/results/tested.ts";
import { COMMON_FAULTS, tolerates } from "../../../topologies/definition/fault-model.ts";
import { designOf, fault, run, storeSource } from "../../programs/node/hosted/support.ts";
import { runServer } from "../../programs/server/adapter/fake-server.ts";

test.each<[Partial<ServerOptions>, string[]]>([
  [{}, []],
  [{ gracefulStop: true }, ["graceful-stop"]],
  [{ faultModel: tolerates(...COMMON_FAULTS, "bit-rot") }, ["bit-rot"]],
  [{ faultModel: tolerates("kill", "pause") }, ["pause"]],
])("a run with only a kill misses the declared faults of %o", async (options, missed) => {
  const { tested } = await run(designOf(storeSource(), options), [fault(50, 1, { kind: "kill" })]);
  expect(findMissedGoals(tested, "declared-faults")).toEqual(missed);
});

test("an action that no run has carried out is a missed goal", async () => {
  const { report } = await runServer(() => undefined, { actions: { compact: () => Promise.resolve(true) } });
  expect(findMissedGoals(report.tested, "actions")).toEqual(["compact"]);
});

test.each<[Partial<ServerOptions>, string[]]>([
  [{ nodes: 1 }, []],
  [{ nodes: 2, clients: ["n0"] }, ["n0", "n1"]],
  [{ nodes: 2, promises: [{ property: "converges", within: 1e9 }] }, []],
])("with %o, the replicas %j are never compared", async (options, missed) => {
  const { report } = await runServer(() => undefined, options);
  expect(findMissedGoals(report.tested, "replicas")).toEqual(missed);
});

test.each<[Partial<ServerOptions>, string[]]>([
  [{ nodes: 1 }, []],
  [{ nodes: 2 }, ["leads"]],
  [{ nodes: 2, leads: () => false }, []],
])("with %o, elections need the options %j", async (options, missed) => {
  const { report } = await runServer(() => undefined, options);
  expect(findMissedGoals(report.tested, "elections")).toEqual(missed);
});
