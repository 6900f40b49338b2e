import { expect, test } from "vitest";
import { InvariantWatch } from "../../../runs/watches/invariant-watch.ts";
import { ObservedTrace } from "../../../sim/trace.ts";
import { reportInvariant, type NodeReport, type NodeState } from "../../../topologies/index.ts";
import { runOn } from "../../runs/support/scripted.ts";
import { FAULT_FREE, reportingDesign } from "../support/reporting-design.ts";

const neverNegative = reportInvariant("never-negative", () => ({ host, fields }: NodeReport) => {
  return Number(fields["balance"]) < 0 ? { kind: "negative", host } : undefined;
});

test("a state that lasts less than a step breaks an invariant over reports", async () => {
  const design = reportingDesign([neverNegative], (report) => {
    for (const balance of [-1, 0]) report({ balance });
  });
  expect((await runOn(design, FAULT_FREE)).findings).toMatchObject([{ message: { id: "negative" } }]);
});

test("states are read after each step only until a node has made a report", () => {
  const disks = { durable: () => expect.unreachable(), mislead: () => false };
  const watch = new InvariantWatch(new ObservedTrace([]), [neverNegative], { hosts: ["a"], disks });
  let reads = 0;
  const states = (): Map<string, NodeState> => {
    reads++;
    return new Map([["a", { ready: true, role: "replica", fields: {} }]]);
  };
  watch.stepped("a", 1, states);
  const report = { kind: "block-report", role: "replica", fields: {}, changes: {} };
  watch.witness("a", report);
  watch.stepped("a", 2, states);
  expect(reads).toBe(1);
});

test("a check that is passed in place of the function that creates it is refused", () => {
  expect(() => reportInvariant("mine", (() => undefined) as never).watch()).toThrow("'mine' must return the check");
});
