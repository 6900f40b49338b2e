import { describe, expect, test } from "vitest";
import { models } from "../../../checkers/catalogue.ts";
import { judge } from "../../../checkers/judge-history.ts";
import { csvRecords } from "../../../checkers/text/csv-records.ts";
import { parseHistory } from "../../../checkers/formats/history-reader.ts";

const verdictOf = (model: string, text: string): string =>
  judge(models.get(model) as never, parseHistory(text).operations).verdict;

interface Run {
  readonly client: number;
  readonly f: "read" | "write";
  readonly key: string;
  readonly value: number;
  readonly start: number;
}

/** Client 0 writes 1 and then 2 to x, while y holds 7 all the time. The last read of x returns `last`. */
const runs = (last: number): readonly Run[] => [
  { client: 0, f: "write", key: "x", value: 1, start: 1 },
  { client: 1, f: "write", key: "y", value: 7, start: 1 },
  { client: 0, f: "write", key: "x", value: 2, start: 3 },
  { client: 1, f: "read", key: "y", value: 7, start: 5 },
  { client: 1, f: "read", key: "x", value: last, start: 7 },
];

/** A read of what was overwritten is found, and two keys do not become one. */
const expectJudged = (write: (run: Run) => string, header = ""): void => {
  const text = (last: number): string => `${header}${runs(last).map(write).join("\n")}\n`;
  expect([verdictOf("kv", text(2)), verdictOf("kv", text(1))]).toEqual(["valid", "invalid"]);
};

describe("a table of operations can come", () => {
  test("with any common names", () => {
    expectJudged((run) => `${Object.values(run).join()},${run.start + 1}`, "client,op,key,value,start,end\n");
    expectJudged(
      ({ client, f, key, value, start }) =>
        [client, f, key, ...(f === "write" ? [value, "None"] : ["None", value]), start, start + 1].join("\t"),
      "Process ID\tfunction\tobject\targument\tresponse\tcall\treturn\n",
    );
    expectJudged(
      ({ client, f, key, value, start }) =>
        [client, f, key, ...(f === "write" ? [value, "", ""] : ["", "", value]), start, start + 1].join(),
      "client,op,key,arg1,arg2,result,start,end\n",
    );
  });

  test("from a spreadsheet, with semicolons, decimal commas, a title and empty rows", () => {
    expectJudged(
      ({ client, f, key, value, start }) => `${client};${f};${key};${value};${start},5;${start + 1},5\r\n;;;;;\r`,
      "First run\r\n\r\nClient;Operation;Key;Value;Start (s);End (s)\r\n",
    );
  });

  test("from pandas, with an index, and whole numbers as fractions", () => {
    expectJudged(
      ({ client, f, key, value, start }) =>
        `${start},"${client}.0",${f},${key},${f === "write" ? `${value}.0,` : `,${value}.0`},${start},${start + 1}`,
      ",client,op,key,arg,result,start,end\n",
    );
  });

  test("with numbered rows, which are no keys", () => {
    const rows = ["1,0,write,5,1,2", "2,0,write,6,3,4", "3,1,read,5,5,6"];
    expect(verdictOf("register", `row,client,op,value,start,end\n${rows.join("\n")}`)).toBe("invalid");
  });

  test("with an event in each row", () => {
    expectJudged(
      ({ client, f, key, value }) =>
        `${client},call,${f},${key},${f === "read" ? "" : value}\n${client},return,${f},${key},${value}`,
      "client,event,type,key,value\n",
    );
  });

  test("with clocks of any kind, which only give the order", () => {
    const table = (...times: (number | string)[]): string =>
      ["invoke,write,5", "ok,write,5", "invoke,read,", "ok,read,5"]
        .map((row, at) => `${times[at] ?? ""},0,${row}`)
        .join("\n");
    for (const times of [
      [1.5, 2, 2.5, 3],
      ["07:08:09", "07:08:10", "07:08:11", "07:08:12"],
      [1, 2, 3, 4].map((second) => `2024-05-06 07:08:0${second}.5+00`),
    ]) {
      const history = parseHistory(`time,process,type,f,value\n${table(...times)}`);
      expect(history).toMatchObject({ timed: false, outOfOrder: undefined });
    }
    expect(() => parseHistory(`time,process,type,f,value\n${table(3, 4, 1, 2)}`)).toThrow(
      "line 4: by its time, process 0",
    );
  });

  test("from several clients, joined with their headers", () => {
    const header = "client,op,value,start,end";
    const { operations, format } = parseHistory(`${header}\n1,read,5,3,4\n${header}\n0,write,5,1,2`);
    expect([format, operations.map(({ f }) => f)]).toEqual(["csv", ["write", "read"]]);
  });

  test("by columns, as pandas writes JSON", () => {
    const rows = [
      [0, "write", 5, 1, 2],
      [1, "read", null, 3, 4],
    ];
    const columns = ["client", "op", "value", "start", "end"];
    const lists = Object.fromEntries(columns.map((name, at) => [name, rows.map((row) => row[at])]));
    const maps = Object.fromEntries(columns.map((name, at) => [name, { 0: rows[0]?.[at], 1: rows[1]?.[at] }]));
    for (const table of [lists, maps, { columns, index: [0, 1], data: rows }]) {
      expect(verdictOf("register", JSON.stringify(table))).toBe("invalid");
    }
  });

  test("without names, if its columns can mean only one thing", () => {
    const events = ({ client, f, key, value }: Run): string =>
      `${client},invoke,${f},${key},${f === "read" ? "" : value}\n${client},ok,${f},${key},${value}`;
    expectJudged(events);
    expectJudged(({ client, f, key, value, start }) =>
      [client, f, key, value, 1_700_000_000 + start, 1_700_000_000.5 + start].join("\t"),
    );
    const { assumedColumns } = parseHistory(runs(2).map(events).join("\n"));
    expect(assumedColumns).toEqual(["process", "type", "f", "key", "value"]);
  });

  test("from a database or Markdown, padded with spaces", () => {
    const rows = ["| 0 | invoke | write | a b |", "| 0 | ok     | write | a b |", "| 1 | invoke | read  |     |"];
    const table = [
      "| process | type | f | value |",
      "|---|---|---|---|",
      ...rows,
      "| 1 | ok | read  |a b|",
      "(4 rows)",
    ];
    expect(verdictOf("register", table.join("\n"))).toBe("valid");
    expect(verdictOf("register", table.join("\n").replace("|a b|", "|a c|"))).toBe("invalid");
  });

  test("with lists as JSON, Python, Go or Clojure print them", () => {
    for (const list of ['"[1, 2]"', '"{1, 2}"', '"(1, 2,)"', "[1 2]", "#{1 2}"]) {
      const { operations } = parseHistory(`process,type,f,value\n0,invoke,read,\n0,ok,read,${list}`);
      expect([list, operations[0]?.value]).toEqual([list, [1, 2]]);
    }
    const steps = `process,type,f,value\n0,ok,txn,"[('append', 'it''s', 1), ['r', ""x"", None]]"`.replace(
      "it''s",
      "its",
    );
    expect(parseHistory(steps).operations[0]?.value).toEqual([
      ["append", "its", 1],
      ["r", "x", null],
    ]);
  });
});

test("fields are split as spreadsheets and the csv modules of Python and Go write them", () => {
  const text = 'a,b\r\n"1,\n""2""",\n\n,\n"",x\n5" pipe, "6, 7" \r\n"8\r\n\n9",\n';
  expect([...csvRecords(text)]).toEqual([
    { line: 1, fields: ["a", "b"] },
    { line: 2, fields: ['1,\n"2"', ""] },
    { line: 5, fields: ["", ""] },
    { line: 6, fields: ["", "x"] },
    { line: 7, fields: ['5" pipe', "6, 7"] },
    { line: 8, fields: ["8\r\n\n9", ""] },
  ]);
  expect([...csvRecords('a, b,  c, " d"', ",", true)]).toEqual([{ line: 1, fields: ["a", "b", " c", " d"] }]);
  expect(() => [...csvRecords('a\n"b')]).toThrow("a field in quotes has no closing quote");
  // Go's %q escapes quotes in another way.
  expect(() => [...csvRecords('a\n"b\\"c",d')]).toThrow("there is text after the closing quote");
});

test("texts of a table stay texts, and different ones stay different", () => {
  const values = ["007", "7", "1.10", "1.1", '" a"', '"a\n\nb, ""c"""', "9223372036854775807"];
  const { operations } = parseHistory(
    `client,op,value,start,end\n${values.map((value, at) => `0,write,${value},${at},${at}`).join("\n")}`,
  );
  expect(operations.map(({ value }) => value)).toEqual([
    "007",
    7,
    "1.10",
    1.1,
    " a",
    'a\n\nb, "c"',
    "9223372036854775807",
  ]);
  const keys = ["1.0", "1", "True", "true"];
  const written = keys.map((key, at) => `0,write,${key},5,${at},${at}`);
  const { operations: ofKeys } = parseHistory(`client,op,key,value,start,end\n${written.join("\n")}`);
  expect(ofKeys.map(({ key }) => key)).toEqual(keys);
});

test.each([
  ["0,write,x,5,10,12", "line 1: no line names the columns: add one above the first that says what they are, such as"],
  ["process,type,f,value\n0,invoke,txn,[[r,x]]", "line 2: there are 5 fields, but 4 columns"],
  ["client,op,value,start,end\n0,write,5,1,2\n0,read,5", "line 3: the last line has fewer fields than others"],
  ["client,op,key,start,end\n0,read,1.23E+15,1,2", "line 2: 1.23E+15 may stand for several values"],
  ['client,op,value,start,end\n0,write,"5,1,2\n', "line 2: a field in quotes has no closing quote"],
  ["time,client,op,value\n1,0,write,5", "line 2: type is missing; expected invoke, ok, fail or info, or the times"],
  ["client,op,key,value,start,end\n0,write,x,5,1,2\n0,write,,5,3,4", "line 3: the operation has no key, unlike"],
  ["client,op,value,Value,start,end\n0,write,5,,1,2", "line 1: two columns are called Value"],
  ["process,type,f,value,node\n0,ok,read,[1,2]", "line 2: a list that contains the separator must be in quotes"],
  ["client,op,start,end,value\n0,write,1,2,val-17\n0,read,3,4,val", "line 3: the last line seems to be cut off"],
  ["3,1,invoke,write,1\n4,1,ok,write,1", "line 1: no line names the columns: add one above the first"],
  ['[[0,"invoke","write","x",1],[0,"ok","write","x",1]]', "line 1: the operations are lists, whose parts have no"],
  ["client,op,value,Start,End\n0,write,5,,2\n1,read,5,3,4", "line 2: Start is empty: write the time at which"],
  ["client,op,value,call,return\n0,write,5,,2\n1,read,5,3,4", "line 2: call is empty"],
  ["client,type,value,start,end\n0,write,5,1,2\n1,read,5,-,4\n", "line 3: start is empty"],
  ["(0, 'write', 5, 1.5, 2.5)", "line 1: the operations are lists, whose parts have no names"],
  ["client,op,number,start,end\n0,write,5,1,2", "line 2: write has no value in a known field: if number holds it"],
])("a table that could be misread is rejected: %#", (text, reason) => {
  expect(() => parseHistory(text)).toThrow(reason);
});

describe("a log can describe operations", () => {
  test("in fields, as structured loggers and Java's records write them", () => {
    expectJudged(
      ({ client, f, key, value, start }) =>
        `time=07:08:09 level=INFO msg="op done" client=${client} op=${f} key=${key} value=${value} start=${start} end=${start + 1}`,
    );
    expectJudged(({ client, f, key, value }) =>
      ["INVOKE", "OK"]
        .map((type) => `07:08 [main] Op[client=${client}, type=${type}, f=${f}, key=${key}, value=${value}]\nmore=1`)
        .join("\n"),
    );
  });

  test("in maps with both of their times, or as Python prints them", () => {
    expectJudged((run) => `07:08:09 INFO ${JSON.stringify({ ...run, end: run.start + 1 })}`);
    expectJudged(
      ({ client, f, key, value, start }) =>
        `{'client': ${client}, 'op': '${f}', 'key': '${key}', 'value': ${value}, 'error': None, 'start': ${start}, 'end': ${start + 1}}`,
    );
  });

  test.each<[string, (run: Run) => string]>([
    ["fields", ({ client, f, key, value }) => `client=${client} f=${f} key="${key}" value=Some(${value})`],
    ["fields with colons", ({ client, f, key, value }) => `client:${client} f:${f} key:${key} value:${value}`],
    ["a map", ({ client, f, key, value }) => JSON.stringify({ client, op: f, key, value })],
    [
      "fields in a map, as Rust's tracing writes them",
      ({ client, f, key, value }) => JSON.stringify({ target: "load", fields: { client, op: f, key, value } }),
    ],
    ["a map of Clojure", ({ client, f, key, value }) => `{:process ${client} :f :${f} :key "${key}" :value ${value}}`],
  ])("in a message and %s", (_what, write) => {
    expectJudged((run) => ["CALL", "ok"].map((type) => `07:08:09 INFO rec.go:42\t${type}\t${write(run)}`).join("\n"));
  });

  test.each<[string, (run: Run) => string]>([
    [
      "Go",
      ({ client, f, key, value, start }) => {
        const [op, asked, found] = f === "read" ? [0, "", value] : [1, value, ""];
        const input = `{Op:${op} Key:the ${key} Value:${asked}}`;
        return `{ClientId:${client} Input:${input} Call:${start} Output:{Value:${found}} Return:${start + 1}}`;
      },
    ],
    [
      "Go with %#v",
      ({ client, f, key, value, start }) => {
        const [op, asked, found] = f === "read" ? ["0x0", "", value] : ["0x1", value, ""];
        const input = `main.input{op:${op}, key:"${key}", value:"${asked}"}`;
        return `p.Op{ClientId:${client}, Input:${input}, Call:${start}, Output:main.output{value:"${found}"}, Return:${start}}`;
      },
    ],
    [
      "Rust",
      ({ client, f, key, value, start }) => {
        const [op, found] = f === "read" ? [`Get("${key}")`, `Some(${value})`] : [`Put("${key}", ${value})`, "()"];
        return `[INFO] Op { client: ${client}, op: ${op}, start: ${start}ms, end: ${start}.5ms, ret: Ok(${found}) }`;
      },
    ],
    [
      "Node",
      ({ client, f, key, value, start }) =>
        `{ client: ${client}, op: '${f}', key: 'a, ${key}', value: ${value}, start: ${start}, end: ${start}.5 },`,
    ],
    [
      "C#",
      ({ client, f, key, value, start }) =>
        `Op { Client = ${client}, F = ${f}, Key = the ${key}, Value = ${value}, Start = ${start}, End = ${start}.5 }`,
    ],
    [
      "Kotlin",
      ({ client, f, key, value, start }) =>
        `Op(client=${client}, f=${f.toUpperCase()}, key=the ${key}, value=${value}, start=${start}, end=${start}.5)`,
    ],
    [
      "Python",
      ({ client, f, key, value, start }) =>
        `Op(client=${client}, f=<F.${f.toUpperCase()}: 1>, key='${key}', value=${value}, start=${start}, end=${start}.5)`,
    ],
  ])("in records as %s prints them", (_language, write) => {
    expectJudged(write);
  });

  test("in records that extend over several lines, among others that are none", () => {
    const noise = "config {\n  type: disk,\n}\nstarting (type=primary, name=n1)\nbegin {\ntext\n";
    expectJudged(
      ({ client, f, key, value, start }) =>
        `{\n  client: ${client},\n  op: '${f}',\n  at: { key: 1 },\n  key: '${key}',\n  value: ${value},\n  start: ${start},\n  end: ${start}.5\n}`,
      noise,
    );
  });

  test("but not without names, by their addresses, or in a record that was cut off", () => {
    expect(() => parseHistory("{3 {1 x a} 12 {} 15}")).toThrow("line 1: the fields have no names: print them with %+v");
    const address = "\n{ClientId:0 Input:0xc0000b4018 Call:1 Output:0xc0000b4030 Return:5}";
    expect(() => parseHistory(address)).toThrow("line 2: Input is the address 0xc0000b4018");
    const record = "Op(client=1, type=INVOKE, f=write, value=user 17)";
    expect(() => parseHistory(`${record}\n${record.slice(0, -4)}`)).toThrow("line 2: the file ends inside this value");
  });
});
