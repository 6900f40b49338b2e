import { expect, test } from "vitest";
import { parseRecord } from "../../../../programs/server/assertions/parse-record.ts";
import { RecordSplitter } from "../../../../programs/server/assertions/record-splitter.ts";
import { MAX_DETAIL_LENGTH } from "../../../../runs/judge/naming/finding-identity.ts";
import { lineOf } from "./records.ts";

test.each([
  ["Always", "held", "broken"],
  ["AlwaysOrUnreachable", "held", "broken"],
  ["Sometimes", "held", "unmet"],
  ["Reachable", "held", "held"],
  // The SDK for JavaScript gives an Unreachable the condition true, and the others false.
  ["Unreachable", "broken", "broken"],
] as const)("%s is %s with a true condition and %s with a false one", (type, ifTrue, ifFalse) => {
  const records = [undefined, true, false].map((condition) => parseRecord(lineOf(type, "m", condition)));
  expect(records.map((record) => record?.outcome)).toEqual(["declared", ifTrue, ifFalse]);
  expect(records[0]?.assertion.type).toBe(type);
});

test("the version of an SDK, its guidance and its events are no assertions", () => {
  for (const line of ['{"antithesis_sdk":{}}', '{"antithesis_guidance":{"hit":true}}', '{"became leader":null}'])
    expect(parseRecord(line)).toBeUndefined();
});

test.each([
  ["oops\n", "no JSON object"],
  ["[1]\n", "no JSON object"],
  ['{"antithesis_assert": {\n', "no JSON object"],
  ['{"antithesis_assert": 3}', "lacks a valid 'antithesis_assert'"],
  [lineOf("Always", "m", false, { condition: "false" }), "lacks a valid 'condition'"],
  [lineOf("Always", "m", false, { assert_type: "never" }), "lacks a valid 'assert_type'"],
])("the malformed line %j is refused", (line, reason) => {
  expect(() => parseRecord(line)).toThrow(reason);
});

test("details keep the digits of large integers", () => {
  const line = lineOf("Always", "m", false, { details: { term: 7, text: "7" } }).replace("7", "18446744073709551615");
  expect(parseRecord(line)?.details).toBe('{"term":"18446744073709551615","text":"7"}');
});

test("ids that are too long or not printable stay different", () => {
  const long = "x".repeat(MAX_DETAIL_LENGTH);
  const ids = [`${long}a`, `${long}b`, "a\nb", "a\\nb"].map(
    (id) => parseRecord(lineOf("Always", id))?.assertion.id ?? "",
  );
  expect(new Set(ids.map((id) => id.slice(0, MAX_DETAIL_LENGTH))).size).toBe(4);
  expect(ids.join()).not.toContain("\n");
});

test("records are found however their bytes are divided, and when two threads write their newlines late", () => {
  const records = [lineOf("Always", 'a "}" \\ 写', true).trim(), lineOf("Sometimes", "{", false).trim()];
  const splitter = new RecordSplitter();
  const found = [...Buffer.from(`${records.join("")}\n\r\n`)].flatMap((byte) => splitter.split(Uint8Array.of(byte)));
  expect(found).toEqual(records);
  expect(splitter.unfinished).toBe("");
});
