import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { ALL_NODES } from "../../../runs/faults/fault.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { ClientPlan, Plan, StepAim } from "../../../runs/plans/plan.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import { notPrimary } from "../../../topologies/index.ts";
import { planOf, read, runOn } from "../support/scripted.ts";

/** The first node leads from the start, and each other one joins it a second after the last. None ever steps down. */
const rivals = completeTopology({
  failover: true,
  async serve(host, _config, report) {
    let leads = false;
    host.spawn("take over", async () => {
      await host.clock.sleep((Number(host.name.at(-1)) - 1) * SECOND);
      leads = true;
      report({ role: "primary" });
    });
    return async () => (leads ? { ok: true } : notPrimary());
  },
});

function aimed(name: string, aim: Omit<StepAim, "until">, at = 0, until = 5 * SECOND): ClientPlan {
  return { name, workload: "register", steps: [{ wait: 0, at, aim: { ...aim, until }, operation: read(name) }] };
}

async function run(clients: readonly ClientPlan[], rest: Partial<Plan> = {}) {
  const report = await runOn(rivals, parsePlan(planOf(clients, { cluster: { replicas: 2, engine: {} }, ...rest })));
  const answers = report.operations.flatMap(({ by, key, node, invoked }) =>
    by === "client" ? `${key} ${node} at ${Math.round(invoked / SECOND)} s` : [],
  );
  return { report, answers: answers.sort() };
}

test("a step can ask each of several nodes that act as the primary", async () => {
  const clients = [0, 1, 2].map((choice) => aimed(`c${choice}`, { node: "primary", choice }, 3 * SECOND));
  expect((await run(clients)).answers).toEqual(["c0 node-1 at 3 s", "c1 node-2 at 3 s", "c2 node-3 at 3 s"]);
});

test("each takeover starts the first step of each line, and a step that waits too long is left out", async () => {
  const next = (name: string, choice: number, place: number): ClientPlan =>
    aimed(name, { node: "next-primary", choice }, place * MILLISECOND);
  const { answers } = await run([next("a1", 0, 1), next("a2", 0, 2), next("a3", 0, 3), next("b1", 1, 4)]);
  expect(answers).toEqual(["a1 node-2 at 1 s", "a2 node-3 at 2 s", "b1 node-2 at 1 s"]);
});

test("a fault that waits for a step ends at its time 'until', and does not hit afterwards", async () => {
  const pause = { at: 0, lasts: 9 * SECOND, until: 1_500 * MILLISECOND, duringWrite: false, on: ALL_NODES };
  const faults = [1, 2].map((nth) => ({
    ...pause,
    fault: { kind: "pause" } as const,
    trigger: { step: { event: "epoch-began" }, nth, there: true },
  }));
  const { report } = await run([aimed("c", { node: "primary" }, 3 * SECOND)], { faults });
  expect(report.faults.map(({ fate }) => fate)).toEqual(["fired", "not-due"]);
  expect(report.faults[0].injection.to - report.faultsFrom).toBe(1_500 * MILLISECOND);
});

test("the healing waits for 'notBefore', although the clients are done", async () => {
  const healing = { notBefore: 2 * SECOND, after: 9 * SECOND, core: 0 };
  const { report } = await run([aimed("c", { node: "primary" })], { healing });
  expect(report.healedAt - report.faultsFrom).toBe(2 * SECOND);
  expect(report.operations.filter(({ by }) => by === "verifier").map(({ outcome }) => outcome)).toEqual(["ok", "ok"]);
});
