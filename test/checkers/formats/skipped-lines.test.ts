import { expect, test } from "vitest";
import { HistoryReader, parseHistory } from "../../../checkers/formats/history-reader.ts";

const WRITE = ["INFO jepsen.util - 4\t:invoke\t:write\t3", "INFO jepsen.util - 4\t:ok\t:write\t3"];
const READ = "{:process 1, :type :ok, :f :read, :value 9}";

test.each([
  ["a map before the first operation", [`INFO client - ${READ}`, ...WRITE], 1],
  ["JSON before the first operation", ["INFO setup", 'INFO c - {"process":1,"type":"ok","f":"read"}', ...WRITE], 2],
  ["an indented map", [...WRITE, `  ${READ}`, ...WRITE], 3],
  ["fields", [...WRITE, "INFO client - client=1 type=ok op=read value=9"], 3],
])("a Jepsen log tells of a completion that it leaves out: %s", (_, lines, line) => {
  expect(parseHistory(lines.join("\n")).leftOut).toEqual({ line, count: 1 });
});

test("it also does if the logger's first line comes in a later piece of the file", () => {
  const reader = new HistoryReader();
  for (const line of [`INFO client - ${READ}`, ...WRITE]) reader.push(`${line}\n`);
  expect(reader.end()).toMatchObject({ format: "jepsen-log", leftOut: { line: 1, count: 1 } });
});

test("operations to come in the test map, and those that the analysis repeats, are not left out", () => {
  const lines = [
    "INFO jepsen.core - {:type :invoke, :f :read}",
    ...WRITE,
    "INFO jepsen.core - Analyzing...",
    `  ${READ}`,
  ];
  expect(parseHistory(lines.join("\n")).leftOut).toBeUndefined();
});
