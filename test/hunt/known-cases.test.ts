// @module-tag posix
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readKnownCases } from "../../hunt/known-cases.ts";
import type { Case } from "../../runs/plans/case.ts";
import { saying } from "../support/saying.ts";

const SAVED = JSON.parse(readFileSync("test/hunt/fixtures/kafka-1.0.0.json", "utf8")) as Case;
const home = mkdtempSync(join(tmpdir(), "faultline-known-"));
afterAll(() => rmSync(home, { recursive: true }));

function save(name: string, content: unknown): string {
  writeFileSync(join(home, name), JSON.stringify(content));
  return join(home, name);
}

function caseOf(topology: string, shows: Case["shows"] = { finding: "lost-write" }): Case {
  return { ...SAVED, shows, plan: { ...SAVED.plan, topology } };
}

test("of a folder only the design's cases count, whereas a named file counts for any design, and only once", () => {
  mkdirSync(join(home, "open"));
  const own = save("open/own.json", caseOf("single"));
  save("open/other.json", caseOf("raft:lease"));
  save("open/plan.json", caseOf("single").plan);
  const named = save("named.json", caseOf("raft:lease"));
  const notes: string[] = [];
  const known = readKnownCases([join(home, "open"), named, own], "single", ({ id }) => notes.push(id));
  expect(known.map(({ file }) => file)).toEqual([own, named]);
  expect(notes).toEqual(["run-case-skipped", "hunt-known-skipped"]);
});

test.each([
  ["a bare plan", caseOf("single").plan],
  ["an older case that does not say which crash it shows", caseOf("single", { finding: "node-crashed" })],
])("%s is refused, with the command that repairs it", (_, content) => {
  const file = save("vague.json", content);
  expect(() => readKnownCases([file], "single")).toThrow(`faultline shrink ${file} --out ${file}`);
});

test("a misspelt path is refused", () => {
  expect(() => readKnownCases(["open-bgus"], "single")).toThrow(saying("hunt-known-missing", { path: "open-bgus" }));
});
