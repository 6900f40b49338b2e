import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const GATE = join(import.meta.dirname, "../../tooling/gate.js");
const list = (...words: string[]) => spawnSync(process.execPath, [GATE, "--list", ...words], { encoding: "utf8" });
const jobs = (...words: string[]) => JSON.parse(list(...words).stdout) as string[];

test("the full gate has the first tier and more, and GitHub can call each job by its name", { tags: ["slow"] }, () => {
  const [first, full] = [jobs(), jobs("--full")];
  expect(first).toContain("tests");
  expect(full.slice(0, first.length)).toEqual(first);
  expect(new Set(full).size).toBe(full.length);
  expect(first).not.toContain("many-seeds");
  expect(jobs("many-seeds")).toEqual(["many-seeds"]);
});

test.each([["test"], ["--ful"], ["--full", "tests"]])(
  "the gate refuses %s instead of running less",
  { tags: ["slow"] },
  (...words) => {
    const { status, stderr } = list(...words);
    expect(status).toBe(2);
    expect(stderr).toContain("--full");
  },
);
