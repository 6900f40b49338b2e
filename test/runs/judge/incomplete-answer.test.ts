import { expect, test } from "vitest";
import type { PlannedOperation, WorkloadKind } from "../../../runs/plans/plan.ts";
import type { DataValue } from "../../../topologies/operations/operation.ts";
import { answered, clientDoing, planOf, registers, runOn, scripted, write } from "../support/scripted.ts";

const accounts: PlannedOperation = { op: "read-accounts", keys: ["a", "b"] };
const txn: PlannedOperation = {
  op: "txn",
  steps: [
    ["append", "a", 1],
    ["r", "b"],
  ],
};

test.each<[WorkloadKind, PlannedOperation, DataValue, string]>([
  ["bank", accounts, { a: 0 }, "b"],
  ["list-append", txn, [["append", "a", 1]], '["r","b"]'],
  [
    "list-append",
    txn,
    [
      ["append", "a", 2],
      ["r", "b", []],
    ],
    '["append","a",1]',
  ],
])(
  "a run of workload %s is violated if an answer drops a part of the request",
  async (workload, operation, value, lack) => {
    const plan = planOf([clientDoing("client", [operation], { workload })]);
    const { verdict, findings } = await runOn(
      scripted(() => answered(value)),
      plan,
    );
    expect(verdict).toBe("violated");
    expect(findings.map(({ message }) => message.params["lacks"])).toContain(lack);
  },
);

test.each([
  [["b", "c"], 2, "holds"],
  [["c", "b"], 3, "violated"],
  [["b", "b", "c"], 3, "violated"],
  [["a", "b", "c"], 3, "violated"],
  [["b", "c"], 1, "violated"],
])("a scan from b that returns the right values of %j with a limit of %i: %s", async (keys, limit, verdict) => {
  const design = scripted((operation, node) =>
    operation.op === "scan"
      ? answered(keys.map((key) => [key, node.registers.get(key) ?? ""]))
      : registers(operation, node),
  );
  const steps = [write("a", "1"), write("b", "2"), write("c", "3"), { op: "scan", from: "b", limit } as const];
  expect((await runOn(design, planOf([clientDoing("client", steps)]))).verdict).toBe(verdict);
});
