import { describe, expect, test } from "vitest";
import { models, type CheckOptions } from "../../../checkers/catalogue.ts";
import { parseHistory, type ParsedHistory, type ReadOptions } from "../../../checkers/formats/history-reader.ts";
import { judge } from "../../../checkers/judge-history.ts";
import { verdictAsRead } from "../verdict-of.ts";

const verdictOf = (model: string, text: string, read: ReadOptions = {}, options: CheckOptions = {}): string => {
  const found = models.get(model);
  if (found === undefined) throw new Error(`no model ${model}`);
  return verdictAsRead(judge(found, parseHistory(text, read).operations, options));
};

const brief = ({ operations, lines }: ParsedHistory): unknown[] =>
  operations.map(({ process, f, value, start }) => [process, f, value, lines[start]]);

describe("histories of Elle", () => {
  test("may have transactions without a function, or with any function", () => {
    const stale = (f: string): string => `{:type :invoke, :process 0${f}, :value [[:append :k 7]]}
{:type :ok, :process 0${f}, :value [[:append :k 7]]}
{:type :invoke, :process 1${f}, :value [[:r :k nil]]}
{:type :ok, :process 1${f}, :value [[:r :k nil]]}`;
    for (const f of ["", ", :f :txn", ", :f :read", ", :f :mixed"]) {
      expect([f, verdictOf("list-append", stale(f))]).toEqual([f, "invalid"]);
      expect(verdictOf("list-append", stale(f), {}, { consistency: "serializable" })).toBe("valid");
    }
  });

  test("may have only completions, with or without processes", () => {
    const reads = (last: string, process = ""): string => `[{:type :ok${process}, :value [[:append 3 1] [:append 3 2]]}
 {:type :ok${process}, :value [[:r 3 [1 2]]]}
 {:type :ok${process}, :value [[:r 3 ${last}]]}]`;
    for (const process of ["", ", :process 0"]) {
      expect(verdictOf("list-append", reads("[1 2]", process))).toBe("valid");
      expect(verdictOf("list-append", reads("[2 1]", process))).toBe("invalid");
      const history = parseHistory(reads("nil", process));
      expect(history.uninvoked).toBe(3);
      // No transaction completed before another was invoked, so the last read may come first. Only the order within a
      // process still counts.
      const { verdict } = judge(models.get("list-append") as never, history.operations);
      expect(verdict).toBe(process === "" ? "valid" : "invalid");
    }
  });

  test("may name no process at all", () => {
    const text = `{:index 2 :type :invoke, :value [[:append 5 8] [:r 3 nil]]}
{:index 3 :type :invoke, :value [[:r 5 nil]]}
{:index 4 :type :ok,     :value [[:append 5 8] [:r 3 []]]}
{:index 5 :type :ok,     :value [[:r 5 [8]]]}
{:index 6 :type :invoke, :value [[:r 5 nil]]}
{:index 7 :type :ok,     :value [[:r 5 nil]]}`;
    expect(brief(parseHistory(text))).toEqual([
      [
        0,
        "txn",
        [
          ["append", 5, 8],
          ["r", 3, []],
        ],
        1,
      ],
      [1, "txn", [["r", 5, [8]]], 2],
      [2, "txn", [["r", 5, null]], 5],
    ]);
    expect(verdictOf("list-append", text)).toBe("invalid");
    expect(verdictOf("list-append", text, {}, { consistency: "serializable" })).toBe("valid");
  });
});

test("an operation whose invocation is missing began before the excerpt", () => {
  const history = parseHistory(`{:type :invoke, :process 1, :f :write, :value 8}
{:type :ok, :process 2, :f :read, :value 5}
{:type :ok, :process 1, :f :write, :value 8}
{:type :invoke, :process 2, :f :read, :value nil}
{:type :ok, :process 2, :f :read, :value 8}`);
  expect(brief(history)).toEqual([
    [2, "read", 5, 2],
    [1, "write", 8, 1],
    [2, "read", 8, 4],
  ]);
  expect(history.operations.map(({ index, start, end }) => [index, start, end])).toEqual([
    [0, 0, 2],
    [1, 1, 3],
    [2, 4, 5],
  ]);
});

describe("a Jepsen history whose invocations have the time for which they were scheduled", () => {
  /** The read was scheduled before the second write ended, but began after it. */
  const staleRead = (indexes: readonly (number | string)[], scheduled = 49): string =>
    [
      ":time 10, :type :invoke, :process 1, :f :write, :value 1",
      ":time 20, :type :ok, :process 1, :f :write, :value 1",
      ":time 30, :type :invoke, :process 0, :f :write, :value 2",
      ":time 50, :type :ok, :process 0, :f :write, :value 2",
      `:time ${scheduled}, :type :invoke, :process 1, :f :read, :value nil`,
      ":time 60, :type :ok, :process 1, :f :read, :value 1",
    ]
      .map((fields, at) => `{:index ${indexes[at]}, ${fields}}`)
      .join("\n");

  test.each([
    ["an index without gaps", staleRead([0, 1, 2, 3, 4, 5])],
    ["an index with gaps, as in an excerpt", staleRead([7, 9, 10, 20, 21, 40])],
    ["a time before that of the same process's last invocation", staleRead([0, 1, 2, 3, 4, 5], 5)],
    ["times in another unit", staleRead([0, 1, 2, 3, 4, 5]).replaceAll(":time ", ":time 0.")],
  ])("keeps the order of its lines, with %s", (_what, text) => {
    expect(parseHistory(text)).toMatchObject({ orderedByTime: false, orderedByIndex: true, outOfOrder: 5 });
    expect(verdictOf("register", text)).toBe("invalid");
  });

  test.each([
    ["begins again", [0, 1, 2, 3, 0, 1]],
    ["repeats", [0, 0, 1, 1, 2, 2]],
    ["is missing once", [0, 1, 2, 3, 4, "nil"]],
  ])("counts as joined files if the index %s", (_what, indexes) => {
    expect(parseHistory(staleRead(indexes))).toMatchObject({ orderedByTime: true, orderedByIndex: false });
    expect(() => parseHistory(staleRead(indexes, 5))).toThrow("line 5: by its time, process 1 invoked");
  });
});

describe("the files of several clients, joined", () => {
  const entry = (process: number, type: string, f: string, value: unknown, time: number): string =>
    JSON.stringify({ process, type, f, value, time });

  test("are ordered by time", () => {
    const reader = [entry(1, "invoke", "read", null, 500), entry(1, "ok", "read", 4, 600)];
    const writer = [entry(0, "invoke", "write", 4, 100), entry(0, "ok", "write", 4, 200)];
    const history = parseHistory([...reader, ...writer].join("\n"));
    expect([history.orderedByTime, history.outOfOrder]).toEqual([true, 3]);
    expect(brief(history)).toEqual([
      [0, "write", 4, 3],
      [1, "read", 4, 1],
    ]);
  });

  test("overlap at equal times, so that a coarse clock causes no false alarm", () => {
    const reader = [entry(1, "invoke", "read", null, 2), entry(1, "ok", "read", null, 3)];
    const writer = [entry(0, "invoke", "write", 4, 1), entry(0, "ok", "write", 4, 2)];
    expect(verdictOf("register", [...reader, ...writer].join("\n"))).toBe("valid");
  });

  test("keep the order of lines if a client's clock goes backwards during an operation", () => {
    const runs = [
      entry(0, "invoke", "write", 4, 5),
      entry(0, "ok", "write", 4, 6),
      entry(0, "invoke", "read", null, 5),
    ];
    const history = parseHistory(runs.join("\n"));
    expect([history.orderedByTime, history.outOfOrder]).toEqual([false, 3]);
    expect(history.operations.map(({ f }) => f)).toEqual(["write", "read"]);
  });

  test("are rejected if two of them have the same process", () => {
    const first = [entry(0, "invoke", "write", 4, 50), entry(0, "ok", "write", 4, 60)];
    const second = [entry(0, "invoke", "read", null, 10), entry(0, "ok", "read", null, 20)];
    expect(() => parseHistory([...first, ...second].join("\n"))).toThrow(/line 3: .* give each client its own process/);
  });
});

test("reads of independent keys may return their result without the key", () => {
  const text = `{:type :invoke, :process 0, :f :add, :value [3 5]}
{:type :ok, :process 0, :f :add, :value [3 5]}
{:type :invoke, :process 0, :f :read, :value [3 nil]}
{:type :ok, :process 0, :f :read, :value [5 6 7]}`;
  const [, read] = parseHistory(text, { keyed: true }).operations;
  expect([read?.key, read?.value]).toEqual(["3", [5, 6, 7]]);
  // A process that turns out to be no client has asked for nothing.
  const ignored = `{:type :invoke, :process "a", :f :read, :value [3 nil]}\n{:type :ok, :process 0, :f :read, :value 5}`;
  expect(() => parseHistory(ignored, { keyed: true })).toThrow("line 2: the value of read is not a pair");
});

describe("keyed values", () => {
  const lines = (...entries: [type: string, f: string, value: string][]): string =>
    entries.map(([type, f, value]) => `{:type :${type}, :process 0, :f :${f}, :value ${value}}`).join("\n");
  const keyed = (text: string): unknown[] =>
    parseHistory(text, { keyed: true }).operations.map(({ key, value }) => [key, value]);
  const added = [
    ["invoke", "add", "[3 5]"],
    ["ok", "add", "[3 5]"],
    ["invoke", "read", "[3 nil]"],
  ] as [string, string, string][];

  test("must name the key that the invocation asked for", () => {
    const other = lines(...added, ["ok", "read", "[3 [5]]"], ["invoke", "read", "[4 nil]"], ["ok", "read", "[3 [5]]"]);
    expect(() => keyed(other)).toThrow("line 6: the read asked for key 4, but its result [3,[5]] names another key");
    expect(() => keyed(lines(["invoke", "write", "[3 5]"], ["ok", "write", "[4 5]"]))).toThrow(
      "line 2: process 0 completes write of key 4, but invoked it for key 3",
    );
    const field = `{"process":0,"type":"invoke","f":"read","key":"a"}\n{"process":0,"type":"ok","f":"read","key":"b"}`;
    expect(() => parseHistory(field)).toThrow("line 2: process 0 completes read of key b");
  });

  test("tell a list of two elements from a pair", () => {
    expect(keyed(lines(...added, ["ok", "read", "[5 6]"]))).toEqual([
      ["3", 5],
      ["3", [5, 6]],
    ]);
    expect(keyed(lines(...added, ["ok", "read", "#{3 5}"]))[1]).toEqual(["3", [3, 5]]);
    // Once a result had no key, the others have none either.
    const reads: [string, string, string][] = [
      ["ok", "read", "[5]"],
      ["invoke", "read", "[3 nil]"],
    ];
    expect(keyed(lines(...added, ...reads, ["ok", "read", "[3 5]"]))[2]).toEqual(["3", [3, 5]]);
    const late = lines(...added, ["ok", "read", "[3 5]"], ["invoke", "read", "[3 nil]"], ["ok", "read", "[3 5 6]"]);
    expect(() => keyed(late)).toThrow("line 4: the result of this read may be a pair");
  });

  test("may be compare-and-sets of three values", () => {
    expect(keyed(lines(["invoke", "cas", '["k" 1 2]'], ["ok", "cas", '["k" 1 2]']))).toEqual([["k", [1, 2]]]);
  });
});

test("names and numbers that differ in Clojure are different keys", () => {
  const written = (key: string, other: string): string => `{:type :invoke, :process 0, :f :txn, :value [[:w ${key} 7]]}
{:type :ok, :process 0, :f :txn, :value [[:w ${key} 7]]}
{:type :invoke, :process 0, :f :txn, :value [[:r ${other} nil]]}
{:type :ok, :process 0, :f :txn, :value [[:r ${other} nil]]}`;
  for (const [key, other] of [
    [":x", '"x"'],
    ['"x"', ":x"],
    ["x", ":x"],
    ["1", "1.0"],
  ] as const) {
    expect([key, verdictOf("rw-register", written(key, other))]).toEqual([key, "valid"]);
    expect([key, verdictOf("rw-register", written(key, key))]).toEqual([key, "invalid"]);
  }
  const keys = (text: string): unknown[] => parseHistory(text, { keyed: true }).operations.map(({ key }) => key);
  expect(keys("{:type :invoke, :f :write, :value [1 2]}\n{:type :invoke, :f :write, :value [1.0 2]}")).toEqual([
    "1",
    "1.0",
  ]);
});

test("the log of a test may begin with its test map", () => {
  const text = `12:00:01 INFO jepsen.core: Running test:
 {:gen ({:type :info,
         :f :start}
        {:type :invoke, :f :read, :value nil})}
12:00:02 INFO [worker 3] jepsen.util: [ 1350 ] 3\t:invoke\t:write\t4
12:00:02 INFO [worker 3] jepsen.util: [ 1390 ] 3\t:ok\t:write\t4`;
  const history = parseHistory(text);
  expect([history.format, brief(history)]).toEqual(["jepsen-log", [[3, "write", 4, 5]]]);
});

describe("records of Porcupine", () => {
  const record = (client: number, input: object, call: number, output: unknown, end: number): object => ({
    ClientId: client,
    Input: input,
    Call: call,
    Output: output,
    Return: end,
  });

  test("hold the call and the return of an operation", () => {
    const write = record(0, { Op: 1, Key: "k", Value: "a" }, 10, {}, 20);
    const read = (value: string, call: number): object => record(1, { Op: 0, Key: "k" }, call, { Value: value }, 40);
    // A record stands where its operation ended, or anywhere else.
    expect(verdictOf("kv", JSON.stringify([read("a", 30), write]))).toBe("valid");
    expect(verdictOf("kv", JSON.stringify([read("", 30), write]))).toBe("invalid");
    expect(verdictOf("kv", JSON.stringify([write, record(1, { op: "get", key: "k" }, 5, null, 30)]))).toBe("valid");
  });

  test("may name the operation in Kind, Type or Operation", () => {
    const put = record(0, { Kind: "Set", Key: "k", Value: "v" }, 1, {}, 2);
    const missed = record(0, { Type: "get", Key: "k" }, 3, { Found: false, Value: "" }, 4);
    expect(brief(parseHistory(JSON.stringify([put, missed])))).toEqual([
      [0, "put", "v", 1],
      [0, "get", null, 1],
    ]);
  });

  test("need an operation that is known", () => {
    expect(() => parseHistory(JSON.stringify([record(0, { Verb: 9 }, 1, {}, 2)]))).toThrow(
      /line 1: the input is .*expected/,
    );
    // Go writes no fields whose names begin with a small letter.
    expect(() => parseHistory(JSON.stringify([record(0, {}, 1, 0, 2)]))).toThrow("small letter");
  });

  test("have the fields of Porcupine's own tests", () => {
    const wrote = record(0, { Op: 1, Arg1: 2, Arg2: 0 }, 0, { Ok: true, Unknown: false }, 5);
    const read = (output: object): object => record(0, { Op: 0, Arg1: 0, Arg2: 0 }, 20, output, 25);
    const swapped = (output: object): object => record(1, { Op: 2, Arg1: 2, Arg2: 6 }, 10, output, 15);
    const verdict = (...records: object[]): string => verdictOf("cas-register", JSON.stringify(records));
    const failed = swapped({ Ok: false, Unknown: false });
    const wroteOther = record(0, { Op: 1, Arg1: 3, Arg2: 0 }, 0, { Ok: true, Unknown: false }, 5);
    expect(verdict(wroteOther, failed, read({ Exists: true, Value: 3 }))).toBe("valid");
    expect(() => verdict(wrote, failed, read({ Exists: true, Value: 2 }))).toThrow("cas returned false");
    expect(verdict(wrote, failed, read({ Exists: true, Value: 6 }))).toBe("invalid");
    const unknown = swapped({ Ok: false, Unknown: true });
    expect(verdict(wrote, unknown, read({ Exists: true, Value: 6 }))).toBe("valid");
    expect(verdict(wrote, unknown, read({ Exists: false, Value: 0 }))).toBe("invalid");
  });

  test("may be events, whose returns have only the output", () => {
    const event = (id: number, kind: boolean, value: unknown): string =>
      JSON.stringify({ ClientId: 0, Kind: kind, Value: value, Id: id });
    const verdict = (seen: number): string =>
      verdictOf(
        "register",
        [
          event(0, false, { Op: false, Value: 30 }),
          event(1, false, { Op: true, Value: 0 }),
          event(0, true, 0),
          event(1, true, 30),
          event(2, false, { Op: true, Value: 0 }),
          event(2, true, seen),
        ].join("\n"),
      );
    expect([verdict(30), verdict(0)]).toEqual(["valid", "invalid"]);
    expect(() => parseHistory(event(4, true, 0))).toThrow("no open call has the Id 4");
  });
});

test.each([
  [
    "a test map",
    `{:name "etcd", :nodes ["n1"], :history [{:type :invoke, :process 0, :f :read} {:type :ok, :process 0, :f :read, :value 1}]}`,
  ],
  [
    "a test map in JSON",
    `{"name":"etcd","history":[{"type":"invoke","process":0,"f":"read"},{"type":"ok","process":0,"f":"read","value":1}]}`,
  ],
  [
    "a discarded value",
    `#_[1 {:a 2}]\n({:type :invoke, :process 0, :f :read}\n {:type :ok, :process 0, :f :read, :value 1})`,
  ],
  ["a clock", `12:00:01.5 0\t:invoke\t:read\tnil\n12:00:02 worker 3 says hello\n12:00:02.5 0\t:ok\t:read\t1`],
  [
    "a prefix behind the logger",
    `INFO jepsen.util: [ 77 ] 0 :invoke :read nil\nINFO jepsen.util: [ 78 ] 0 :ok :read 1`,
  ],
  ["only CR at the ends of its lines", `0 :invoke :read nil\r0 :ok :read 1`],
  [
    "JSON at the end of log lines",
    `started\n[a] {"process":0,"type":"invoke","f":"read"}\n[b] {"process":0,"type":"ok","f":"read","value":1}`,
  ],
  [
    "EDN at the end of log lines",
    `8:01 {:process 0, :type :invoke, :f :read}\n8:02 done {:n 1}\n8:03 {:process 0, :type :ok, :f :read, :value 1}`,
  ],
])("a history can come with %s", (_what, text) => {
  expect(parseHistory(text).operations.map(({ f, value, outcome }) => [f, value, outcome])).toEqual([
    ["read", 1, "ok"],
  ]);
});

test("entries inside a test map have lines of their own", () => {
  const entries = [
    { process: 0, type: "invoke", f: "read" },
    { process: 0, type: "ok", f: "read", value: 1 },
  ];
  const json = JSON.stringify({ notes: { history: [1] }, history: entries }, undefined, 1);
  const { lines } = parseHistory(json);
  expect(lines.map((line) => json.split("\n")[line])).toEqual(['   "process": 0,', '   "process": 0,']);
  const edn = `{:name "x :history [" \n:history #jepsen.history.DenseHistory [{:process 0, :type :invoke, :f :read}

{:process 0, :type :ok, :f :read, :value 1}] :results {}}`;
  expect(parseHistory(edn).lines).toEqual([2, 4]);
});

describe("no silent change of meaning", () => {
  const pair = (f: string, given: unknown, answer: unknown, key: unknown = "k"): string =>
    ["invoke", "ok"]
      .map((type) => JSON.stringify({ process: 0, type, f, key, value: type === "ok" ? answer : given }))
      .join("\n");

  test("the reply of the store is not the value written", () => {
    expect(() => parseHistory(pair("put", 9, "stored"))).toThrow(/line 2: the ok of put has the value "stored"/);
    expect(() => parseHistory(pair("cas", [1, 2], "done"))).toThrow(/line 2: the ok of cas/);
    // Only for a compare-and-set is the reply clear: it says whether the value was replaced.
    const swapped = [true, false].map((reply) => parseHistory(pair("cas", [1, 2], reply)).operations[0]);
    expect(swapped.map((operation) => [operation?.outcome, operation?.value])).toEqual([
      ["ok", [1, 2]],
      ["fail", [1, 2]],
    ]);
    expect(parseHistory(pair("put", 9, null)).operations[0]?.value).toBe(9);
    expect(() => parseHistory(pair("increment", null, "+OK"))).toThrow(/line 2: the ok of increment has the value "/);
    const appends = [
      ["append", "k", 5],
      ["r", "k", null],
    ];
    for (const reply of ["OK", [["append", "k", 1], appends[1]], [appends[0]]]) {
      expect(() => parseHistory(pair("txn", appends, reply))).toThrow(/line 2: the ok of txn/);
    }
    expect(parseHistory(pair("txn", appends, [appends[0], ["r", "k", [5]]])).operations).toHaveLength(1);
  });

  test('a transaction with the key 4 and another with the key "4" are rejected', () => {
    const text = (step: string): string => {
      const [first, second] = [[[step, 4, 1]], [["r", "4", null]]];
      return [pair("txn", first, first), pair("txn", second, second)].join("\n");
    };
    expect(() => verdictOf("list-append", text("append"))).toThrow('key "4", and others have 4');
    expect(() => verdictOf("rw-register", text("w"))).toThrow('key "4", and others have 4');
  });

  test("a number and its text are two keys", () => {
    const text = [pair("write", 1, 1, 7), pair("write", 2, 2, "7")].join("\n");
    expect(() => parseHistory(text)).toThrow(/line 3: key 7 is text here/);
  });

  test("a number read back as text is rejected, or a violation", () => {
    const text = [pair("write", 6, 6), pair("read", null, "6")].join("\n");
    for (const model of ["monotonic-reads", "causal"]) {
      expect(() => verdictOf(model, text)).toThrow(/the read returned "6", but 6 was written/);
    }
    const found = judge(models.get("kv") as never, parseHistory(text).operations);
    expect(found.violations[0]?.message).toMatchObject({
      id: "linearizability-other-type",
      params: { value: '"6"', written: "6" },
    });
  });

  test("a history that proves nothing is not valid", () => {
    expect(verdictOf("register", pair("write", 1, 1).replace('"ok"', '"info"'))).toBe("unknown");
    expect(verdictOf("bank", pair("transfer", { from: 0, to: 1, amount: 5 }, null))).toBe("unknown");
    expect(verdictOf("register", pair("write", 1, 1))).toBe("unknown");
    expect(verdictOf("list-append", pair("txn", [["append", 1, 1]], [["append", 1, 1]]))).toBe("unknown");
    expect(verdictOf("list-append", pair("txn", [], []))).toBe("unknown");
  });

  test.each([
    ["comments", pair("write", 5, 5), pair("read", null, ["5"])],
    ["set-full", pair("add", 5, 5), pair("read", null, ["5"])],
    ["total-queue", pair("enqueue", 5, 5), pair("drain", null, ["5"])],
    [
      "kafka",
      pair("send", [["send", "k", 5]], [["send", "k", [0, 5]]]),
      pair("poll", [["poll"]], [["poll", { k: [[0, "5"]] }]]),
    ],
    [
      "list-append",
      pair("txn", [["append", "k", 5]], [["append", "k", 5]]),
      pair("txn", [["r", "k", null]], [["r", "k", ["5"]]]),
    ],
  ])("%s rejects a number in a list that was read back as text", (model, ...entries) => {
    expect(() => verdictOf(model, entries.join("\n"))).toThrow('the read returned "5", but 5 was written');
  });
});

test("functions can be skipped, and nil can mean unknown", () => {
  const text = `{:type :invoke, :process 0, :f :write, :value 1}
{:type :ok, :process 0, :f :write, :value 1}
{:type :invoke, :process 0, :f :flush}
{:type :ok, :process 0, :f :flush}
{:type :invoke, :process 0, :f :read}
{:type :ok, :process 0, :f :read, :value nil}`;
  expect(() => verdictOf("register", text)).toThrow(/'flush'.*--skip flush leaves it out/);
  // Skipping a write would make reads of it look wrong, so another model is the better advice.
  const swap = text.replaceAll(":flush", ":cas");
  expect(() => verdictOf("register", swap)).toThrow(/support all functions of the history: cas-register, kv$/);
  expect(parseHistory(text, { skip: ["flush"] }).skipped).toBe(2);
  expect(verdictOf("register", text, { skip: ["flush"] })).toBe("invalid");
  expect(verdictOf("register", text, { skip: ["flush"], nilUnknown: true })).toBe("unknown");
});
