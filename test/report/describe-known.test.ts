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

test("a finding that may need milder faults too names its need as the rarest", () => {
  const finding = { kind: "lost-write" } as const;
  expect(describeFinding({ ...finding, needs: "disk-error" }, "en")).toMatch(saying("hunt-rarest-need"));
  expect(describeFinding({ ...finding, needs: "no-fault" }, "en")).toMatch(saying("hunt-needs"));
});
