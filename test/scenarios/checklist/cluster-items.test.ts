// @module-tag slow
import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { huntSchedule } from "../../../hunt/schedule.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import type { HttpReply, Operator } from "../../../programs/server/adapter/adapter.ts";
import type { ServerOptions } from "../../../programs/server/index.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { CallStep } from "../../../runs/faults/trigger.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { parseCase } from "../../../runs/plans/case.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { listChecklist, type ChecklistItem } from "../../../scenarios/checklist/checklist.ts";
import { profileDesign, type DesignProfile, type ProfiledDesign } from "../../../scenarios/profile/design-profile.ts";
import { faultFreePlan } from "../../../scenarios/profile/profile-plan.ts";
import { primaryCrash } from "../../../scenarios/hazards/primary-reads.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { COMMON_FAULTS, tolerates } from "../../../topologies/definition/fault-model.ts";
import { keysOf } from "../../../topologies/operations/operation.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { designOf } from "../../programs/node/hosted/support.ts";
import { drawFirstItem } from "./support.ts";

/** n0 leads until it hands over to n1. It copies each write once, and does not wait for that. */
const SOURCE = `
  const fs = require("node:fs"), id = process.argv[2];
  const log = fs.openSync("/data/log", "a+"), data = new Map([["/leads", String(id === "n0")]]);
  fs.fsyncSync(fs.openSync("/data"));
  for (const line of fs.readFileSync(log, "utf8").split(/[\\n\\0]/)) try { data.set(...JSON.parse(line)); } catch {}
  fs.fsyncSync(log);
  const announce = () => console.log("leads " + data.get("/leads"));
  const store = (key, value) => { fs.writeFileSync(log, "\\n" + JSON.stringify([key, value])); fs.fsyncSync(log); data.set(key, value); };
  announce();
  require("node:http").createServer(async (request, response) => {
    const { method, url } = request;
    let value = "";
    try { for await (const chunk of request) value += chunk; } catch { return; }
    if (method === "POST") {
      for (const pair of JSON.parse(value)) store(...pair);
      announce();
      return response.end(JSON.stringify([...data]));
    }
    if (data.get("/leads") !== "true") return response.writeHead(421).end();
    if (method === "GET") return response.writeHead(data.has(url) ? 200 : 404).end(data.get(url));
    store(url, value);
    if (id === "n0") await fetch("http://n1/", { method: "POST", body: JSON.stringify([[url, value]]), signal: AbortSignal.timeout(20) }).then((reply) => reply.text()).catch(() => {});
    response.end();
  }).listen(80);`;

function createPair(copiesAll: boolean, options: Partial<ServerOptions> = {}) {
  async function switchover(_node: string, { state, ask, sleep }: Operator) {
    if (state.isDone === true) return false;
    state.isDone = true;
    const post = async (node: string, pairs: unknown[]) => {
      for (; ; await sleep(100)) {
        const reply = await ask(node, ({ http }) => http("POST", "/", JSON.stringify(pairs)));
        if (reply?.status === 200) return JSON.parse(reply.text) as unknown[];
      }
    };
    const pairs = await post("n0", [["/leads", "false"]]);
    await post("n1", [...(copiesAll ? pairs : []), ["/leads", "true"]]);
    return true;
  }
  const decode = ({ status, text }: HttpReply) =>
    status === 421 ? { unavailable: "a replica" } : { ok: true, value: status === 200 ? text : null };
  const design = designOf(SOURCE, {
    nodes: 2,
    ...options,
    args: ({ id }) => [id],
    leads: (line) => (line.startsWith("leads ") ? line === "leads true" : undefined),
    read: async ({ key }, { http }) => decode(await http("GET", `/${key}`)),
    write: async ({ key, value }, { http }) =>
      (await http("PUT", `/${key}`, value)).status === 200 ? { ok: true } : { unavailable: "a replica" },
    actions: { switchover },
  });
  return checkedTopology("pair", design);
}

let pairProfile: Promise<DesignProfile> | undefined;
const profilePair = () => (pairProfile ??= profileDesign(createPair(true), thisThread));

test("a switchover that works only once meets a replica that has missed writes", { tags: ["long"] }, async () => {
  const profile = await profilePair();
  const runFirstItems = async (design: Topology, kinds: readonly string[]) => {
    const items = listChecklist(design, profile, 1);
    const verdicts = [];
    for (const { scenario, seed } of kinds.map((wanted) => items.find(({ kind }) => kind === wanted) as ChecklistItem))
      verdicts.push((await runQuickly(design, drawPlan(scenario, "pair", seed))).verdict);
    return verdicts;
  };
  const kinds = ["check-lagging-replica", "check-blackout", "check-action"];
  expect(await runFirstItems(createPair(true), kinds)).toEqual(["holds", "holds", "holds"]);
  expect(await runFirstItems(createPair(false), kinds)).toEqual(["holds", "holds", "violated"]);
});

test("the replica that lags is one that clients ask, and no monitor beside it", async () => {
  const design = createPair(true, { nodes: ["monitor", "n0", "n1", "witness"], clients: ["n0", "n1"] });
  const items = listChecklist(design, await profilePair(), 1);
  const lagging = [];
  for (const { scenario, seed } of items.filter(({ kind }) => kind === "check-lagging-replica"))
    lagging.push((await runQuickly(design, drawPlan(scenario, "pair", seed))).faults[0]?.injection?.hosts);
  expect(lagging).toEqual([["n1"], ["n1"], ["n1"], ["n1"]]);
});

test("a node that serves no clients is no replica in any scenario", async () => {
  const design = createPair(true, { nodes: ["monitor", "n0", "n1"], clients: ["n0", "n1"] });
  const drawn = drawPlan(fitToDesign(primaryCrash, design), "pair", 1);
  const plan = {
    ...drawn,
    clients: drawn.clients.filter(({ name }) => name === "scattered"),
    faults: drawn.faults.slice(0, 1),
  };
  expect((await runQuickly(design, plan)).faults[0]?.injection?.hosts).toEqual(["n1"]);
});

test("clients still write when a replica has been away for as long as the leader will be", () => {
  const { faults, clients } = drawFirstItem(
    "check-lagging-replica",
    { faultModel: tolerates("partition") },
    { nodes: 3 },
  );
  const [lag, failure] = faults as [PlannedFault, PlannedFault];
  const steps = clients.flatMap((client) => client.steps);
  expect(steps.filter(({ at = 0 }) => at > lag.at + failure.lasts && at < lag.at + lag.lasts)).toHaveLength(4);
});

const WITH_CLIENT_PROGRAM = {
  faultModel: tolerates("partition"),
  wasiProgram: { hasClientProgram: true },
} as ProfiledDesign;

test("while the leader is cut off, one client program writes new keys and another reads each of them", () => {
  const { faults, clients } = drawFirstItem("check-isolated-leader", WITH_CLIENT_PROGRAM, { nodes: 3 });
  const [{ at: from, lasts }] = faults as [PlannedFault];
  const [written, read] = clients.map(({ steps }) =>
    steps.filter(({ at = 0 }) => at > from && at < from + lasts).flatMap(({ operation }) => keysOf(operation)),
  );
  expect(new Set(written).size).toBeGreaterThan(3);
  expect(read).toEqual(written);
});

test.each([
  { nodes: 3, shape: "from-nodes" },
  { nodes: 5, shape: "halves" },
])("the leader of $nodes nodes is first cut off with as many others as a minority can have", ({ nodes, shape }) => {
  for (const design of [WITH_CLIENT_PROGRAM, { faultModel: tolerates("partition") }]) {
    const { faults } = drawFirstItem("check-isolated-leader", design, { nodes });
    expect(faults[0]).toMatchObject({ on: { role: "primary" }, fault: { kind: "partition", shape } });
  }
});

test("a step that is aimed at the leader reaches it, also in a case of an earlier release", async () => {
  const design = createPair(true);
  const aim = { node: "primary", until: SECOND } as const;
  const steps = Array.from({ length: 8 }, (_, key) => ({
    at: 0,
    wait: 0,
    aim,
    operation: { op: "read", key: `k${key}` } as const,
  }));
  const plan: Plan = { ...faultFreePlan(design), clients: [{ name: "client", workload: "register", steps }] };
  const countRefusals = async (given: Plan) => {
    const trace = new RetainedTrace();
    await runQuickly(design, given, { trace });
    const invoked = trace.records.findIndex(({ data }) => data.kind === "client-invoked");
    return trace.records.slice(invoked).filter(({ data }) => data.kind === "program-erred").length;
  };
  const released = { schema: 1, build: "", program: "00", shows: { finding: "lost-write" }, fingerprint: "", plan };
  expect(await countRefusals(plan)).toBe(0);
  expect(await countRefusals(parseCase(released).plan)).toBe(0);
});

test("the profile tells the messages of the usual work by their direction and by the role of the node", async () => {
  const { messagePoints = [] } = await profilePair();
  expect(messagePoints.filter(({ message, phase }) => message === "POST /" && phase === "work")).toMatchObject([
    { edge: "sent", role: "primary" },
    { edge: "delivered", role: "replica" },
  ]);
});

test("one item for each kind of call and of fault hits a follower, at which clients then read", async () => {
  const design = createPair(true);
  const items = listChecklist(design, await profilePair(), 1).filter(({ kind }) => kind === "check-io-error");
  const aims = items.map(({ scenario, seed, onOneNode }) => {
    const { faults, clients } = drawPlan(scenario, design.id, seed);
    const { on, trigger } = faults.find(({ fault }) => fault.kind === "disk-error") as PlannedFault;
    return {
      on,
      call: (trigger?.step as CallStep).call,
      lastTarget: clients.at(-1).steps.at(-1).target,
      mayBeLone: onOneNode !== undefined,
    };
  });
  const onFollower = aims.filter(({ on }) => on.count === undefined);
  expect(new Set(onFollower.map(({ call }) => call)).size).toBe(onFollower.length);
  expect(onFollower.map(({ call }) => call)).toEqual(expect.arrayContaining(["open", "pread", "pwrite"]));
  for (const aim of onFollower)
    expect(aim).toMatchObject({ on: { choice: 1 }, lastTarget: { via: 1 }, mayBeLone: false });
  expect(aims.some(({ mayBeLone }) => mayBeLone)).toBe(true);
});

test("the hunt of a cluster begins with its replication, and needs no profile of its disks for that", async () => {
  const design = createPair(true);
  const profile = await profilePair();
  const listOpening = (given: DesignProfile) =>
    listChecklist(design, given, 1)
      .filter(({ stage }) => stage === "opening")
      .map(({ scenario, seed }) => drawPlan(scenario, design.id, seed));
  const opening = listOpening(profile);
  expect(opening.map(({ scenario }) => scenario)).toContain("check-isolated-leader");
  expect(listChecklist(design, profile, 1)[0].stage).toBe("opening");
  expect(listOpening({ ...profile, phases: undefined, traffic: undefined })).toEqual(opening);
});

test("what the adapter declares comes within five runs, and chains of faults take turns with the items of a short opening", async () => {
  const design = createPair(true, { gracefulStop: true, faultModel: tolerates(...COMMON_FAULTS, "bit-rot") });
  const schedule = huntSchedule(design, await profilePair());
  const runs = Array.from({ length: 40 }, (_, index) => schedule.runAt(index, 1));
  const plans = runs.map(({ scenario, seed }) =>
    parsePlan(JSON.parse(JSON.stringify(drawPlan(scenario, design.id, seed)))),
  );
  expect(plans.slice(0, 5).flatMap(({ faults }) => faults.map(({ fault }) => fault.kind))).toEqual(
    expect.arrayContaining(["bit-rot", "graceful-stop", "operator"]),
  );
  const opening = schedule.countOpeningRuns(1);
  expect(runs.slice(0, opening).filter(({ kind }) => kind !== undefined).length).toBeLessThanOrEqual(15);
  expect([5, 7, opening].map((index) => runs[index].scenario.name)).toEqual(Array(3).fill("fault-chains"));
  expect(new Set(runs.slice(opening).map(({ kind }) => kind === undefined))).toEqual(new Set([true, false]));
});

test("after a blackout, no node is back before its last calls have reached a shared disk", () => {
  const downtime = 100 * MILLISECOND;
  const { faults } = drawFirstItem("check-blackout", { faultModel: tolerates("power-loss") }, { nodes: 3, downtime });
  expect(Math.min(...faults.map(({ lasts }) => lasts))).toBe(downtime);
});
