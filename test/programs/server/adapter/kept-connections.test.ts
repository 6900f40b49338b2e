// @module-tag slow
import { expect, test } from "vitest";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { fitToDesign } from "../../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { designOf, run, storeSource } from "../../node/hosted/support.ts";

/** Runs a store that closes a used connection when a request for the key arrives on it. */
function closeAt(key: string, keepsConnections = true) {
  const source = storeSource().replace(
    "const key = request.url;",
    `$& console.log(request.method, key);
    if (key === "/${key}" && request.socket.isUsed) return request.socket.destroy();
    request.socket.isUsed = true;`,
  );
  return run(designOf(source), [], 1, undefined, { cluster: { replicas: 1, engine: {}, keepsConnections } });
}

test("a change that meets a closing connection is unknown, and is not sent again", async () => {
  const { writes, log, verdict } = await closeAt("k2");
  expect(writes.map(({ outcome }) => outcome)).toEqual(["ok", "info", "ok"]);
  expect(log.filter((line) => line === "PUT /k2")).toHaveLength(1);
  expect(verdict).toBe("holds");
});

test("a read that meets a closing connection is repeated", async () => {
  const countReads = ({ log }: { log: string[] }): number => log.filter((line) => line === "GET /k0").length;
  const kept = await closeAt("k0");
  expect(kept.operations.filter(({ outcome }) => outcome !== "ok")).toEqual([]);
  expect(countReads(kept)).toBe(countReads(await closeAt("k0", false)) + 1);
});

test("most plans keep connections, unless the adapter forbids it", () => {
  const countKeeping = (options = {}): number => {
    const scenario = fitToDesign(scenarios.get("hot-key"), checkedTopology("store", designOf(storeSource(), options)));
    const plans = Array.from({ length: 40 }, (_, seed) => drawPlan(scenario, "store", seed));
    return plans.filter(({ cluster }) => cluster.keepsConnections).length;
  };
  expect(countKeeping()).toBeGreaterThan(20);
  expect(countKeeping()).toBeLessThan(40);
  expect(countKeeping({ keepsConnections: false })).toBe(0);
});
