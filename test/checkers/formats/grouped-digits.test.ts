import { expect, test } from "vitest";
import { judged } from "../verdict-of.ts";

/** Judges a write and a later read of its value, with these four times. */
const verdictOf = (times: string, header = "start;end", separator = ";"): string => {
  const [a, b, c, d] = times.split(" ");
  const rows = [`client;op;key;value;${header}`, `0;write;x;1;${a};${b}`, `1;read;x;1;${c};${d}`];
  return judged("kv", `${rows.join("\n").replaceAll(";", separator)}\n`).verdict;
};

test.each([
  ["900 950 1.000 1.100", "start;end", ";", "start"],
  ["900 950 1,000 1,100", "start;end", ";", "start"],
  ["900 950 1.000 1.100", "start;end", ",", "start"],
  ["900 950 990 1.100", "Invoke time;Response time", "\t", "Response time"],
  ["900 1.050 2000 50", "start;duration", ";", "duration"],
  ["900,5 950,5 1.000 1.100", "start;end", ";", "start"],
])("the times %s under %s are ambiguous", (times, header, separator, column) => {
  expect(() => verdictOf(times, header, separator)).toThrow(`column ${column} has 1`);
});

test.each([
  "0.900 0.950 1.000 1.100",
  "1 1.125 1.5 2",
  "1,000 1,100 1,200 1,300",
  "0 0,5 1 1,125",
  "900 950 1000.000 1100.000",
])("the times %s have decimals", (times) => {
  expect(verdictOf(times)).toBe("valid");
});
