import { describe, expect, test } from "vitest";
import type { Operation } from "../../checkers/history.ts";
import { checkSet } from "../../checkers/set.ts";
import { checkSetFull } from "../../checkers/set-full.ts";
import { drawing, operation } from "./random-history.ts";
import { messagesOf, sentencesOf } from "./sentences.ts";

type Times = readonly [number, number];
const add = (value: number, times: Times, rest: Partial<Operation> = {}) => operation(0, 0, "add", value, times, rest);
const read = (value: number[], times: Times, rest: Partial<Operation> = {}) =>
  operation(0, 1, "read", value, times, rest);
const history = (...operations: Operation[]) => operations.map((one, index) => ({ ...one, index }));
const failed = { outcome: "fail" } as const;

describe("set-full checker", () => {
  test("stable: from some time on, every read returns the element", () => {
    const result = checkSetFull(history(add(1, [0, 10]), read([], [5, 20]), read([1], [30, 40])), {
      linearizable: true,
    });
    expect(result).toMatchObject({ verdict: "valid", stable: 1, lost: [], stale: [], neverRead: [] });
  });

  test("lost: an element was acknowledged or read, and the last reads missed it", () => {
    const seen = checkSetFull(history(add(1, [0, 10]), add(2, [0, 10]), read([1, 2], [20, 30]), read([2], [40, 50])));
    expect(seen).toMatchObject({ verdict: "invalid", stable: 1, lost: [1], lostLatencies: { max: 10 } });
    expect(messagesOf(seen)).toMatchObject([
      {
        id: "anomaly-lost-element",
        params: { process: 1, time: 40, value: "1", known: 10, knownProcess: 0, seen: 20, seenProcess: 1 },
      },
    ]);
    const never = checkSetFull(history(add(1, [0, 10]), add(2, [0, 10]), read([2], [20, 30])));
    expect(never.violations).toMatchObject([{ kind: "lost-element", operations: [2, 0] }]);
    expect(messagesOf(never)).toMatchObject([{ id: "anomaly-lost-element-unread" }]);
    const unknown = checkSetFull(history(add(1, [0, Infinity]), read([1], [20, 30]), read([], [40, 50])));
    expect(unknown.lost).toEqual([1]);
  });

  test("never-read: the reads do not decide", () => {
    const result = checkSetFull(history(add(1, [0, 10]), read([], [5, 20])));
    expect(result).toMatchObject({ verdict: "unknown", neverRead: [1], lost: [] });
    sentencesOf(result);
    expect(checkSetFull(history(add(1, [0, Infinity]), read([], [5, 20]))).neverRead).toEqual([1]);
  });

  test("stale: a read missed a known element that came back; a violation only if the set must be linearizable", () => {
    const given = history(add(1, [0, 10]), read([], [25, 30]), read([1], [40, 50]));
    expect(checkSetFull(given)).toMatchObject({
      verdict: "valid",
      stale: [1],
      stableLatencies: { median: 15, max: 15 },
    });
    const strict = checkSetFull(given, { linearizable: true });
    expect(strict.violations).toMatchObject([{ kind: "stale-element", operations: [1, 0, 2] }]);
    sentencesOf(strict);
    const concurrent = history(add(1, [0, 27]), read([], [25, 30]), read([1], [40, 50]));
    expect(checkSetFull(concurrent, { linearizable: true }).verdict).toBe("valid");
  });

  test("reports elements that were never added successfully, and duplicates", () => {
    const foreign = checkSetFull(history(add(1, [0, 1]), read([1, 9], [5, 20])));
    expect(foreign.violations).toMatchObject([{ kind: "unexpected-element", operations: [1] }]);
    const aborted = checkSetFull(history(add(1, [0, 1]), add(2, [2, 3], failed), read([1, 2], [5, 20])));
    expect(aborted.violations).toMatchObject([{ kind: "unexpected-element", operations: [2, 1] }]);
    const twice = checkSetFull(history(add(1, [0, 1]), read([1, 1], [5, 20])));
    expect(twice.violations).toMatchObject([{ kind: "duplicate-element" }]);
    for (const result of [foreign, aborted, twice]) sentencesOf(result);
    expect(checkSetFull(history(add(1, [0, 1]), add(2, [2, 3], failed), read([1], [5, 20]))).verdict).toBe("valid");
  });

  test("checks sets with different keys separately", () => {
    const x = { key: "x" };
    expect(
      checkSetFull(history(add(1, [0, 1], x), read([1], [5, 20], x), read([], [30, 40], { key: "y" }))).verdict,
    ).toBe("valid");
  });

  test("counts 200,000 lost elements, and lists a few of them", { tags: ["slow"] }, () => {
    const adds = Array.from({ length: 200_000 }, (_, value) =>
      operation(value, 0, "add", value, [value * 2, value * 2 + 1]),
    );
    const result = checkSetFull([...adds, operation(200_000, 1, "read", [7], [500_000, 500_001])]);
    expect(result).toMatchObject({ verdict: "invalid", stable: 1, counts: { "lost-element": 199_999 } });
    expect(result.violations).toHaveLength(100);
  });

  test(
    "agrees with a scan of all reads on lost, stale and never-read elements in 5,000 histories",
    { tags: ["slow"] },
    () => {
      const tally = { stable: 0, lost: 0, stale: 0, neverRead: 0 };
      for (let seed = 1; seed <= 5_000; seed++) {
        const draw = drawing(seed);
        const operations: Operation[] = [];
        for (let at = 0, count = 3 + draw(8); at < count; at++) {
          const start = at * 10 + draw(3);
          const end = draw(6) === 0 ? Infinity : start + 2 + draw(4) * 9;
          const values = [1, 2, 3].filter(() => draw(3) > 0);
          operations.push(
            draw(2) === 0 || end === Infinity ? add(1 + draw(3), [start, end]) : read(values, [start, end]),
          );
        }
        const given = history(...operations);
        const expected: Record<keyof typeof tally, number[]> = { stable: [], lost: [], stale: [], neverRead: [] };
        for (const value of [1, 2, 3]) {
          if (!given.some((one) => one.f === "add" && one.value === value)) continue;
          const reads = given.filter(({ f }) => f === "read");
          const sees = (one: Operation) => (one.value as number[]).includes(value);
          const known = Math.min(
            ...given.filter((one) => (one.f === "add" ? one.value === value : sees(one))).map(({ end }) => end),
          );
          const last = reads[reads.length - 1];
          if (last !== undefined && sees(last)) {
            expected.stable.push(value);
            if (reads.some((one) => !sees(one) && one.start > known)) expected.stale.push(value);
          } else if (last !== undefined && last.start > known) expected.lost.push(value);
          else expected.neverRead.push(value);
        }
        const result = checkSetFull(given);
        const sorted = (values: readonly unknown[]) => [...values].map(Number).sort((a, b) => a - b);
        const { stable, lost, stale, neverRead } = result;
        const found = { stable, lost: sorted(lost), stale: sorted(stale), neverRead: sorted(neverRead) };
        expect(found, `seed ${seed}`).toEqual({ ...expected, stable: expected.stable.length });
        for (const name of ["stable", "lost", "stale", "neverRead"] as const) tally[name] += expected[name].length;
      }
      expect(Math.min(...Object.values(tally))).toBeGreaterThan(500);
    },
  );
});

describe("set checker", () => {
  test("judges by the last read", () => {
    const given = history(add(1, [0, 10]), add(2, [0, Infinity]), read([], [20, 25]), read([1, 2], [30, 40]));
    expect(checkSet(given)).toMatchObject({ verdict: "valid", acknowledged: 1, stale: [1], recovered: [2], lost: [] });
    const lost = checkSet(history(add(1, [0, 10]), read([1], [20, 25]), read([], [30, 40])));
    expect(lost.violations).toMatchObject([{ kind: "lost-element", operations: [2, 0, 1] }]);
    const unseen = checkSet(history(add(1, [0, 10]), read([], [30, 40])));
    expect(unseen.violations).toMatchObject([{ kind: "lost-element", operations: [1, 0] }]);
    const late = checkSet(history(add(1, [0, 35]), read([], [30, 40])));
    expect(late).toMatchObject({ verdict: "valid", neverRead: [1] });
    const unread = checkSet(history(add(1, [0, 10])));
    expect(unread.verdict).toBe("unknown");
    for (const result of [lost, unseen, unread]) sentencesOf(result);
  });

  test("an element read before its acknowledgement is lost only if the last read began after that", () => {
    expect(checkSet(history(add(1, [0, 35]), read([1], [1, 2]), read([], [30, 40]))).verdict).toBe("valid");
    expect(checkSetFull(history(add(1, [0, 35]), read([1], [1, 2]), read([], [30, 40]))).verdict).toBe("invalid");
  });
});
