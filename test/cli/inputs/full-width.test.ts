// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readSystemFile } from "../../../cli/compare/system-file.ts";
import { saying } from "../../support/saying.ts";
import { answer } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-full-width-"));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const INVOKE = `{"process":0,"type":"invoke","f":"read"}`;

const NOT_JSON = saying("file-not-json");
const LINE_2 = /(line |:)2\b/;

test.each([
  [
    "compare --system",
    "system.json5",
    `{\n needs：{ lost: 0 } }`,
    saying("system-file-syntax", { line: 2, column: 7 }),
  ],
  [
    "run --suite",
    "suite.json",
    `{\n scenarios: 【"register"】 }`,
    saying("system-file-syntax", { line: 2, column: 13 }),
  ],
  ["compare --measurements", "measurements.json", `{\n"size"："quick" }`, NOT_JSON],
  ["replay", "case.json", `{ "schema": 1,\n"plan":\u3000{} }`, NOT_JSON],
  ["report", "report.json", `{\n“format”: 1 }`, NOT_JSON],
  ["run", "trace.jsonl", `{"time":0,"op":"get","key":"甲，乙"}\n{"op":"get"，"key":"a"}`, LINE_2],
  ["check --model register", "history.jsonl", `${INVOKE}\n{"process":0,"type":"ok","f":"read"｝\n`, LINE_2],
  ["check --model register", "history.json", `[${INVOKE},\n{"process"：0}]`, LINE_2],
  ["check --model register", "list.json", `[${INVOKE}\n，${INVOKE}]`, LINE_2],
  ["check --model register", "quotes.jsonl", `\n{“process”：0，“type”：“invoke”}\n`, LINE_2],
])("faultline %s %s refuses full-width punctuation", async (command, name, content, refusal) => {
  const { code, out, err } = await answer(`${command} ${save(name, content)}`);
  expect(code).toBe(254);
  expect(out + err).toMatch(refusal);
});

test("a system file may have ideographic spaces, and any punctuation in its comments", () => {
  const path = save("valid.json5", `// 需求：不丢数据，“重要”\n{\u3000load: { rate: 7 } }`);
  expect(readSystemFile(path).system.load.rate).toBe(7);
});
