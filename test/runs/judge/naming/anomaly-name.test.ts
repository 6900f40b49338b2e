import { expect, test } from "vitest";
import type { HistoryEntry, HistoryValue } from "../../../../checkers/history.ts";
import { checkListAppend } from "../../../../checkers/transactions/list-append.ts";
import { languages, render, say } from "../../../../messages/render.ts";
import { nameAnomaly } from "../../../../runs/judge/naming/anomaly-name.ts";
import { findingFrom } from "../../../../runs/judge/findings.ts";
import { recorded } from "../../support/recorded.ts";

/** Parses steps such as "x+1" for an append, and "x=12" for a read of the elements 1 and 2. */
function parseSteps(text: string): HistoryValue[][] {
  return [...text.matchAll(/(\w)([+=])(\d*)/g)].map(([, key, sign, digits]) =>
    sign === "+" ? ["append", key, Number(digits)] : ["r", key, digits.split("").map(Number)],
  );
}

/** Names the anomalies of transactions that all overlap. One with "!" fails, and one with ">" follows the others. */
function listAnomalies(transactions: readonly string[]) {
  const entries = transactions.flatMap((text, process): HistoryEntry[] => {
    const [call, time] = [{ process, f: "txn", value: parseSteps(text) }, text.includes(">") ? 10 : 0];
    return [
      { ...call, type: "invoke", time },
      { ...call, type: text.includes("!") ? "fail" : "ok", time: time + 5 },
    ];
  });
  const operations = recorded(entries.sort((one, other) => one.time - other.time));
  const findings = checkListAppend(operations).violations.map((each) =>
    findingFrom("transaction-anomaly", each, operations),
  );
  return findings.map((finding) => ({ name: nameAnomaly(finding, operations), message: finding.message }));
}

test.for([
  ["dirty-write", ["x+1 y+1", "x+2 y+2", "> x=12 y=21"]],
  ["uncommitted-read", ["! x+1", "x=1"]],
  ["non-repeatable-read", ["x= x=1", "x+1"]],
  ["lost-update", ["x= x+2", "x+1", "> x=12"]],
  ["lost-update", ["x= x+1", "x= x+2"]],
  ["read-skew", ["x= y=1", "x+1 y+1"]],
  ["fractured-read", ["y=1 x=", "x+1 y+1"]],
  ["write-skew", ["x= y+1", "y= x+1"]],
  ["long-fork", ["x+1", "y+1", "x=1 y=", "x= y=1"]],
  ["stale-transaction", ["x+1", "> x="]],
  ["reordered-transactions", ["x=1", "> x+1"]],
  ["circular-flow", ["x+1 y=1", "y+1 x=1"]],
  ["g-single", ["x= y+2", "x+1 y+1", "> y=12 x=1"]],
  ["g-nonadjacent", ["a= d=1", "a+1 b+1", "b=1 c=", "c+1 d+1"]],
  ["g2-item", ["x= y+1", "y= z+1", "z= x+1"]],
  [undefined, ["x=7"]],
] as const)("%s is the name of %j", ([name, transactions]) => {
  expect(new Set(listAnomalies(transactions).map((each) => each.name))).toEqual(new Set([name]));
});

test.for([
  ["anomaly-G-single", "read-skew", ["x= x+2", "x+1", "> x=12"]],
  ["anomaly-G2-item", "write-skew", ["x= x+1", "x= x+2"]],
] as const)("the text %s does not call a lost update %s", ([id, other, transactions]) => {
  const found = listAnomalies(transactions).filter((each) => each.message.id === id);
  expect(found).toMatchObject([{ name: "lost-update" }]);
  for (const language of languages) {
    const [otherName] = say(language, `story-title-${other}`).toLowerCase().split(/[:：]/);
    for (const { message } of found) expect(render(message, language)).not.toContain(otherName);
  }
});
