import { describe, expect, test } from "vitest";
import type { HistoryEntry } from "../../../../checkers/history.ts";
import {
  boundsAsked,
  epochsBegun,
  epochsOf,
  keptPromises,
  withReads,
} from "../../../../runs/judge/consistency/views.ts";
import type { RecordedOperation } from "../../../../runs/clients/operation-log.ts";
import type { TraceRecord } from "../../../../sim/trace.ts";
import { epochOf, placeOf, positionOf } from "../../../../topologies/operations/position.ts";
import { recorded } from "../../support/recorded.ts";

/**
 * A history of consecutive operations, each with its function, value, epoch and position. Without a position, the outcome is
 * unknown.
 */
function history(
  ...rows: readonly (readonly [f: string, value: string, epoch?: number, place?: number])[]
): RecordedOperation[] {
  const entries = rows.flatMap(([f, value, epoch, place], at): HistoryEntry[] => {
    const common = { process: at, f, key: "k", value };
    const invoked: HistoryEntry = { ...common, type: "invoke", time: 10 * at };
    if (epoch === undefined) return [invoked, { ...common, type: "info", time: 10 * at + 5 }];
    return [
      invoked,
      {
        ...common,
        type: "ok",
        time: 10 * at + 5,
        ...(place === undefined ? {} : { position: positionOf(epoch, place) }),
      },
    ];
  });
  return recorded(entries);
}

const shown = (operations: readonly RecordedOperation[]): string =>
  operations.map(({ op, value, outcome }) => `${op} ${value as string} ${outcome}`).join(", ");

describe("positions", () => {
  test("are sorted by epoch, then by place", () => {
    const inOrder = [positionOf(1, 1), positionOf(1, 2 ** 40 - 1), positionOf(2, 0), positionOf(8000, 12)];
    expect(inOrder).toEqual([...inOrder].sort((a, b) => a - b));
    expect(inOrder.map((position) => [epochOf(position), placeOf(position)])).toEqual([
      [1, 1],
      [1, 2 ** 40 - 1],
      [2, 0],
      [8000, 12],
    ]);
  });
});

describe("the history of an epoch", () => {
  const operations = history(
    ["write", "a", 1, 1],
    ["write", "lost?", 1, 2],
    ["read", "a", 1, 1],
    ["write", "open"],
    ["write", "b", 2, 2],
    ["read", "b", 2, 2],
  );

  test("has its own operations and those of unknown outcome, earlier ones as uncertain, and no later ones", () => {
    expect(epochsOf(operations).map(shown)).toEqual([
      "write a ok, write lost? ok, read a ok, write open info",
      "write a info, write lost? info, write open info, write b ok, read b ok",
    ]);
  });

  test("keeps the index of each operation, and uncertain ones never end", () => {
    const [, second = []] = epochsOf(operations);
    expect(second.map(({ index }) => index)).toEqual([0, 1, 3, 4, 5]);
    expect(second[0]).toMatchObject({ outcome: "info", completed: Infinity, end: Infinity });
  });
});

describe("the operations that a durability promise covers", () => {
  const operations = history(["write", "a", 1, 1], ["write", "tail", 1, 2], ["write", "b", 2, 2], ["read", "b", 2, 2]);
  const record = (data: TraceRecord["data"]): TraceRecord => ({
    index: 0,
    time: 0,
    host: "node-2",
    incarnation: 1,
    event: 0,
    data,
  });

  test("exclude only the tail that a later epoch started without", () => {
    const began = epochsBegun([
      record({ kind: "epoch-began", epoch: 1, after: 0 }),
      record({ kind: "epoch-began", epoch: 2, after: 1 }),
      record({ kind: "node-ready" }),
    ]);
    expect(shown(keptPromises(operations, began, { except: "unreplicated-tail" }))).toBe(
      "write a ok, write tail info, write b ok, read b ok",
    );
    expect(shown(keptPromises(operations, began, {}))).toBe(shown(operations));
  });

  // Found by seed 2007 of double-failover on wal-stream:async: epoch 7 continued epoch 1 and dropped what epoch 5 had
  // written, at places that epoch 1 had used as well.
  test("exclude what an epoch wrote if later ones continue another epoch", () => {
    const branches = history(
      ["write", "a", 1, 1],
      ["write", "b", 1, 3],
      ["write", "dropped", 5, 2],
      ["write", "c", 7, 4],
    );
    const began = (last: { readonly after: number; readonly follows: number }): string => {
      const events = [
        { epoch: 1, after: 0, follows: 0 },
        { epoch: 5, after: 1, follows: 1 },
        { epoch: 7, ...last },
        { epoch: 11, after: 4, follows: 7 },
      ].map((start) => record({ kind: "epoch-began", ...start }));
      return shown(keptPromises(branches, epochsBegun(events), { except: "unreplicated-tail" }));
    };
    expect(began({ after: 3, follows: 1 })).toBe("write a ok, write b info, write dropped info, write c ok");
    expect(began({ after: 3, follows: 5 })).toBe("write a ok, write b info, write dropped ok, write c ok");
  });

  test("exclude an epoch that an earlier one outlives only if its primary has lost its disk", () => {
    const kept = (lastEpoch: number, wiped: string): string => {
      const writes = history(["write", "a", 9, 1], ["write", "b", lastEpoch, 2]);
      const atNode = writes.map((each) => ({ ...each, node: "node-3" }));
      const injections = [{ kind: "wipe" as const, hosts: [wiped], from: Infinity, to: Infinity }];
      return shown(keptPromises(atNode, new Map(), { except: "unreplicated-tail" }, injections));
    };
    expect(kept(5, "node-3")).toBe("write a info, write b ok");
    expect(kept(5, "node-1")).toBe("write a ok, write b ok");
    expect(kept(9, "node-3")).toBe("write a ok, write b ok");
  });

  test("exclude changes that asked for a weaker acknowledgement", () => {
    const levels = ["async", "semi", "full", undefined] as const;
    const asking = operations.map((operation, at) => ({ ...operation, sync: levels[at] }));
    const kept = (sync: "async" | "semi" | "full"): string => shown(keptPromises(asking, new Map(), { sync }));
    expect(kept("async")).toBe("write a ok, write tail ok, write b ok, read b ok");
    expect(kept("semi")).toBe("write a info, write tail ok, write b ok, read b ok");
    expect(kept("full")).toBe("write a info, write tail info, write b ok, read b ok");
  });
});

test("reads are selected by what they asked for, and changes are always included", () => {
  const asked: Partial<RecordedOperation>[] = [
    {},
    { role: "replica" },
    { role: "replica", fresh: "session" },
    { fresh: 20 },
    { role: "replica", fresh: 7 },
    { role: "replica", fresh: 20 },
  ];
  const operations = history(["write", "a", 1, 1], ...asked.slice(1).map(() => ["read", "a", 1, 1] as const)).map(
    (operation, at) => ({ ...operation, ...asked[at] }),
  );
  const kept = (isCovered: (read: RecordedOperation) => boolean): number[] =>
    withReads(operations, isCovered).map(({ index }) => index);
  expect(kept(({ role }) => role === "primary")).toEqual([0, 3]);
  expect(kept(({ fresh }) => fresh === "session")).toEqual([0, 2]);
  expect(kept(() => false)).toEqual([0]);
  expect(boundsAsked(operations)).toEqual([7, 20]);
});

test("a transaction that only reads counts as a read", () => {
  const [change, read] = history(["txn", "a", 1, 1], ["txn", "a", 1, 1]) as [RecordedOperation, RecordedOperation];
  const operations = [change, { ...read, readOnly: true, role: "replica" as const }];
  expect(withReads(operations, ({ role }) => role === "primary")).toEqual([change]);
});
