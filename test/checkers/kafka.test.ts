import { describe, expect, test } from "vitest";
import { models } from "../../checkers/catalogue.ts";
import { parseHistory } from "../../checkers/formats/history-reader.ts";
import { judge } from "../../checkers/judge-history.ts";
import type { CheckResult } from "../../checkers/verdict.ts";
import { sentencesOf } from "./sentences.ts";

/** An operation of a process: what it asked, what it got, and how it ended. */
type Given = readonly [process: number, f: string, asked: string, answer?: string, type?: string];

const check = (...given: Given[]): CheckResult => {
  const text = given
    .flatMap(([process, f, asked, answer = asked, type = "ok"]) => [
      `{:process ${process} :type :invoke :f :${f} :value ${asked}}`,
      `{:process ${process} :type :${type} :f :${f} :value ${answer}}`,
    ])
    .join("\n");
  const result = judge(models.get("kafka") as never, parseHistory(text).operations);
  sentencesOf(result);
  return result;
};
const kindsOf = (...given: Given[]): string[] => check(...given).violations.map(({ kind }) => kind);

/** Sends messages, each of which gets the offset that follows its name, as in "a0 b1". */
const send = (process: number, messages: string, type = "ok"): Given => {
  const each = messages.split(" ").map((text) => [text.slice(0, 1), text.slice(1)]);
  return [
    process,
    "send",
    `[${each.map(([name]) => `[:send 7 :${name}]`).join(" ")}]`,
    `[${each.map(([name, offset]) => `[:send 7 ${offset === "" ? `:${name}` : `[${offset} :${name}]`}]`).join(" ")}]`,
    type,
  ];
};
const poll = (process: number, messages: string, type = "ok"): Given => {
  const each = messages.split(" ").map((text) => `[${text.slice(1)} :${text.slice(0, 1)}]`);
  return [process, "poll", "[[:poll]]", `[[:poll {7 [${each.join(" ")}]}]]`, type];
};

describe("kafka", () => {
  test("accepts messages that every client polls in order, with gaps between the offsets", () => {
    expect(kindsOf(send(0, "a0 b1"), poll(1, "a0"), send(0, "c4"), poll(1, "b1 c4"), poll(2, "a0 b1 c4"))).toEqual([]);
  });

  test("finds two messages at one offset, and one message at two", () => {
    expect(kindsOf(send(0, "a5"), send(1, "b5"), poll(2, "b5"))).toEqual(["inconsistent-offsets"]);
    expect(kindsOf(send(0, "a1"), send(1, "b", "info"), poll(2, "b2 a3"))).toEqual(["duplicate"]);
  });

  test("finds acknowledged messages that nobody polled, if a later one was polled", () => {
    expect(kindsOf(send(0, "a0"), send(0, "b1 d3"), send(1, "c", "info"), poll(2, "c2"))).toEqual([
      "lost-write",
      "lost-write",
    ]);
    expect(kindsOf(send(0, "a0 b1"), poll(2, "a0"))).toEqual([]);
    const unanswered = check(send(0, "a0 b1"), poll(1, "a0", "info"), poll(1, "b1"));
    expect([unanswered.verdict, unanswered.unknown?.id]).toEqual(["unknown", "unknown-log-unanswered"]);
  });

  test("does not call a history valid whose last acknowledged messages no later poll reached", () => {
    const { verdict, unknown } = check(send(0, "a0 b1 c2"), poll(1, "a0"));
    expect([verdict, unknown]).toEqual(["unknown", { id: "unknown-log-unseen", params: { unseen: 2 } }]);
    expect(check(send(0, "a0"), poll(1, "a0"), send(0, "b1")).verdict).toBe("valid");
  });

  test("finds polls of messages that failed, that nobody sent, or that were not committed yet", () => {
    expect(kindsOf(send(0, "a", "fail"), poll(1, "a0"))).toEqual(["G1a"]);
    expect(kindsOf(send(0, "a0"), poll(1, "a0 b1"))).toEqual(["garbage-read"]);
    expect(kindsOf([0, "txn", "[[:send 7 :a] [:poll]]", "[[:send 7 [0 :a]] [:poll {7 [[0 :a]]}]]"])).toEqual([
      "precommitted-read",
    ]);
    expect(kindsOf(poll(1, "a0"), send(0, "a0"))).toEqual(["G1c-realtime"]);
  });

  test("cannot tell garbage from messages that are older than the history", () => {
    for (const sent of [[send(0, "c2")], []]) {
      const { verdict, unknown } = check(...sent, poll(1, "a0 b1 c2"));
      expect([verdict, unknown?.id]).toEqual(["unknown", "unknown-log-unsent"]);
    }
    expect(check(send(0, "a0"), [1, "poll", "[[:poll]]", "[[:poll {7 [[0 :a] [nil :b]]}]]"]).verdict).toBe("unknown");
  });

  test("finds garbage after a message whose offset only a poll tells", () => {
    expect(kindsOf(send(0, "a", "info"), poll(1, "a0 b1"))).toEqual(["garbage-read"]);
  });

  test("finds polls that skip or repeat a message, unless the client subscribed or was assigned anew", () => {
    const sent = send(0, "a0 b1 c2");
    const all = poll(3, "a0 b1 c2");
    expect(kindsOf(sent, poll(1, "a0"), poll(1, "c2"), all)).toEqual(["poll-skip"]);
    expect(kindsOf(sent, poll(1, "a0 c2"), all)).toEqual(["int-poll-skip"]);
    expect(kindsOf(sent, poll(1, "a0 b1"), poll(1, "b1 c2"), all)).toEqual(["nonmonotonic-poll"]);
    expect(kindsOf(sent, poll(1, "a0 c2 b1"), all)).toContain("int-nonmonotonic-poll");
    expect(kindsOf(sent, [1, "subscribe", "[7]"], poll(1, "a0"), poll(1, "c2"), poll(1, "b1 c2"))).toEqual([]);
    expect(kindsOf(sent, poll(1, "a0 b1"), [1, "assign", "[7]"], poll(1, "a0 b1 c2"))).toEqual([]);
    expect(kindsOf(sent, poll(1, "a0"), poll(1, "b1", "fail"), poll(1, "b1 c2"))).toEqual([]);
  });

  test("finds sends of one client that got descending offsets", () => {
    expect(kindsOf(send(0, "c3 d4"), send(1, "a1 b2"))).toEqual([]);
    expect(kindsOf(send(0, "c3 d4"), send(0, "a1 b2"), poll(1, "a1 b2 c3 d4"))).toEqual(["nonmonotonic-send"]);
    expect(kindsOf(send(0, "b3 a1"), poll(1, "a1 b3"))).toEqual(["int-nonmonotonic-send"]);
  });

  test("rejects values in another format", () => {
    expect(() => check([0, "poll", "[[:poll]]", "[[:poll [1 2]]]"])).toThrow("is not what a poll returns");
    expect(() => check([0, "send", "[[:append 1 2]]"])).toThrow("is neither [send, key, value] nor [poll]");
    expect(() => check([0, "send", "5"])).toThrow("needs a list");
  });
});
