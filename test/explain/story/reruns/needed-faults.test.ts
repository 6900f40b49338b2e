import { expect, test } from "vitest";
import { clueAt, Weight } from "../../../../explain/story/clues.ts";
import { findingsAlike, neededFaults } from "../../../../explain/story/reruns/needed-faults.ts";
import { traceOf } from "../../support/trace-of.ts";

const findingOf = (kind: string, params: object) => ({ kind, message: { params } });
const runWith = (...findings: object[]) => ({ findings, data: { harms: [] } });

test.each([
  ["workload-violated", "anomaly"],
  ["invariant-broken", "invariant"],
  ["assertion-broken", "assertion"],
])("%s does not come again in a run that only has another %s", (kind, check) => {
  const told = findingOf(kind, { [check]: "first" });
  const same = findingOf(kind, { [check]: "first", key: "another" });
  const other = findingOf(kind, { [check]: "second" });

  expect(findingsAlike(runWith(other), told)).toEqual([]);
  expect(findingsAlike(runWith(other, same), told)).toEqual([same]);
});

test("a crash comes again whatever the text of its error is", () => {
  const again = findingOf("node-crashed", { error: "the manifest is empty" });

  expect(findingsAlike(runWith(again), findingOf("node-crashed", { error: "the manifest is short" }))).toEqual([again]);
});

/** Returns the faults that the story of a long run shows if it cannot try any. Its write is at the time 20. */
async function showUntried(
  faults: [kind: string, from: number, to: number][],
  isExplained: boolean,
): Promise<string[]> {
  const [write, read] = traceOf([
    ["client", "client-answered", { node: "n" }],
    ["client", "client-answered", { node: "n" }],
  ]).map((record, at) => ({ ...record, time: at === 0 ? 20 : 100 }));
  const run = {
    trace: { records: [write, read] },
    operations: Array.from({ length: 100 }, () => ({ by: "client" })),
    machines: { nodes: ["n"] },
    faults: faults.map(([kind, from, to]) => ({
      planned: { fault: { kind } },
      fate: "fired",
      injection: { hosts: ["n"], from, to },
    })),
    recursWith: () => Promise.resolve(undefined),
  };
  const clues = [write, read].flatMap((record) => clueAt(record, Weight.ESSENTIAL));
  const { shown } = await neededFaults(run, { kind: "lost-write", time: 100 }, clues, isExplained);
  return shown.map(({ planned, injection }) => `${planned.fault.kind} at ${injection.from}`).sort();
}

test.each([
  { isExplained: false, others: ["disk-slow at 10", "disk-slow at 11", "disk-stall at 12"] },
  { isExplained: true, others: [] },
])(
  "a long run shows each crash after its write, although other faults are nearer: $others",
  async ({ isExplained, others }) => {
    const shown = await showUntried(
      [
        ["power-loss", 1, 2],
        ["clog", 5, 100],
        ["disk-slow", 10, 100],
        ["disk-slow", 11, 100],
        ["disk-stall", 12, 100],
        ["kill", 30, 31],
        ["graceful-stop", 40, 41],
        ["power-loss", 50, 51],
      ],
      isExplained,
    );
    expect(shown).toEqual([...others, "graceful-stop at 40", "kill at 30", "power-loss at 50"]);
  },
);

test.each([
  { when: "the finding needs it", without: "no", excludable: ["short-transfer"] },
  { when: "the finding comes without it too", without: "same", excludable: undefined },
  { when: "a similar finding comes without it", without: "alike", excludable: undefined },
  { when: "no further run could tell", without: undefined, excludable: undefined },
])("a story suggests removing a kind of fault only if a run has shown that it matters: $when", async (each) => {
  const records = traceOf([["client", "client-answered", { node: "n" }]]);
  const [short, kill] = ["short-transfer", "kill"].map((kind) => ({
    planned: { fault: { kind } },
    fate: "fired",
    injection: { hosts: ["n"], from: 0, to: 1 },
  }));
  const tried: object[][] = [];
  const run = {
    isCompiled: true,
    trace: { records },
    operations: [],
    machines: { nodes: ["n"] },
    faults: [short, kill],
    recursWith(kept: object[]) {
      tried.push(kept);
      return Promise.resolve(kept.includes(kill) ? each.without : "no");
    },
  };
  const { summary } = await neededFaults(run, { kind: "lost-write", time: 100 }, clueAt(records[0], Weight.ESSENTIAL));
  expect(summary.excludable).toEqual(each.excludable);
  expect(tried.filter((kept) => kept.length === 1 && kept[0] === kill)).toHaveLength(1);
});

test.each([
  { when: "no further run can tell", lostAt: 50, recurs: () => undefined },
  { when: "either would do", lostAt: 30, recurs: (kept: object[]) => (kept.length > 0 ? "same" : "no") },
])("of two power losses, a story leads with the one whose damage it shows, if $when", async ({ lostAt, recurs }) => {
  const times = [20, lostAt, 51, 100];
  const records = traceOf([
    ["client", "client-answered", { node: "n" }],
    ["n", "disk-lost-bytes", { path: "/log" }],
    ["n", "host-started", {}],
    ["client", "client-answered", { node: "n" }],
  ]).map((record, at) => ({ ...record, time: times[at] }));
  const run = {
    trace: { records },
    operations: Array.from({ length: 100 }, () => ({ by: "client" })),
    machines: { nodes: ["n"] },
    faults: [30, 50].map((from) => ({
      planned: { fault: { kind: "power-loss" } },
      fate: "fired",
      injection: { hosts: ["n"], from, to: from + 1 },
    })),
    recursWith: (kept: object[]) => Promise.resolve(recurs(kept)),
  };
  const clues = records.flatMap((record) => clueAt(record, Weight.ESSENTIAL));
  const { shown } = await neededFaults(run, { kind: "lost-write", time: 100 }, clues, true);
  expect(shown[0].injection.from).toBe(lostAt);
});
