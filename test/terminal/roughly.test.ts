import { expect, test } from "vitest";
import { formatElapsed, roughly } from "../../terminal/roughly.ts";

test.each([
  [30.2, "31 s", "30 s"],
  [121, "3 min", "121 s"],
  [659, "11 min", "10 min"],
  [7_190, "2.0 h", "1.9 h"],
])("%d seconds are %s as an estimate, but %s as the time that has passed", (seconds, estimate, elapsed) => {
  expect([roughly(seconds), formatElapsed(seconds)]).toEqual([estimate, elapsed]);
});
