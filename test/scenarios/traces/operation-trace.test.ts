import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { traceScenario } from "../../../scenarios/traces/trace-scenario.ts";
import {
  OperationTraceError,
  parseOperationTrace,
  type OperationTraceOptions,
  type TracedOperation,
} from "../../../scenarios/traces/operation-trace.ts";
import { nanoseconds } from "../../../scenarios/traces/time-text.ts";
import { traceClients } from "../../../scenarios/traces/trace-clients.ts";
import { NamedStream } from "../../../sim/random.ts";

const CSV = `time,operation,key,value size
0,SET,user1,100
1.5,GET,user1,
2,delete,"a ""b"", c",
2,scan,user,5
`;

const OPERATIONS: TracedOperation[] = [
  { time: 0, op: "write", key: "user1", size: 100, client: undefined },
  { time: 1_500_000, op: "read", key: "user1", size: 0, client: undefined },
  { time: 2_000_000, op: "delete", key: 'a "b", c', size: 0, client: undefined },
  { time: 2_000_000, op: "scan", key: "user", size: 5, client: undefined },
];

describe("the unit of large times", () => {
  const span = (first: bigint, step: bigint, options: OperationTraceOptions = {}): number | undefined =>
    parseOperationTrace(`time,op,key\n${first},get,a\n${first + step},get,a\n`, options).at(-1)?.time;

  test.each([
    ["FILETIME", 128_166_372_000_000_000n],
    [".NET's ticks", 638_400_000_000_000_000n],
  ])("is 100 ns for %s", (_, first) => {
    expect(span(first, 30_000_001n)).toBe(3_000_000_100);
  });

  test.each([
    ["microseconds since a machine was started", 86_400_000_000n],
    ["nanoseconds since then", 604_800_000_000_000n],
    ["100 ns since 1970, or microseconds since 1601", 13_350_000_000_000_000n],
  ])("is asked for with %s", (_, first) => {
    expect(() => span(first, 50n)).toThrow("name it with --unit");
    expect(span(first, 50n, { unit: "100ns" })).toBe(5_000);
  });
});

describe("recorded traces", () => {
  test("can be CSV with any line endings and a byte order mark", () => {
    expect(parseOperationTrace(CSV)).toEqual(OPERATIONS);
    expect(parseOperationTrace(`\ufeff${CSV.replaceAll("\n", "\r\n")}`)).toEqual(OPERATIONS);
    expect(parseOperationTrace(CSV.replaceAll("\n", "\r"))).toEqual(OPERATIONS);
    expect(parseOperationTrace(CSV.trimEnd())).toEqual(OPERATIONS);
    expect(parseOperationTrace(CSV.replace("\n", "\n  \n"))).toEqual(OPERATIONS);
  });

  test("can have semicolons or tabs between fields, and name the separator, as spreadsheets do", () => {
    for (const separator of [";", "\t", "|"]) {
      const text = CSV.replaceAll(/,(?! c")/g, separator);
      expect(parseOperationTrace(text)).toEqual(OPERATIONS);
      expect(parseOperationTrace(`sep=${separator}\r\n${text}`)).toEqual(OPERATIONS);
    }
    // Where semicolons separate fields, numbers have decimal commas.
    const [, second] = parseOperationTrace("sep=;\ntime;op;key;size\n1,5;get;k;\n3;get;k;");
    expect(second?.time).toBe(1_500_000);
    expect(() => parseOperationTrace("time\top\tkey\tsize\n1,5\tget\tk\t\n")).toThrow('line 2: time is "1,5"');
    expect(parseOperationTrace("time;op;key;size\n0,5;set;k;120,0\n1,5;get;k;\n").map(({ size }) => size)).toEqual([
      120, 0,
    ]);
    expect(() => parseOperationTrace("time;op;key\n1.234,5;get;k\n")).toThrow('line 2: time is "1.234,5"');
    expect(() => parseOperationTrace("time;op;key\n1;get;9,87654E+17\n")).toThrow("may stand for several keys");
  });

  test("can have a title or comments above the header", () => {
    expect(parseOperationTrace(`Load of Monday, 9:00\n# by "rec"\n\n${CSV}`)).toEqual(OPERATIONS);
    expect(() => parseOperationTrace(`Load of Monday\n${CSV}9,jump,k,`)).toThrow("line 7: operation is");
  });

  test("can have a space after each comma, and rows of bare commas", () => {
    const text = "time, op, key, size\n1, set, k, 5\n,,,\n2, get,  k,\n , , , \n";
    expect(parseOperationTrace(text).map(({ op, key, size }) => [op, key, size])).toEqual([
      ["write", "k", 5],
      ["read", " k", 0],
    ]);
  });

  test("can be joined from files with a header each, and name their columns in a comment", () => {
    const text = '# time, op, object, size\n1, set, 5" pipe, 5\n# time, op, object, size\n2, get, "5"" pipe", \n';
    expect(parseOperationTrace(text).map(({ op, key }) => [op, key])).toEqual([
      ["write", '5" pipe'],
      ["read", '5" pipe'],
    ]);
  });

  test("never make one key of two", () => {
    const keysOf = (...keys: string[]): string[] =>
      parseOperationTrace(["time,op,key,size", ...keys.map((key) => `1,get,${key},`)].join("\n")).map(({ key }) => key);
    expect(keysOf("a", '"a "', "\u00e4", "a\u0308")).toEqual(["a", "a ", "\u00e4", "a\u0308"]);
    expect(() => keysOf("k", "9.87654E+17")).toThrow("line 3: key is 9.87654E+17, which may stand for several keys");
    const json = (key: unknown): string => JSON.stringify({ time: 1, op: "get", key });
    const mixed = [json(5), json(6), json("5")];
    expect(() => parseOperationTrace(mixed.join("\n"))).toThrow("line 3: key 5 is a number on some lines");
    expect(() => parseOperationTrace(`[${mixed.join(",\n")}]`)).toThrow("line 3: key 5 is a number on some lines");
  });

  test("can be JSON Lines", () => {
    const lines = [
      { time: 0, op: "put", key: "user1", bytes: 100 },
      { time: 1.5, op: "get", key: "user1", bytes: null },
      { ts: "2", op: "del", key: 'a "b", c' },
      { time: 2, op: "scan", key: "user", size: 5, other: { ignored: true } },
    ];
    expect(parseOperationTrace(lines.map((line) => JSON.stringify(line)).join("\n\n"))).toEqual(OPERATIONS);
  });

  test("can have other column names, any unit of time, and times since 1970", () => {
    const text = "When,What,Which,How Much,Who\n1700000000.000000002,get,k,,a\n1700000000.000000001,put,k,7,b\n";
    const columns = { time: "when", operation: "what", key: "which", size: "how much", client: "who" };
    expect(parseOperationTrace(text, { unit: "s", columns })).toEqual([
      { time: 0, op: "write", key: "k", size: 7, client: "b" },
      { time: 1, op: "read", key: "k", size: 0, client: "a" },
    ]);
    expect(parseOperationTrace(CSV, { unit: "us", speedUp: 10 }).map(({ time }) => time)).toEqual([0, 150, 200, 200]);
  });

  test("can be the public cache traces of Twitter, which have no header, and times in seconds", () => {
    const text = "9,nz:u:k,1,4,22,7,set,3600\n10,nz:u:k,1,8,0,7,gets,0\n11,n,1,0,8,incr,0\n";
    expect(parseOperationTrace(text)).toEqual([
      { time: 0, op: "write", key: "nz:u:k,1", size: 22, client: "7" },
      { time: 1e9, op: "read", key: "nz:u:k,1", size: 0, client: "7" },
      { time: 2e9, op: "write", key: "n", size: 0, client: "8" },
    ]);
    // Some people add the names that their documentation gives the columns.
    const header = "timestamp,anonymized key,key size,value size,client id,operation,TTL";
    expect(parseOperationTrace(`${header}\n9,a,1,4,7,set,60\n10,a,1,8,7,get,0`).map(({ time }) => time)).toEqual([
      0, 1e9,
    ]);
  });

  test("can be Meta's cache traces, in which a line may stand for several operations", () => {
    const text = "op_time,key,key_size,op,op_count,size,cache_hits,ttl\n7,a,9,GET,2,5,2,0\n9,b,9,SET_LEASE,1,6,0,0\n";
    expect(parseOperationTrace(text).map(({ time, op, key, size }) => [time, op, key, size])).toEqual([
      [0, "read", "a", 0],
      [0, "read", "a", 0],
      [2e9, "write", "b", 6],
    ]);
    expect(() => parseOperationTrace(text, { most: 1 })).toThrow("line 2: the trace has more than 1 operations");
    // Some releases have no times.
    const { trace, plan } = traceScenario("meta", "key,op,size,op_count,key_size\n7,GET,0,2,9\n8,SET,6,1,9\n");
    expect(trace).toEqual({ operations: 3, span: 1e6, timed: false });
    expect(plan).toBeInstanceOf(Function);
    const web = "timestamp,cacheKey,OpType,objectSize\n1678863509425,a,1,5\n";
    expect(() => parseOperationTrace(web)).toThrow("this is one of Meta's CDN traces: convert it to CSV first");
  });

  test("can be what RocksDB's trace_analyzer writes, with keys in hexadecimal and times in microseconds", () => {
    const text = "0x6b31 1 0 40 1700000000000100 \n0x6b31 6 0 0 1700000000000103\n0x6B32 3 2 0 1700000000000104\n";
    expect(parseOperationTrace(text).map(({ time, op, key, size }) => [time, op, key, size])).toEqual([
      [0, "write", "0x6b31", 40],
      [3000, "scan", "0x6b31", 100],
      // The same key in another column family is another key.
      [4000, "delete", "2:0x6B32", 0],
    ]);
    const range = "0x6b31 0x6b39 4 0 0 1700000000000100\n";
    expect(parseOperationTrace(range).map(({ op, key }) => [op, key])).toEqual([["delete", "0x6b31"]]);
    expect(() => parseOperationTrace("1 0 40 1700000000000100\n")).toThrow("run trace_analyzer without -no_key");
    expect(() => parseOperationTrace(`${text}0x6b 1\n`)).toThrow("line 4: the line has another format");
  });

  test("that count seconds, microseconds or nanoseconds since 1970 need no unit", () => {
    const lasting = (from: string, to: string): number | undefined =>
      parseOperationTrace(`time,op,key,size\n${from},get,k,\n${to},get,k,`).at(-1)?.time;
    expect(lasting("1700000083.107412", "1700000084.607412")).toBe(1.5e9);
    expect(lasting("1700000083107412", "1700000084607412")).toBe(1.5e9);
    expect(lasting("1700000083107412000", "1700000084607412000")).toBe(1.5e9);
    expect(lasting("1700000083107", "1700000084607")).toBe(1.5e9);
    expect(lasting("83107", "84607")).toBe(1.5e9);
  });

  test("can have the unit of times after their name", () => {
    const lasting = (name: string): number | undefined =>
      parseOperationTrace(`${name},op,key\n10,get,k\n14,get,k\n`).at(-1)?.time;
    expect(["time_ns", "Timestamp (µs)", "ts [ms]", "time s"].map(lasting)).toEqual([4, 4_000, 4_000_000, 4e9]);
    expect(
      parseOperationTrace('{"time_us":10,"op":"r","key":"k"}\n{"time_us":14,"op":"r","key":"k"}').at(-1)?.time,
    ).toBe(4_000);
    // A time inside another object is none of the operation.
    const nested = (time: number): string => `{"sent":{"time":${time}},"time_us":${time},"op":"r","key":"k"}`;
    expect(parseOperationTrace(`${nested(10)}\n${nested(14)}`).at(-1)?.time).toBe(4_000);
    // The length of a key is no key.
    expect(() => parseOperationTrace("time,op,key_bytes\n1,get,5\n")).toThrow("no column 'key'");
  });

  test("can have dates as times", () => {
    const times = ["2024-05-06T07:08:09.000001Z", "2024-05-06 09:08:09.000003+02:00", "2024-05-06 07:08:10"];
    const expected = [0, 2_000, 999_999_000];
    const csv = times.map((time) => `${time},get,k`).join("\n");
    expect(parseOperationTrace(`datetime,op,key\n${csv}`).map(({ time }) => time)).toEqual(expected);
    const json = times.map((time) => JSON.stringify({ time, op: "get", key: "k" })).join("\n");
    expect(parseOperationTrace(json).map(({ time }) => time)).toEqual(expected);
  });

  test("can have the time of a day, but not of two days", () => {
    const text = (last: string): string => `time,op,key\n07:08:09.000,get,k\n07:08:08.750,get,k\n${last},get,k\n`;
    expect(parseOperationTrace(text("07:08:10.5")).map(({ time }) => time)).toEqual([0, 2.5e8, 1.75e9]);
    expect(() => parseOperationTrace(text("23:59:59.9").concat("00:00:00.1,get,k"))).toThrow(
      'line 5: time is "00:00:00.1", after midnight: add the date to all times',
    );
  });

  test("can be JSON with commas after the lines, with other objects inside, and with 64-bit integers", () => {
    const line = (time: number, key: string): string =>
      `{"time":${time},"op":"get","key":${key},"at":{"dc":[{"n":1}]}}`;
    const [first, second] = [line(1, "18446744073709551614"), line(2, "18446744073709551615")];
    for (const text of [`${first},\n${second},\n`, `[${first},${second}]`]) {
      expect(parseOperationTrace(text).map(({ key }) => key)).toEqual(["18446744073709551614", "18446744073709551615"]);
    }
  });

  test("can be JSON as jq and Python write it: objects over several lines, and NaN for a missing number", () => {
    const objects = [
      { time: 1, op: "set", key: "NaN", size: 5 },
      { time: 2, op: "get", key: "k", size: null },
    ];
    const text = objects.map((one) => JSON.stringify(one, null, 2)).join("\n");
    for (const given of [text, text.replace("null", "NaN")]) {
      expect(parseOperationTrace(given).map(({ key, size }) => [key, size])).toEqual([
        ["NaN", 5],
        ["k", 0],
      ]);
    }
    expect(() => parseOperationTrace('{"time":{"0":1},"op":{"0":"get"},"key":{"0":"k"}}')).toThrow(
      "this is a table by columns, as pandas writes JSON by default",
    );
  });

  test("that end in the middle of a field are cut off, but may lack the last line break", () => {
    const withLast = (last: string): string =>
      `time,op,key,size\n1,put,user:17,120\n2,put,user:18,77\n3,put,user:19,${last}`;
    for (const whole of ["12", "120", "13", '"12"']) expect(parseOperationTrace(withLast(whole))).toHaveLength(3);
    const withTime = (last: string): string =>
      `op,key,size,time\nput,user:17,120,1700000000\nput,user:18,77,1700000001\nput,user:19,5,${last}`;
    expect(() => parseOperationTrace(withTime("17000"))).toThrow("line 4: the last line seems to be cut off");
    expect(parseOperationTrace(withTime("1700000002"))).toHaveLength(3);
    const rocksdb = "0x6b 0 0 0 1700000000000100\n0x6b 0 0 0 17000000";
    expect(() => parseOperationTrace(rocksdb)).toThrow("line 2: the last line seems to be cut off");
    expect(() => parseOperationTrace("9,k,1,4,7,set,60\n10,k,1,4,7,s")).toThrow(
      "line 2: the last line seems to be cut",
    );
    expect(parseOperationTrace(`${rocksdb}00000200`)).toHaveLength(2);
  });

  test("may have numbers with a decimal point, as pandas writes them", () => {
    const text = ",time,op,key,size\n0,0.0,put,k,120.0\n1,2.0,get,k,\n";
    expect(parseOperationTrace(text).map(({ time, size }) => [time, size])).toEqual([
      [0, 120],
      [2e6, 0],
    ]);
  });

  test.each([
    [
      '1700000000.1 [0 127.0.0.1:5] "set" "k" "v"\n',
      {},
      "this is output of redis-cli monitor: convert it to CSV first",
    ],
    ["***** properties *****\nREAD usertable user1 [ <all fields>]\n", {}, "this is output of YCSB's basic database"],
    ['{"process":0,"type":"invoke","f":"read"}\n', {}, "this is a history of what clients saw: faultline check"],
    ["INFO  jepsen.util - 0\t:invoke\t:read\tnil\n", {}, "this is a history of what clients saw"],
    ["", {}, "the trace has no operations"],
    ["time,operation,key,size\n", {}, "the trace has no operations"],
    ["time,operation,key\n1,get,k\n2,put,k", {}, "line 3: value size is missing"],
    ["time,op,key\n1,get,k", { columns: { size: "length" } }, "line 1: no column 'length' for size"],
    ["time,op,key,size\n1,put,kilo,5\n2,get,ki", {}, "line 3: the last line has fewer fields than others"],
    [CSV, { columns: { client: "who" } }, "line 1: no column 'who' for client; there are: time, operation, key"],
    ["time,op,key,size\n\nx,get,k,1", {}, 'line 3: time is "x", but must be a decimal number of ms'],
    ["time,op,key,size\n,get,k,1", {}, 'line 2: time is ""'],
    ["time,op,key,size\n1,fetch,k,1", {}, 'line 2: operation is "fetch", but must be one of read, get,'],
    ["time,op,key,size\n1,get,,1", {}, 'line 2: key is "", but must be text of 1 to 1024 characters'],
    ["time,op,key,size\n1,put,k,", {}, 'line 2: value size is "", but must be a whole number from 0 to 1048576'],
    ["time,op,key,size\n1,put,k,1.5", {}, 'line 2: value size is "1.5"'],
    ["time,op,key,size\n1,put,k,2000000", {}, 'line 2: value size is "2000000"'],
    ["time,op,key,size\n1,put", {}, "line 2: key is missing"],
    ["time,op,key,key,size\n1,put,a,b,5", {}, "line 1: two columns are called key"],
    ["time,op,key,size\n1.71507E+12,put,k,5", {}, "line 2: time is 1.71507E+12, which has lost digits"],
    ["1700000000.1,GET,user:17,0\n", {}, "line 1: no line names the columns: add one above the first"],
    ["# time, object, size\n1, 17, 100\n", {}, "if all operations are reads, add a column that says so"],
    ["ts=1700000000.1 gid=1 type=item_get key=k status=found clsid=1 cfd=30\n", {}, "this is a log of memcached"],
    ["time,op,key,size\n1,scan,k,0", {}, 'line 2: the number of keys is "0"'],
    ['time,op,key,size\n1,put,"a\nb",1\n2,put,"c', {}, "line 4: a field in quotes has no closing quote"],
    ['time,op,key,size\n1,put,"a"b,1', {}, "line 2: there is text after the closing quote of a field"],
    ['{"time":1,"op":"get","key":"k"}\n{"time"', {}, "line 2: not JSON"],
    ['{"time":1,"op":"get","key":"k"}\n[1]', {}, "line 2: the line is not a JSON object"],
    ['{"time":1,"op":"get","key":["k"]}', {}, "line 1: key is neither text nor a number"],
    ['{"time":1,"op":"get","key":"\\ud800"}', {}, "line 1: key is"],
    [`{"time":1,"op":"get","key":"${"k".repeat(100_000)}"}`, {}, "line 1: the line is longer than 100000 characters"],
    ['{"time":1,"op":"get","key":1.5}', {}, "line 1: key is 1.5, which may stand for several"],
    ["time,op,key,size\n1,get,a,b,", {}, "line 2: there are 5 fields, but 4 columns"],
    [CSV, { most: 3 }, "line 5: the trace has more than 3 operations"],
    ["time,op,key,size\n1,get,k,\n1e16,get,k,", {}, "the trace lasts longer than 104 days"],
    [CSV, { speedUp: 0.5 }, "a speed-up is a whole number of at least 1, not 0.5"],
  ] as [string, OperationTraceOptions, string][])(
    "that cannot be read says where and why: %j",
    (text, options, message) => {
      let found: unknown;
      try {
        parseOperationTrace(text, options);
      } catch (error) {
        found = error;
      }
      expect(found).toBeInstanceOf(OperationTraceError);
      expect((found as Error).message).toContain(message);
    },
  );

  const traced = fc.array(
    fc.record({
      time: fc.nat(1_000_000_000),
      op: fc.constantFrom("read" as const, "write" as const, "delete" as const),
      key: fc
        .string({ unit: "grapheme", minLength: 1, maxLength: 20 })
        .filter((key) => key.trim() === key && key !== ""),
      size: fc.nat(5000),
      client: fc.constantFrom("a", "b", "c"),
    }),
    { minLength: 1 },
  );

  test("are read back as written, in both formats", { tags: ["slow"] }, () => {
    fc.assert(
      fc.property(traced, (operations) => {
        const first = Math.min(...operations.map(({ time }) => time));
        const expected = operations
          .map((each) => ({ ...each, time: each.time - first, size: each.op === "write" ? each.size : 0 }))
          .sort((a, b) => a.time - b.time);
        const quoted = (text: string) => `"${text.replaceAll('"', '""')}"`;
        const rows = operations.map(
          ({ time, op, key, size, client }) => `${time},${op},${quoted(key)},${size},${client}`,
        );
        expect(parseOperationTrace(["time,op,key,size,client", ...rows].join("\n"), { unit: "ns" })).toEqual(expected);
        const lines = operations.map((each) => JSON.stringify(each)).join("\n");
        expect(parseOperationTrace(lines, { unit: "ns" })).toEqual(expected);
      }),
      { numRuns: 500 },
    );
  });

  test("are either read or rejected with a reason, whatever the text", { tags: ["slow"] }, () => {
    const pieces = fc.constantFrom(
      '"',
      ",",
      "\n",
      "\r\n",
      "{",
      "}",
      "time",
      "op",
      "key",
      "size",
      "1",
      "get",
      "k",
      ":",
      "-",
      "e9",
    );
    const text = fc.oneof(
      fc.string(),
      fc.array(pieces, { maxLength: 40 }).map((parts) => parts.join("")),
      fc.array(pieces, { maxLength: 40 }).map((parts) => `time,op,key,size\n1,get,k,\n${parts.join("")}`),
    );
    fc.assert(
      fc.property(text, (given) => {
        try {
          expect(parseOperationTrace(given).length).toBeGreaterThan(0);
        } catch (error) {
          expect(error).toBeInstanceOf(OperationTraceError);
        }
      }),
      { numRuns: 3000 },
    );
  });
});

test("converts times to exact nanoseconds", () => {
  expect(nanoseconds("1700000000.123456789", "s")).toBe(1_700_000_000_123_456_789n);
  expect(nanoseconds("1.5", "ns")).toBe(1n);
  expect(nanoseconds("1.5e3", "us")).toBe(1_500_000n);
  expect(nanoseconds("25e-1", "ms")).toBe(2_500_000n);
  expect(nanoseconds("1e-30", "s")).toBe(0n);
  expect(nanoseconds("-2", "ms")).toBe(-2_000_000n);
  for (const wrong of ["", " 1", "1.", ".5", "0x1", "1e999", "Infinity", "NaN", "1,5"]) {
    expect(nanoseconds(wrong, "ms")).toBeUndefined();
  }
});

describe("clients that replay a trace", () => {
  const options = { clients: 2, readFrom: "replica" } as const;

  test("run the operations in turn, each at its time", () => {
    const plans = traceClients(parseOperationTrace(CSV), new NamedStream("t"), options);
    expect(plans.map(({ name, steps }) => [name, steps.map(({ wait, operation }) => [wait, operation])])).toEqual([
      [
        "trace-1",
        [
          [0, { op: "write", key: "user1", value: "trace-1-1", bytes: 100 }],
          [2_000_000, { op: "delete", key: 'a "b", c' }],
        ],
      ],
      [
        "trace-2",
        [
          [1_500_000, { op: "read", key: "user1" }],
          [500_000, { op: "scan", from: "user", limit: 5 }],
        ],
      ],
    ]);
    expect(plans[1]?.steps[0]?.target?.role).toBe("replica");
  });

  test("keep the operations of a recorded client together", () => {
    const text = "time,op,key,size,client\n1,get,a,,x\n2,get,b,,y\n3,get,c,,z\n4,get,d,,x\n5,get,e,,y\n";
    const plans = traceClients(parseOperationTrace(text), new NamedStream("t"), options);
    expect(plans.map(({ steps }) => steps.map(({ operation }) => "key" in operation && operation.key))).toEqual([
      ["a", "c", "d"],
      ["b", "e"],
    ]);
  });

  test("form a scenario that gives the same run for the same seed", { tags: ["slow"] }, async () => {
    const scenario = traceScenario("mine", CSV, { clients: 3 });
    expect(scenario.summary).toBe("a recorded trace: 4 operations in 1 s");
    expect(scenario.expectations.get("single")).toEqual({ kind: "holds" });
    const plan = drawPlan(scenario, "single", 1);
    expect(drawPlan(scenario, "single", 1)).toEqual(plan);
    const report = await runPlan(plan, { drain: new NodeDrain() });
    expect(report.findings).toEqual([]);
    expect(report.failure).toBeUndefined();
    const done = report.operations.filter(({ outcome }) => outcome === "ok").map(({ op, value }) => [op, value]);
    expect(done).toContainEqual(["write", "trace-1-1"]);
    expect(done).toContainEqual(["read", "trace-1-1"]);
    expect(() => traceScenario("mine", "nothing")).toThrow(OperationTraceError);
  });
});

describe("times from a spreadsheet", () => {
  const timesOf = (times: readonly string[], unit?: "d" | "ms"): number[] => {
    const text = `time;op;key\n${times.map((time) => `${time};get;k\n`).join("")}`;
    return parseOperationTrace(text, unit === undefined ? {} : { unit }).map(({ time }) => time / 1e9);
  };

  test.each([
    ["31.01.2025 23:59:59", "01.02.2025 00:00:01"],
    ["9.3.2025, 9:59:59", "9.3.2025, 10:00:01"],
    ["2025/3/9 9:59:59", "2025/3/9 10:00:01"],
  ])("%s is two seconds before %s", (...times) => {
    expect(timesOf(times)).toEqual([0, 2]);
  });

  test("a date whose day and month cannot be told apart is refused with an example", () => {
    expect(() => timesOf(["03/09/2025 10:00:01"])).toThrow("or a date such as 2026-03-24 10:00:01.250");
  });

  test.each([
    ["day numbers", ["45700,25", "45700,2500231481", "45701,25"], [0, 2, 86_400]],
    ["fractions of a day", ["0,25", "0,2500231481", "0,2500289352"], [0, 2, 2.5]],
  ])("%s need their unit", (_, times, seconds) => {
    expect(() => timesOf(times)).toThrow(/^line 2: .* --unit d for the day numbers of a spreadsheet/);
    expect(timesOf(times, "d")).toEqual(seconds);
    expect(timesOf(times, "ms")).toHaveLength(3);
  });

  test("milliseconds of the same size need none", () => {
    expect(timesOf(["45700,25", "46200,25"])).toEqual([0, 0.5]);
  });
});

test("a size may have an exponent, but no separator that may stand between thousands", () => {
  expect(parseOperationTrace("time;op;key;size\n1;put;k;2,5E+03\n")).toMatchObject([{ size: 2_500 }]);
  expect(() => parseOperationTrace("time;op;key;size\n1;put;k;4.000\n")).toThrow("line 2: value size may be 4 or 4000");
});
