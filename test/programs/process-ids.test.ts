import { expect, test } from "vitest";
import { takeFirstProcessId, takeProcessId } from "../../programs/process-ids.ts";
import { NamedStream } from "../../sim/random.ts";

test("a start that draws the same id as an earlier one gets none of that start's ids", () => {
  const used = new Set<number>();
  const first = takeFirstProcessId({ used }, new NamedStream("same"));
  expect(takeProcessId(used, first)).toBe(first + 1);
  expect(takeFirstProcessId({ used }, new NamedStream("same"))).toBe(first + 2);
});
