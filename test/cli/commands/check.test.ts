// @module-tag posix
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { models } from "../../../checkers/catalogue.ts";
import { judgeFile } from "../../../cli/check/judge-file.ts";
import { displayWidth } from "../../../terminal/terminal.ts";
import { wordsOf } from "../../../terminal/usage-error.ts";
import { chinese } from "../../../messages/chinese.ts";
import { english } from "../../../messages/english.ts";
import { render, say } from "../../../messages/render.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

/** The path of the fixtures, as a user would type it. */
const AT = relative(process.cwd(), join(import.meta.dirname, "../fixtures"));

let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "faultline-check-"));
  await bundled();
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** Replaces times, which differ from run to run. */
const steady = (text: string): string => text.replaceAll(/(?<=, )\d+(\.\d)? (ms|s)$/gm, "TIME");

describe("invalid arguments are answered in one line, with valid ones, and exit code 254", () => {
  test.each<[string, string | RegExp, string | RegExp]>([
    ["check", saying("error-which-file"), saying("error-check-usage")],
    [`check ${AT}/register.jsonl`, saying("error-which-model"), "cas-register"],
    [
      `check ${AT}/register.jsonl --model cas-registre`,
      saying("error-unknown-name", { what: "model", name: "cas-registre" }),
      saying("error-did-you-mean", { names: "'cas-register'" }),
    ],
    [`check - - --model register`, saying("error-input-once"), ""],
    [
      `check ${AT}/register.jsonl --model register --steps none`,
      saying("error-whole-number-from", { text: "none" }),
      "",
    ],
    [
      `check ${AT}/register.jsonl --model register --memory 1`,
      saying("error-whole-number-between", { option: "memory", text: "1", min: 64 }),
      "",
    ],
    [
      `check ${AT}/register.jsonl --model register --init [1`,
      saying("error-init", { text: "[1" }),
      saying("error-init-example"),
    ],
    [`check ${AT}/register.jsonl --model register --lang fr`, saying("error-language", { text: "fr" }), "en, zh-CN"],
    [
      `check ${AT}/write-skew.edn --model list-append --steps 9`,
      saying("error-model-option", { model: "list-append" }),
      "register",
    ],
    [`check ${AT}/write-skew.edn --model list-append --consistency acid`, "'acid'", "strict-serializable"],
  ])("faultline %s", async (words, complaint, hint) => {
    const { code, out, err } = await answer(words);
    expect(err.split("\n")[0]).toMatch(complaint);
    expect(err).toMatch(hint);
    expect(out).toBe("");
    expect(code).toBe(254);
  });
});

describe("a history", () => {
  test("is valid, with exit code 0", { tags: ["slow"] }, async () => {
    const { code, out, err } = await faultline(`check ${AT}/register.jsonl --model register`);
    expect(err).toBe("");
    const control = say("en", "check-read-back", {
      caught: say("en", "check-caught-lost-writes"),
      count: 1,
      acknowledged: 1,
    });
    expect(steady(out)).toBe(`${AT}/register.jsonl   valid      2 operations, 2 clients, TIME\n  ${control}\n`);
    expect(code).toBe(0);
  });

  test("is unknown, with exit code 2, if its final read never completed, although another file is valid", async () => {
    const path = join(folder, "unread.jsonl");
    const last = '{"process":9,"type":"invoke","f":"read","final":true,"time":9000000000}';
    writeFileSync(path, `${readFileSync(`${AT}/register.jsonl`, "utf8")}${last}\n`);
    const { code, out } = await answer(`check ${AT}/register.jsonl ${path} --model register --json`);
    expect(
      out
        .trim()
        .split("\n")
        .map((line): unknown => JSON.parse(line)),
    ).toMatchObject([
      { verdict: "valid", control: "lost-writes", readBack: { count: 1, acknowledged: 1 } },
      { verdict: "unknown", owed: [{ kind: "final-read" }], reason: { id: "check-final-read" } },
    ]);
    expect(code).toBe(2);
  });

  test("of elle-cli's sequential workload needs no option", async () => {
    const path = join(folder, "sequential.edn");
    const entries = [
      ...["7_0", "7_1"].flatMap((id) => ["invoke", "ok"].map((type) => `:type :${type} :f :add :value [7 "${id}"]`)),
      ":type :invoke :f :read :value [7 nil]",
      ':type :ok :f :read :value [7 ["7_1" nil]]',
    ];
    writeFileSync(path, entries.map((entry) => `{:process 0 ${entry}}\n`).join(""));
    const { out } = await answer(`check ${path} --model sequential --json`);
    expect(JSON.parse(out)).toMatchObject({ verdict: "invalid", violations: [{ kind: "missing-predecessor" }] });
  });

  test("is invalid, with the reason and exit code 1", async () => {
    const { code, out, err } = await answer(`check ${AT}/stale-read.log --model cas-register`);
    expect(err).toBe("");
    // The file has no times, so a moment is given as a line of the file.
    expect(steady(out)).toContain(`${AT}/stale-read.log   invalid    6 operations, 5 clients, TIME\n`);
    const text = out.replaceAll(/\s+/g, " ");
    expect(text).toContain(render({ id: "check-ignored", params: { count: 2 } }));
    expect(text).toMatch(
      saying("linearizability-overwritten", {
        op: 4,
        process: 3,
        what: "read → 2",
        invoked: saying("check-line", { line: 12 }),
        completed: pattern`\s+${saying("check-until-line", { line: 15 })}`,
        other: 1,
        otherProcess: 0,
        otherWhat: "cas [2, 4]",
      }),
    );
    expect(code).toBe(1);
  });

  test("has its harms named before single violations, also in JSON", async () => {
    const path = join(folder, "harms.jsonl");
    const done = (process: number, f: string, key: string, value: unknown, end: object = {}): string[] =>
      [{ type: "invoke" }, { type: "ok", value, ...end }].map((more) =>
        JSON.stringify({ process, f, key, value: f === "read" ? null : value, ...more }),
      );
    const entries = [
      done(0, "write", "x", 1),
      done(1, "read", "x", null),
      done(1, "read", "x", null, { type: "fail", error: "open 000148.sst: No such file or directory" }),
      done(2, "read", "x", null, { final: true }),
    ];
    writeFileSync(path, entries.flat().join("\n"));
    const { code, out } = await answer(`check ${path} --model kv`);
    const lost = saying("check-harm", {
      harm: saying("harm-lost-writes"),
      what: saying("harm-lost-writes-one"),
      op: 0,
      process: 0,
      operation: "write x 1",
      line: 1,
    });
    const failed = saying("check-harm", { harm: saying("harm-failed-reads"), op: 2 });
    const stale = saying("check-harm", { harm: saying("harm-stale-reads"), op: 1 });
    expect(out).toMatch(pattern`${lost}\s+${failed}\s+${stale}[^]*${saying("linearizability-found-nothing")}`);
    expect(code).toBe(1);
    expect(JSON.parse((await answer(`check ${path} --model kv --json`)).out)).toMatchObject({
      failedReads: 1,
      harms: [
        { harm: "lost-writes", count: 1, operations: [{ f: "write", line: 1 }] },
        { harm: "failed-reads", count: 1, operations: [{ line: 5 }] },
        { harm: "stale-reads", count: 1, operations: [{ line: 3 }, { line: 1 }] },
      ],
    });
  });

  test("is unknown if the search reaches its limit, with exit code 2", async () => {
    const path = join(folder, "hard.jsonl");
    writeFileSync(path, hard(12));
    const { code, out } = await answer(`check ${path} --model queue --steps 5`);
    expect(out).toContain("unknown");
    expect(out).toMatch(saying("linearizability-out-of-steps", { limit: 5 }));
    expect(code).toBe(2);
  });

  test("can be judged key by key if its values are pairs of a key and a value", async () => {
    const { code, out } = await answer(`check ${AT}/two-keys.edn --model register --keyed`);
    expect(steady(out)).toContain("invalid    2 operations, 2 clients, 2 keys, TIME");
    expect(out).toContain("read y → 1, 3.0 µs–4.0 µs");
    expect(code).toBe(1);
    const unkeyed = await answer(`check ${AT}/two-keys.edn --model register`);
    expect(unkeyed.err).toContain("two-keys.edn:5: the value is a pair of a key and nil");
    expect(unkeyed.code).toBe(254);
  });

  test("can start from a given value, in JSON or EDN", async () => {
    const text = `{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read","value":"k"}\n`;
    const path = join(folder, "initial.jsonl");
    writeFileSync(path, text);
    for (const [init, code] of [
      [":k", 0],
      ['"k"', 0],
      ["k", 0],
      ["nil", 1],
      ["1", 1],
    ] as const) {
      const outcome = await answer(`check ${path} --model register --init ${init}`);
      expect([init, outcome.code, outcome.err]).toEqual([init, code, ""]);
    }
  });

  test("can be compressed, and read from standard input", { tags: ["slow"] }, async () => {
    const queue = gzipSync(readFileSync(join(AT, "queue.json")));
    expect((await faultline("check - --model queue", undefined, queue)).code).toBe(0);
    expect((await answer(`check ${AT}/write-skew.edn --model list-append`)).code).toBe(1);
    const weak = `check ${AT}/write-skew.edn --model list-append --consistency snapshot-isolation`;
    expect((await answer(weak)).code).toBe(0);
  });

  test("must satisfy every consistency model given, and the result names those that it violates", async () => {
    const checked = `check ${AT}/write-skew.edn --model list-append --consistency-models`;
    const both = await answer(`${checked} serializable,snapshot-isolation`);
    expect(both.out).toMatch(pattern`${saying("check-broken-models", { names: "serializable" })}\n`);
    expect(both.code).toBe(1);
    expect((await answer(`${checked} snapshot-isolation,read-committed`)).code).toBe(0);
    expect((await answer(`${checked} snapshot-isolation,acid`)).err).toContain("'acid'");
  });

  test("that is checked against a weaker model than the given one says so, and another name of a model does not", async () => {
    const checked = `check ${AT}/write-skew.edn --model list-append --consistency`;
    const weaker = await answer(`${checked} update-serializable`);
    expect(weaker.code).toBe(0);
    expect(weaker.out).toMatch(
      saying("check-weaker-model", { asked: "update-serializable", checked: "consistent-view" }),
    );
    const { out } = await answer(`${checked} conflict-serializable,update-serializable --json`);
    expect(JSON.parse(out)).toHaveProperty("checkedAs", { "update-serializable": "consistent-view" });
    expect(JSON.parse((await answer(`${checked} conflict-serializable --json`)).out)).not.toHaveProperty("checkedAs");
  });

  test.each<[string, string | RegExp, number]>([
    ["bank.json --model bank", saying("anomaly-wrong-total", { found: 6, expected: 10 }), 1],
    ["bank.json --model bank --total 6", saying("anomaly-wrong-total", { found: 10, expected: 6 }), 1],
    ["lost-element.edn --model set", saying("linearizability-lost", { value: 1 }), 1],
    ["long-fork.log --model long-fork", "T2 → rw T1 → wr T3 → rw T0 → wr T2", 1],
    [
      "causal.jsonl --model causal",
      pattern`${saying("check-process", { process: 0, name: "ann" })}, ${saying("check-process", { process: 2, name: "cat" })}`,
      1,
    ],
    ["causal.jsonl --model causal-memory", saying("anomaly-WriteCOInitRead"), 1],
    ["causal.jsonl --model causal-convergence", saying("anomaly-WriteCOInitRead"), 1],
    ["causal.jsonl --model session-guarantees", saying("anomaly-writes-follow-reads"), 1],
    ["causal.jsonl --model monotonic-writes", "valid", 0],
    ["session.jsonl --model monotonic-reads", "valid", 0],
    ["session.jsonl --model causal --init 1", english["check-unusable"], 254],
  ])("%s", async (words, sentence, code) => {
    const outcome = await answer(`check ${AT}/${words}`);
    expect(outcome.out.replaceAll(/\s+/g, " ")).toMatch(sentence);
    expect(outcome.code).toBe(code);
  });

  test("without keys is explained in sentences that name none", async () => {
    const set = await answer(`check ${AT}/lost-element.edn --model set-full`);
    const session = await answer(`check ${AT}/session.jsonl --model read-your-writes`);
    expect([set.code, session.code]).toEqual([1, 1]);
    expect(steady(set.out + session.out)).toMatchInlineSnapshot(`
      "test/cli/fixtures/lost-element.edn   invalid    4 operations, 2 clients, TIME
        lost element: process 1 at line 7 did not read 1 in the set, although process 0 had confirmed it
        by line 2; process 1 last read it at line 5, and no later read returned it
      test/cli/fixtures/session.jsonl   invalid    3 operations, 1 client, TIME
        read-your-writes violated: process 0 at 5.000 ms read 1, an answer older than 2, which it had
        written itself at 3.000 ms
      "
    `);
  });

  test("a cycle is explained step by step", async () => {
    const { out } = await answer(`check ${AT}/write-skew.edn --model list-append`);
    const step = (from: number, to: number) => say("en", "step-rw", { from, key: from, value: to, to });
    expect(out).toContain(`\n    ${step(1, 2)}\n    ${step(2, 1)}\n`);
  });

  test("several histories are judged one by one, and the worst result gives the exit code", async () => {
    const names = ["register.jsonl", "stale-read.log", "fresh-read.log"].map((name) => `${AT}/${name}`);
    const { code, out, err } = await answer(`check ${names.join(" ")} --model cas-register`);
    expect(err).toBe("");
    expect(out.match(/(?<= {3})(in)?valid(?= )/g)).toEqual(["valid", "invalid", "valid"]);
    expect(code).toBe(1);
    const others = await answer(`check ${names.join(" ")} ${AT}/no-answer.jsonl --model cas-register`);
    expect(others.out).toContain(english["check-unusable"]);
    expect(others.err).toContain('no-answer.jsonl:3: type is "okay"; expected invoke, ok, fail or info\n');
    expect(others.code).toBe(254);
  });

  test("whose operations may have had no effect is rejected, with what to change", async () => {
    const path = join(folder, "changed.jsonl");
    const write = (found: number): void => {
      const runs = [
        { op: "write", value: 1, changed: 1 },
        { op: "cas", expected: 1, new: 2, changed: 1 },
        { op: "cas", expected: 1, new: 3, changed: 0 },
        { op: "read", value: found },
      ];
      const lines = runs.map((run, at) => JSON.stringify({ client: 0, ...run, start: 2 * at, end: 2 * at + 1 }));
      writeFileSync(path, lines.join("\n"));
    };
    const check = `check ${path} --model cas-register`;
    write(2);
    expect((await answer(check)).err).toContain("add --columns success=changed, and otherwise --columns success=none");
    expect((await answer(`${check} --columns success=changed`)).code).toBe(0);
    expect((await answer(`${check} --columns success=none`)).code).toBe(1);
    write(1);
    expect((await answer(check)).code).toBe(1);
  });

  test("that may only seem invalid is rejected, with what to change", async () => {
    const path = join(folder, "cells.jsonl");
    const runs = [0, 1].flatMap((process) => [
      { process, f: "write", cell: `c${process}`, value: process },
      { process: 1 - process, f: "read", cell: `c${process}`, value: process },
    ]);
    const write = (last: object): void => {
      const entries = [...runs, { ...runs[1], ...last }].flatMap(({ value, ...run }) => [
        { type: "invoke", ...run, ...(run.f === "write" ? { value } : {}) },
        { type: "ok", ...run, value },
      ]);
      writeFileSync(path, entries.map((entry) => JSON.stringify(entry)).join("\n"));
    };
    const check = `check ${path} --model register`;
    write({});
    expect(await answer(check)).toMatchObject({
      code: 254,
      err: expect.stringContaining("add --columns key=cell") as unknown,
    });
    expect((await answer(`${check} --columns key=cell`)).code).toBe(0);
    write({ value: 7 });
    expect((await answer(check)).code).toBe(1);
    write({ value: "None" });
    expect(await answer(check)).toMatchObject({
      code: 254,
      err: expect.stringContaining("jsonl:10: the read") as unknown,
    });
  });

  test(
    "may be a table without names of columns, and the output says what they were taken for",
    { tags: ["slow"] },
    async () => {
      const rows = ["0,invoke,write,5", "0,ok,write,5", "1,invoke,read,", "1,ok,read,5"].join("\n");
      const { out, code } = await faultline("check - --model register", undefined, rows);
      expect(out).toMatch(pattern`${saying("check-assumed-columns", { names: "process, type, f, value" })}\n`);
      expect(code).toBe(0);
    },
  );

  test("the files of several clients, each judged alone, call for a hint", async () => {
    const files = [0, 1].map((process) => {
      const path = join(folder, `client-${process}.jsonl`);
      const entries = ["invoke", "ok"].map((type) => JSON.stringify({ process, type, f: "write", value: 5 }));
      writeFileSync(path, entries.join("\n"));
      return path;
    });
    const hint = saying("check-each-alone");
    expect((await answer(`check ${files.join(" ")} --model register`)).out).toMatch(hint);
    expect((await answer(`check ${files.join(" ")} ${AT}/register.jsonl --model register`)).out).not.toMatch(hint);
  });

  test("no line is wider than 100 columns, in either language", async () => {
    for (const language of ["en", "zh-CN"]) {
      const names = ["stale-read.log", "register.jsonl"].map((name) => `${AT}/${name}`).join(" ");
      const { code, out } = await answer(`check ${names} --model cas-register --lang ${language}`);
      for (const line of out.split("\n")) expect(displayWidth(line), line).toBeLessThanOrEqual(100);
      expect(code).toBe(1);
      expect(out.includes(chinese["check-invalid"])).toBe(language === "zh-CN");
    }
  });
});

describe("with --json, each file gives one line of JSON", () => {
  const report = async (words: string): Promise<{ readonly lines: unknown[]; readonly code: number | null }> => {
    const { out, code } = await answer(`check ${words} --json`);
    return {
      lines: out
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line) as unknown),
      code,
    };
  };

  test("with the verdict and the operations behind a violation", async () => {
    const { lines, code } = await report(`${AT}/register.jsonl ${AT}/stale-read.log --model cas-register`);
    expect(lines).toMatchObject([
      {
        schema: "faultline-check/1",
        file: `${AT}/register.jsonl`,
        model: "cas-register",
        format: "json-lines",
        verdict: "valid",
        operations: 2,
        clients: 2,
        timed: true,
        violations: [],
        violationCount: 0,
      },
      {
        format: "jepsen-log",
        verdict: "invalid",
        ignored: 2,
        timed: false,
        violationCount: 1,
        violations: [
          {
            kind: "nonlinearizable",
            operations: [
              { index: 4, process: 3, f: "read", value: 2, outcome: "ok", line: 12, endLine: 15 },
              { index: 1, process: 0, f: "cas", input: [2, 4], outcome: "ok", line: 4, endLine: 8 },
            ],
            message: {
              id: "linearizability-overwritten",
              text: expect.stringMatching(
                saying("linearizability-overwritten", { otherCompleted: saying("check-line", { line: 8 }) }),
              ) as unknown,
            },
          },
        ],
      },
    ]);
    expect(code).toBe(1);
  });

  test("with the error if the file cannot be used", async () => {
    const { lines, code } = await report(`${AT}/no-answer.jsonl ${AT}/nothing.jsonl --model register`);
    expect(lines).toMatchObject([
      { verdict: "unusable", error: { line: 3, reason: expect.stringContaining("okay") as unknown } },
      { verdict: "unusable", error: { reason: say("en", "file-missing") } },
    ]);
    expect(code).toBe(254);
  });
});

describe("an unusable file is reported with the place of the error", () => {
  test.each<[string, string | Uint8Array, string]>([
    ["an unknown format", "\nhello\n", ":2: unknown format: hello"],
    [
      "an operation of another model",
      `{"process":0,"type":"invoke","f":"add","value":1}`,
      ":1: model register does not support 'add'",
    ],
    ["a damaged archive", gzipSync("x".repeat(1000)).subarray(0, 20), `: ${say("en", "file-damaged")}`],
    ["bytes that are no text", Uint8Array.of(123, 10, 0xff, 0xfe), ": it is not UTF-8 text"],
  ])("%s", async (_what, input, complaint) => {
    const path = join(folder, "unusable");
    writeFileSync(path, input);
    const { code, out, err } = await answer(`check ${path} --model register`);
    expect(err).toContain(`error: ${path}${complaint}`);
    expect(err.trim().split("\n")).toHaveLength(1);
    expect(out).toBe(`${path}   ${english["check-unusable"]}\n`);
    expect(code).toBe(254);
  });

  test("a value that the model does not allow", { tags: ["slow"] }, async () => {
    const input = `{"process":0,"type":"invoke","f":"read"}\n{"process":1,"type":"invoke","f":"cas","value":3}`;
    const { code, err } = await faultline("check - --model cas-register", undefined, input);
    expect(err).toContain("-:2: cas-register: operation 1 (cas): needs a pair [from, to]");
    expect(code).toBe(254);
  });

  test("a folder, a missing file, and a name with a control character", async () => {
    const { code, err } = await answer(`check ${folder} ${AT}/no\u001b[31mne --model register`);
    expect(err).toContain(`error: ${folder}: ${say("en", "file-directory")}`);
    expect(err).toContain(`\ufffd[31mne: ${say("en", "file-missing")}`);
    expect(code).toBe(254);
  });

  test("any content is either judged or reported as unusable", { tags: ["slow"] }, async () => {
    const entry = fc.record({
      process: fc.oneof(fc.nat(3), fc.constant("nemesis")),
      type: fc.constantFrom("invoke", "ok", "fail", "info"),
      f: fc.constantFrom("read", "write", "cas", "txn", "add"),
      value: fc.json().map((text) => JSON.parse(text) as unknown),
    });
    const bytes = fc.oneof(
      fc.uint8Array(),
      fc.uint8Array().map((content) => Uint8Array.of(0x1f, 0x8b, ...content)),
      fc.array(entry).map((entries) => entries.map((one) => JSON.stringify(one)).join("\n")),
    );
    const path = join(folder, "fuzz");
    await fc.assert(
      fc.asyncProperty(bytes, fc.constantFrom(...models.keys()), fc.boolean(), async (content, model, keyed) => {
        writeFileSync(path, content);
        const outcome = await judgeFile({ file: path, model, keyed, options: { steps: 1_000 } }, () => undefined);
        if (outcome.type === "unusable")
          expect(wordsOf(outcome.problem.reason, "en")).not.toMatch(/\n|undefined|\[object/);
        else expect(outcome.type).toBe("judged");
      }),
      { numRuns: 300 },
    );
  });
});

test("a history that needs too much memory stays unknown, and the next one is judged", { tags: ["slow"] }, async () => {
  const path = join(folder, "large.jsonl");
  const lines: string[] = [];
  for (let at = 0; at < 800; at++) {
    const value = `${at}-${"x".repeat(100_000)}`;
    lines.push(JSON.stringify({ process: 0, type: "invoke", f: "write", value }));
    lines.push(JSON.stringify({ process: 0, type: "ok", f: "write" }));
  }
  writeFileSync(path, lines.join("\n"));
  const { code, out, err } = await faultline(`check ${path} ${AT}/register.jsonl --model register --memory 64`);
  expect(out).toMatch(pattern`large\.jsonl {3}unknown\n {2}[^]*${saying("check-too-large", { memory: 64 })}`);
  expect(out).toMatch(/register\.jsonl +valid/);
  expect(err).toBe("");
  expect(code).toBe(2);
});

test("Ctrl-C stops a check with exit code 130 and says what was done", { tags: ["slow"] }, async () => {
  const path = join(folder, "endless.jsonl");
  writeFileSync(path, hard(400));
  const words = `check ${AT}/queue.json ${path} --model queue --steps 1000000000000`;
  const { code, out } = await faultline(words, "valid");
  expect(out).toMatch(saying("console-interrupted-files", { done: 1, all: 2 }));
  expect(code).toBe(130);
});

/** A queue's history that takes long to judge: all operations overlap, and only the end shows which order is right. */
function hard(size: number): string {
  const entries: object[] = [];
  const all = Array.from({ length: size }, (_, process) => process);
  for (const process of all) entries.push({ process, type: "invoke", f: "enqueue", value: process });
  for (const process of all) entries.push({ process, type: "ok", f: "enqueue", value: process });
  for (const process of all) entries.push({ process, type: "invoke", f: "dequeue" });
  for (const process of all) entries.push({ process, type: "ok", f: "dequeue", value: (process * 7 + 3) % size });
  return entries.map((entry) => JSON.stringify(entry)).join("\n");
}
