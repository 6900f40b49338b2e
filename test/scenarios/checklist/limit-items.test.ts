import { expect, test } from "vitest";
import { runQuickly } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import type { ServerOptions } from "../../../programs/server/index.ts";
import { WORKLOADS } from "../../../runs/plans/workload-table.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { OPERATION_LIMITS } from "../../../topologies/operations/operation-fields.ts";
import { keysOf } from "../../../topologies/operations/operation.ts";
import { SERVICE } from "../../../topologies/definition/promises.ts";
import { designOf } from "../../programs/node/hosted/support.ts";
import { drawFirstItem } from "./support.ts";

/** It keeps its data in memory, and refuses values above 2,000 bytes. */
const SOURCE = `
  const data = new Map();
  require("node:http").createServer(async (request, response) => {
    const key = request.url;
    if (request.method === "GET") return response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
    let value = "";
    for await (const chunk of request) value += chunk;
    if (value.length > 2000) return response.writeHead(413).end();
    data.set(key, value);
    response.end();
  }).listen(80);`;

test("a bank gets only as many accounts as the end of the run can read in one operation", () => {
  const { clients } = drawFirstItem("check-many-keys", {
    faultModel: tolerates("power-loss"),
    operations: WORKLOADS.bank.needs,
  });
  const accounts = new Set(clients.flatMap(({ steps }) => steps.flatMap(({ operation }) => keysOf(operation))));
  expect(accounts.size).toBe(OPERATION_LIMITS.keys);
});

test("a server without a disk may refuse large values, although it promises service", { tags: ["slow"] }, async () => {
  const options: Partial<ServerOptions> = {
    disk: "none",
    promises: SERVICE,
    write: async ({ key, value }, { http }) =>
      (await http("PUT", `/${key}`, value)).status === 200 ? { ok: true } : { failed: "too large" },
  };
  const design = checkedTopology("store", designOf(SOURCE, options));
  const { verdict, operations } = await runQuickly(design, drawFirstItem("check-large-values", design));
  expect(operations.filter(({ outcome }) => outcome === "fail")).toHaveLength(2);
  expect(verdict).toBe("holds");
});
