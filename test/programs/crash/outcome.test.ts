// @module-tag posix
import { expect, test } from "vitest";
import { describeValue } from "../../../programs/crash/outcome.ts";

const zeros = Array<number>(50).fill(0);

test.each<[string, (last: number) => unknown]>([
  ["value[50] = 1", (last) => [...zeros, last]],
  ["value[500] = 1", (last) => Buffer.concat([Buffer.alloc(500), Buffer.of(last)])],
  ["value.a.b.c.d.e = 1", (e) => ({ a: { b: { c: { d: { e } } } } })],
  ["value.get('k').slice(200, 220) = '1'", (last) => new Map([["k", "x".repeat(200) + String(last)]])],
])("of two values that would look the same, each shows where it differs: %s", (place, valueWith) => {
  expect(describeValue(valueWith(1), valueWith(2))).toBe(`${describeValue(valueWith(1))} (${place})`);
});

test("values that look different need no more", () => {
  expect(describeValue({ a: 1 }, { a: 2 })).toBe("{ a: 1 }");
});
