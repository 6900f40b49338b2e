import { expect, test } from "vitest";
import { ednOf, judged } from "../verdict-of.ts";

const [FIRST, SECOND] = ["1800000000000000001", "1800000000000000002"];

test("the offsets of a log may be beyond 2^53, and keep all their digits", () => {
  const call = (process: number, f: string, asked: string, answered: string): string =>
    `{"process":${process},"type":"invoke","f":"${f}","value":[${asked}]}\n` +
    `{"process":${process},"type":"ok","f":"${f}","value":[${answered}]}\n`;
  const send = (offset: string, value: number): string =>
    call(0, "send", `["send","k",${value}]`, `["send","k",[${offset},${value}]]`);
  const polling = (messages: string) =>
    judged("kafka", send(FIRST, 1) + send(SECOND, 2) + call(1, "poll", '["poll"]', `["poll",{"k":[${messages}]}]`));
  expect(polling(`[${FIRST},1],[${SECOND},2]`).verdict).toBe("valid");
  expect(polling(`[${SECOND},2],[${FIRST},1]`).violations).toMatchObject([
    { kind: "int-nonmonotonic-poll", message: { params: { offset: FIRST, previousOffset: SECOND } } },
  ]);
});

test.each([
  ["counter", ednOf(["ok", "add", FIRST])],
  ["counter", ednOf(["ok", "increment", FIRST])],
  ["g-counter", ednOf(["ok", "add", "1"], ["ok", "read", FIRST, ":final? true"])],
  ["bank", ednOf(["ok", "read", `[${FIRST} 0]`])],
  ["bank", ednOf(["ok", "read", `{0 ${FIRST}}`])],
])("model %s names the limit of its numbers in history %#", (model, text) => {
  expect(() => judged(model, text)).toThrow(`${FIRST} is beyond 2^53`);
});
