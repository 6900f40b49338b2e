// @module-tag slow
import { expect, test } from "vitest";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { fitToDesign } from "../../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { designOf, run, storeSource } from "../../node/hosted/support.ts";

/** It writes each reply in two pieces. */
const createSource = (onError: string): string => `
  const data = new Map();
  require("node:net").createServer((socket) => {
    ${onError};
    socket.on("data", (bytes) => {
      const [key, value] = String(bytes).split(" ");
      if (value !== undefined) data.set(key, value);
      socket.write("+" + (data.get(key) ?? ""));
      socket.write("\\n");
    });
  }).listen(80);`;

function runStore(onError: string, hangsUp: boolean) {
  const design = designOf(createSource(onError), {
    disk: "none",
    async read({ key }, { connect }) {
      const server = await connect();
      await server.write(key);
      return { ok: true, value: (await server.readLine()).slice(1) || null };
    },
    async write({ key, value }, { connect }) {
      const server = await connect();
      await server.write(`${key} ${value}`);
      await server.readLine();
      return { ok: true };
    },
  });
  return run(design, [], 1, undefined, { cluster: { replicas: 1, engine: {}, hangsUp } });
}

test("a client that hangs up crashes a server that does not expect the error of its second write", async () => {
  const { verdict, events } = await runStore("", true);
  expect(verdict).toBe("violated");
  expect(JSON.stringify(events)).toContain("EPIPE");
  expect((await runStore("", false)).verdict).toBe("holds");
});

test("a hang-up costs no client its answer", async () => {
  const { verdict, events, operations } = await runStore('socket.on("error", () => {})', true);
  expect(events.some(({ kind }) => kind === "client-hung-up")).toBe(true);
  expect([verdict, operations.filter(({ outcome }) => outcome !== "ok")]).toEqual(["holds", []]);
});

test("some of the drawn plans have hang-ups", () => {
  const scenario = fitToDesign(scenarios.get("hot-key"), checkedTopology("store", designOf(storeSource())));
  const plans = Array.from({ length: 20 }, (_, seed) => drawPlan(scenario, "store", seed));
  expect(new Set(plans.map(({ cluster }) => cluster.hangsUp))).toEqual(new Set([true, undefined]));
});
