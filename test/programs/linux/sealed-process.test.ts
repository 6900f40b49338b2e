// @module-tag posix
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SealedProcess } from "../../../programs/linux/sealed/sealed-process.ts";

test.runIf(process.platform === "linux")("a process that has taken over the id of a sealed one keeps its files", () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-sealed-"));
  const path = join(folder, "file");
  writeFileSync(path, "content");
  const fd = openSync(path, "r+");
  onTestFinished(() => {
    closeSync(fd);
    rmSync(folder, { recursive: true });
  });
  expect(() => new SealedProcess({ pid: process.pid, orders: fd, reports: fd, threads: 0 })).toThrow("has lost");
  expect(readFileSync(path, "utf8")).toBe("content");
});
