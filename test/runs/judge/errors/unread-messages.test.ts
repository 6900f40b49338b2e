import { expect, test } from "vitest";
import { hasInvalidStep } from "../../../../runs/judge/errors/unread-messages.ts";
import { isOrdinaryOperation } from "../../../../runs/plans/plan-schema.ts";
import type { PlannedOperation } from "../../../../runs/plans/plan.ts";

const isExcused = (operation: PlannedOperation): boolean =>
  hasInvalidStep({ clients: [{ name: "client", workload: "register", steps: [{ wait: 0, operation }] }] });

test("an ordinary operation is known to be valid without asking the nodes' decoder", () => {
  expect(isOrdinaryOperation({ op: "increment", key: "k", delta: 1 })).toBe(true);
  expect(isOrdinaryOperation({ op: "transfer", from: "a", to: "b", amount: 5 })).toBe(true);
  expect(isOrdinaryOperation({ op: "increment", key: "k", delta: 0.5 })).toBe(false);
});

test("nodes are right to refuse only what is beyond their limits", () => {
  expect(isExcused({ op: "read", key: "k".repeat(1_024) })).toBe(false);
  expect(isExcused({ op: "read", key: "k".repeat(1_025) })).toBe(true);
  expect(isExcused({ op: "read", key: "\ud800" })).toBe(true);
  expect(isExcused({ op: "transfer", from: "a", to: "b", amount: 0 })).toBe(true);
  expect(isExcused({ op: "transfer", from: "a", to: "__proto__", amount: 1 })).toBe(true);
});
