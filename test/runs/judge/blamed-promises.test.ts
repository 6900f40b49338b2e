import { expect, test } from "vitest";
import type { HistoryEntry, HistoryValue } from "../../../checkers/history.ts";
import type { Evidence } from "../../../runs/judge/evidence.ts";
import { judge } from "../../../runs/judge/judge.ts";
import { collectBlamed, type BlamedPromises } from "../../../runs/results/blamed-promises.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import { single } from "../../../topologies/single/single.ts";
import { recorded } from "../support/recorded.ts";

type Step = readonly [f: "read" | "write" | "cas", value: HistoryValue, outcome?: "info"];

const LINEARIZABLE: ModePromise = { property: "linearizable" };
const DURABLE: ModePromise = { property: "durable" };

/** Judges steps that follow each other on one key. The last one is the final read. */
function blame(steps: readonly Step[], promises: readonly ModePromise[]): BlamedPromises {
  const history = steps.flatMap(([f, value, outcome = "ok"], process): HistoryEntry[] => [
    { time: 10 * process, type: "invoke", process, f, key: "k", value: f === "read" ? undefined : value },
    { time: 10 * process + 5, type: outcome, process, f, key: "k", value },
  ]);
  const last = steps.length - 1;
  const evidence: Evidence = {
    topology: { ...single, promises },
    excuse: "nothing",
    operations: recorded(history, ({ index }) => (index === last ? { by: "verifier" } : {})),
    observed: [],
    crashes: [],
    broken: [],
    faultFreeUntil: 0,
    damageFrom: Infinity,
    clientsPaused: false,
    healing: { at: 10 * last - 1, recovered: 0, converged: 0, replicas: [] },
    clientsFinished: true,
    finished: true,
    time: 100,
    limit: 1000,
  };
  return collectBlamed(judge(evidence).findings);
}

const WRITES: readonly Step[] = [
  ["write", "old"],
  ["write", "new"],
];

test("a write that is missing at the end breaks only the promises that the design makes", () => {
  const steps: readonly Step[] = [...WRITES, ["read", "old"]];
  expect(blame(steps, [DURABLE]).broken).toEqual(["durable"]);
  expect(blame(steps, [LINEARIZABLE]).broken).toEqual(["linearizable"]);
  expect(blame(steps, [LINEARIZABLE, DURABLE]).broken).toEqual(["durable", "linearizable"]);
});

const OVERWRITTEN: readonly Step[] = [
  ["write", "last"],
  ["read", "last"],
];

test("a write that a read misses and that is then overwritten puts durability in doubt", () => {
  expect(blame([...WRITES, ["read", "old"], ...OVERWRITTEN], [LINEARIZABLE, DURABLE])).toEqual({
    broken: ["linearizable"],
    doubted: ["durable"],
  });
});

test("a compare-and-set that finds an old value puts durability in doubt", () => {
  const steps: readonly Step[] = [...WRITES, ["cas", ["old", "last"]], ["read", "last"]];
  expect(blame(steps, [LINEARIZABLE, DURABLE]).doubted).toEqual(["durable"]);
});

test.each<[string, readonly Step[]]>([
  [
    "the missed write",
    [
      ["read", "old"],
      ["read", "new"],
    ],
  ],
  [
    "a newer write that was missed too",
    [
      ["write", "newer"],
      ["read", "old"],
      ["read", "newer"],
    ],
  ],
])("a stale read leaves no doubt if a later read returns %s", (_what, steps) => {
  expect(blame([...WRITES, ...steps, ...OVERWRITTEN], [LINEARIZABLE, DURABLE])).toEqual({
    broken: ["linearizable"],
    doubted: [],
  });
});

test("a write that vanishes after a harmless stale read of the same key still puts durability in doubt", () => {
  const steps: readonly Step[] = [...WRITES, ["read", "old"], ["read", "new"], ["write", "lost"], ["read", "new"]];
  expect(blame([...steps, ...OVERWRITTEN], [LINEARIZABLE, DURABLE]).doubted).toEqual(["durable"]);
});

test("a vanished write that was read but never acknowledged puts only the promise against dirty reads in doubt", () => {
  const steps: readonly Step[] = [
    ["write", "old"],
    ["write", "new", "info"],
    ["read", "new"],
    ["read", "old"],
  ];
  const promises: readonly ModePromise[] = [LINEARIZABLE, DURABLE, { property: "no-dirty-reads", sync: "async" }];
  expect(blame([...steps, ...OVERWRITTEN], promises).doubted).toEqual(["no-dirty-reads"]);
});
