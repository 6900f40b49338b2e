import { expect, test } from "vitest";
import { findingsAlike } from "../../../explain/story/needed-faults.ts";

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
