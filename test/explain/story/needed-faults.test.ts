import { expect, test } from "vitest";
import { clueAt, Weight } from "../../../explain/story/clues.ts";
import { findingsAlike, neededFaults } from "../../../explain/story/needed-faults.ts";
import { traceOf } from "../support/trace-of.ts";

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

test.each([
  ["during", 1, ["fault-began", "program-exited"]],
  ["after", 3, []],
])("an untried stop is told only if the known cause lies within it: a truncation %s it", async (_, cause, kinds) => {
  const records = traceOf([
    ["n", "fault-began", { fault: "graceful-stop" }],
    ["n", "file-truncated", { path: "/log", length: 0 }],
    ["n", "program-exited", { signal: "SIGTERM", status: 0 }],
    ["n", "file-truncated", { path: "/log", length: 0 }],
  ]);
  const strike = { hosts: ["n"], from: 0, to: records[2].time };
  const run = {
    trace: { records },
    machines: { nodes: ["n"] },
    faults: [{ planned: { fault: { kind: "graceful-stop" } }, fate: "fired", strike }],
    recursWith: () => Promise.resolve(undefined),
  };
  const finding = { kind: "lost-write", time: records[3].time };

  const { clues } = await neededFaults(run, finding, clueAt(records[cause], Weight.ESSENTIAL), true);

  expect(clues.map(({ record }) => record.data.kind)).toEqual(kinds);
});
