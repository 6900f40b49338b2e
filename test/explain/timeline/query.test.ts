import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { IndexedRun } from "../../../explain/timeline/indexed-run.ts";
import { parseQuery } from "../../../explain/timeline/query.ts";
import { RunSearch } from "../../../explain/timeline/search-run.ts";
import { traceOf } from "../support/trace-of.ts";
import { sourceOf } from "./scripted-run.ts";

const RECORDS = traceOf([
  ["n1", "flush-finished", { file: 7 }],
  ["n2", "client-answered", { op: "read", key: "k1" }],
  ["n2", "client-refused", { op: "read", key: "k2", outcome: "failed" }],
  ["node-3", "file-unlinked", { path: "/db/000005.sst" }],
  ["n1", "version-installed", { version: 12 }],
]);

/** The ranks of the records that a search finds. */
function found(text: string): number[] {
  const marks = new RunSearch(new IndexedRun(sourceOf(RECORDS))).find(parseQuery(text), 2);
  return [...marks.keys()].filter((record) => marks[record] === 1);
}

describe("a search", () => {
  test.each([
    ["", [0, 1, 2, 3, 4]],
    ["node:n1", [0, 4]],
    ["n:N1,node-3", [0, 3, 4]],
    ["Node:n1 Time>3ms", [4]],
    ["host:n*", [0, 1, 2, 3, 4]],
    ["!n:n?", [0, 1, 2, 3, 4]],
    ["!n:n*", []],
    ["n:n2 !s:ok", [2]],
    ["-s:ok,failed", [0, 3, 4]],
    ["kind:client", [1, 2]],
    ["k:*-finished", [0]],
    ["key:k2", [2]],
    ["000005", [3]],
    ["/db/*.sst", [3]],
    ["*.log", []],
    ["启用", [4]],
    ['"n1 installs version 12"', [4]],
    ['"n1 installs version 13"', []],
    ["s:past", [0, 1, 2]],
    ["s:future", [2, 3, 4]],
    ["s:wrong", [2]],
    ["file:7", [0]],
    ["file:5.sst", [3]],
    ['"000007.SST"', [0]],
    ["t>1ms t<=3ms", [2, 3]],
    ["t:1ms..2ms", [1, 2]],
    ["version>=12", [4]],
    ["version>12", []],
    ["version:12", [4]],
    ["nothing:here", []],
  ])("%s", (text, ranks) => {
    expect(found(text)).toEqual(ranks);
  });

  test("reports invalid tokens and ignores them", () => {
    expect(parseQuery("t>soon node: s:fine ok").problems).toEqual([
      { id: "search-no-time", text: "t>soon" },
      { id: "search-no-value", text: "node:" },
      { id: "search-no-status", text: "s:fine" },
    ]);
    expect(parseQuery('key:"k').problems).toEqual([{ id: "search-open-quote", text: 'key:"k' }]);
    expect(parseQuery("t>soon ok").tokens.map(({ values }) => values)).toEqual([["ok"]]);
  });

  test("splits at spaces, except in quotes", () => {
    const text = '  node:n1  !"a b" t<3';
    expect(parseQuery(text).tokens.map(({ values }) => values)).toEqual([["n1"], ["a b"], ["3"]]);
  });

  test("accepts any text without an error", { tags: ["slow"] }, () => {
    fc.assert(
      fc.property(fc.string({ unit: "binary" }), (text) => {
        found(text);
      }),
    );
    const parts = fc.constantFrom("!", "-", "n", ":", "<=", '"', ",", "*", "(", "[", "\\", " ", "..", "3ms");
    fc.assert(
      fc.property(fc.array(parts), (drawn) => {
        found(drawn.join(""));
      }),
    );
  });
});
