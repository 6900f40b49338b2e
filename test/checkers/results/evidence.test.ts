import { describe, expect, test } from "vitest";
import { models } from "../../../checkers/catalogue.ts";
import { ednOf, judged } from "../verdict-of.ts";

test.each([...models.keys()])("model %s judges nothing in an empty history", (model) => {
  expect(judged(model, "[]").verdict).toBe("unknown");
});

test.each([
  ["register", "only writes", ednOf(["ok", "write", "1"], ["fail", "read", "nil"], ["info", "read", "nil"])],
  ["kv", "only changes", ednOf(["ok", "put", "1"], ["ok", "delete", "nil"])],
  ["counter", "only adds", ednOf(["ok", "add", "1"], ["ok", "add", "2"])],
  ["set", "only adds", ednOf(["ok", "add", "1"])],
  ["queue", "no dequeue", ednOf(["ok", "enqueue", "1"])],
  ["multi-register", "reads of no key", ednOf(["ok", "read", "[]"])],
  ["bank", "one read and no total", ednOf(["ok", "read", "[5 7]"])],
  ["bank", "reads of no account", ednOf(["ok", "read", "{}"], ["ok", "read", "{}"])],
  ["unique-ids", "one id", ednOf(["ok", "generate", "1"], ["info", "generate", "nil"])],
  ["comments", "empty reads", ednOf(["ok", "write", "1"], ["ok", "read", "[]"])],
  ["total-queue", "nothing that went in", ednOf(["fail", "enqueue", "1"], ["ok", "dequeue", "nil"])],
  ["kafka", "empty polls", ednOf(["ok", "poll", "[[:poll {1 []}]]"])],
])("model %s judges nothing with %s", (model, _, text) => {
  expect(judged(model, text).verdict).toBe("unknown");
});

describe("the session guarantees do not pass over a read", () => {
  test("of a write that failed or began later", () => {
    expect(judged("monotonic-reads", ednOf(["fail", "write", "1"], ["ok", "read", "1"])).verdict).toBe("invalid");
    expect(judged("monotonic-reads", ednOf(["ok", "read", "1"], ["ok", "write", "1"])).verdict).toBe("invalid");
  });

  test("of a value that nobody wrote", () => {
    const text = ednOf(["ok", "write", "1"], ["ok", "read", "9"]);
    expect(() => judged("read-your-writes", text)).toThrow("name it with --init");
    expect(judged("read-your-writes", text, { init: null }).verdict).toBe("invalid");
    expect(judged("read-your-writes", text, { init: 9 }).verdict).toBe("valid");
  });
});

describe("the operations of one process follow each other", () => {
  const table = (...rows: string[]): string =>
    judged("register", `client,op,value,start,end\n${rows.join("\n")}\n`).verdict;

  test("although the clock is coarse", () => {
    expect(table("0,write,1,1,2", "0,write,2,2,3", "0,read,1,3,4")).toBe("invalid");
    expect(table("0,write,1,1,2", "0,write,2,2,3", "1,read,1,3,4")).toBe("valid");
  });

  test("which says nothing about those of other processes", () => {
    expect(table("0,write,1,0,1", "0,write,2,2,3", "0,read,2,3,4", "1,read,1,2,3", "1,read,1,3,4")).toBe("valid");
  });

  test("unless the process runs several at once", () => {
    expect(table("0,write,1,1,2", "0,write,2,2,3", "0,read,1,3,4", "0,read,2,3,9")).toBe("valid");
  });

  test("although only completions were recorded", () => {
    const text = (reader: number): string =>
      `{:process 0 :type :ok :f :write :value 1} {:process 0 :type :ok :f :write :value 2} {:process ${reader} :type :ok :f :read :value 1}`;
    expect([0, 1].map((reader) => judged("register", text(reader)).verdict)).toEqual(["invalid", "valid"]);
  });
});
