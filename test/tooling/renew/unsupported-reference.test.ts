// @module-tag slow
import { expect, test } from "vitest";
import { readPage } from "../../../tooling/manual/pages.js";
import { unsupportedReference } from "../../../tooling/renew/unsupported-reference.js";
import { collectUnsupported } from "../../../tooling/renew/unsupported-tables.ts";

const tables = collectUnsupported();
const page = unsupportedReference(tables);

test("a system call is listed as refused, as ending a run, or not at all if it is answered", () => {
  const { refusedCalls, missingCalls } = tables;
  expect(refusedCalls).toEqual(expect.arrayContaining(["membarrier", "splice"]));
  expect(missingCalls).toEqual(expect.arrayContaining(["mount", "tuxcall"]));
  const answered = ["brk", "fsync", "write"];
  expect([...refusedCalls, ...missingCalls].filter((name) => answered.includes(name))).toEqual([]);
});

test("each kind of refusal in the sources becomes a row, with its remedy", () => {
  expect(page).toMatch(/^\| `IPv6` \| `EAFNOSUPPORT` \| .*0\.0\.0\.0 \|$/m);
  expect(page).toContain("| `made the system call …` |");
  expect(page).toMatch(/^\| `node:sqlite` \| .*node-sqlite3-wasm \|$/m);
  expect(page).toContain("| `worker_threads.Worker` |");
  expect(page).toContain("| `created a BroadcastChannel` |");
});

test("docs/unsupported.md has every refusal of the sources", () => {
  expect(readPage("docs/unsupported.md")).toBe(page);
});
