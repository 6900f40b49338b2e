// @module-tag posix
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import JSON5 from "json5";
import { afterAll, expect, test } from "vitest";
import { readHistoryFile } from "../../../cli/check/read-history-file.ts";
import { readSystemFile } from "../../../cli/compare/system-file.ts";
import { readBlob } from "../../../cli/run/blob.ts";
import { parseJsonFile } from "../../../files/parse-json-file.ts";
import { readTextFile } from "../../../files/read-text-file.ts";
import { OperationTraceError, parseOperationTrace } from "../../../scenarios/traces/operation-trace.ts";
import { saying } from "../../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-limits-"));
afterAll(() => rmSync(folder, { recursive: true }));

function save(content: string | Uint8Array): string {
  const path = join(folder, "file");
  writeFileSync(path, content);
  return path;
}

const history = (path: string) => readHistoryFile(path, {}, () => undefined);
const nested = (depth: number, open = "[", close = "]"): string => `${open.repeat(depth)}1${close.repeat(depth)}`;
const DEEP = "nested more than 100 levels deep";

test.each([
  ["JSON", JSON],
  ["JSON5", JSON5],
])("a file of %s may have 100 levels, and no more", (_, json5) => {
  const parse = (depth: number): unknown =>
    parseJsonFile("case", "file", `{"a": "${"[".repeat(200)}", "b": ${nested(depth - 1)}}`, { json5 });
  expect(parse(100)).toHaveProperty("b");
  for (const depth of [101, 20_000]) expect(() => parse(depth)).toThrow(DEEP);
});

test("deep nesting in a trace or a blob is refused, and brackets in CSV are no nesting", () => {
  expect(parseOperationTrace(readTextFile("trace", save(`time,op,key\n0,get,${"{".repeat(200)}\n`)))).toHaveLength(1);
  expect(() => parseOperationTrace(`{"time":0,"op":"get","key":${nested(20_000)}}`)).toThrow(OperationTraceError);
  const blob = `{"format":"faultline-blob","sum":"","report":${nested(20_000)}}`;
  expect(() => readBlob(save(blob))).toThrow(saying("blob-foreign"));
});

test.each([
  ["discarded values", `{:process 0 :type :invoke :f :write :value ${"#_ ".repeat(30_000)} 1}`],
  ["a field that is not used", `{"process":0,"type":"invoke","f":"read","note":${nested(20_000)}}`],
  ["variants of Rust", `{"process":0,"type":"ok","f":"read","result":${nested(20_000, '{"Ok":', "}")}}`],
  ["arguments", `{"process":0,"type":"invoke","f":"write","input":${nested(20_000, '{"input":', "}")}}`],
  ["an input of Porcupine", `{"ClientId":0,"Input":${nested(20_000)},"Call":1,"Return":2}`],
  ["Python's tuples", `{'process':0,'type':'invoke','f':'write','value':${nested(20_000, "(", ",)")}}`],
  ["a cell", `client,op,value,start,end\n1,write,${nested(20_000)},1,2\n`],
  ["options in a cell", `client,op,value,start,end\n1,write,${nested(20_000, "Just ", "")},1,2\n`],
  ["a printed record", `Op { client: 1, op: write, start: 1, end: 2, value: ${nested(500, "A { a: ", " }")} }\n`],
  ["a log", `INFO jepsen.util - 0 :invoke :write ${nested(20_000, "#{", "}")}\n`],
])("a history with deep nesting in %s is refused", async (_, text) => {
  await expect(history(save(text))).rejects.toThrow(DEEP);
});

test("a file that is too large is refused without reading it", async () => {
  const path = save("");
  truncateSync(path, 5 * 1_024 ** 3);
  expect(() => readTextFile("system", path)).toThrow(saying("file-too-large", { most: 256 }));
  await expect(history(path)).rejects.toThrow(saying("file-too-large", { most: 4_096 }));
});

test("a system file with countless mistakes lists the first ones", () => {
  const path = save(JSON.stringify(Object.fromEntries(Array.from({ length: 60 }, (_, at) => [`x${at}`, 1]))));
  expect(() => readSystemFile(path)).toThrow(
    expect.objectContaining({
      message: expect.stringMatching(saying("system-file-mistakes", { count: 60 })) as string,
      hints: expect.toSatisfy((hints: unknown[]) => hints.length <= 51) as unknown,
    }),
  );
});
