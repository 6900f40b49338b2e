import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { readHistoryFile } from "../../../cli/check/read-history-file.ts";
import { readSystemFile } from "../../../cli/compare/system-file.ts";
import { readTextFile, type FileKind } from "../../../files/read-text-file.ts";
import { parseOperationTrace } from "../../../scenarios/traces/operation-trace.ts";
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

test.each<FileKind>(["trace", "case", "report", "blob", "run", "measurements", "system", "tool-output"])(
  "a file of the kind %s may have 100 levels, and no more",
  (kind) => {
    const text = (depth: number): string => `\n{"a": "[[\\"[",\n"b": ${nested(depth - 1)}}`;
    expect(readTextFile(kind, save(text(100)))).toBe(text(100));
    expect(() => readTextFile(kind, save(text(101)))).toThrow(saying("file-too-deep", { line: 3, reason: DEEP }));
  },
);

test("brackets in comments, texts and CSV are no nesting, and hide none", () => {
  const open = "{".repeat(200);
  const system = `// it's ${open}\n/* " ${open} */ { a: '${open}"' }`;
  expect(readTextFile("system", save(system))).toBe(system);
  expect(() => readTextFile("system", save(`${system} ${nested(101)}`))).toThrow(
    saying("file-too-deep", { line: 2, reason: DEEP }),
  );
  expect(parseOperationTrace(readTextFile("trace", save(`time,op,key\n0,get,${open}\n`)))).toHaveLength(1);
  expect(() => parseOperationTrace(`{"time":0,"op":"get","key":${nested(20_000)}}`)).toThrow(DEEP);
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

test("a file may be compressed twice, but not again and again", async () => {
  const packed = (times: number): Uint8Array => (times === 0 ? Buffer.from("[]") : gzipSync(packed(times - 1)));
  expect(readTextFile("case", save(packed(2)))).toBe("[]");
  expect(() => readTextFile("case", save(packed(9)))).toThrow(saying("file-damaged"));
  await expect(history(save(packed(9)))).rejects.toThrow(saying("file-damaged"));
});
