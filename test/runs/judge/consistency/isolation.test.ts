import { expect, test } from "vitest";
import { testedText } from "../../../../explain/describe-tested.ts";
import { NOTHING_TESTED } from "../../../../runs/results/tested.ts";
import type { HistoryEntry, HistoryValue } from "../../../../checkers/history.ts";
import { CONSISTENCY_MODELS } from "../../../../checkers/transactions/consistency-model.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { judge, type RunJudgement } from "../../../../runs/judge/judge.ts";
import { completeTopology, type Design } from "../../../../topologies/definition/design.ts";
import type { IsolationLevel, ModePromise } from "../../../../topologies/definition/promises.ts";
import { single } from "../../../../topologies/single/single.ts";
import { saying } from "../../../support/saying.ts";
import { recorded } from "../../support/recorded.ts";

type Steps = readonly (readonly [f: "r" | "append", key: string, value: HistoryValue])[];
type Transaction = readonly [begins: number, ends: number, steps: Steps, error?: string];

const isolation = (level: IsolationLevel): ModePromise => ({ property: "isolation", level });

function judgeTransactions(transactions: readonly Transaction[], ...promises: ModePromise[]): RunJudgement {
  const history = transactions.flatMap(([begins, ends, value, error], process): HistoryEntry[] => [
    { time: begins, type: "invoke", process, f: "txn", value },
    { time: ends, type: error === undefined ? "ok" : "fail", process, f: "txn", value, node: "n0", error },
  ]);
  const operations = recorded(
    history.sort((a, b) => a.time - b.time),
    ({ input }) => ({ workload: "list-append", readOnly: (input as unknown as Steps).every(([f]) => f === "r") }),
  );
  return judge({
    topology: { ...single, promises },
    excuse: "nothing",
    operations,
    observed: [],
    crashes: [],
    broken: [],
    faultFreeUntil: Infinity,
    damageFrom: Infinity,
    clientsPaused: false,
    healing: undefined,
    clientsFinished: true,
    finished: true,
    time: 100,
    limit: 1000,
  });
}

const readThenAppend = (read: string, appended: string): Steps => [
  ["r", read, []],
  ["append", appended, 1],
];
const WRITE_SKEW: readonly Transaction[] = [
  [0, 10, readThenAppend("x", "y")],
  [1, 11, readThenAppend("y", "x")],
];
const STALE_READ: readonly Transaction[] = [
  [0, 5, [["append", "x", 1]]],
  [10, 15, [["r", "x", []]]],
];

test("write skew breaks serializability, and is an allowed harm under snapshot isolation", () => {
  const strict = judgeTransactions(WRITE_SKEW, isolation("serializable"));
  expect(strict.findings).toMatchObject([{ kind: "transaction-anomaly", promise: "isolation" }]);
  expect(strict.harms).toMatchObject([{ harm: "wrong-answers", allowed: false }]);
  const weak = judgeTransactions(WRITE_SKEW, isolation("snapshot-isolation"));
  expect(weak.findings).toEqual([]);
  expect(weak.harms).toMatchObject([{ harm: "wrong-answers", allowed: true }]);
  expect(weak.promises).toEqual([{ property: "isolation", level: "snapshot-isolation", status: "judged", runs: 1 }]);
});

test("a level that is checked only as a weaker one is named among the checked promises", () => {
  const describeChecked = (level: string): string => {
    const { promises } = judgeTransactions(WRITE_SKEW, isolation(level as IsolationLevel));
    return testedText({ seeds: 1, faults: [], tested: { ...NOTHING_TESTED, promises } }, "en").join();
  };
  const note = saying("check-weaker-model", { asked: "update-serializable", checked: "consistent-view" });
  expect(describeChecked("update-serializable")).toMatch(note);
  expect(describeChecked("conflict-serializable")).not.toMatch(saying("check-weaker-model"));
});

test("beside a level, the promise of linearizability leaves transactions alone", () => {
  const linearizable = { property: "linearizable" } as const;
  expect(judgeTransactions(STALE_READ, linearizable).findings).toMatchObject([{ promise: "linearizable" }]);
  const { findings, harms, promises } = judgeTransactions(STALE_READ, linearizable, isolation("serializable"));
  expect(findings).toEqual([]);
  expect(harms).toMatchObject([{ harm: "stale-reads", allowed: true }]);
  expect(promises.map(({ status }) => status)).toEqual(["no-occasion", "judged"]);
  expect(judgeTransactions(STALE_READ, isolation("strict-serializable")).harms).toMatchObject([{ allowed: false }]);
});

test.each([
  ["conflict", []],
  ["txn-conflict", []],
  ["error", ["read-refused", "unserved-when-calm"]],
])("a read that ends with the code %s has the findings %j", (code, kinds) => {
  const read: Steps = [["r", "x", []]];
  const promises: ModePromise[] = [{ property: "reads-answered" }, { property: "serves-when-calm", within: 50 }];
  const { findings, harms } = judgeTransactions(
    [
      [0, 5, read],
      [10, 15, read, code],
    ],
    ...promises,
  );
  expect(findings.map(({ kind }) => kind)).toEqual(kinds);
  expect(harms.length > 0).toBe(kinds.length > 0);
});

test("a transaction that ended in a conflict must have had no effect", () => {
  const history: Transaction[] = [
    [0, 5, [["append", "x", 1]], "conflict"],
    [10, 15, [["r", "x", [1]]]],
  ];
  expect(judgeTransactions(history, isolation("read-committed")).findings).toMatchObject([
    { message: { id: "anomaly-G1a" } },
  ]);
});

const serve: Design["serve"] = () => Promise.resolve(() => Promise.resolve({ ok: true }));

test("a design that names only a level keeps the default promises", () => {
  const promised = (design: Design): string[] =>
    completeTopology({ serve, ...design }).promises.map(({ property }) => property);
  const promises = [isolation("serializable")];
  expect(promised({ promises })).toEqual(["isolation", "values-written", "linearizable", "durable", "progress"]);
  expect(promised({ promises, operations: ["txn"] })).toEqual(["isolation", "durable", "progress"]);
  expect(promised({ promises: [...promises, "durable"] })).toEqual(["isolation", "durable"]);
});

test("a design may promise every level of the checker, and is told the right spelling of a wrong one", () => {
  const load = (promise: unknown) => () => checkedTopology("store.mjs", { serve, promises: [promise] });
  for (const level of [...CONSISTENCY_MODELS, "parallel-snapshot-isolation"] as const)
    expect(load(isolation(level))).not.toThrow();
  const wrong = load({ property: "isolation", level: "snapshot isolation" });
  expect(wrong).toThrow(saying("topology-level", { input: "snapshot isolation" }));
  expect(wrong).toThrow("snapshot-isolation");
  expect(load("serializable")).toThrow(saying("topology-level-as-promise", { level: "serializable" }));
  expect(load("isolation")).toThrow(saying("scenario-missing", { place: "promises.0.level" }));
});
