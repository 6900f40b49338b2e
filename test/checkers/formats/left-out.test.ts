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

  test("may have its operations in fields", { tags: ["slow"] }, () => {
    expect(inChunks(`${SET_UP}client=1 op=write value=3 start=1 end=2\n`).lines).toEqual([4_001, 4_001]);
  });

  test("is still refused if it has none", { tags: ["slow"] }, () => {
    expect(() => inChunks(SET_UP)).toThrow("line 1: unknown format");
  });
});

describe("a key that JSON has twice", () => {
  const INVOKE = '{"process":0,"type":"invoke","f":"read"}\n';

  test.each([
    ['{"process":0,"type":"ok","f":"read","value":7,"value":1}', "line 2: a map contains the key value twice"],
    ['{"process":0,"type":"ok","f":"read",\n"value":{"a":7,"\\u0061":1}}', "line 3: a map contains the key a twice"],
    ["{'process': 0, 'type': 'ok', 'f': 'read', 'value': {3: 7, 3: 1}}", "line 2: a map contains the key 3 twice"],
  ])("is refused in %s", (entry, reason) => {
    expect(() => parseHistory(INVOKE + entry)).toThrow(reason);
  });

  test("is in order in different maps, and within a text", () => {
    const value = [{ f: 1 }, { f: { f: '"f":{' } }];
    const { operations } = parseHistory(INVOKE + JSON.stringify({ process: 0, type: "ok", value, f: "read" }));
    expect(operations[0]?.value).toEqual(value);
  });
});

describe("the other lines of a Jepsen log", () => {
  const logged = (...lines: string[]): string => LOG + lines.map((line) => `INFO jepsen.${line}\n`).join("");
  const [INVOKE, OK] = ["util - 1\t:invoke\t:read\tnil", "util - 1\t:ok\t:read\t7"];
  const INVOKE_MAP = "util - {:process 1, :type :invoke, :f :read, :value nil}";
  const OK_MAP = "util - {:process 1, :type :ok, :f :read, :value 7}";

  test.each([
    "util - 1\tok\t:read\t7",
    "util - 1:ok:read 7",
    "util - :ok\t:read\t7",
    "util - 1",
    "u#il - 1\t:o#\t:read\t7",
    `util - 2\t:invoke\t:read\tnil INFO jepsen.${OK}`,
    `util - :nemesis\t:info\t:start\tnil INFO jepsen.${OK}`,
  ])("must not be a garbled operation: %j", (line) => {
    expect(() => parseHistory(logged(INVOKE, line))).toThrow("line 4: this operation is garbled");
  });

  test.each([
    [4, [INVOKE, OK_MAP]],
    [4, [INVOKE, 'util - {"process":1,"type":"ok","f":"read","value":7}']],
    [3, [INVOKE_MAP, OK]],
    [3, [INVOKE_MAP, OK_MAP, INVOKE, OK]],
  ])("must not be the only record of an operation: line %i of %j", (line, lines) => {
    expect(() => parseHistory(logged(...lines))).toThrow(`line ${line}: this read has another form`);
  });

  test("may repeat operations, as clients and the analysis do", () => {
    const analysis = "core - {:valid? false, :op {:process 5, :type :ok, :f :read, :value 3}}";
    const text = logged(INVOKE, INVOKE_MAP, OK_MAP, OK, OK_MAP, "util - 3 retries left", analysis);
    expect(parseHistory(text).operations).toHaveLength(2);
  });
});

test("two lines of fields that have run together are refused", () => {
  const text = "client=1 op=read value=7 start=1 end=2 client=2 op=write value=3 start=3 end=4\n";
  expect(() => parseHistory(text)).toThrow("line 1: a map contains the key client twice");
});
