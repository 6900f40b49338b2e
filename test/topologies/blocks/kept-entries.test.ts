import { expect, test } from "vitest";
import { KeptEntries } from "../../../topologies/blocks/kept-entries.ts";

function keep(...keys: string[]) {
  const kept = new KeptEntries<{ key: string; value: string; epoch: number }>(0, 0);
  for (const [place, key] of keys.entries()) kept.add({ key, value: `${key}${place + 1}`, epoch: place + 1 });
  return kept;
}

test("a key has the value of its last entry up to an index", () => {
  const kept = keep("b", "a", "b", "a", "a");
  expect([0, 1, 2, 3, 4, 5].map((length) => kept.read("a", length))).toEqual([null, null, "a2", "a2", "a4", "a5"]);
});

test("the entries after a dropped prefix keep their indexes, also when the end is cut off", () => {
  const kept = keep("b", "a", "c", "a", "a");
  const { entries } = kept;
  kept.dropPrefix(2);
  kept.truncate(4);
  expect(entries.map(({ value }) => value)).toEqual(["c3", "a4"]);
  expect([kept.dropped, kept.length, kept.epochAt(2)]).toEqual([2, 4, 2]);
  expect([kept.read("a"), kept.read("a", 3), kept.read("b"), kept.read("c")]).toEqual(["a4", null, null, "c3"]);
});
