import { expect, test } from "vitest";
import type { PlannedOperation } from "../../../runs/plans/plan.ts";
import { single } from "../../../topologies/single/single.ts";
import { clientDoing, planOf, read, runOn } from "../support/scripted.ts";

test("a compare-and-set expects the value that its client saw last, whatever its size", async () => {
  const write = (value: string, bytes: number): PlannedOperation => ({ op: "write", key: "k", value, bytes });
  const replace = (to: string): PlannedOperation => ({ op: "cas", key: "k", from: null, to, expectsKnown: true });
  const steps = [
    replace("a"),
    replace("b"),
    write("c", 20),
    replace("d"),
    read("k"),
    { op: "delete", key: "k" } as const,
  ];
  const { operations, verdict } = await runOn(single, planOf([clientDoing("client", [...steps, replace("e")])]));
  expect(verdict).toBe("holds");
  expect(operations.filter(({ op }) => op === "cas").map(({ value, outcome }) => [value, outcome])).toEqual([
    [[null, "a"], "ok"],
    [["a", "b"], "ok"],
    [["c", "d"], "ok"],
    [[null, "e"], "ok"],
  ]);
});
