// @module-tag slow
import { describe, expect, test } from "vitest";
import type { Operation } from "../../../checkers/history.ts";
import type { ConsistencyModel } from "../../../checkers/transactions/consistency-model.ts";
import { checkRwRegister } from "../../../checkers/transactions/rw-register.ts";
import { sentencesOf } from "../sentences.ts";
import {
  precedes,
  randomHistory,
  serializable,
  sessionPrecedes,
  snapshotIsolated,
  type Store,
} from "./random-transactions.ts";

const registers: Store = {
  write: "w",
  empty: null,
  after: (_, element) => element,
  wrong: (_, draw) => draw(6) || null,
};

const HISTORIES = 1_500;

describe("rw-register compared with brute force", () => {
  const truths: [ConsistencyModel, (history: readonly Operation[]) => boolean][] = [
    ["serializable", (history) => serializable(registers, history, () => false)],
    ["strong-session-serializable", (history) => serializable(registers, history, sessionPrecedes)],
    ["strict-serializable", (history) => serializable(registers, history, precedes)],
    ["snapshot-isolation", (history) => snapshotIsolated(registers, history)],
  ];
  test.each(truths)("%s: never a false alarm, and few anomalies that reads do not reveal", (model, isCorrect) => {
    const tally = { valid: 0, invalid: 0, missed: 0 };
    for (let seed = 1; seed <= HISTORIES; seed++) {
      const drawn = randomHistory(registers, seed);
      // Without the last transaction, which reads everything, less is known about the order of writes.
      const history = seed % 2 === 0 ? drawn : drawn.slice(0, -1);
      const result = checkRwRegister(history, { model, initial: null });
      if (result.verdict === "invalid") {
        if (isCorrect(history)) expect.fail(`seed ${seed}: ${JSON.stringify({ history, result }, null, 1)}`);
        sentencesOf(result);
        tally.invalid++;
      } else if (isCorrect(history)) tally.valid++;
      else tally.missed++;
    }
    expect(Math.min(tally.valid, tally.invalid)).toBeGreaterThan(HISTORIES / 10);
    expect(tally.missed).toBeLessThan(tally.invalid / 20);
  });
});
