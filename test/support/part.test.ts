import { expect, test } from "vitest";
import { takePart } from "./part.js";

const items = ["a", "b", "c", "d", "e", "f", "g"];

test("the parts of a list together have each item once", () => {
  const parts = ["1/3", "2/3", "3/3"].map((part) => takePart(items, part));
  expect(parts.map(({ length }) => length)).toEqual([3, 2, 2]);
  expect(parts.flat().sort()).toEqual(items);
});

test.each(["0/3", "4/3", "2", ""])("the part '%s' is refused, because it would run nothing", (part) => {
  expect(() => takePart(items, part)).toThrow(RangeError);
});
