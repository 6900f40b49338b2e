import { expect, test } from "vitest";
import { openDatabase } from "../../../engine/index.ts";
import { testedText } from "../../../explain/describe-tested.ts";
import { listUntested } from "../../../explain/summarize-tested.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { assertHolds } from "../../../library/test/index.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { completeTopology, type Design, type OperationHandler } from "../../../topologies/definition/design.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { openLog } from "../../../topologies/index.ts";
import { pattern, saying } from "../../support/saying.ts";
import { clientDoing, planOf, read, runOn, write } from "../support/scripted.ts";

const KILLS = { plan: { cluster: { replicas: 0 }, faults: [{ fault: "kill" as const }] } };

function answerFrom(data: Map<string, string>): OperationHandler {
  return (operation) => {
    if (operation.op === "write") data.set(operation.key, operation.value);
    if (operation.op === "delete") data.delete(operation.key);
    return Promise.resolve({ ok: true, value: operation.op === "read" ? (data.get(operation.key) ?? null) : null });
  };
}

/** Keeps its data where no crash reaches it, in a WeakMap, which the check of shared state cannot look into. */
function outliving(opensDatabase: boolean): Design {
  const hidden = new WeakMap([[KILLS, new Map<string, string>()]]);
  return {
    operations: ["read", "write", "delete"],
    async serve(host) {
      const data = hidden.get(KILLS) as Map<string, string>;
      if (host.incarnation === 1) data.clear();
      if (opensDatabase) await openDatabase({ host, fs: host.fs("local"), directory: "/db" });
      return answerFrom(data);
    },
  };
}

test.each([false, true])(
  "data in a variable of the module is not durable (opens a database: %s)",
  { tags: ["slow"] },
  async (opens) => {
    await expect(assertHolds(KILLS, { design: outliving(opens), seeds: 2 })).rejects.toThrow(
      pattern`undecided: ${saying("gap-never-stored", { property: "durable" })}`,
    );
  },
);

test("a design whose fault model has no crash needs no disk", { tags: ["slow"] }, async () => {
  const design: Design = {
    operations: ["read", "write", "delete"],
    faultModel: tolerates("pause"),
    serve: () => Promise.resolve(answerFrom(new Map())),
  };
  const pauses = { plan: { faults: [{ fault: "pause" as const }] } };
  await expect(assertHolds(pauses, { design, seeds: 2 })).resolves.toBeUndefined();
});

test("a disk that all nodes mount like a local one stores data too", { tags: ["slow"] }, async () => {
  const plan = drawPlan(scenarios.get("hazard-compaction"), "shared-disk:as-written+posix-disk", 1);
  const { tested } = await runPlan(plan, { drain: new NodeDrain(), unmeasured: true });
  expect(tested.promises.find(({ property }) => property === "durable").status).toBe("judged");
});

test.each([
  [["node-1"], "node-2, node-3"],
  [["node-1", "node-3"], "node-2"],
  [["node-1", "node-2", "node-3"], undefined],
  [[], undefined],
])("if %j store the writes, these nodes are named as not tested: %s", async (storing: string[], named) => {
  const design = completeTopology({
    route: (operation, nodes) => nodes[Number("key" in operation && operation.key)],
    async serve(host) {
      const log = await openLog(host);
      await log.append([{ key: "started", value: "yes" }]);
      return async ({ op }) => {
        if (op === "write" && storing.includes(host.name)) await log.append([{}]);
        return { ok: true, value: op === "read" ? "a" : null };
      };
    },
  });
  const clients = [clientDoing("client", [write("0", "a"), write("1", "a"), write("2", "a"), read("0")])];
  const { tested } = await runOn(design, planOf(clients, { cluster: { replicas: 2, engine: {} } }));
  const counts = { seeds: 1, faults: [], tested };
  expect(saying("untested-storage", { nodes: /(.*)/ }).exec(listUntested(counts, "en").join("\n"))?.[1]).toBe(named);
  expect(saying("tested-nothing-stored", { nodes: /(.*)/ }).exec(testedText(counts, "en").join("\n"))?.[1]).toBe(named);
});
