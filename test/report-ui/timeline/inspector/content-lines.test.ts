import { expect, test } from "vitest";
import { contentLines } from "../../../../report-ui/timeline/inspector/content-lines.ts";

test("a short value takes one line, and a long one a line for each part", () => {
  const entry = { key: "a-key-with-a-rather-long-name", payload: { $bytes: 2, hex: "00ff" } };
  const lines = contentLines({ previous: { lsn: 28 }, entries: [entry, { $omitted: 3 }] });
  expect(lines.map(({ name, depth, text }) => `${"  ".repeat(depth)}${name} ${text}`)).toEqual([
    "previous {lsn:28}",
    "entries[0] ",
    "  key a-key-with-a-rather-long-name",
    "  payload <2 B> 00ff",
    "entries[1] …+3",
  ]);
});

test("a body without fields is still shown", () => {
  expect([null, false, [], {}].flatMap(contentLines).map(({ text }) => text)).toEqual(["null", "false", "[]", "{}"]);
});
