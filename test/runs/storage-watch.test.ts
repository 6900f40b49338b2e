import { expect, test } from "vitest";
import { openDatabase } from "../../engine/index.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { assertHolds } from "../../library/test/index.ts";
import { drawPlan } from "../../runs/draw-plan.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { runPlan } from "../../scenarios/run-plan.ts";
import type { Design, OperationHandler } from "../../topologies/design.ts";
import { tolerates } from "../../topologies/fault-model.ts";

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
      "undecided: durable was not tested: no node wrote to a disk",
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
