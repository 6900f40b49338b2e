// @module-tag slow
import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { runQuickly } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { findMissedGoals } from "../../../runs/results/tested.ts";
import type { RunReport } from "../../../runs/run.ts";
import { FROM_NODES, inject } from "../../../scenarios/schedules/schedule.ts";
import { faultFreePlan } from "../../../scenarios/profile/profile-plan.ts";
import { COMMON_FAULTS, tolerates } from "../../../topologies/definition/fault-model.ts";
import { designOf } from "../../programs/node/hosted/support.ts";

/** A write waits for one other node, and is repeated until all have it. A read asks one other node. The latest time wins. */
const sourceWith = (flaw: string) => `
  const fs = require("node:fs"), { setTimeout: sleep } = require("node:timers/promises");
  const flaw = ${JSON.stringify(flaw)}, peers = ["n0", "n1", "n2"].filter((id) => id !== process.argv[2]);
  const log = fs.openSync("/data/log", "a+"), data = new Map(), coding = flaw === "encoded" ? "hex" : "utf8";
  fs.fsyncSync(fs.openSync("/data"));
  const keep = (key, entry) => entry?.time > (data.get(key)?.time ?? 0) && data.set(key, entry);
  for (const line of fs.readFileSync(log, "utf8").split(/[\\n\\0]/)) try { keep(...JSON.parse(Buffer.from(line, coding))); } catch {}
  function store(key, entry, syncs = true) {
    fs.writeFileSync(log, "\\n" + Buffer.from(JSON.stringify([key, entry])).toString(coding));
    if (syncs) fs.fsyncSync(log);
    keep(key, entry);
  }
  async function ask(peer, key, entry = null) {
    for (; ; await sleep(20)) try {
      return await (await fetch("http://" + peer + key, { method: "POST", body: JSON.stringify(entry), signal: AbortSignal.timeout(50) })).json();
    } catch {}
  }
  require("node:http").createServer(async (request, response) => {
    const { method, url: key } = request;
    let body = "";
    try { for await (const chunk of request) body += chunk; } catch { return; }
    if (method === "POST") {
      if (body !== "null") store(key, JSON.parse(body), flaw !== "unsynced");
      return response.end(JSON.stringify(data.get(key) ?? null));
    }
    const entry = method === "PUT" ? { time: Date.now(), value: body } : null;
    if (entry) store(key, entry);
    keep(key, await Promise.race([...peers.map((peer) => ask(peer, key, entry)), ...(entry && flaw === "impatient" ? [sleep(30)] : [])]));
    response.writeHead(data.has(key) ? 200 : 404).end(data.get(key)?.value);
  }).listen(80);`;

const followUps = { failover: 300 * MILLISECOND, downtime: MILLISECOND };

/** One node is cut off during the second of three writes. */
async function runWatched(flaw: string, options = {}) {
  const design = checkedTopology("store", designOf(sourceWith(flaw), { nodes: 3, args: ({ id }) => [id], ...options }));
  const steps = [10, 110, 610].map((at, place) => ({
    at: at * MILLISECOND,
    wait: 0,
    operation: { op: "write", key: `k${place}`, value: `v${place}`, bytes: 20 } as const,
    target: { role: "primary", choice: 0, via: 0 } as const,
  }));
  const plan: Plan = {
    ...faultFreePlan(design),
    clients: [{ name: "writer", workload: "register", patience: 2_000 * MILLISECOND, steps }],
    faults: [inject(100 * MILLISECOND, 200 * MILLISECOND, { role: "node", choice: 0 }, FROM_NODES)],
    healing: { after: 5_000 * MILLISECOND, core: 0 },
  };
  const report = await runQuickly(design, plan, { followUps });
  const plans = (report.followUps ?? []).map((each) => parsePlan(JSON.parse(JSON.stringify(each.plan))));
  expect(report.verdict).toBe("holds");
  return { design, plan, report, plans };
}

const listEarlyTimes = ({ operations }: RunReport) =>
  operations.slice(0, 2).map(({ invoked, completed }) => [invoked, completed]);

test("a write that one node has acknowledged alone is missed only in the follow-up, which repeats the run up to then", async () => {
  const { design, report, plans } = await runWatched("impatient");
  expect(report.followUps?.map(({ hint }) => hint)).toEqual(["few"]);
  const again = await runQuickly(design, plans[0]);
  expect(listEarlyTimes(again)).toEqual(listEarlyTimes(report));
  expect(again.verdict).toBe("violated");
  expect(new Set(again.faults.map(({ planned }) => planned.fault.kind))).toEqual(new Set(["partition", "kill"]));
});

test("a copy that a node has confirmed before its sync is followed up, but only if the design tolerates a power loss", async () => {
  const { design, plans } = await runWatched("unsynced");
  expect((await runQuickly(design, plans[0])).verdict).toBe("violated");
  const faultModel = tolerates(...COMMON_FAULTS.filter((kind) => kind !== "power-loss"));
  expect((await runWatched("unsynced", { faultModel })).plans).toEqual([]);
});

test("a correct cluster gets no follow-up, and watching its disks does not change its run", async () => {
  const { design, plan, report, plans } = await runWatched("");
  expect([plans, findMissedGoals(report.tested, "copies")]).toEqual([[], []]);
  expect((await runQuickly(design, plan)).fingerprint).toBe(report.fingerprint);
});

test("a run says so if the server encodes its values", async () => {
  const { report } = await runWatched("encoded");
  expect(findMissedGoals(report.tested, "copies")).toEqual(["n0", "n1", "n2"]);
});
