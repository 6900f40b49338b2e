import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import JSON5 from "json5";
import { expect, onTestFinished, test } from "vitest";
import { parseJsonFile } from "../../files/parse-json-file.ts";
import { findRepeatedKey } from "../../files/repeated-key.ts";
import { importSettings } from "../../loading/import-module.ts";
import { saying } from "../support/saying.ts";

const REPEATED = { line: 2, key: "seeds", firstLine: 1 };

test.each([
  ["JSON", `{ "seeds": 1,\n "s\\u0065eds": 2 }`],
  ["JSON5, with and without quotes", `{ a: [{ 'seeds': { b: 1 }, // one\n seeds: 2 }] } // last`],
])("a repeated key in %s is refused with both lines", (_, source) => {
  expect(() => parseJsonFile("suite", "a", source, { json5: JSON5 })).toThrow(saying("file-repeated-key", REPEATED));
});

test.each([
  ["a module", 'const r = /[{\'"]/, t = `{${r}"`; export default { seeds: r ? 1 / 2 : 3,\n seeds: 2 };'],
  ["a module that waits", "await import(import.meta.url); export default { seeds() {},\n seeds };"],
  ["CommonJS", "if (010) return; module.exports = { seeds: 1,\n seeds: 2 };"],
])("a repeated key in %s is found with both lines", (_, source) => {
  expect(findRepeatedKey(source)?.params).toEqual(REPEATED);
});

test("a repeated key is found between the types of TypeScript", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-repeated-key-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "suite.ts");
  writeFileSync(path, "type A = { a: 1 }; export default { seeds: 1 as number,\n seeds: 2 } satisfies object;");
  await expect(importSettings(path)).rejects.toThrow(saying("file-repeated-key", REPEATED));
});

test.each([
  ["in different objects", `({ a: { a: 1 }, b: [{ a: 1 }, { a: 2 }] })`],
  ["in texts and comments", '({ a: "x, a: 1", /* , a: 2 */ b: `, a: ${1}, a: 3`, c: /, a: 4/ })'],
  ["as a value", `({ a: 1, b: c ? a : 2, [a]: f(1, a ? a : 0), ...a })`],
  ["in a pattern", `const { a: x, a: { y } } = b;`],
  ["of a getter and a setter", `({ get a() {}, set a(value) {} })`],
  ["in a broken file", `}]{ "a: \`{`],
])("the same name %s is no repeated key", (_, source) => {
  expect(findRepeatedKey(source)).toBeUndefined();
});
