import { describe, expect, test } from "vitest";
import type { HistoryEntry, HistoryValue } from "../../../../checkers/history.ts";
import type { RecordedOperation } from "../../../../runs/clients/operation-log.ts";
import { gravestFinding } from "../../../../runs/judge/finding-table.ts";
import { judge } from "../../../../runs/judge/judge.ts";
import type { TraceRecord } from "../../../../sim/trace.ts";
import { single } from "../../../../topologies/single/single.ts";
import { recorded } from "../../support/recorded.ts";

interface Call {
  readonly f: string;
  readonly value?: HistoryValue;
  readonly node?: string;
  readonly outcome?: "ok" | "fail" | "info";
}

/** A call, the restart of a node, or the healing, after which the verifier makes the calls. */
type Step = Call | { readonly restart: string } | "healing";

const write = (value: string, node = "a"): Call => ({ f: "write", value, node });
const read = (value: HistoryValue, node = "a"): Call => ({ f: "read", value, node });
const add = (value: number, outcome: Call["outcome"] = "ok"): Call => ({ f: "increment", value, outcome });
const count = (value: number): Call => ({ f: "read-counter", value });

/** Judges steps that follow each other, and returns the kind and the name of each finding. */
function namesIn(steps: readonly Step[], nodes = ["a"]): Record<string, string> {
  const history: HistoryEntry[] = [];
  const observed: TraceRecord[] = [];
  const healedAt = 10 * steps.indexOf("healing");
  for (const [index, step] of steps.entries()) {
    const time = 10 * index;
    if (step === "healing") continue;
    if ("restart" in step) {
      observed.push({ index, event: index, time, host: step.restart, incarnation: 2, data: { kind: "node-ready" } });
      continue;
    }
    const { f, value, node = "a", outcome = "ok" } = step;
    const call = { process: 0, f, key: "k" };
    history.push({ ...call, type: "invoke", time, value: f.startsWith("read") ? undefined : value });
    history.push({ ...call, type: outcome, time: time + 5, value, node });
  }
  const workload = history.some(({ f }) => f === "increment") ? "counter" : "register";
  const more = ({ invoked }: { readonly invoked: number }): Partial<RecordedOperation> => ({
    workload,
    by: invoked > healedAt ? "verifier" : "client",
  });
  const { findings } = judge({
    topology: { ...single, promises: [{ property: "linearizable" }, { property: "durable" }] },
    nodes,
    excuse: "nothing",
    operations: recorded(history, more),
    observed,
    crashes: [],
    broken: [],
    faultFreeUntil: 0,
    damageFrom: Infinity,
    clientsPaused: false,
    healing: { at: healedAt, recovered: 0, converged: 0, replicas: [], leftovers: [], restedFor: 0 },
    clientsFinished: true,
    finished: true,
    time: 1000,
    limit: 10_000,
  });
  return Object.fromEntries(findings.map(({ kind, name = kind }) => [kind, name]));
}

test("the findings of two checks about one loss have the same name", () => {
  expect(namesIn([write("1"), "healing", read(null)])).toEqual({
    "lost-write": "lost-write",
    nonlinearizable: "lost-write",
  });
  expect(namesIn([write("1"), { f: "delete" }, "healing", read("1")])).toEqual({
    "resurrected-value": "resurrected-value",
    nonlinearizable: "resurrected-value",
  });
});

test("a deleted value that came back is reported before the disorder that it causes", () => {
  const findings = [{ kind: "nonlinearizable" }, { kind: "resurrected-value" }] as const;
  expect(gravestFinding(findings)).toBe(findings[1]);
});

describe("a write that a read misses, and that is then overwritten,", () => {
  const overwritten = (steps: readonly Step[], nodes?: string[]) =>
    namesIn([write("1"), ...steps, write("2"), "healing", read("2")], nodes)["nonlinearizable"];

  test("was lost if the only node has restarted", () => {
    expect(overwritten([{ restart: "a" }, read(null)])).toBe("lost-write");
  });

  test("was lost if every node lacks it after the restart", () => {
    expect(overwritten([{ restart: "a" }, read(null), read(null, "b")], ["a", "b"])).toBe("lost-write");
  });

  test("is not called lost without a restart before the read", () => {
    expect(overwritten([read(null), { restart: "a" }])).toBe("outdated-read");
  });

  test("is not called lost if a node that nobody asked may have it", () => {
    expect(overwritten([{ restart: "a" }, read(null)], ["a", "b"])).toBe("outdated-read");
    expect(overwritten([{ restart: "b" }, read(null, "b")], ["a", "b"])).toBe("outdated-read");
  });

  test("is not called lost if a later read returns it", () => {
    expect(overwritten([{ restart: "a" }, read(null), read("1")])).toBe("outdated-read");
  });
});

test("a read that lags is not named after a later write that is lost", () => {
  const steps: Step[] = [write("1"), read(null, "b"), write("2"), write("3"), "healing", read("2")];
  expect(namesIn(steps, ["a", "b"])).toEqual({ nonlinearizable: "outdated-read", "lost-write": "lost-write" });
});

test.each([
  ["lacks an increment", [add(1), add(1)], 1, "lost-write"],
  ["has an increment twice", [add(1), add(1)], 3, "twice"],
  ["lacks a decrement that is smaller than all increments", [add(5), add(-1)], 5, "lost-write"],
  ["has an increment that was refused", [add(5), add(1, "fail")], 6, "refused-but-stored"],
  ["may have an increment twice, or one that was refused", [add(1), add(1, "fail")], 2, "wrong-sum"],
  ["may have an increment twice, or lack a decrement", [add(1), add(-1)], 1, "wrong-sum"],
  ["has more than twice its increments", [add(1)], 1000, "wrong-sum"],
])("a counter that %s keeps the kind of its finding, and is named by that", (_, changes, value, name) => {
  expect(namesIn([...changes, "healing", count(value)])).toEqual({ "lost-write": name, nonlinearizable: name });
});

test("a write that was read but never acknowledged, and is missing at the end, was undone", () => {
  const unanswered = { ...write("2"), outcome: "info" } as const;
  const steps = [write("1"), unanswered, read("2"), { restart: "a" }, read("1"), "healing"] as const;
  expect(namesIn([...steps, read("1")])).toEqual({ nonlinearizable: "dirty-read" });
  expect(namesIn([...steps, read("2")])).toEqual({ nonlinearizable: "outdated-read" });
});
