import { expect, test } from "vitest";
import { encodeUtf8 } from "../../../host/utf8.ts";
import { headOf, TextSearch } from "../../../runs/copies/text-search.ts";

const find = (texts: string[], bytes: string) =>
  new TextSearch(texts).findIn(encodeUtf8(bytes)).map(({ text, position }) => [text, position]);

test("a text that is only a part of another one is not found there", () => {
  expect(find(["k1", "k12", "ak1"], "k12 ak1 k1")).toEqual([
    ["k12", 0],
    ["ak1", 4],
    ["k1", 8],
  ]);
});

test("texts that overlap are both found, and one that the bytes cut off is not", () => {
  expect(find(["abc", "cde", "fgh"], "abcdefg")).toEqual([
    ["abc", 0],
    ["cde", 2],
  ]);
});

test("a value is searched without its filler", () => {
  expect([headOf("v1|12|......"), headOf("a|b")]).toEqual(["v1|12|", "a|b"]);
});
