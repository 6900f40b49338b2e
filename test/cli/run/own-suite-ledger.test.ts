// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { requestGeneralSuite, requestOwnSuite } from "../../../cli/run/own-suite.ts";
import { optionsWithSeeds } from "../../../cli/run/run-options.ts";
import { diskDesignSource } from "../support/disk-design.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-suite-ledger-"));
const design = join(folder, "design.mjs");
writeFileSync(design, diskDesignSource("true"));
const entries = [{ scenario: "register", topologies: [design, "single"] }];

afterAll(() => {
  rmSync(folder, { recursive: true });
});

test("in a user's suite, a built-in scenario owes its controls on the user's design, but not on a built-in one", async () => {
  const { modes } = await requestOwnSuite("mine", entries, optionsWithSeeds("1"), undefined);
  expect(modes.map(({ ledger }) => ledger)).toEqual([[], undefined]);
});

test("a built-in suite owes no controls on a user's design", async () => {
  const { modes } = await requestGeneralSuite("ci", entries, optionsWithSeeds("1"), undefined);
  expect(modes.map(({ ledger }) => ledger)).toEqual([undefined, undefined]);
});
