// @module-tag slow
import { expect, test } from "vitest";
import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { SECOND } from "../../host/time.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { runPlanOn } from "../../runs/run.ts";
import { ADAPTER, designOf } from "../programs/node/hosted/support.ts";

/** n0 leads. When it has been silent for two seconds, the others accept the keys that only it accepted before. */
const sourceOf = (isOfLeader: string): string => `
  const http = require("node:http"), data = new Map(), leads = process.argv.at(-1) === "n0";
  let heard = Date.now();
  if (leads) console.log("leads");
  else setInterval(() => http.get("http://n0:80/ping", (reply) => { heard = Date.now(); reply.resume(); }).on("error", () => {}), 100);
  http.createServer(async (request, response) => {
    const key = request.url;
    if (request.method === "GET") return response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
    if (!leads && ${isOfLeader} && Date.now() - heard < 2000) return response.writeHead(503).end();
    let value = "";
    for await (const chunk of request) value += chunk;
    data.set(key, value);
    response.end();
  }).listen(80);`;

test.each([
  ["all keys", "true"],
  ["the keys of one shard", 'key.endsWith("3")'],
])("the outage of a server lasts until %s can be written again", async (_, isOfLeader) => {
  const design = designOf(sourceOf(isOfLeader), {
    ...ADAPTER,
    nodes: 3,
    args: ({ id }) => [id],
    leads: (line) => line === "leads" || undefined,
    write: async ({ key, value }, { http }) =>
      (await http("PUT", `/${key}`, value)).status === 200 ? { ok: true } : { unavailable: "not the leader" },
  });
  const topology = checkedTopology("store", design);
  const conditions = { system: DEFAULT_SYSTEM, topology, size: "quick", seed: 1 } as const;
  const plan = EXPERIMENTS.machine.plan(conditions);
  const { metrics } = await runPlanOn(topology, plan, { drain: new NodeDrain(), answersOnly: true });
  const { down, assumed } = EXPERIMENTS.machine.values(metrics, conditions);
  expect(assumed).toBe(0);
  // The last ping came up to 100 ms before the failure, and an attempt can take 250 ms.
  expect(down).toBeGreaterThanOrEqual(1.9 * SECOND);
  expect(down).toBeLessThan(2.35 * SECOND);
});
