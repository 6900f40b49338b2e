import { expect, test } from "vitest";
import { findingNamed, measureNamed } from "../../../explain/story/topic.ts";

test("a user's rule goes before a metric of the same name", () => {
  const finding = { kind: "workload-violated", rule: { name: "write-latency" }, message: { id: "", params: {} } };
  const report = { findings: [finding], data: { harms: [] } };
  expect(measureNamed({ ...report, findings: [] }, "write-latency")).toEqual({ measure: "write-latency" });
  expect(measureNamed(report, "write-latency")).toBeUndefined();
  expect(findingNamed(report, "write-latency")).toBe(finding);
});
