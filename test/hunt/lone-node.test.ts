// @module-tag slow
import { expect, test } from "vitest";
import { judgeItem } from "../../hunt/checklist-progress.ts";
import { servesAlone, tryAloneFirst } from "../../hunt/lone-node.ts";
import { runOnThisThread, thisThread } from "../../hunt/plan-runner.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { listChecklist } from "../../scenarios/checklist/checklist.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { tolerates } from "../../topologies/definition/fault-model.ts";
import { designOf } from "../programs/node/hosted/support.ts";

/** n0 stores each write, and copies it to all other nodes before it answers. */
const SOURCE = `
  const fs = require("node:fs"), [flaw, id, ...ids] = process.argv.slice(2);
  const log = fs.openSync("/data/log", "a+"), data = new Map();
  fs.fsyncSync(fs.openSync("/data"));
  for (const line of fs.readFileSync(log, "utf8").split(/[\\n\\0]/)) try { data.set(...JSON.parse(line)); } catch {}
  fs.fsyncSync(log);
  const syncs = flaw !== "never syncs" && !(flaw === "syncs only in a cluster" && ids.length === 1);
  require("node:http").createServer(async (request, response) => {
    let value = "";
    try { for await (const chunk of request) value += chunk; } catch { return; }
    if (flaw === "needs a peer" && ids.length === 1) return response.writeHead(503).end();
    if (request.method === "GET") return response.writeHead(data.has(request.url) ? 200 : 404).end(data.get(request.url));
    fs.writeFileSync(log, "\\n" + JSON.stringify([request.url, value]));
    if (syncs) fs.fsyncSync(log);
    data.set(request.url, value);
    const copy = (peer) => fetch("http://" + peer + request.url, { method: "PUT", body: value }).then((reply) => reply.text());
    if (id === "n0") try { await Promise.all(ids.slice(1).map(copy)); } catch { return response.destroy(); }
    response.end();
  }).listen(80);`;

const createPair = (flaw: string) =>
  checkedTopology(
    "pair",
    designOf(SOURCE, {
      nodes: 2,
      clients: "first",
      args: ({ id, ids }) => [flaw, id, ...ids],
      promises: ["durable"],
      faultModel: tolerates("kill", "power-loss"),
    }),
  );

let profiled: ReturnType<typeof profileDesign> | undefined;

/** Tries the item in which the power fails right after a write, and lists for each run whether it had a lone node. */
async function tryPowerLoss(flaw: string) {
  const design = createPair(flaw);
  const profile = await (profiled ??= profileDesign(createPair("none"), thisThread));
  const item = listChecklist(design, profile, 1).find(({ id }) => id === "check-write 2");
  const lone: boolean[] = [];
  const tried = await tryAloneFirst(drawPlan(item.scenario, design.id, item.seed), item.onOneNode, (plan) => {
    lone.push(plan.cluster.isLone === true);
    return runOnThisThread(design)(plan);
  });
  return { lone, result: judgeItem(tried), countsLone: tried.plan.cluster.isLone === true };
}

test("an item that passes on a lone node does not run on the cluster", async () => {
  expect(await tryPowerLoss("none")).toEqual({ lone: [true], result: "passed-alone", countsLone: true });
});

test("a loss on a lone node is a finding only with the run of the cluster", async () => {
  expect(await tryPowerLoss("never syncs")).toEqual({ lone: [true, false], result: "failed", countsLone: false });
});

test("a loss that repeats neither on all nodes nor on one of them is no finding", async () => {
  const tried = await tryPowerLoss("syncs only in a cluster");
  expect(tried).toEqual({ lone: [true, false, false], result: "passed", countsLone: false });
});

test.each([
  ["none", true],
  ["needs a peer", false],
])("with the flaw '%s', whether the first node serves alone is %s", async (flaw, serves) => {
  const design = createPair(flaw);
  expect(await servesAlone(design, runOnThisThread(design))).toBe(serves);
});
