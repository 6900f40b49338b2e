// node_modules/faultline/docs/databases.md explains how to change this file for your own application.
import { installedPostgres, serverDesign } from "faultline/server";
import { SECOND } from "faultline/topologies";
import { defineWorkload } from "faultline/workloads";

// Clients call the operations on many keys, and each key is judged by itself. Here, a key is a product.
const workload = defineWorkload({
  operations: {
    order: { arguments: ({ unique }) => ({ id: unique }) },
    listOrders: { readOnly: true },
  },

  // When the faults are over, this reads the final state of a key. It gives the worker up to 30 s for its jobs.
  async finish({ call, sleep, now }) {
    const deadline = now() + 30 * SECOND;
    for (;;) {
      const { outcome, value: orders } = await call("listOrders");
      if (outcome === "ok" && (orders.every(({ shipments }) => shipments > 0) || now() > deadline)) return;
      await sleep(SECOND);
    }
  },

  // These are the rules for the final state. A call whose outcome is not "ok" may have taken effect or not.
  check({ history, finalReads, isFinished }) {
    if (!isFinished) return [];
    const last = finalReads.at(-1);
    const orders = last.value;
    const problems = [];
    if (orders.length > 3) problems.push({ kind: "oversold", message: "More than three were sold", calls: [last] });
    for (const call of history.filter(({ op }) => op === "order")) {
      const order = orders.find(({ id }) => id === call.arguments.id);
      const calls = [last, call];
      if (call.value === "accepted" && !order) problems.push({ kind: "lost", message: "An order was lost", calls });
      if (order?.shipments === 0) problems.push({ kind: "unshipped", message: "An order was never shipped", calls });
      if (order?.shipments > 1) problems.push({ kind: "reshipped", message: "An order was shipped twice", calls });
    }
    return problems;
  },
});

export default serverDesign(new URL("./shop/app.ts", import.meta.url), {
  port: 3000,
  env: { PORT: "3000", DATABASE_URL: "postgres://postgres@db/postgres" },
  databases: { db: installedPostgres({ schema: new URL("./shop/schema.sql", import.meta.url) }) },
  workload,

  // Each operation has a method. If it returns nothing, as after the status 500, the outcome is unknown.
  async order({ key, id }, { http }) {
    const { status } = await http("POST", `/products/${key}/orders`, { id });
    if (status === 201) return { ok: true, value: "accepted" };
    if (status === 409) return { ok: true, value: "sold out" };
  },
  async listOrders({ key }, { http }) {
    const { status, text } = await http("GET", `/products/${key}/orders`);
    if (status === 200) return { ok: true, value: JSON.parse(text) };
  },
});
