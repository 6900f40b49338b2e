// @module-tag slow
import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { runQuickly } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { effectOf, keysToRead, type KeyedOperation } from "../../../topologies/operations/effect.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import { drawFirstItem } from "../checklist/support.ts";

/** A store that reads, waits for its disk, and writes back. Only with a lock is that atomic. */
function createStore(operations: Design["operations"], hasLock: boolean) {
  const serve: Design["serve"] = ({ clock }) => {
    const data = new Map<string, Uint8Array | undefined>();
    const execute = async (operation: KeyedOperation) => {
      const effect = effectOf(operation, new Map(keysToRead(operation).map((key) => [key, data.get(key)])));
      if (effect.refused) return failed(effect.code, effect.message);
      await clock.sleep(MILLISECOND / 2);
      for (const { key, value } of effect.changes) data.set(key, value);
      return { ok: true, value: effect.value } as const;
    };
    let last: Promise<unknown> = Promise.resolve();
    return Promise.resolve((operation) => {
      const run = () => execute(operation as KeyedOperation);
      return hasLock ? (last = last.then(run)) : run();
    });
  };
  return checkedTopology("store", { serve, operations, promises: ["linearizable"] });
}

test.each<Design["operations"][]>([
  [["increment", "read-counter"]],
  [["cas", "read", "write"]],
  [["transfer", "deposit", "read-accounts"]],
])("the checklist's contention finds a lost update among %j", async (operations) => {
  const judge = async (hasLock: boolean) => {
    const design = createStore(operations, hasLock);
    return (await runQuickly(design, drawFirstItem("check-contention", design))).verdict;
  };
  expect([await judge(true), await judge(false)]).toEqual(["holds", "violated"]);
});
