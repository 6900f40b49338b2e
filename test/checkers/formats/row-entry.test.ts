import { expect, test } from "vitest";
import { HistoryReader } from "../../../checkers/formats/history-reader.ts";

const ROWS = [
  "[3 :invoke :cas [1 4]]",
  "[:nemesis :info :start nil]",
  "[3 :ok :cas [1 4]]",
  "[5 :invoke :read]",
  "[5 :info :read nil :timeout]",
];
const JSON_ROWS = [
  '[3,"invoke","cas",[1,4]]',
  '[3,"ok","cas",[1,4]]',
  '[5,"invoke","read",null]',
  '[5,"info","read",null]',
];

test.each([
  ["one after the other", ROWS.join("\n")],
  ["in a vector below a comment", `; a history\n[${ROWS.join("\n ")}]`],
  ["in a list", `(${ROWS.join(" ")})`],
  ["in JSON Lines", JSON_ROWS.join("\r\n")],
  ["in a JSON array", `[\n  ${JSON_ROWS.join(",\n  ")}\n]`],
])("entries may be rows of process, type, function and value: %s", (_, text) => {
  // Character by character, because the first brackets do not tell the format yet.
  const reader = new HistoryReader();
  for (const character of text) reader.push(character);
  expect(reader.end().operations).toMatchObject([
    { process: 3, f: "cas", value: [1, 4], outcome: "ok" },
    { process: 5, f: "read", outcome: "info" },
  ]);
});
