import { expect, test } from "vitest";
import { nameCaseRun } from "../../report/describe-retest.ts";
import { saying } from "../support/saying.ts";

test("a run that was tried for a case is not given the bare name of that case", () => {
  const entries = [
    { case: "a.json" },
    { case: "b.json", retest: { run: { scenario: "register", seed: 7 } } },
    { case: "c.json", retest: { run: { variant: 3 } } },
  ];
  expect(nameCaseRun("a.json", entries, "en")).toBe("a.json");
  expect(nameCaseRun("b.json", entries, "en")).toMatch(saying("case-run-seed", { file: "b.json", seed: 7 }));
  expect(nameCaseRun("c.json", entries, "en")).toMatch(saying("case-run-variant", { file: "c.json", variant: 3 }));
});
