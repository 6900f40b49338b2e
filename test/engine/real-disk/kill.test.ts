// @module-tag posix
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { bundleForNode } from "../../../tooling/programs/bundle-for-node.js";
import { judge, KillOrdeal } from "./kill-ordeal.ts";
import { applyTo, operation } from "./operations.ts";

const ROUNDS = 6;

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "faultline-kill-"));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function contentAfter(n: number): Map<string, string> {
  const content = new Map<string, string>();
  for (let i = 1; i <= n; i++) applyTo(content, operation(i));
  return content;
}

describe("a process killed at random moments", () => {
  it(
    "keeps every acknowledged write, a prefix of the others, and only complete batches",
    { tags: ["slow"] },
    async () => {
      const program = await bundleForNode(fileURLToPath(new URL("./victim.ts", import.meta.url)), folder);
      const ordeal = new KillOrdeal(program, mkdtempSync(join(folder, "ordeal-")), Math.random);
      // On a busy machine, some processes are killed before they write anything. Count only rounds with writes.
      const { toll } = ordeal;
      while (toll.rounds - toll.beforeOpen < ROUNDS || toll.writes <= ROUNDS) {
        await expect(ordeal.round()).resolves.toBeUndefined();
      }
    },
  );

  it("the check detects a missing write and half a batch", () => {
    const start = { number: 0, content: new Map<string, string>() };
    expect(judge(contentAfter(50), start, 45, 55)).toEqual({ kept: 50 });
    expect(judge(contentAfter(44), start, 45, 55)).toEqual({
      wrong: "writes up to 45 were acknowledged, those up to 44 are there",
    });
    let batch = 45;
    while (operation(batch).changes.length < 3) batch++;
    const half = contentAfter(batch - 1);
    applyTo(half, { sync: false, changes: operation(batch).changes.slice(0, -1) });
    expect(judge(half, start, 40, batch)).toHaveProperty("wrong");
  });
});
