import { expect, test } from "vitest";
import { countWork } from "../../hunt/plan-work.ts";
import type { Fault } from "../../runs/faults/fault.ts";
import type { ClientStep, Plan } from "../../runs/plans/plan.ts";
import { ALL_NODES, SECOND } from "../../scenarios/kit.ts";
import { PRIMARY, inject } from "../../scenarios/schedules/schedule.ts";

const TRAFFIC = { requestsOverlap: false, eventsOfStart: 60, eventsPerIdleSecond: 50, eventsPerOperation: 10 };
const NODES = 3;

function workOf(steps: ClientStep[], faults: Plan["faults"] = []): number {
  const clients = [{ name: "client", workload: "register", steps }] as const;
  return countWork({ clients, faults, limit: 60 * SECOND } as unknown as Plan, NODES, TRAFFIC);
}

test("each node that a fault restarts costs as much as its first start, and other faults cost nothing", () => {
  const start = workOf([]) / NODES;
  const costOf = (fault: Fault, on = ALL_NODES) => workOf([], [inject(0, 1, on, fault)]) - workOf([]);
  expect(costOf({ kind: "power-loss" })).toBe(NODES * start);
  expect(costOf({ kind: "kill" }, PRIMARY)).toBe(start);
  expect(costOf({ kind: "pause" })).toBe(0);
});

test("operations, their final reads, large values and waiting all count", () => {
  const write = (key: string, bytes = 0): ClientStep => ({
    wait: 0,
    operation: { op: "write", key, value: "v", bytes },
  });
  const one = workOf([write("a")]);
  expect(workOf([write("a"), write("a")]) - one).toBe(TRAFFIC.eventsPerOperation);
  expect(workOf([write("a"), write("b")]) - one).toBe(2 * TRAFFIC.eventsPerOperation);
  expect(workOf([{ ...write("a"), at: 2 * SECOND }]) - one).toBe(2 * TRAFFIC.eventsPerIdleSecond);
  expect(workOf([write("a", 65_536)])).toBeGreaterThan(one);
});
