import { expect, test } from "vitest";
import type { Plan } from "../../../runs/plans/plan.ts";
import { keepItems, keepSteps, measureLength, withoutStretch } from "../../../runs/shrink/cut-by-time-and-key.ts";
import { itemsOf, planSize } from "../../../runs/shrink/items.ts";
import { shrink } from "../../../runs/shrink/shrink.ts";
import { planOf } from "../support/scripted.ts";

const read = (key: string, at?: number) => ({
  ...(at !== undefined && { at }),
  wait: 0,
  operation: { op: "read", key },
});
const kill = (at: number, lasts: number) => ({
  at,
  lasts,
  duringWrite: false,
  on: { role: "node", choice: 0 },
  fault: { kind: "kill" },
});
const timed = (clients: object[][], faults: object[], notBefore: number): Plan =>
  planOf(
    clients.map((steps, place) => ({ name: `watcher-${place}`, workload: "register", steps })),
    { faults, healing: { notBefore, after: 2 * notBefore, core: 0 } },
  );

test("without a stretch of time, a fault across it gets shorter, and all that follows comes earlier", () => {
  const plan = timed([[read("a", 10), read("b", 40), read("c"), read("d", 80)]], [kill(20, 50), kill(35, 10)], 100);
  const cut = withoutStretch(plan, 30, 60);
  expect(cut.clients[0].steps).toEqual([read("a", 10), read("d", 50)]);
  expect(cut.faults).toEqual([kill(20, 20)]);
  expect(cut.healing).toMatchObject({ notBefore: 70, after: 170 });
});

test("a step keeps its time when the step that had its `at` is left out", () => {
  const plan = timed([[read("a", 10), read("b", 40), read("c"), read("d", 80)]], [], 100);
  expect(keepSteps(plan, ({ operation }) => operation.key !== "b").clients[0].steps).toEqual([
    read("a", 10),
    read("c", 40),
    read("d", 80),
  ]);
  expect(keepItems(plan, itemsOf(plan).slice(2)).clients[0].steps).toEqual([read("c", 40), read("d", 80)]);
});

test("a few tries take the other keys and most of the time from a long schedule", async () => {
  const rounds = Array.from({ length: 40 }, (_, round) => round * 100);
  const clients = [0, 1, 2].map((client) => rounds.map((at) => read(`k${at / 100 + client}`, at + 50)));
  const faults = rounds.map((at) => ({ ...kill(at + 10, 80), on: { role: "node", choice: at / 100 } }));
  const fails = ({ clients, faults }: Plan) => {
    const reads = clients.flatMap(({ steps }) => steps).filter(({ operation }) => operation.key === "k25");
    return Promise.resolve(
      faults.some(
        ({ on, at, lasts }) => on.choice === 24 && reads.some((step) => step.at > at && step.at < at + lasts),
      ),
    );
  };
  const { plan } = await shrink(timed(clients, faults, 4_000), {
    fails,
    failure: { key: "k25", at: 2_460 },
    budget: 20,
  });
  expect(planSize(plan)).toBeLessThanOrEqual(4);
  expect(measureLength(plan)).toBeLessThan(400);
});
