import { describe, expect, test } from "vitest";
import { HistoryError, operationsOf, parseHistory, type HistoryValue } from "../../checkers/index.ts";

const entriesOf = (f: string, asked: string, answered: string) =>
  (["invoke", "ok"] as const).map((type, time) => {
    const value = JSON.parse(type === "ok" ? answered : asked) as HistoryValue;
    return { process: 0, type, f, key: undefined, value, time };
  });
const textOf = (...call: Parameters<typeof entriesOf>): string =>
  entriesOf(...call)
    .map((entry) => JSON.stringify(entry))
    .join("\n");

describe("a completion", () => {
  test.each([
    ["reads another key", "txn", '[["r","cart",null]]', '[["r","wishes",null]]'],
    ["turns a read into an append", "txn", '[["r","cart",null]]', '[["append","cart",7]]'],
    ["appends another value", "txn", '[["append","cart",1]]', '[["append","cart",2]]'],
    ["moves a read past a write", "txn", '[["r","x",null],["w","x",1]]', '[["w","x",1],["r","x",1]]'],
    ["leaves a step out", "read", '[["r","x",null],["r","y",null]]', '[["r","x",1]]'],
    ["reads one key twice", "read", '[["r","x",null],["r","y",null]]', '[["r","x",1],["r","x",1]]'],
    ["has another key in its map", "read", '{"x":null}', '{"y":1}'],
    ["sends to another key", "send", '[["send","a",1]]', '[["send","b",[0,1]]]'],
    ["sends another message", "send", '[["send","a",1]]', '[["send","a",[0,2]]]'],
    ["turns a poll into a send", "poll", '[["poll"]]', '[["send","a",[0,1]]]'],
  ])("is refused if it %s", (_, ...call) => {
    expect(() => parseHistory(textOf(...call))).toThrow(expect.objectContaining({ line: 2 }));
    expect(() => operationsOf(entriesOf(...call))).toThrow(HistoryError);
  });

  test.each([
    ["returns its reads in another order", "txn", '[["r","x",null],["r","y",null]]', '[["r","y",2],["read","x",1]]'],
    ["fills in a map", "read", '{"x":null,"y":null}', '{"y":null,"x":1}'],
    ["adds an offset and messages", "txn", '[["send","a",1],["poll"]]', '[["send","a",[0,1]],["poll",{}]]'],
  ])("is read if it %s", (_, ...call) => {
    expect(parseHistory(textOf(...call)).operations[0]?.value).toEqual(JSON.parse(call[2]));
  });

  test("is refused if it names another key in a pair", () => {
    const text = textOf("read", "[7,null]", '[8,["8_1","8_0"]]');
    expect(() => parseHistory(text, { takesPairs: true })).toThrow(expect.objectContaining({ line: 2 }));
  });
});
