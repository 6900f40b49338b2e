import { describe, expect, test } from "vitest";
import { findCaughtControl } from "../../../checkers/controls/control.ts";
import { LOST_WRITES } from "../../../checkers/controls/lost-writes.ts";
import {
  checkLinearizable,
  checkListAppend,
  judge,
  models,
  operationsOf,
  type CheckOptions,
  type HistoryEntry,
  type HistoryModel,
  type HistoryValue,
  type Operation,
} from "../../../checkers/index.ts";

type Step = readonly [f: string, value: HistoryValue, more?: Partial<HistoryEntry>];

const ASKING = ["read", "dequeue", "pop", "drain", "generate", "poll"];

/** Returns the entries of operations that run one after the other. */
const entriesOf = (steps: readonly Step[]): HistoryEntry[] =>
  steps.flatMap(([f, value, more], at) => {
    const common = { process: more?.process ?? at, f, key: more?.key };
    const input = f === "poll" ? [["poll"]] : ASKING.includes(f) ? null : value;
    return [
      { ...common, type: "invoke", value: input, time: 2 * at },
      { ...common, type: "ok", value, time: 2 * at + 1, ...more },
    ];
  });
const history = (...steps: Step[]): Operation[] => operationsOf(entriesOf(steps));
const judged = (name: string, steps: readonly Step[], options?: CheckOptions) =>
  judge(models.get(name) as HistoryModel, history(...steps), options);

const txn = (...steps: HistoryValue[]): Step => ["txn", steps];
const X = { key: "x" };
const Y = { key: "y" };
const FAIL = { type: "fail" } as const;
const INFO = { type: "info" } as const;
const FINAL = { final: true };
const TRANSFER: Step = ["transfer", { from: 0, to: 1, amount: 2 }];

// oxfmt-ignore
const REGISTER = [[["write", 1], ["read", 1]], [["read", null], ["write", 1]]] satisfies Step[][];

/** For each model: a history that could have shown a violation, and one that could not. */
// oxfmt-ignore
const HISTORIES: Readonly<Record<string, readonly (readonly Step[])[]>> = {
  "multi-register": [[["write", { x: 1 }], ["read", { x: 1 }]], [["write", { x: 1 }], ["read", { y: null }]]],
  set: [[["add", 1], ["read", [1]]], [["read", []], ["add", 1]]],
  "set-full": [[["add", 1], ["read", [1]]], [["read", []], ["add", 1]]],
  counter: [[["add", 2], ["read", 2]], [["read", 0], ["add", 2]]],
  "g-counter": [[["add", 2], ["read", 2, FINAL]], [["add", 2, INFO], ["read", 0, FINAL]]],
  "pn-counter": [[["add", -2], ["read", -2, FINAL]], [["add", 2], ["add", -2], ["read", 0, FINAL]]],
  queue: [[["enqueue", 1], ["dequeue", 1]], [["dequeue", null], ["enqueue", 1]]],
  "unordered-queue": [[["enqueue", 1], ["drain", [1]]], [["drain", []], ["enqueue", 1]]],
  "total-queue": [[["enqueue", 1], ["drain", [1]]], [["enqueue", 1, INFO], ["drain", []]]],
  stack: [[["push", 1], ["pop", 1]], [["pop", null], ["push", 1]]],
  mutex: [[["acquire", null], ["release", null], ["acquire", null]], [["acquire", null], ["release", null]]],
  bank: [[["read", [5, 5]], TRANSFER, ["read", [3, 7]]], [["read", [5, 5]], ["read", [5, 5]], TRANSFER]],
  kafka: [
    [["send", [["send", "k", 1]]], ["poll", [["poll", { k: [[0, 1]] }]]]],
    [["poll", [["poll", { k: [] }]]], ["send", [["send", "k", 1]]]],
  ],
  "unique-ids": [[["generate", 1], ["generate", 2]], [["generate", 1], ["generate", 2, INFO]]],
  comments: [[["write", 1], ["read", [1]]], [["write", 1], ["read", []]]],
  sequential: [[["read", [null, "a"]]], [["read", [null, null]], ["read", ["a"]]]],
  "long-fork": [[["read", { x: 1, y: null }], ["read", { x: 1, y: 1 }]], [["read", { x: 1 }], ["read", { y: 1 }]]],
  "list-append": [
    [txn(["append", "x", 1]), txn(["append", "x", 2], ["r", "x", [1, 2]])],
    [txn(["append", "x", 1], ["r", "x", [1]]), txn(["r", "y", []])],
  ],
  "rw-register": [
    [txn(["w", "x", 1]), txn(["r", "x", 1], ["w", "x", 2])],
    [txn(["r", "x", null]), txn(["w", "x", 1], ["r", "x", 1])],
  ],
  faultline: [[["write", "a", X], ["read", "a", X]], [["write", "a", X], ["read", null, Y]]],
};

describe.each([...models.keys()])("model %s", (name) => {
  const [sound = [], blind = []] = HISTORIES[name] ?? REGISTER;

  test("accepts a history whose control is caught", () => {
    expect(judged(name, sound)).toMatchObject({ verdict: "valid", control: expect.any(String) as string });
  });

  test("does not accept one that a broken store would have produced too", () => {
    expect(judged(name, blind)).toMatchObject({ verdict: "unknown", violations: [] });
  });
});

// oxfmt-ignore
test.each<[string, Step[]]>([
  ["the only read precedes the writes", [["read", null, X], ["write", 1, X], ["write", 2, X]]],
  ["the read has another key", [["write", 1, X], ["read", null, Y]]],
  ["all writes were refused", [["write", 1, FAIL], ["read", null]]],
  ["no write was acknowledged", [["write", 1, INFO], ["write", 2, INFO], ["read", null]]],
  ["all later reads time out", [["read", null], ["write", 1], ["read", null, INFO]]],
  ["the write is deleted before the read", [["write", 1], ["delete", null], ["read", null]]],
  ["the only compare-and-set expects nothing", [["cas", [null, 1]]]],
  ["nothing is written", [["read", null]]],
])("a key-value history is unknown if %s", (_, steps) => {
  expect(judged("kv", steps)).toMatchObject({ verdict: "unknown", owed: [{ kind: "control", name: "lost-writes" }] });
});

// oxfmt-ignore
test.each<[string, string, Step[], CheckOptions?]>([
  ["cas-register", "lost-writes", [["cas", [null, 1]], ["cas", [1, 2]]]],
  ["kv", "lost-writes", [["delete", null], ["read", null]], { init: 5 }],
  ["kv", "lost-writes", [["write", 1, X], ["write", 1, Y], ["read", 1, Y]]],
  ["kv", "lost-writes", [["read", 5]], { init: 5 }],
  ["kv", "lost-writes", [["put", "a", { result: null }], ["put", "b", { result: "a" }]]],
  ["counter", "swapped-results", [["add", 1, { result: 1 }], ["add", 1, { result: 2 }]]],
  ["mutex", "two-holders", [["acquire", null], ["acquire", null, FAIL]]],
  ["bank", "half-transfer", [TRANSFER, ["read", [3, 7]]], { total: 10 }],
  ["read-your-writes", "aborted-read", [["write", 1], ["read", null]]],
  ["list-append", "lost-writes", [txn(["append", "x", 1]), txn(["r", "x", [1]])], { consistency: "read-uncommitted" }],
  ["kafka", "lost-writes", [txn(["send", "k", 1], ["poll"]), txn(["send", "k", 2], ["poll", { k: [[0, 1]] }])]],
])("model %s catches the control %s in history %#", (name, control, steps, options) => {
  expect(judged(name, steps, options)).toMatchObject({ verdict: "valid", control });
});

describe("transactions that read no write", () => {
  const [a, b] = [txn(["r", "x", null], ["w", "y", 1]), txn(["r", "y", null], ["w", "x", 1])];
  const verdictOf = (entries: readonly HistoryEntry[]) =>
    judge(models.get("rw-register") as HistoryModel, operationsOf(entries), { consistency: "read-committed" });
  const overlapping = (entries: readonly HistoryEntry[]): HistoryEntry[] =>
    [0, 2, 1, 3].flatMap((at) => entries[at] ?? []).concat(entries.slice(4));

  test("still test isolation, if they overlap", () => {
    expect(verdictOf(overlapping(entriesOf([a, b])))).toMatchObject({ verdict: "valid", control: "circular-reads" });
  });

  test("prove nothing if a later read has missed a write", () => {
    expect(verdictOf(overlapping(entriesOf([a, b, txn(["r", "x", null])]))).verdict).toBe("unknown");
  });
});

test("the control of a long history checks only an excerpt", () => {
  const keys = Array.from({ length: 500 }, (_, at) => ({ key: `k${at}` }));
  const operations = history(...["write", "read"].flatMap((f) => keys.map((key): Step => [f, 1, key])));
  let checked = 0;
  const caught = findCaughtControl(
    [LOST_WRITES],
    operations,
    ({ f }) => f === "read",
    (some) => {
      checked += some.length;
      return (models.get("kv") as HistoryModel).check(some, {});
    },
  );
  expect(caught).toBe(LOST_WRITES);
  expect(checked).toBeLessThan(operations.length / 10);
});

describe("a final read", () => {
  // oxfmt-ignore
  const start: Step[] = [["write", 1, X], ["read", 1, X], ["write", 2, X]];
  const timedOut: Step = ["read", null, { ...X, ...FINAL, ...INFO, error: "timeout" }];
  const unread = { verdict: "unknown", owed: [{ kind: "final-read", name: "x" }] };

  test("that timed out or failed leaves the history unknown, whatever other keys show", () => {
    expect(judged("kv", [...start, timedOut, ["read", null, { ...Y, ...FINAL }]])).toMatchObject(unread);
    expect(judged("kv", [...start, ["read", null, { ...X, ...FINAL, ...FAIL }]])).toMatchObject(unread);
  });

  test("that never completed does so too", () => {
    const invocation = { process: 9, type: "invoke", f: "read", key: "x", value: null, time: 9, final: true } as const;
    expect(checkLinearizable([...entriesOf(start), invocation], "kv")).toMatchObject(unread);
  });

  test("may be repeated until it succeeds", () => {
    expect(judged("kv", [...start, timedOut, ["read", 2, { ...X, ...FINAL }]]).verdict).toBe("valid");
  });

  test("in a transaction is owed for each of its keys", () => {
    const [append, read] = [txn(["append", "y", 1]), txn(["r", "y", [1]])];
    const steps: Step[] = [append, ["txn", read[1], FINAL], ["txn", [["r", "x", null]], { ...FINAL, ...INFO }]];
    expect(judged("list-append", steps)).toMatchObject(unread);
  });
});

test("results that are to be checked must be there", () => {
  const { verdict, owed } = judged("kv", REGISTER[0] ?? [], { results: "check" });
  expect({ verdict, owed }).toEqual({ verdict: "unknown", owed: [{ kind: "setting", name: "results", done: false }] });
});

test("the checkers that are called directly need their control too", () => {
  const verdicts = (HISTORIES["list-append"] ?? []).map((steps) => checkListAppend(history(...steps)).verdict);
  expect(verdicts).toEqual(["valid", "unknown"]);
  expect(REGISTER.map((steps) => checkLinearizable(entriesOf(steps), "register").verdict)).toEqual(verdicts);
  expect(checkLinearizable([], "register").verdict).toBe("unknown");
});

// oxfmt-ignore
test.each<[string, Step[], [count: number, acknowledged: number] | undefined]>([
  ["kv", [["write", 1], ["write", 2], ["write", 1], ["read", 1], ["read", 1], ["write", 3, INFO]], [1, 3]],
  ["kv", [["write", 1, X], ["write", 1, Y], ["cas", [1, 2], X], ["read", 2, X]], [2, 3]],
  ["kv", [["append", "a"], ["read", "a"]], undefined],
  ["set", [["add", 1], ["add", 2], ["read", [1, 2]], ["add", 3]], [2, 3]],
  ["queue", [["enqueue", 1], ["enqueue", 1], ["enqueue", 2], ["dequeue", 1], ["dequeue", 1]], [2, 3]],
  ["multi-register", [["write", { x: 1, y: 1 }], txn(["r", "x", 1])], [1, 2]],
  ["list-append", [txn(["append", "x", 1], ["append", "y", 1]), txn(["r", "x", [1]])], [1, 2]],
  ["kafka", [...(HISTORIES["kafka"]?.[0] ?? []), ["send", [["send", "k", 2]]]], [1, 2]],
  ["counter", [["add", 1], ["read", 1]], undefined],
])("model %s counts the writes that history %# reads back", (name, steps, counts) => {
  const { verdict, readBack } = judged(name, steps);
  expect([verdict, readBack]).toEqual(["valid", counts && { count: counts[0], acknowledged: counts[1] }]);
});

// oxfmt-ignore
test.each<[string, Step[], object]>([
  ["total-queue", [["enqueue", "job"], ["dequeue", "job"], ["dequeue", "job"], ["drain", []]], { duplicates: 1 }],
  ["set-full", [["add", 1], ["read", []], ["read", [1]]], { staleElements: 1 }],
  ["g-counter", [["add", 3], ["read", 999], ["read", 3, FINAL]], { unjudgedReads: 1 }],
])("model %s tells what it has let pass", (name, steps, allowed) => {
  expect(judged(name, steps)).toMatchObject({ verdict: "valid", allowed });
});

// oxfmt-ignore
test.each<[string, Step[]]>([
  ["valid", [["drain", [2, 1]]]],
  ["invalid", [["dequeue", 1], ["drain", [1, 2]]]],
  ["invalid", [["drain", [1]]]],
  ["valid", [["dequeue", 1], ["drain", null, INFO], ["drain", []]]],
])("an unordered queue is %s with drain %#", (verdict, steps) => {
  expect(judged("unordered-queue", [["enqueue", 1], ["enqueue", 2], ...steps]).verdict).toBe(verdict);
});
