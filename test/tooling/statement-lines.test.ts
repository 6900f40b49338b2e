import { expect, test } from "vitest";
import { withStatementLines } from "../../tooling/statement-lines.js";

test("minified code gets a line for each statement, and its texts and branches stay whole", () => {
  const lines = ["let a=`断;}`;", "function f(){if(a)return 1;else return 2}"];
  expect(withStatementLines(lines.join(""))).toBe(`${lines[0]}\n${lines[1]?.slice(0, -1)}\n}\n`);
});
