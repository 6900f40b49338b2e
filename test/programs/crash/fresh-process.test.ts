// @module-tag slow
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { bundleForNode } from "../../../tooling/programs/bundle-for-node.js";

describe("in a process of their own", () => {
  let seen: Record<string, unknown>;

  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), "faultline-fresh-"));
    const program = await bundleForNode(join(import.meta.dirname, "support/fresh-process.ts"), folder);
    seen = JSON.parse(execFileSync(process.execPath, ["--no-warnings", program], { encoding: "utf8" })) as typeof seen;
    return () => rmSync(folder, { recursive: true });
  });

  test("tests leave functions and listeners as they found them, and promises unwatched", () => {
    expect(seen).toMatchObject({ changed: false, watched: false });
  });

  test("a timer that a library leaves keeps its disk, and promises are watched only until it has ended", () => {
    expect(seen).toMatchObject({ watchedAfterTimers: false });
  });

  test.skipIf(!isBuiltin("node:sqlite"))("the author is told that node:sqlite is native code", () => {
    expect(seen["native"]).toContain("it may use native code, whose files are not simulated: node:sqlite");
  });
});
