import fc from "fast-check";
import { expect, test } from "vitest";
import type { HistoryEntry } from "../../../../checkers/history.ts";
import { checkLinearizable } from "../../../../checkers/linearizability/check-linearizable.ts";
import { staleReads } from "../../../../checkers/staleness.ts";
import { foreignValues } from "../../../../checkers/values.ts";
import { doubtful, registerHistory } from "../../../../runs/judge/consistency/registers.ts";
import { compareKeys } from "../../../../topologies/operations/key-order.ts";
import { recorded } from "../../support/recorded.ts";

/** In UTF-8 order. In UTF-16 order, the last two would come before the full-width form. */
const KEYS = ["", "a", "a\u0000", "aa", "b", "\ud7ff", "\ue000", "\uff01", "\uffff", "\u{1f600}", "\u{1f600}a"];

test("keys are sorted by their UTF-8 bytes, as in the store", () => {
  for (const a of KEYS) {
    for (const b of KEYS) {
      expect(Math.sign(compareKeys(a, b))).toBe(Math.sign(Buffer.compare(Buffer.from(a), Buffer.from(b))));
    }
  }
});

test("a scan that stops at its limit says nothing about the keys behind it", () => {
  const common = { process: 0, f: "scan", key: undefined, time: 0 } as const;
  const history: HistoryEntry[] = [
    ...["\u{1f600}", "\uff01", "b", "a"].flatMap((key): HistoryEntry[] => [
      { ...common, f: "read", key, type: "invoke", value: undefined },
      { ...common, f: "read", key, type: "fail", value: undefined },
    ]),
    { ...common, type: "invoke", value: { from: "b", limit: 1 } },
    { ...common, type: "ok", value: [["\uff01", "x"]] },
  ];
  const reads = registerHistory(recorded(history)).filter(({ outcome }) => outcome === "ok");
  expect(reads.map(({ f, key, value }) => [f, key, value])).toEqual([
    ["read", "b", null],
    ["read", "\uff01", "x"],
  ]);
});

test("a history in which every read found the newest value needs no checker", { tags: ["slow"] }, () => {
  const step = fc.record({
    process: fc.nat(2),
    key: fc.constantFrom("a", "b"),
    f: fc.constantFrom("read", "read", "write"),
    end: fc.constantFrom("ok", "ok", "ok", "info", "fail"),
    lags: fc.nat(9).map((one) => one === 0),
  });
  const seen = { settled: 0, wrong: 0 };
  fc.assert(
    fc.property(fc.array(step, { minLength: 4, maxLength: 20 }), (steps) => {
      const values = new Map<string, string[]>();
      const open = new Map<number, HistoryEntry>();
      const history = steps.flatMap(({ process, key, f, end, lags }, at): HistoryEntry[] => {
        const running = open.get(process);
        const written = values.get(running?.key ?? key) ?? [];
        if (running === undefined) {
          const value = f === "write" ? `v${at}` : undefined;
          if (value !== undefined) values.set(key, [...written, value]);
          const invocation: HistoryEntry = { process, f, key, type: "invoke", value, time: at };
          open.set(process, invocation);
          return [invocation];
        }
        open.delete(process);
        const value = running.f === "read" ? (written.at(lags ? -2 : -1) ?? null) : running.value;
        return [{ ...running, type: end, value, time: at }];
      });
      const registers = registerHistory(recorded(history));
      const isWrong =
        checkLinearizable(registers, "cas-register").verdict !== "valid" ||
        foreignValues(registers).length > 0 ||
        staleReads(registers, 0).length > 0;
      if (isWrong) seen.wrong++;
      if (doubtful(registers).length > 0) return;
      seen.settled++;
      expect(isWrong).toBe(false);
    }),
    { numRuns: 150, seed: 1 },
  );
  expect(Math.min(seen.settled, seen.wrong)).toBeGreaterThan(5);
});
