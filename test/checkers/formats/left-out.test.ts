import { describe, expect, test } from "vitest";
import { HistoryReader, parseHistory, type ParsedHistory } from "../../../checkers/formats/history-reader.ts";
import { ednOf, judged } from "../verdict-of.ts";

const WRITES = ednOf(["ok", "write", "1"], ["ok", "write", "2"]);
const readBy = (process: string): string =>
  `{:type :invoke :process ${process} :f :read} {:type :ok :process ${process} :f :read :value 1}\n`;
const MAPS = 't {"process":0,"type":"invoke","f":"read"}\n';
const LOG = "INFO jepsen.util - 0\t:invoke\t:write\t1\nINFO jepsen.util - 0\t:ok\t:write\t1\n";

describe("an operation that would be left out is refused", () => {
  test.each([
    ["a name after numbers", WRITES + readBy(":checker"), "line 5: process checker has a name"],
    ["a name before numbers", readBy('"setup"') + WRITES, "line 1: process setup has a name"],
    ["nil among numbers", WRITES + readBy("nil"), "line 5: this read names no process"],
    ["a keyword in a log", `${LOG}INFO jepsen.util - :final\t:ok\t:read\t7\n`, "line 3: process final has a name"],
    ["a word in a log", `${LOG}INFO jepsen.util - c1\t:ok\t:read\t7\n`, "line 3: process c1 has a name"],
    [
      "a record without key and value",
      '{"client":1,"method":"write","val":1,"start":1,"end":2}\n{"client":2,"method":"read","result":7,"start":3,"end":4}',
      "line 2: this read has another form",
    ],
    [
      "an entry within a map",
      `${WRITES}{:entry {:process 4 :type :ok :f :read :value 1}}`,
      "line 5: this read has another",
    ],
    [
      "another type in a log of maps",
      `${MAPS}t {"process":0,"type":"return","f":"read"}`,
      "line 2: this read has another",
    ],
    ["fields in a log of maps", `${MAPS}t process=0 type=ok f=read value=7`, "line 2: this read has another"],
    [
      "a row above the header",
      "1,read,7,5,6\nclient,op,value,start,end\n1,write,1,1,2\n",
      "line 1: this operation stands",
    ],
    [
      "a result without an end",
      "client,op,value,start,end\n1,write,1,1,2\n1,read,7,9,3\n",
      "line 3: the operation has a result",
    ],
  ])("%s", (_, text, reason) => {
    expect(() => parseHistory(text)).toThrow(reason);
  });

  test("but not what is no operation of a client, or was skipped on request", () => {
    const others = "{:type :ok :process :monitor :f :stats} {:type :info :process :nemesis :f :add :value :n4}";
    expect(parseHistory(WRITES + others).ignored).toBe(2);
    expect(parseHistory(WRITES + readBy(":checker"), { skip: ["read"] }).skipped).toBe(2);
  });
});

test.each(['""', '"none"', "{:value 1}"])("the id %s is an id like any other", (id) => {
  const text = ednOf(["ok", "generate", id], ["ok", "generate", id]);
  expect(parseHistory(text).suspectedError).toBeUndefined();
  expect(judged("unique-ids", text).verdict).toBe("invalid");
});

describe("a log with many lines before its first operation", () => {
  const SET_UP = `INFO jepsen.db - ${"installing ".repeat(30)}\n`.repeat(4_000);

  function inChunks(text: string): ParsedHistory {
    const reader = new HistoryReader();
    for (let at = 0; at < text.length; at += 65_536) reader.push(text.slice(at, at + 65_536));
    return reader.end();
  }

  test.each([
    ["other lines", ""],
    ["a map that looks like an operation", "INFO jepsen.core - next: {:type :invoke, :f :read, :process 0}\n"],
    ["a broken one", "INFO jepsen.core - {:type :invoke, :f #<Fn@1>}}\n"],
  ])("is read after %s, with the right line numbers", (_, first) => {
    const { format, operations, lines } = inChunks(first + SET_UP + LOG);
    expect([format, operations.length, lines[0]]).toEqual(["jepsen-log", 1, first === "" ? 4_001 : 4_002]);
  });

  test("may have its operations in fields", () => {
    expect(inChunks(`${SET_UP}client=1 op=write value=3 start=1 end=2\n`).lines).toEqual([4_001, 4_001]);
  });

  test("is still refused if it has none", () => {
    expect(() => inChunks(SET_UP)).toThrow("line 1: unknown format");
  });
});
