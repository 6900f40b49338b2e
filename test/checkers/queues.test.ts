import { describe, expect, test } from "vitest";
import { models } from "../../checkers/catalogue.ts";
import { parseHistory } from "../../checkers/formats/history-reader.ts";
import { judge } from "../../checkers/judge-history.ts";
import type { CheckResult } from "../../checkers/verdict.ts";
import { drawing } from "./random-history.ts";
import { messagesOf, sentencesOf } from "./sentences.ts";

/** Operations that run one after the other, such as "enqueue 3", "dequeue 3 fail" and "drain [4,5]". */
const history = (...given: string[]): string =>
  given
    .flatMap((text, process) => {
      const [f, value = "null", type = "ok"] = text.split(" ");
      const asked = f === "enqueue" ? value : "null";
      return [
        `{"process":${process},"type":"invoke","f":"${f}","value":${asked}}`,
        `{"process":${process},"type":"${type}","f":"${f}","value":${value}}`,
      ];
    })
    .join("\n");

const check = (model: string, ...given: string[]): CheckResult => {
  const found = models.get(model);
  if (found === undefined) throw new Error(`no model ${model}`);
  const result = judge(found, parseHistory(history(...given)).operations);
  sentencesOf(result);
  return result;
};
const kindsOf = (model: string, ...given: string[]): string[] =>
  check(model, ...given).violations.map(({ kind }) => kind);

describe("total-queue", () => {
  test("requires that every acknowledged element comes out, in any order", () => {
    expect(kindsOf("total-queue", "enqueue 7", "enqueue 8", "dequeue 8", "dequeue 7")).toEqual([]);
    const result = check("total-queue", "enqueue 7", "enqueue 8", "dequeue 8", "dequeue null");
    expect(messagesOf(result)).toMatchObject([{ id: "anomaly-lost-from-queue", params: { value: "7", process: 0 } }]);
  });

  test("counts the elements of a drain", () => {
    expect(kindsOf("total-queue", "enqueue 7", "enqueue 8", "enqueue 9", "dequeue 8", "drain [9,7]")).toEqual([]);
    expect(kindsOf("total-queue", "enqueue 7", "enqueue 8", "drain [8]")).toEqual(["lost-element"]);
    expect(() => check("total-queue", "enqueue 7", "drain 7")).toThrow("a drain returned 7, which is not a list");
  });

  test("reports elements that nobody put in, but allows elements to come out twice", () => {
    expect(kindsOf("total-queue", "enqueue 7", "dequeue 7", "dequeue 5")).toEqual(["unexpected-element"]);
    expect(kindsOf("total-queue", "enqueue 7 fail", "dequeue 7")).toEqual(["unexpected-element"]);
    expect(kindsOf("total-queue", "enqueue 7", "dequeue 7", "dequeue 7")).toEqual([]);
    expect(kindsOf("total-queue", "enqueue 7 info", "dequeue 7")).toEqual([]);
    expect(kindsOf("total-queue", "enqueue 7 info", "dequeue null")).toEqual([]);
  });

  test("does not call an element lost that a dequeue without an answer may have taken", () => {
    const result = check("total-queue", "enqueue 7", "dequeue null info", "drain []");
    expect([result.verdict, result.unknown?.id]).toEqual(["unknown", "unknown-queue-unanswered"]);
    expect(kindsOf("total-queue", "enqueue 7", "enqueue 8", "dequeue null info", "drain []")).toEqual([
      "lost-element",
      "lost-element",
    ]);
  });
});

describe("unordered-queue", () => {
  test("may return elements in any order, but each only once, and none from the future", () => {
    expect(kindsOf("unordered-queue", "enqueue 7", "enqueue 8", "dequeue 8", "dequeue 7")).toEqual([]);
    expect(kindsOf("unordered-queue", "enqueue 7", "dequeue 7", "dequeue 7")).toEqual(["nonlinearizable"]);
    expect(kindsOf("unordered-queue", "dequeue 7", "enqueue 7")).toEqual(["nonlinearizable"]);
    expect(kindsOf("unordered-queue", "enqueue 7", "dequeue null")).toEqual(["nonlinearizable"]);
    expect(kindsOf("unordered-queue", "enqueue 7", "dequeue null info", "dequeue null")).toEqual([]);
  });

  test("is decided at once for many elements, if no dequeue found it empty", { tags: ["slow"] }, () => {
    const draw = drawing(7);
    const elements = Array.from({ length: 5_000 }, (_, at) => at);
    const shuffled = [...elements].sort(() => draw(3) - 1);
    const all = [...elements.map((value) => `enqueue ${value}`), ...shuffled.map((value) => `dequeue ${value}`)];
    expect(check("unordered-queue", ...all).verdict).toBe("valid");
    expect(kindsOf("unordered-queue", ...all, "dequeue 4")).toEqual(["nonlinearizable"]);
  });
});

describe("unique-ids", () => {
  test("reports an id that was handed out twice", () => {
    expect(kindsOf("unique-ids", "generate 7", "generate 8", 'generate "7"')).toEqual([]);
    const result = check("unique-ids", "generate 7", "generate 8", "generate 7", "generate 7");
    expect(result.violations.map(({ operations }) => operations)).toEqual([
      [2, 0],
      [3, 0],
    ]);
  });

  test("ignores generators that failed, and rejects answers without an id", () => {
    expect(kindsOf("unique-ids", "generate 7", "generate 7 fail", "generate 7 info")).toEqual([]);
    expect(() => check("unique-ids", "generate null")).toThrow("without an id");
  });
});
