import { expect, test } from "vitest";
import { judged } from "../verdict-of.ts";

function scanned(from: string, limit: number, found: unknown): string {
  const entries = [
    ...["a", "b", "c"].flatMap((key) => ["invoke", "ok"].map((type) => ({ type, f: "write", key, value: key }))),
    { type: "invoke", f: "scan", value: { from, limit } },
    { type: "ok", f: "scan", value: found },
  ];
  return judged("kv", JSON.stringify(entries.map((entry) => ({ process: 0, ...entry })))).verdict;
}

const pairs = (keys: string): string[][] => keys.split("").map((key) => [key, key]);

test("a scan reads each register from its start to its limit", () => {
  expect(scanned("b", 5, pairs("bc"))).toBe("valid");
  expect(scanned("a", 2, pairs("ab"))).toBe("valid");
  expect(scanned("a", 3, pairs("ab"))).toBe("invalid");
  expect(scanned("a", 2, pairs("ac"))).toBe("invalid");
  expect(scanned("b", 5, pairs("bcd"))).toBe("invalid");
  expect(scanned("c", 5, [["c", "old"], ...pairs("c")])).toBe("invalid");
  expect(() => scanned("a", 5, { a: "a" })).toThrow("returns [[key, value], ...]");
});
