import { describe, expect, test } from "vitest";
import { models } from "../../../checkers/catalogue.ts";
import { parseHistory, type ParsedHistory, type ReadOptions } from "../../../checkers/formats/history-reader.ts";
import type { HistoryValue } from "../../../checkers/history.ts";
import { judge } from "../../../checkers/judge-history.ts";
import { verdictAsRead } from "../verdict-of.ts";

const verdictOf = (model: string, text: string, read: ReadOptions = {}): string =>
  verdictAsRead(judge(models.get(model) as never, parseHistory(text, read).operations));

const brief = ({ operations }: ParsedHistory): unknown[] =>
  operations.map(({ process, f, key, value }) => [process, f, key, value]);

type Entry = readonly [process: number, type: string, f: string, value: HistoryValue];

/** Client 0 writes 5, and then client 1 reads it. */
const ENTRIES: readonly Entry[] = [
  [0, "invoke", "write", 5],
  [0, "ok", "write", 5],
  [1, "invoke", "read", null],
  [1, "ok", "read", 5],
];

const lines = (write: (entry: Entry, at: number) => unknown, entries = ENTRIES): string =>
  entries
    .map((entry, at) => {
      const line = write(entry, at);
      return typeof line === "string" ? line : JSON.stringify(line);
    })
    .join("\n");

const capital = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);

const edn = (value: HistoryValue): string => JSON.stringify(value).replace("null", "nil");

describe("entries are the same whichever program wrote them", () => {
  test.each<[string, (entry: Entry, at: number) => unknown]>([
    ["Go, without tags", ([Process, Type, F, Value], Time) => ({ Process, Type: capital(Type), F, Value, Time })],
    [
      "Java, with the names of constants",
      ([process, type, f, value]) => ({ process, type: type.toUpperCase(), f: f.toUpperCase(), value }),
    ],
    [
      "Python, which keeps the colons of keywords",
      ([process, type, f, value]) => ({ ":process": process, ":type": `:${type}`, ":f": `:${f}`, ":value": value }),
    ],
    [
      "Clojure, with text in place of keywords",
      ([process, type, f, value]) => `{"process" ${process} "type" "${type}" "f" "${f}" "value" ${edn(value)}}`,
    ],
    [
      "Clojure, with namespaces",
      ([process, type, f, value]) => `{:op/process ${process} :op/type :${type} :op/f :x/${f} :op/value ${edn(value)}}`,
    ],
    [
      "Clojure, with the namespace before the map",
      ([process, type, f, value]) => `#:op{:process ${process} :type :${type} :f :${f} :value ${edn(value)}}`,
    ],
    ["a list in each file", ([process, type, f, value]) => [{ process, type, f, value }]],
    ["another name for the client", ([client, type, f, value]) => ({ client, type, f, value })],
  ])("%s", (_who, write) => {
    expect(brief(parseHistory(lines(write)))).toEqual([
      [0, "write", undefined, 5],
      [1, "read", undefined, 5],
    ]);
  });

  test("steps of transactions may have capital letters, too", () => {
    const text = lines(([process, type, , value]) => ({
      process,
      type,
      f: "TXN",
      value: [[process === 0 ? "W" : "READ", "x", type === "ok" && process === 1 ? null : value]],
    }));
    expect(verdictOf("rw-register", text)).toBe("invalid");
  });

  test("an operation may be one record with both of its times, whatever they are called", () => {
    const records = (f: string, [begin, end]: readonly string[], more: object = {}): object[] => [
      { client: 1, [f]: "read", value: null, [begin as string]: 30.5, [end as string]: 40 },
      { client: 0, [f]: "write", value: 5, [begin as string]: 10, [end as string]: 20, ...more },
    ];
    const names = [
      ["start_time", "end_time"],
      ["startedAt", "finishedAt"],
      ["invoke_ns", "response_ns"],
    ];
    for (const each of names) {
      for (const f of ["f", "op", "type"]) {
        const text = JSON.stringify(records(f, each));
        expect(parseHistory(text)).toMatchObject({ orderedByTime: true, timed: false, uninvoked: 0 });
        expect([each, f, verdictOf("register", text)]).toEqual([each, f, "invalid"]);
      }
    }
    // Without an answer, the write may take effect later.
    expect(verdictOf("register", JSON.stringify(records("op", ["start", "end"], { error: "timeout" })))).toBe("valid");
    for (const more of [{ status: "timeout" }, { outcome: "fail" }, { result: "ERROR" }, { success: false }]) {
      expect(verdictOf("register", JSON.stringify(records("op", ["start", "end"], more)))).toBe("valid");
    }
    for (const more of [{ status: "ok" }, { error: false }, { error: "none", result: "OK" }]) {
      expect(verdictOf("register", JSON.stringify(records("op", ["start", "end"], more)))).toBe("invalid");
    }
    for (const end of [null, 0, -1]) {
      expect(verdictOf("register", JSON.stringify(records("op", ["start", "end"], { end })))).toBe("valid");
    }
  });

  test("such records may tell in other ways when they ended, and how", () => {
    const record = (f: string, start: number, more: object): object => ({
      client: 0,
      op: f,
      start,
      end: start + 1,
      ...more,
    });
    const verdict = (model: string, ...records: object[]): string => verdictOf(model, JSON.stringify(records));
    const one = record("write", 1, { input: 1 });
    const read = record("read", 5, { output: 1 });
    const failures = [
      { status: 503 },
      { status: "not_leader" },
      { type: "ok", success: false },
      { exception: "EOF" },
      { code: 503 },
      { value: 2, response: 503 },
      { timed_out: true },
      { acked: false },
    ];
    for (const more of failures)
      expect(verdict("register", one, record("write", 3, { arg: 2, ...more }), read)).toBe("valid");
    const successes = [
      { status: 200 },
      { status: "200 OK" },
      { type: "ok", success: true },
      { code: 0 },
      { timeout: 30 },
    ];
    for (const more of successes) {
      expect(verdict("register", one, record("write", 3, { args: [2], ...more }), read)).toBe("invalid");
    }
    const failed = record("write", 3, { arg: 2, type: "fail", error: "conflict" });
    expect([
      verdict("register", one, failed, read),
      verdict("register", failed, record("read", 5, { output: 2 })),
    ]).toEqual(["valid", "invalid"]);
    expect(verdict("register", one, record("read", 3, { status: 404 }))).toBe("invalid");
    expect(() => verdict("register", record("read", 3, { status: "green" }))).toThrow('status is "green"; expected ok');
    for (const more of [
      { old: 1, new: 2 },
      { expected: 1, value: 2 },
      { args: [1, 2], result: true },
    ]) {
      expect(verdict("cas-register", one, record("cas", 3, more), read)).toBe("invalid");
      const refused = record("cas", 3, { ...more, result: false });
      expect(() => verdict("cas-register", one, refused, read)).toThrow("cas returned false");
      expect(verdict("cas-register", record("write", 1, { value: 5 }), refused)).toBe("unknown");
    }
    const lasting = { end: undefined, duration: 1 };
    expect(verdict("register", { ...one, ...lasting }, { ...read, ...lasting, output: 0 })).toBe("invalid");
    expect(() => verdict("register", { ...one, end: undefined, latency_ms: 5 })).toThrow("may have different units");
  });

  test("such records may have maps of arguments and of results", () => {
    const record = (op: string, start: number, input: object, output: object): object => ({
      client: 0,
      start,
      end: start + 1,
      ...(start === 1 ? { op, input } : { input: { op, ...input } }),
      output,
    });
    const verdict = (found: object): string =>
      verdictOf(
        "kv",
        JSON.stringify([
          record("write", 1, { key: "x", value: 5, ttl: 0 }, { ok: true }),
          record("write", 3, { key: "y", value: 6 }, {}),
          record("read", 5, { key: "x" }, found),
        ]),
      );
    expect(verdict({ value: 5 })).toBe("valid");
    expect(verdict({ value: 6 })).toBe("invalid");
    expect(verdict({ value: 0, found: false })).toBe("invalid");
  });

  test("a lock that was not given, or a write that was refused, returns false", () => {
    const lock = (client: string, f: string, start: number, result: boolean): object => ({
      client,
      f,
      start,
      end: start + 1,
      result,
    });
    const held = [lock("a", "lock", 1, true), lock("b", "lock", 3, false), lock("a", "unlock", 5, true)];
    expect(verdictOf("mutex", JSON.stringify(held))).toBe("valid");
    expect(verdictOf("mutex", JSON.stringify([held[0], lock("b", "lock", 3, true)]))).toBe("invalid");
    const refused = lines(([process, type, f, value]) => ({ process, type, f, value, result: type === "ok" && value }));
    expect(verdictOf("register", refused.replace('"value":5,"result":5', '"value":5,"result":false'))).toBe("valid");
  });

  test("the result of such records may only tell whether they worked", () => {
    const story = (found: number | null, read: string | boolean, write: string | boolean = "success"): string =>
      [
        { client: 0, op: "write", value: 5, result: write, start: 1, end: 2 },
        { client: 0, op: "read", value: found, result: read, start: 3, end: 4 },
      ]
        .map((record) => JSON.stringify(record))
        .join("\n");
    expect(verdictOf("register", story(5, "success"))).toBe("valid");
    expect([verdictOf("register", story(5, true, true)), verdictOf("register", story(6, true, true))]).toEqual([
      "valid",
      "invalid",
    ]);
    expect(verdictOf("register", story(null, "not_found"))).toBe("invalid");
    expect(verdictOf("register", story(null, "not_found", "timeout"))).toBe("valid");
    expect(parseHistory(story(null, "timeout")).operations[1]?.outcome).toBe("info");
  });

  test("a code of HTTP beside a value is no result", () => {
    const story = (read: object): string =>
      lines(([client, type, op, value]) => (type === "ok" ? { client, op, value, response: 201, ...read } : ""))
        .trim()
        .replaceAll('"client":0', '"client":0,"start":1,"end":2')
        .replaceAll('"client":1', '"client":1,"start":3,"end":4');
    expect(verdictOf("register", story({}))).toBe("valid");
    expect(() => parseHistory(story({ value: null, response: 200 }))).toThrow(
      "the read has no value, but response 200",
    );
    expect(verdictOf("register", story({ response: undefined, result: 201 }))).toBe("invalid");
  });

  test("that an operation returned does not say that it succeeded", () => {
    const events = (more: object): string =>
      lines(([client, type, op, value]) =>
        client === 0
          ? { client, event: type === "ok" ? "end" : "start", op, value, ...(type === "ok" ? more : {}) }
          : { client, event: type === "ok" ? "end" : "start", op, value: null },
      );
    expect(verdictOf("register", events({}))).toBe("invalid");
    for (const more of [{ status: "timeout" }, { error: "EOF" }, { response: 503 }, { timeout: true }]) {
      expect([more, verdictOf("register", events(more))]).toEqual([more, "valid"]);
    }
  });

  test("times may be durations, dates of Go, or have parts as in Rust and Java", () => {
    const times: readonly (readonly unknown[])[] = [
      ["950µs", "1.2ms", "1.3ms", "1m2.5s"],
      [100, 200, 300, 400].map((nanos) => ({ secs: 1_700_000_000, nanos })),
      [[8], [9], [9, 5], [10]].map((rest) => [2024, 5, 6, 7, ...rest]),
      [1, 2, 3, 4].map((part) => `2024-05-06 07:08:09.${part} +0200 CEST m=+0.${part}`),
      [1, 2, 3, 4].map((part) => `2024/05/06 07:08:09.00000${part}`),
    ];
    for (const [start, end, later, last] of times) {
      const write = { op: "write", value: 5, start, end };
      const read = { op: "read", value: null, start: later, end: last };
      expect([start, verdictOf("register", JSON.stringify([read, write]))]).toEqual([start, "invalid"]);
    }
    const units = '{"op":"write","value":5,"start_ms":10,"end_us":12000}';
    expect(() => parseHistory(units)).toThrow("line 1: start_ms and end_us have different units");
  });

  test("a duration may follow a date, or one that has a unit", () => {
    const run = (op: string, value: number | null, part: number, lasted: object): object => ({
      op,
      value,
      start: `2024-05-06T07:08:09.${part}Z`,
      ...lasted,
    });
    for (const lasted of [{ duration: "1.2ms" }, { latency_ms: 1.2 }, { elapsed_us: 1200 }]) {
      const records = [run("read", null, 2, lasted), run("write", 5, 1, lasted)];
      expect([lasted, verdictOf("register", JSON.stringify(records))]).toEqual([lasted, "invalid"]);
      expect(verdictOf("register", JSON.stringify([records[0], run("write", 5, 2, lasted)]))).toBe("valid");
    }
    expect(() => parseHistory('{"op":"write","value":5,"start":1714979289.003,"latency":3.1}')).toThrow(
      "start and latency may have different units",
    );
    expect(() => parseHistory('{"op":"write","value":5,"start_ms":1,"duration":2}')).toThrow(
      "may have different units",
    );
    for (const start of [1_700_000_000.5, "1700000000500"]) {
      const text = JSON.stringify({ op: "write", value: 5, start, duration: "1.2ms" });
      expect(() => parseHistory(text)).toThrow("start and duration may have different units");
    }
  });

  test("a word in the place of the end says that there was no answer", () => {
    for (const end of ["-", "timeout", "never", "inf"]) {
      const write = { op: "write", value: 5, start: 1, end };
      expect(verdictOf("register", JSON.stringify([write, { op: "read", value: null, start: 3, end: 4 }]))).toBe(
        "valid",
      );
    }
  });

  test("functions and results may be variants of Rust", () => {
    const story = (result: object): string =>
      [
        { client: 0, op: { Put: { key: "x", value: 5 } }, start: 1, end: 2, result: "Ok" },
        { client: 0, op: { Put: ["x", 6] }, start: 3, end: 4, result: { Err: "Timeout" } },
        { client: 1, op: { Get: "x" }, start: 5, end: 6, result },
      ]
        .map((record) => JSON.stringify(record))
        .join("\n");
    const found = [{ Ok: 5 }, { Ok: { Some: 6 } }, { Ok: 7 }, { Err: "Timeout" }];
    expect(found.map((result) => verdictOf("kv", story(result)))).toEqual(["valid", "valid", "invalid", "unknown"]);
  });

  test("fast operations may differ only in the last digits of their times", () => {
    const record = (op: string, value: number | null, last: number): string =>
      `{"op":"${op}","value":${value},"start_ns":170000000000000000${last},"end_ns":170000000000000000${last + 1}}`;
    expect(verdictOf("register", `${record("write", 5, 1)}\n${record("read", null, 3)}`)).toBe("invalid");
  });

  test("a completion may lack what its invocation says", () => {
    const events = (found: number): string =>
      [
        { event: "start", id: 7, op: "write", key: "x", value: 5 },
        { event: "end", id: 7, result: "OK" },
        { event: "start", id: 8, op: "read", key: "x" },
        { event: "end", id: 8, result: found },
      ]
        .map((entry) => JSON.stringify(entry))
        .join("\n");
    expect([verdictOf("kv", events(5)), verdictOf("kv", events(6))]).toEqual(["valid", "invalid"]);
  });

  test("the results of a transaction may be apart from its steps", () => {
    const verdict = (...more: object[]): string =>
      verdictOf(
        "list-append",
        JSON.stringify(more.map((each, at) => ({ client: at, op: "txn", start: 2 * at, end: 2 * at + 1, ...each }))),
      );
    const append = { ops: [{ op: "append", key: "x", value: 1 }] };
    expect(verdict(append, { value: [["r", "x", null]], result: [["r", "x", []]] })).toBe("invalid");
    expect(verdict(append, { ops: [["r", "x"]], results: [[]] })).toBe("invalid");
    expect(verdict(append, { ops: [["get", "x"]], results: [[1]] })).toBe("valid");
  });

  test("a description of the run may stand before such records, with times of its own", () => {
    const record = JSON.stringify({ client: 0, op: "write", value: 5, start: 1, end: 2 });
    for (const run of ['{"test":"a","start_time":1,"end_time":9}', '{"test":"a","clients":3}']) {
      expect(parseHistory(`${run}\n${record}`)).toMatchObject({ clients: 1, ignored: 1 });
    }
  });

  test("such records need times that give their order", () => {
    const record = (start: unknown): string => JSON.stringify({ client: 0, op: "write", value: 5, start, end: start });
    expect(() => parseHistory(record("07:08:09.123"))).toThrow('line 1: time is "07:08:09.123"; expected');
    expect(() => parseHistory(`${record(1)}\n${record({ seconds: 2 })}`)).toThrow("line 2: time is missing");
  });

  test("other records may stand between them, as in a log or before a run", () => {
    const run = '{"run":"a","seed":3,"started":"2024-05-06"}';
    const text = lines(([process, type, f, value]) => ({ level: "info", msg: "op", process, type, f, value }));
    expect(parseHistory(`${run}\n${text}\n{"level":"info","msg":"done"}`)).toMatchObject({ clients: 2, ignored: 2 });
    expect(() => parseHistory(`${run}\n${run}`)).toThrow("line 1: no operation: expected fields");
    // An operation that lacks a field is an error.
    expect(() => parseHistory(`${text}\n{"client":2,"op":"write","value":7}`)).toThrow("line 5: type is missing");
  });

  test("what a read found may be apart from its arguments", () => {
    for (const name of ["result", "output"]) {
      const text = lines(([process, type, f, value]) =>
        process === 0 ? { process, type, f, value, [name]: "OK" } : { process, type, f, [name]: value },
      );
      expect(brief(parseHistory(text))).toEqual([
        [0, "write", undefined, 5],
        [1, "read", undefined, 5],
      ]);
    }
  });

  test("functions may have other common names", () => {
    const text = lines(([process, type, , value]) => ({ process, type, f: "incr", value }), ENTRIES.slice(0, 2));
    expect(brief(parseHistory(text))).toEqual([[0, "increment", undefined, 5]]);
    expect(parseHistory(text, { skip: ["incr"] }).skipped).toBe(2);
  });

  test("functions of two namespaces may be of two objects", () => {
    const text = lines(([process, type, f, value]) => ({ process, type, f: `${process}/${f}`, value }));
    expect(() => parseHistory(text)).toThrow("line 3: function 1/read has another namespace");
    expect(parseHistory(text, { skip: ["1/read"] }).operations).toHaveLength(1);
  });
});

describe("processes", () => {
  test("that are nil in all entries are clients, and refused among others", () => {
    const withoutName = lines(([, type, f, value]) => ({ process: null, type, f, value }));
    expect(parseHistory(withoutName)).toMatchObject({ clients: 2, ignored: 0, anonymous: true });
    const named = lines(([process, type, f, value]) => ({ process: `c${process}`, type, f, value }));
    for (const text of [`${withoutName}\n${named}`, `${named}\n${withoutName}`]) {
      expect(() => parseHistory(text)).toThrow("this write names no process");
    }
  });

  test("may have numbers beyond 2^53, but not together with others", () => {
    const numbered = (...ids: string[]): string =>
      lines(
        ([process, type, f, value]) =>
          `{"process":${ids[process]},"type":"${type}","f":"${f}","value":${JSON.stringify(value)}}`,
      );
    const long = "3735928559123456789";
    expect(parseHistory(numbered(long, `${long}0`))).toMatchObject({ clients: 2, names: [long, `${long}0`] });
    expect(() => parseHistory(numbered(long, "5"))).toThrow(`line 1: process ${long} has too many digits`);
    expect(() => parseHistory(numbered("5", long))).toThrow(`line 3: process ${long} has too many digits`);
  });

  test("must be in all entries or in none", () => {
    const some = (without: number): string =>
      lines(([process, type, f, value], at) => ({ ...(at === without ? {} : { process }), type, f, value }));
    expect(() => parseHistory(some(0))).toThrow("line 2: the entry has a process, unlike");
    expect(() => parseHistory(some(1))).toThrow("line 2: process is missing");
  });

  test("of the nemesis may be written in any way", () => {
    const anything = '{"process":"nemesis","f":["kill",1e300]}';
    expect(
      parseHistory(`${anything}\n${lines(([process, type, f, value]) => ({ process, type, f, value }))}`),
    ).toMatchObject({
      clients: 2,
      ignored: 1,
    });
    for (const process of ["Nemesis", ":nemesis"]) {
      const text = lines(([client, type, f, value]) => ({ process: `c${client}`, type, f, value }));
      const nemesis = JSON.stringify({ process, type: "info", f: "kill" });
      expect(parseHistory(`${nemesis}\n${text}`)).toMatchObject({ clients: 2, ignored: 1 });
    }
  });
});

describe("the order of entries", () => {
  /** Puts the entries of client 1 first. */
  const joined = (write: (entry: Entry, at: number) => object): string => {
    const [a, b, c, d] = ENTRIES.map(write).map((entry) => JSON.stringify(entry));
    return [c, d, a, b].join("\n");
  };
  const entryWith =
    (more: (at: number) => object) =>
    ([process, type, f, value]: Entry, at: number): object => ({ process, type, f, value, ...more(at) });

  test.each<[string, (at: number) => object]>([
    ["dates", (at) => ({ time: `2024-05-06T07:08:09.00000000${at}Z` })],
    ["dates with an offset", (at) => ({ time: `2024-05-06 10:08:0${at}+05:30` })],
    ["times as text", (at) => ({ time: String(1700000000000000000n + BigInt(at)) })],
    ["times in other fields", (at) => ({ ts: 1.5 * at })],
    ["the index", (at) => ({ index: at, time: -1 })],
  ])("can be given by %s", (_what, more) => {
    const inOrder = lines(entryWith(more));
    expect(parseHistory(inOrder).orderedByTime).toBe(false);
    expect(verdictOf("register", inOrder)).toBe("valid");
    const text = joined(entryWith(more));
    expect(parseHistory(text)).toMatchObject({ orderedByTime: true, outOfOrder: 3 });
    expect(verdictOf("register", text)).toBe("valid");
  });

  test("cannot be given by a date without a month or a day", () => {
    for (const day of ["2024-00-06", "2024-05-00"]) {
      const text = lines(entryWith(() => ({ time: `${day}T07:08:09Z` })));
      expect(() => parseHistory(text)).toThrow(`line 1: time is "${day}T07:08:09Z"; expected`);
    }
  });

  test("is unclear if each of several files has its own index, and no times", () => {
    const text = joined(entryWith((at) => ({ index: at % 2 })));
    expect(() => parseHistory(text)).toThrow("line 3: the index begins again here");
  });

  test("does not depend on other fields that happen to have these names", () => {
    for (const more of [(at: number) => ({ ts: `${at}th` }), (at: number) => ({ index: 9 - at })]) {
      const text = lines(entryWith(more), [...ENTRIES, ...ENTRIES]);
      expect(parseHistory(text)).toMatchObject({ orderedByTime: false, outOfOrder: undefined, timed: false });
    }
    const write = ENTRIES.slice(0, 2);
    const again = lines(
      entryWith((at) => ({ index: at % 4 })),
      [...write, ...write, ...write],
    );
    expect(() => parseHistory(again)).toThrow("line 5: by its index, process 0 invoked this operation before");
  });

  test("does not depend on an index that numbers operations, or the entries of each client", () => {
    const overlapping = [0, 2, 1, 3].map((at) => ENTRIES[at] as Entry);
    for (const indexes of [
      [0, 1, 0, 1],
      [0, 0, 1, 1],
    ]) {
      const text = lines(
        entryWith((at) => ({ index: indexes[at] })),
        overlapping,
      );
      expect(parseHistory(text)).toMatchObject({ orderedByTime: false, outOfOrder: undefined, timed: false });
    }
  });

  test("does not depend on a field that only some entries have, such as an index of the store's log", () => {
    const text = lines(([process, type, f, value], at) => ({
      process,
      type,
      f,
      value,
      ...(type === "ok" ? { index: 9 - at } : {}),
    }));
    expect(parseHistory(text)).toMatchObject({ orderedByTime: false, outOfOrder: undefined, timed: false });
  });

  test("is exact for nanoseconds since 1970, which exceed 2^53", () => {
    const text = `{"process":0,"type":"invoke","f":"write","value":5,"time":1700000000000000010}
{"process":0,"type":"ok","f":"write","value":5,"time":1700000000000000020}
{"process":1,"type":"invoke","f":"read","time":1700000000000000030}
{"process":1,"type":"ok","f":"read","value":null,"time":1700000000000000040,"x":{"time":1700000000000000099}}`;
    const { operations, timed } = parseHistory(text);
    expect([timed, operations.map(({ invoked, completed }) => [invoked, completed])]).toEqual([
      true,
      [
        [0, 10],
        [20, 30],
      ],
    ]);
  });
});

test("an integer beyond 2^53 does not change how the times before and after it are read", () => {
  const values = [5, "1234567890123456789"];
  const entries = values.flatMap((value, at) =>
    ["invoke", "ok"].map(
      (type, end) => `{"process":0,"type":"${type}","f":"write","value":${value},"ts":170000000000000${at}${end}00}`,
    ),
  );
  expect(parseHistory(entries.join("\n"))).toMatchObject({ orderedByTime: false, outOfOrder: undefined });
});

test("integers beyond 2^53 keep all their digits in JSON, as in EDN", () => {
  const ids = (last: string, list = false): string => {
    const entries = ["9223372036854775806", last].flatMap((id) => [
      `{"process":0,"type":"invoke","f":"generate"}`,
      `{"process":0,"type":"ok","f":"generate","value":${id},"note":"1234567890123456789"}`,
    ]);
    return list ? `{"history":[${entries.join()}]}` : entries.join("\n");
  };
  for (const list of [false, true]) {
    expect(verdictOf("unique-ids", ids("9223372036854775807", list))).toBe("valid");
    expect(verdictOf("unique-ids", ids("9223372036854775806", list))).toBe("invalid");
  }
  // A number that fits stays one, also after a longer one.
  expect(parseHistory(ids("1234567890123456")).operations[1]?.value).toBe(1234567890123456);
});

test("an entry that is read again for its long integers counts once", () => {
  const events = `{"Kind":false,"Value":{"Op":"get","Key":"k"},"Id":0}
{"Kind":true,"Value":{"Value":1234567890123456789},"Id":0}`;
  expect(brief(parseHistory(events))).toEqual([[0, "get", "k", "1234567890123456789"]]);
  const list = lines(([process, type, f], at) => ({ process, type, f, value: at }), ENTRIES.slice(0, 1));
  expect(() => parseHistory(`{"history":[${list},\n{"process":1,"type":"invoke","f":"write","value":1e300}]}`)).toThrow(
    "line 2: 1e+300 is not exact",
  );
});

test("times in another unit only give the order", () => {
  for (const start of [1_715_000_000.25, 1_715_000_000_250, 1_715_000_000_250_000]) {
    const text = lines(([process, type, f, value], at) => ({ process, type, f, value, time: start + at }));
    expect(parseHistory(text)).toMatchObject({ timed: false, outOfOrder: undefined });
    const [a, b, ...others] = text.split("\n");
    expect(parseHistory([...others, a, b].join("\n"))).toMatchObject({ orderedByTime: true });
  }
});

describe("a result that may mean something else", () => {
  const doubtOf = (found: object, write: object = { value: 5 }): string | undefined =>
    parseHistory(
      lines(([process, type, f]) => ({
        process,
        type,
        f,
        latency: 3,
        ...(f === "write" ? write : type === "ok" ? found : {}),
      })),
    ).suspectedError?.message;

  test("is named, with what to change", () => {
    expect(doubtOf({ value: "None" })).toContain('line 4: the read returned the text "None", which nobody wrote');
    expect(doubtOf({ value: { value: 5, version: 3 } })).toContain("line 4: the read returned a map");
    expect(doubtOf({ number: 5 })).toContain("line 4: no read has a result in a known field: if number holds it");
  });

  test("may be missing because its process has a name, and others have numbers", () => {
    const text = lines(([process, type, f, value]) => ({ process: process === 0 ? "admin" : 1, type, f, value }));
    expect(() => parseHistory(text)).toThrow("line 2: process admin has a name, and others have numbers");
    expect(parseHistory(text.replace('"ok"', '"info"')).suspectedError?.message).toContain(
      "line 1: process admin has a name, and others have numbers",
    );
  });

  test("is no doubt if it was written, or if nothing else can hold it", () => {
    expect(doubtOf({ value: "None" }, { value: "None" })).toBeUndefined();
    expect(doubtOf({ value: { value: 5 } }, { value: { value: 5 } })).toBeUndefined();
    expect(doubtOf({})).toBeUndefined();
  });
});

test("fields can have any names if these are given", () => {
  const text = lines(([process, type, f, number]) => ({ process, type, f, number, cell: `c${process}` }));
  const columns = { key: "cell", value: "number" };
  expect(brief(parseHistory(text, { columns }))).toEqual([
    [0, "write", "c0", 5],
    [1, "read", "c1", 5],
  ]);
  expect(() => parseHistory(text, { columns: { key: "cel", value: "number" } })).toThrow(
    "no operation has a field called cel",
  );
  expect(brief(parseHistory(text, { columns: { key: "none", value: "number" } }))[0]).toEqual([
    0,
    "write",
    undefined,
    5,
  ]);
  const table = "who,what,cell,number,start,end\n0,write,x,5,1,2";
  expect(brief(parseHistory(table, { columns: { ...columns, process: "who", f: "what" } }))).toEqual([
    [0, "write", "x", 5],
  ]);
});

test("a queue may say that it is empty, and a lock that it was not given", () => {
  const empty = '{"op":"dequeue","status":"empty","start":1,"end":2}';
  expect(brief(parseHistory(empty))).toEqual([[0, "dequeue", undefined, null]]);
  const locks = [0, 1].map((client) => ({ client, op: "tryLock", acquired: client === 0, start: client, end: client }));
  expect(parseHistory(JSON.stringify(locks)).operations.map(({ outcome }) => outcome)).toEqual(["ok", "info"]);
});

test("equal keys of two tables are two keys", () => {
  const text = ["users", "orders"].map((table) =>
    JSON.stringify({ op: "write", table, key: 7, value: 1, start: 1, end: 2 }),
  );
  expect(parseHistory(text.join("\n")).operations.map(({ key }) => key)).toEqual(['["users",7]', '["orders",7]']);
});

test("a client may run several operations at once if each has an id", () => {
  const events = [
    { client: 1, id: "a", type: "invoke", f: "write", value: 5 },
    { client: 1, id: "b", type: "invoke", f: "read" },
    { client: 1, id: "b", type: "ok", f: "read", value: 5 },
    { client: 1, id: "a", type: "ok", f: "write", value: 5 },
  ];
  const text = events.map((event) => JSON.stringify(event)).join("\n");
  expect(() => parseHistory(text)).toThrow("need a process each, such as their id with --columns process=id");
  expect(verdictOf("register", text, { columns: { process: "id" } })).toBe("valid");
});

test("fields that are not understood are named, with what to add", () => {
  const text = '{"thread":"consumer","action":"enqueue","message":"m1","startedAt":1,"finishedAt":2}';
  expect(() => parseHistory(text)).toThrow("but there are thread, action, message, startedAt");
  expect(
    verdictOf("queue", `${text}\n${text.replace("enqueue", "dequeue").replaceAll(/[12](?=[,}])/g, "$&0")}`, {
      columns: { value: "message" },
    }),
  ).toBe("valid");
});

test("times in nanoseconds may be written as Python's floating-point numbers", () => {
  const text = lines(([process, type, f, value], at) =>
    JSON.stringify({ process, type, f, value, time: "T" }).replace('"T"', `1.70341920012345${at}7e+18`),
  );
  expect(parseHistory(text)).toMatchObject({ timed: true, orderedByTime: false });
  expect(verdictOf("register", text)).toBe("valid");
});

describe("keys in the place of values", () => {
  test("are taken out of the arguments of a call", () => {
    const text = lines(([process, type, f, value]) => ({ process, type, f, value: { key: "k", value } }));
    expect(brief(parseHistory(text))).toEqual([
      [0, "write", "k", 5],
      [1, "read", "k", 5],
    ]);
  });

  test("may have other names, or be the first argument", () => {
    for (const name of ["register", "objectId", "lock_name"]) {
      const text = lines(([process, type, f, value]) => ({ process, type, f, value, [name]: `k${process}` }));
      expect(brief(parseHistory(text)).map((operation) => (operation as unknown[])[2])).toEqual(["k0", "k1"]);
    }
    const args = lines(([process, type, f, value]) => ({
      process,
      type,
      f,
      args: f === "read" ? ["k"] : ["k", value],
      ret: value,
    }));
    expect(brief(parseHistory(args))).toEqual([
      [0, "write", "k", 5],
      [1, "read", "k", 5],
    ]);
  });

  test("are no fields that are true or false", () => {
    const flags = lines(([process, type, f, value]) => ({ process, type, f, value, lock: f === "read" }));
    const table = "client,op,value,lock,start,end\n0,write,5,False,1,2\n1,read,5,True,3,4";
    for (const text of [flags, table]) {
      expect(brief(parseHistory(text))).toEqual([
        [0, "write", undefined, 5],
        [1, "read", undefined, 5],
      ]);
    }
  });

  test("must be in all operations or in none, unless reads return several", () => {
    const text = (found: unknown): string =>
      lines(([process, type, f, value]) =>
        f === "write"
          ? { process, type, f, key: "x", value }
          : { process, type, f, value: type === "ok" ? found : null },
      );
    expect(verdictOf("long-fork", text({ x: 5 }))).toBe("valid");
    expect(verdictOf("sequential", text([5]))).toBe("valid");
    expect(() => parseHistory(text(5))).toThrow("line 4: the operation has no key, unlike the operations before it");
  });

  test("in an unknown field are named, since all objects would be checked as one", () => {
    const text = (field: string): string =>
      lines(
        ([process, type, f, value], at) => ({ process, type, f, value, run: 3, [field]: `s${(at >> 2) % 2}` }),
        [...ENTRIES, ...ENTRIES],
      );
    expect(parseHistory(text("shard")).possibleKey).toBe("shard");
    expect(parseHistory(text("node")).possibleKey).toBeUndefined();
  });

  test("may be the only names with a capital letter", () => {
    const text = lines(([process, type, f, value]) => ({ process, type, f, value, Key: `k${process}` }));
    expect(brief(parseHistory(text)).map((operation) => (operation as unknown[])[2])).toEqual(["k0", "k1"]);
  });

  test("are refused if a read was invoked with a key alone", () => {
    const text = lines(([process, type, f, value]) => ({ process, type, f, value: value ?? "k" }));
    expect(() => parseHistory(text)).toThrow('line 4: read was invoked with "k" and returned 5: write a key');
    const zero = lines(([process, type, f, value]) => ({ process, type, f, value: value ?? 0 }));
    expect(verdictOf("register", zero)).toBe("valid");
  });
});

describe("records of etcd's robustness tests", () => {
  const record = (client: number, call: number, input: object, output: object): object => ({
    ClientId: client,
    Input: { LeaseGrant: null, LeaseRevoke: null, Range: null, Txn: null, ...input },
    Call: call,
    Output: { Txn: null, Range: null, Error: "", ...output },
    Return: call + 5,
  });
  const put = (
    call: number,
    value: string,
    lease = 0,
    output: object = { Txn: { Failure: false, Results: [{}] } },
  ): object =>
    record(
      0,
      call,
      {
        Type: "txn",
        Txn: {
          OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "k", Value: { Value: value }, LeaseID: lease } }],
        },
      },
      output,
    );
  const list = (call: number, ...values: string[]): object =>
    record(
      1,
      call,
      { Type: "range", Range: { Start: "k", End: "", Revision: 0 } },
      { Range: { KVs: values.map((value) => ({ Key: "k", Value: { Value: value }, ModRevision: 3 })) } },
    );
  const verdict = (...records: object[]): string =>
    verdictOf("kv", records.map((each) => JSON.stringify(each, undefined, 2)).join("\n"));

  test("are judged as gets, puts and deletes", () => {
    expect(verdict(put(10, "a"), put(20, "b"), list(30, "b"))).toBe("valid");
    expect(verdict(put(10, "a"), put(20, "b"), list(30, "a"))).toBe("invalid");
    expect(verdict(put(10, "a"), put(20, "b", 0, { Error: "timeout" }), list(30, "a"))).toBe("valid");
    expect(verdict(put(10, "a"), list(20))).toBe("invalid");
  });

  test("may delete keys by revoking their lease", () => {
    const revoke = record(2, 20, { Type: "leaseRevoke", LeaseRevoke: { LeaseID: 8 } }, {});
    expect(verdict(revoke, put(10, "a", 8), list(30))).toBe("valid");
    expect(verdict(revoke, put(10, "a", 9), list(30))).toBe("invalid");
  });

  test("are refused if they are watches, or of another version", () => {
    expect(() => verdict({ Request: {}, Responses: [] })).toThrow("line 1: this is a watch of etcd");
    const other = record(0, 1, { Type: "put", Key: "k" }, {});
    expect(() => verdict(other)).toThrow(
      "line 1: an operation of etcd's robustness tests in an unknown form: Input.Type",
    );
  });
});

describe("records of Porcupine", () => {
  const verdict = (...records: object[]): string => verdictOf("kv", JSON.stringify(records));
  const put = { ClientId: 0, Input: { Op: "put", Key: "k", Value: "a" }, Call: 10, Output: {}, Return: 20 };

  test("may be a list in a map", () => {
    const text = JSON.stringify({ Seed: 5, Operations: [put, { ...put, Call: 30, Return: 40 }] }, undefined, 1);
    const { operations, lines: found } = parseHistory(text);
    expect(operations).toHaveLength(2);
    expect(found.map((line) => text.split("\n")[line])).toEqual(Array(4).fill('   "ClientId": 0,'));
  });

  test("may have times since the test began, with their units", () => {
    const get = { ClientId: 1, Input: { Op: "get", Key: "k" }, Output: { Value: "" } };
    const [first, second] = [
      { ...put, Call: "950µs", Return: "1.2ms" },
      { ...get, Call: "1.3ms", Return: "1.4ms" },
    ];
    expect([verdict(first, second), verdict({ ...first, Return: "1.4ms" }, second)]).toEqual(["invalid", "valid"]);
  });

  test("are refused if a time is missing", () => {
    expect(() => verdict({ ...put, Call: null })).toThrow("line 1: Call and Return must be times");
  });

  test("may have tags for JSON, and no records for input and output", () => {
    const missed = { client_id: 1, input: { op: "get", key: "k" }, call: 30, output: { value: "" }, return: 40 };
    expect(verdict(put, missed)).toBe("invalid");
    expect(verdict(put, { client: 1, op: "get", key: "k", value: "", call: 30, return: 40 })).toBe("invalid");
  });

  test("may be of other objects than registers", () => {
    const queue = (found: number): string =>
      verdictOf(
        "queue",
        JSON.stringify([
          { ClientId: 0, Input: { Op: "enqueue", Value: 1 }, Call: 1, Output: null, Return: 2 },
          { ClientId: 0, Input: { Op: "enqueue", Value: 2 }, Call: 3, Output: null, Return: 4 },
          { ClientId: 1, Input: { Op: "dequeue" }, Call: 5, Output: found, Return: 6 },
        ]),
      );
    expect([queue(1), queue(2)]).toEqual(["valid", "invalid"]);
    const add = { Input: { Op: "add", Value: 1 }, Call: 1, Output: null, Return: 2 };
    const set = (found: number[]): string =>
      verdictOf("set", JSON.stringify([add, { Input: { Op: "read" }, Call: 3, Output: found, Return: 4 }]));
    expect([set([1]), set([])]).toEqual(["valid", "invalid"]);
  });

  test("may hold errors, which leave open whether a write took effect", () => {
    const read = (Err: string | number, Value = ""): object => ({
      ClientId: 1,
      Input: { Op: "get", Key: "k" },
      Call: 30,
      Return: 40,
      Output: { Err, Value },
    });
    expect(verdict(put, read("ErrNoKey"))).toBe("invalid");
    expect(verdict(put, read("etcdserver: key not found"))).toBe("invalid");
    for (const error of ["leader not found", "ErrNodeNotFound"]) expect(verdict(put, read(error))).toBe("unknown");
    expect(verdict({ ...put, Output: { Err: "ErrTimeout" } }, read("ErrNoKey"))).toBe("valid");
    expect(verdict({ ...put, Output: { Err: "OK" } }, read("OK", "a"))).toBe("valid");
    expect(verdict({ ...put, Output: { Err: 0 } }, read(0))).toBe("invalid");
    // Without an answer, some recorders write -1 for its time.
    expect(verdict({ ...put, Return: -1 }, read("ErrNoKey"))).toBe("valid");
    const [Call, Return] = ["2024-05-06T07:08:09.1Z", "2024-05-06T07:08:09.2Z"];
    const later = { Call: "2024-05-06T07:08:09.3Z", Return: "2024-05-06T07:08:09.4Z" };
    expect(verdict({ ...put, Call, Return }, { ...read("ErrNoKey"), ...later })).toBe("invalid");
    expect(verdict({ ...put, Call, Return: "0001-01-01T00:00:00Z" }, { ...read("ErrNoKey"), ...later })).toBe("valid");
  });
});
