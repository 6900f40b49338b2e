import { describe, expect, test } from "vitest";
import { checkDurability } from "../../checkers/durability.ts";
import type { HistoryValue, Operation } from "../../checkers/history.ts";
import { drawing, operation } from "./random-history.ts";
import { messagesOf, sentencesOf } from "./sentences.ts";

type Given = readonly [f: string, value: HistoryValue | undefined, rest?: Partial<Operation>];
const inTurn = (...given: Given[]): Operation[] =>
  given.map(([f, value, rest], at) => operation(at, at, f, value, [at * 10, at * 10 + 5], { key: "x", ...rest }));
const unknown = { outcome: "info", completed: Infinity, end: Infinity } as const;

describe("durability checker", () => {
  test("lost: no final read returns the newest acknowledged value", () => {
    const lost = checkDurability(inTurn(["write", "a"], ["write", "b"], ["read", "a"], ["read", "a"]));
    expect(lost).toMatchObject({
      verdict: "invalid",
      lost: ["x"],
      violations: [{ kind: "lost-write", operations: [2, 1] }],
    });
    expect(messagesOf(lost)).toMatchObject([
      {
        id: "anomaly-lost-write",
        params: { process: 2, time: 20, value: "a", key: "x", newer: "b", writer: 1, acknowledged: 15 },
      },
    ]);
    expect(checkDurability(inTurn(["write", "a"], ["read", null]))).toMatchObject({ lost: ["x"] });
    expect(checkDurability(inTurn(["write", "a"], ["read", "garbage"]))).toMatchObject({ lost: ["x"] });
    expect(checkDurability(inTurn(["write", "a"], ["write", "b"], ["read", "b"])).verdict).toBe("valid");
  });

  test("stale: only some final reads return it", () => {
    const history = inTurn(["write", "a"], ["write", "b"], ["read", "a"], ["read", "b"]);
    expect(checkDurability(history)).toMatchObject({ verdict: "valid", lost: [], stale: ["x"] });
    const strict = checkDurability(history, { linearizable: true });
    expect(strict.violations).toMatchObject([{ kind: "stale-final-read", operations: [2, 1] }]);
    sentencesOf(strict);
    expect(checkDurability(history, { linearizable: true, since: 30 }).verdict).toBe("valid");
  });

  test("resurrected: a deleted value is back at the end", () => {
    const history = inTurn(["write", "a"], ["delete", undefined], ["read", "a"]);
    const result = checkDurability(history);
    expect(result).toMatchObject({ resurrected: ["x"], lost: [], violations: [{ kind: "resurrected-value" }] });
    sentencesOf(result);
    expect(checkDurability(inTurn(["write", "a"], ["delete", undefined], ["read", null])).verdict).toBe("valid");
  });

  test("never-read: a key without a final read is not judged", () => {
    const result = checkDurability(inTurn(["read", null], ["write", "a"]));
    expect(result).toMatchObject({ verdict: "unknown", neverRead: ["x"] });
    sentencesOf(result);
    const other = inTurn(["write", "a"], ["read", "a"], ["write", "b", { key: "y" }]);
    expect(checkDurability(other)).toMatchObject({ verdict: "valid", neverRead: ["y"] });
    expect(checkDurability(inTurn(["read", null])).verdict).toBe("valid");
  });

  test("concurrent, unfinished and failed writes prove no loss", () => {
    expect(checkDurability(inTurn(["write", "a"], ["write", "b", { outcome: "fail" }], ["read", "a"])).verdict).toBe(
      "valid",
    );
    expect(checkDurability(inTurn(["write", "b", unknown], ["write", "a"], ["read", "b"])).verdict).toBe("valid");
    expect(checkDurability(inTurn(["write", "a"], ["write", "b", unknown], ["read", "a"])).verdict).toBe("valid");
    const concurrent = inTurn(["write", "a", { completed: 12, end: 12 }], ["write", "b"], ["read", "a"]);
    expect(checkDurability(concurrent).verdict).toBe("valid");
    // The write had happened when it was read, so the later write overwrote it.
    expect(checkDurability(inTurn(["write", "b", unknown], ["read", "b"], ["write", "a"], ["read", "b"])).lost).toEqual(
      ["x"],
    );
  });

  test("reports exactly those of 5,000 runs whose store lost acknowledged writes", { tags: ["slow"] }, () => {
    const tally = { valid: 0, invalid: 0, unknown: 0 };
    for (let seed = 1; seed <= 5_000; seed++) {
      const draw = drawing(seed);
      const [keys, writes] = [["x", "y"], 1 + draw(6)];
      const store = new Map<string, string | null>();
      const forgetAt = draw(2) === 0 ? draw(writes) : -1;
      const given: Given[] = [];
      const forgotten = new Map<string, boolean>();
      for (let at = 0; at < writes; at++) {
        const key = keys[draw(2)] ?? "x";
        const value = draw(4) === 0 ? null : `v${at}`;
        given.push([value === null ? "delete" : "write", value ?? undefined, { key }]);
        const differs = (store.get(key) ?? null) !== value;
        if (at === forgetAt) forgotten.set(key, differs);
        else {
          store.set(key, value);
          forgotten.delete(key);
        }
      }
      for (const key of keys) given.push(["read", store.get(key) ?? null, { key }]);
      const { verdict } = checkDurability(inTurn(...given));
      const lost = [...forgotten.values()].includes(true);
      if (verdict !== (lost ? "invalid" : "valid")) expect.fail(`seed ${seed}: ${verdict}`);
      tally[verdict]++;
    }
    expect(Math.min(tally.valid, tally.invalid)).toBeGreaterThan(500);
  });
});
