// @module-tag slow
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { BUNDLED_FOLDERS } from "../../../tooling/source-folders.js";
import { bundled } from "../support/faultline.ts";

const ROOT = join(import.meta.dirname, "../../..");
beforeAll(bundled, 120_000);

test("a hunt in a clone saves its case outside the sources, and Git ignores it", () => {
  const clone = mkdtempSync(join(tmpdir(), "faultline-clone-"));
  onTestFinished(() => rmSync(clone, { recursive: true }));
  const git = (...words: string[]): string => execFileSync("git", words, { cwd: clone, encoding: "utf8" });
  git("init", "--quiet");
  copyFileSync(join(ROOT, ".gitignore"), join(clone, ".gitignore"));

  const design = join(ROOT, "test/cli/fixtures/volatile-design.mjs");
  const hunt = ["hunt", design, ..."--seed 1 --runs 50 --tries 0 --workers 1".split(" ")];
  const { status } = spawnSync(process.execPath, [join(ROOT, "cli/faultline.js"), ...hunt], { cwd: clone });

  expect([status, readdirSync(join(clone, "cases")).length]).toEqual([1, 1]);
  // These folders include all that the build's hash covers.
  expect(readdirSync(clone).filter((name) => BUNDLED_FOLDERS.includes(name))).toEqual([]);
  expect(git("status", "--porcelain")).toBe("?? .gitignore\n");
});
