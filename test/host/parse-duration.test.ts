import { expect, test } from "vitest";
import { parseDuration } from "../../host/parse-duration.ts";
import { MILLISECOND } from "../../host/time.ts";

test.each([
  ["7ns", 7],
  ["250us", 250e3],
  ["250\u00b5s", 250e3],
  ["250\u03bcs", 250e3],
  ["1.1ms", 1.1e6],
  [" 90 s ", 90e9],
  ["10m", 600e9],
  ["10min", 600e9],
  ["1.5h", 5_400e9],
  ["2d", 172_800e9],
  ["0s", 0],
])("'%s' is %d nanoseconds", (text, nanoseconds) => {
  expect(parseDuration(text)).toBe(nanoseconds);
});

test.each(["", "soon", "ms", "5", "-1s", "1e3s", "1.s", "5 weeks", "1h30m", "1constructor"])(
  "'%s' is no duration",
  (text) => {
    expect(parseDuration(text)).toBeUndefined();
  },
);

test("a default unit counts only for a bare number", () => {
  expect(["1.5", "2s", "2x"].map((text) => parseDuration(text, MILLISECOND))).toEqual([1.5e6, 2e9, undefined]);
});
