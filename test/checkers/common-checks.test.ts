import { describe, expect, test } from "vitest";
import {
  checkLinearizable,
  checkListAppend,
  judge,
  models,
  operationsOf,
  parseHistory,
  type HistoryModel,
} from "../../checkers/index.ts";

const model = (name: string): HistoryModel => models.get(name) as HistoryModel;

describe.each(["kv", "cas-register", "faultline"])("a scan under the model %s", (name) => {
  const judged = (from: string, limit: number, keys: string) =>
    judge(
      model(name),
      operationsOf([
        ...["p", "q", "r"].flatMap((key) =>
          (["invoke", "ok"] as const).map((type) => ({ process: 0, type, f: "write", key, value: "v" })),
        ),
        { process: 1, type: "invoke", f: "scan", value: { from, limit } },
        { process: 1, type: "ok", f: "scan", value: keys.split("").map((key) => [key, "v"]) },
      ]),
    );

  test("is valid if it returns the next keys in order", () => {
    expect(judged("q", 2, "qr").verdict).toBe("valid");
  });

  test.each([
    ["q", 5, "pqr", { id: "anomaly-scan-range", params: { key: "p", from: "q" } }],
    ["p", 5, "pqqr", { id: "anomaly-scan-duplicate", params: { key: "q" } }],
    ["p", 5, "prq", { id: "anomaly-scan-order", params: { key: "q", previous: "r" } }],
    ["p", 2, "pqr", { id: "anomaly-scan-limit", params: { count: 3, limit: 2 } }],
  ])("from %s with limit %i must not return %s, although each value is right", (from, limit, keys, message) => {
    const { verdict, violations } = judged(from, limit, keys);
    expect(verdict).toBe("invalid");
    expect(violations).toMatchObject([{ message }]);
  });
});

test.each<[string, () => unknown]>([
  ["did you mean 'linearizable'", () => judge(model("set-full"), [], { linearisable: true } as never)],
  ["did you mean 'total'", () => model("bank").check([], { totl: 5 } as never)],
  ["did you mean 'init'", () => checkLinearizable([], "register", { initial: 0 } as never)],
  ["did you mean 'model'", () => checkListAppend([], { consistency: "serializable" } as never)],
  ["did you mean 'keyed'", () => parseHistory("[]", { keyd: true } as never)],
  ["did you mean 'value'", () => parseHistory("[]", { columns: { vlaue: "n" } })],
  ["'serialisable' is not one of", () => checkListAppend([], { model: "serialisable" as never })],
  ["'snapshot' is not one of", () => judge(model("rw-register"), [], { consistency: ["snapshot"] } as never)],
  ["'' is not one of", () => judge(model("list-append"), [], { consistency: [] })],
])("a slip in the options does not weaken the check: %s", (said, call) => {
  expect(call).toThrow(said);
});
