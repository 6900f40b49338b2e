import { expect, test } from "vitest";
import { durabilityOf } from "../../../evaluation/choice/guarantees.ts";
import { copiesOf, machinesOf, replicasOf } from "../../../evaluation/deployment.ts";
import { outlinedDesign, outlineOf } from "../../../evaluation/saved/outline.ts";
import { DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { checkPlans } from "../../../loading/check-fit.ts";
import type { Fault, FaultSubject, PlannedFault } from "../../../runs/faults/fault.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { completeTopology, MILLISECOND, SECOND, tolerates, toleratesLostDisks } from "../../../topologies/index.ts";
import type { Design, FaultModel, MachineGroup } from "../../../topologies/index.ts";
import { clientDoing, planOf, read, runOn } from "../../runs/support/scripted.ts";
import { saying } from "../../support/saying.ts";

const CLUSTER = { replicas: 1, engine: {} };
const WIPE: Fault = { kind: "wipe" };
const start = async (): Promise<void> => {};

/** Two nodes that store nothing and may lose their disks, and three log servers. */
function designWith(log: Partial<MachineGroup>, rest: Design = {}): Design {
  return {
    serve: async () => async () => ({ ok: true }),
    faultModel: tolerates("kill", "wipe"),
    groups: { log: { count: 3, start, ...log } },
    ...rest,
  };
}

const inGroup = (group: string, choice: number, count = 1): FaultSubject => ({ role: "node", group, choice, count });

/** Injects the faults one after the other while a client reads from replicas. */
function runWith(design: Design, faults: readonly (readonly [FaultSubject, Fault])[]) {
  const planned = faults.map(([on, fault], at): PlannedFault => {
    return { at: at * 20 * MILLISECOND, lasts: 5 * MILLISECOND, duringWrite: false, on, fault };
  });
  const { steps, ...client } = clientDoing("client", Array(12).fill(read("a")));
  const reads = steps.map((step, choice) => ({ ...step, target: { role: "replica", choice } as const }));
  const healing = { after: SECOND, core: 0 };
  return runOn(
    completeTopology(design),
    planOf([{ ...client, steps: reads }], { cluster: CLUSTER, faults: planned, healing }),
  );
}

async function hostsAffected(design: Design, ...faults: (readonly [FaultSubject, Fault])[]) {
  return (await runWith(design, faults)).faults.map(({ fate, injection }) => injection?.hosts ?? fate);
}

test("all nodes lose their disks, and one log server, but a second log server is spared", async () => {
  const design = designWith({ faultModel: toleratesLostDisks(1) });
  const faults = [inGroup("node", 0, 9), inGroup("log", 1), inGroup("log", 2), inGroup("log", 1)];
  expect(await hostsAffected(design, ...faults.map((on) => [on, WIPE] as const))).toEqual([
    ["node-1", "node-2"],
    ["log-2"],
    "withheld",
    ["log-2"],
  ]);
});

test("a fault on several groups must be within the model of each", async () => {
  const first = (count: number): FaultSubject => ({ role: "node", choice: 0, count });
  const design = designWith({ faultModel: toleratesLostDisks("minority") });
  expect(await hostsAffected(design, [first(4), WIPE], [first(3), WIPE])).toEqual([
    "withheld",
    ["log-1", "node-1", "node-2"],
  ]);
});

test("a kind of fault that only one group tolerates is injected only there", async () => {
  const design = designWith({ faultModel: tolerates("pause") });
  const faults = ["pause", "kill"].flatMap((kind) =>
    ["node", "log"].map((group) => [inGroup(group, 0), { kind }] as const),
  );
  expect(await hostsAffected(design, ...faults)).toEqual(["withheld", ["log-1"], ["node-1"], "withheld"]);
});

test("a group without a fault model has that of the design, and counts its own machines", async () => {
  const faultModel: FaultModel = { within: new Map([["wipe", 1]]) };
  const faults = [inGroup("node", 0), inGroup("log", 0), inGroup("log", 1)].map((on) => [on, WIPE] as const);
  expect(await hostsAffected(designWith({}, { faultModel }), ...faults)).toEqual([["node-1"], ["log-1"], "withheld"]);
});

test("faults for replicas reach the log servers after the nodes, and those for the primary never", async () => {
  const subjects = [0, 1, 3].map((choice): FaultSubject => ({ role: "replica", choice }));
  const faults = [...subjects, { role: "primary", choice: 0, count: 9 }].map((on) => [on, { kind: "kill" }] as const);
  expect(await hostsAffected(designWith({}), ...faults)).toEqual([["node-2"], ["log-1"], ["log-3"], ["node-1"]]);
});

test.each([{}, { leaderless: true }])(
  "clients and the last reads ask only the nodes, in a design with %j",
  async (rest) => {
    const promises = [{ property: "converges", within: SECOND } as const];
    const { verdict, operations } = await runWith(designWith({}, { promises, ...rest }), []);
    expect(verdict).toBe("holds");
    expect(operations.filter(({ outcome, node }) => outcome !== "ok" || !node.startsWith("node-"))).toEqual([]);
  },
);

test("a log server that never gets ready after a restart breaks the promise of progress", async () => {
  const hanging: MachineGroup["start"] = async (host) => host.incarnation > 1 && host.stop.whenRequested;
  const { findings } = await runWith(designWith({ start: hanging }), [[inGroup("log", 2), { kind: "kill" }]]);
  expect(findings).toMatchObject([{ promise: "progress" }]);
  expect(JSON.stringify(findings)).toContain("log-3");
});

test("the figures count all machines and disks but only the nodes as replicas, also from saved measurements", () => {
  const design = completeTopology(designWith({ faultModel: tolerates("kill") }));
  for (const each of [design, outlinedDesign(outlineOf(design, DEFAULT_SYSTEM))]) {
    expect([machinesOf, copiesOf, replicasOf].map((count) => count(each, DEFAULT_SYSTEM))).toEqual([6, 6, 2]);
    expect(durabilityOf(each, ["disk"])).toBe("one-copy");
  }
});

test("a design that was completed before keeps its groups once", () => {
  const { nodes } = checkedTopology("./twice.mjs", completeTopology(designWith({}))).place(CLUSTER);
  expect(nodes.map(({ name }) => name)).toEqual(["node-1", "node-2", "log-1", "log-2", "log-3"]);
});

test.each([
  [[{ count: 3, start }], saying("topology-groups", { place: "groups" })],
  [{ log: 3 }, saying("topology-group", { place: "groups.log" })],
  [{ node: { count: 3, start } }, saying("topology-group-name", { input: "node" })],
  [{ log: { count: 0, start } }, saying("topology-group-count", { place: "groups.log.count" })],
  [{ log: { count: 3, serve: start } }, saying("scenario-missing", { place: "groups.log.start" })],
  [{ log: { count: 3, start, faultmodel: tolerates() } }, saying("scenario-no-field", { field: "faultmodel" })],
  [
    { log: { count: 3, start, faultModel: { ...tolerates(), allows: () => true } } },
    saying("topology-group-hook", { place: "groups.log.faultModel.allows" }),
  ],
])("the groups %j are refused", (groups, problem) => {
  expect(() => checkedTopology("./wrong.mjs", { ...designWith({}), groups })).toThrow(problem);
});

test("a scenario that aims at an unknown group is refused", () => {
  const plan = () => ({
    clients: [clientDoing("client", [read("a")])],
    faults: [{ fault: "kill", on: inGroup("logs", 0) }],
  });
  const check = () => checkPlans("./mine.mjs", completeScenario({ plan }, "mine"), [completeTopology(designWith({}))]);
  expect(check).toThrow(saying("error-unknown-group", { group: "logs", names: "node, log" }));
});
