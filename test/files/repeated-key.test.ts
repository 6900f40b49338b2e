import { expect, test } from "vitest";
import { refuseRepeatedKey } from "../../files/repeated-key.ts";
import { saying } from "../support/saying.ts";

test.each([
  ["JSON", `{ "seeds": 1,\n "seeds": 2 }`],
  ["JSON5, with and without quotes", `{ a: [{ 'seeds': { b: 1 }, // one\n seeds: 2 }] }`],
  ["a module", 'const r = /[{\'"]/, t = `{${r}"`; export default { seeds: r ? 1 / 2 : 3,\n seeds: 2 };'],
])("a repeated key in %s is refused with both lines", (_, source) => {
  expect(() => refuseRepeatedKey(source)).toThrow(saying("file-repeated-key", { line: 2, key: "seeds", firstLine: 1 }));
});

test.each([
  ["in different objects", `{ a: { a: 1 }, b: [{ a: 1 }, { a: 2 }] }`],
  ["in texts and comments", '{ a: "x, a: 1", /* , a: 2 */ b: `, a: ${1}, a: 3`, c: /, a: 4/ }'],
  ["as a value", `({ a: 1, b: c ? a : 2, d: f(1, a ? a : 0) })`],
  ["in a pattern", `const { a: x, a: { y } } = b;`],
  ["before the types of results", `class A { f(a: B,): C {} g(a: B,): C {} }`],
  ["in a broken file", `}]{ "a: \`{`],
])("the same name %s is no repeated key", (_, source) => {
  expect(() => refuseRepeatedKey(source)).not.toThrow();
});
