import { expect, test } from "vitest";
import { describeFinding } from "../../report/describe-known.ts";
import { saying } from "../support/saying.ts";

test("the title of a crash marks the values that it leaves out", () => {
  expect(describeFinding({ kind: "node-crashed", detail: "exited with status #" }, "en")).toBe(
    "A node crashed: exited with status …",
  );
});

test("the name of an assertion stays as its author wrote it", () => {
  expect(describeFinding({ kind: "assertion-broken", detail: "rule #3" }, "en")).toMatch(/: rule #3$/);
});

test("a finding requires its fault only if the experiments have shown that", () => {
  const finding = { kind: "lost-write", needs: "disk-error" } as const;
  expect(describeFinding(finding, "en")).toMatch(saying("hunt-needs"));
  const unproved = describeFinding({ ...finding, mayNeedLess: true }, "en");
  expect(unproved).toMatch(saying("hunt-needs-at-most"));
  expect(unproved).not.toMatch(saying("hunt-needs"));
});
