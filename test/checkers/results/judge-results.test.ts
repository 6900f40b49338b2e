import { describe, expect, test } from "vitest";
import { ednOf, inTurn, judged } from "../verdict-of.ts";

const porcupine = (...calls: (readonly [input: object, output: object])[]): string =>
  JSON.stringify(
    calls.map(([Input, Output], at) => ({ ClientId: 0, Input, Call: 9 * at, Output, Return: 9 * at + 5 })),
  );

describe("results that may tell what the object held", () => {
  /** The model, the history with a place for a result, the result that fits, and one that does not. */
  const CASES: readonly (readonly [string, string, string, string, string])[] = [
    ["the value before a put", "kv", inTurn("put,k,a,", "put,k,b,a", "put,k,c,#", "get,k,,c"), "b", "a"],
    ["a value that nobody wrote", "register", inTurn("write,k,a,null", "write,k,b,#", "read,k,,b"), "a", "z"],
    ["the value before a delete", "kv", inTurn("put,k,a,OK", "put,k,b,OK", "delete,k,,#", "get,k,,"), "b", "a"],
    [
      "whether a key existed",
      "kv",
      inTurn("delete,k,,0", "put,k,a,", "delete,k,,1", "delete,k,,#", "get,k,,"),
      "0",
      "1",
    ],
    ["the text before an append", "kv", inTurn("append,k,a,", "append,k,b,a", "append,k,c,#", "get,k,,abc"), "ab", "b"],
    ["the text after it", "kv", inTurn("append,k,a,a", "append,k,b,#", "get,k,,ab"), "ab", "ba"],
    ["its length", "kv", inTurn("append,k,a,1", "append,k,bc,#", "get,k,,abc"), "3", "2"],
    ["the count after an add", "counter", inTurn("add,k,2,2", "add,k,3,#", "read,k,,5"), "5", "3000"],
    [
      "a field for the previous value",
      "register",
      ednOf(["ok", "write", "5"], ["ok", "write", "6"], ["ok", "write", "7", ":prev-value #"], ["ok", "read", "7"]),
      "6",
      "5",
    ],
    [
      "a second answer of a read",
      "register",
      ednOf(["ok", "write", "5"], ["ok", "write", "6"], ["ok", "read", "6", ":result #"]),
      "6",
      "5",
    ],
    [
      "the output of Porcupine",
      "kv",
      porcupine(
        [{ Op: 1, Key: "k", Value: "a" }, { Value: "" }],
        [{ Op: 1, Key: "k", Value: "b" }, { Value: "a" }],
        [{ Op: 1, Key: "k", Value: "c" }, { Value: "#" }],
        [{ Op: 0, Key: "k" }, { Value: "c" }],
      ),
      "b",
      "a",
    ],
  ];

  test.each(CASES)("%s", (_, model, text, right, wrong) => {
    expect(judged(model, text.replace("#", right)).verdict).toBe("valid");
    const broken = text.replace("#", wrong);
    expect(() => judged(model, broken)).toThrow("add --results check, and otherwise --results ignore");
    expect(judged(model, broken, { results: "check" })).toMatchObject({
      verdict: "invalid",
      violations: [{ message: { id: "anomaly-impossible-result" } }],
    });
    expect(judged(model, broken, { results: "ignore" }).violations).toEqual([]);
  });

  test("order concurrent writes, so that a later read may be stale", () => {
    const text = "client,op,key,value,result,start,end\n1,put,k,x,,1,9\n2,put,k,y,x,2,8\n3,get,k,,x,10,11\n";
    expect(judged("kv", text, { results: "check" }).verdict).toBe("invalid");
    expect(judged("kv", text.replace(",,x,10", ",,y,10")).verdict).toBe("valid");
  });

  test("are evidence even without a read", () => {
    expect(judged("kv", inTurn("put,k,a,", "put,k,b,a")).verdict).toBe("valid");
  });

  test("are refused by a model that cannot judge them", () => {
    const text = inTurn("add,k,7,1", "add,k,7,1", "add,k,7,0", "read,k,,[7]");
    expect(() => judged("set", text)).toThrow("model set cannot see");
    expect(judged("set", text, { results: "ignore" })).toMatchObject({ verdict: "valid", ignoredResults: 3 });
  });

  test("leave the verdict open if the search ends early", () => {
    const writes = ["a", "b", "c", "d"].map((value, at) => `${at},put,k,${value},${"dabc"[at] ?? ""},1,9\n`);
    const text = `client,op,key,value,result,start,end\n9,put,k,d,,0,0\n${writes.join("")}`;
    expect(judged("kv", text, { steps: 5 }).verdict).not.toBe("valid");
  });
});

test.each([
  ["status words", ["OK", "OK"], undefined],
  ["the values that were sent", ["1", "2"], undefined],
  ["changed rows", ["1", "1"], 1],
  ["revisions", ["41", "42"], 2],
])("%s as results change no verdict", (_, [first, second], ignoredResults) => {
  const result = judged("kv", inTurn(`put,k,1,${first ?? ""}`, `put,k,2,${second ?? ""}`, "get,k,,2"));
  expect([result.verdict, result.ignoredResults]).toEqual(["valid", ignoredResults]);
});

test("a compare-and-set that answers false needs another value, unlike one that failed", () => {
  const history = (type: string, pair: string, more: string): string =>
    ednOf(["ok", "write", "1"], [type, "cas", pair, more], ["ok", "read", "1"]);
  expect(() => judged("cas-register", history("ok", "[1 2]", ":result false"))).toThrow("cas returned false");
  expect(judged("cas-register", history("ok", "[3 2]", ":result false")).verdict).toBe("valid");
  expect(judged("cas-register", history("ok", "[1 2]", ':success false :error "busy"')).verdict).toBe("valid");
  expect(judged("cas-register", history("fail", "[1 2]", "")).verdict).toBe("valid");
  const calls = porcupine([{ Op: 1, Arg1: 1 }, {}], [{ Op: 2, Arg1: 1, Arg2: 2 }, { Ok: false }]);
  expect(judged("cas-register", calls, { results: "check" }).verdict).toBe("invalid");
});
