// @module-tag slow
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { bundleForNode } from "../../../tooling/programs/bundle-for-node.js";

let program: string;

beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-hangs-"));
  program = await bundleForNode(join(import.meta.dirname, "support/hangs.ts"), folder);
  return () => rmSync(folder, { recursive: true });
});

function start(timeoutFactor: string, ...args: string[]) {
  const child = spawn(process.execPath, [program, ...args], { env: { FAULTLINE_TIMEOUT_FACTOR: timeoutFactor } });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

test.each(["SIGINT", "SIGTERM", "SIGKILL"] as const)(
  "a test in an endless loop names its seed after %s",
  async (signal) => {
    const child = start("100");
    await once(child.stdout, "data");
    child.kill(signal);
    expect((await text(child.stderr)).match(/FAULTLINE_SEED=\d+/g)).toEqual(["FAULTLINE_SEED=3"]);
  },
);

test("it also names its seed while nobody stops it", async () => {
  const { stderr } = start("0.1");
  let printed = "";
  for await (const chunk of stderr) if ((printed += String(chunk)).includes("FAULTLINE_SEED=3")) break;
  expect(printed).toContain("FAULTLINE_SEED=3");
});

test("a test that ends names no seed", async () => {
  expect(await text(start("100", "passes").stderr)).toBe("");
});
