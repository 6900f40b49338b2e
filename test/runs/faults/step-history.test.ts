import { expect, test } from "vitest";
import { isUnusual, StepHistory } from "../../../runs/faults/step-history.ts";
import type { Kernel } from "../../../sim/kernel.ts";

function createHistory() {
  const kernel = { now: 0 };
  const history = new StepHistory(kernel as Kernel);
  return (now: number, host: string, message: string) => {
    kernel.now = now;
    return history.note({ message, edge: "sent" }, host);
  };
}

test("a heartbeat is unusual only for a node that has not sent one for a while, whatever its number is", () => {
  const send = createHistory();
  const steps = [send(0, "a", "beat1"), send(10, "a", "beat2"), send(20, "b", "beat3"), send(500, "a", "beat4")];
  expect(steps.map((usage) => isUnusual(usage, { quiet: 100 }))).toEqual([true, false, true, true]);
  expect(steps.map((usage) => isUnusual(usage, { quiet: 100, maxCount: 3 }))).toEqual([true, false, true, false]);
});

test("a salt chooses some of the kinds, and always the same ones", () => {
  const send = createHistory();
  const kinds = Array.from("abcdefghijklmnopqrstuvwxyz");
  const choose = (now: number, salt: number) =>
    kinds.filter((kind) => isUnusual(send(now, "a", kind), { quiet: 100, oneIn: 2, salt }));
  const chosen = choose(0, 1);
  expect(chosen.length).toBeGreaterThan(0);
  expect(chosen.length).toBeLessThan(kinds.length);
  expect(choose(1_000, 1)).toEqual(chosen);
  expect(choose(2_000, 2)).not.toEqual(chosen);
});
