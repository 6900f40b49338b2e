// @module-tag posix
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { OutputError, writeOutput } from "../../files/output-file.ts";
import { pattern, saying } from "../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-output-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("an output file", () => {
  test("is written into new folders if needed", () => {
    const path = join(folder, "a", "b", "c.json");
    writeOutput(path, "1");
    writeOutput(path, "2");
    expect(readFileSync(path, "utf8")).toBe("2");
  });

  test.skipIf(process.platform === "win32").each([0o600, 0o640])(
    "keeps the mode %d of the file that it replaces",
    (mode) => {
      const path = join(folder, `private-${mode}`);
      writeOutput(path, "1");
      chmodSync(path, mode);
      writeOutput(path, "2");
      expect(statSync(path).mode & 0o777).toBe(mode);
    },
  );

  test("leaves the target of a link alone that has its temporary name", () => {
    const other = join(folder, "other");
    writeFileSync(other, "kept");
    symlinkSync(other, join(folder, `.linked.${process.pid}.tmp`));
    writeOutput(join(folder, "linked"), "new");
    expect(readFileSync(other, "utf8")).toBe("kept");
  });

  test("is refused if part of its path is a file", () => {
    writeFileSync(join(folder, "file"), "");
    expect(() => writeOutput(join(folder, "file", "x", "y.json"), "")).toThrow(pattern`${saying("output-ENOTDIR")}$`);
  });

  test.runIf(existsSync("/proc/self"))("is refused if its folder cannot be made", () => {
    expect(() => writeOutput("/proc/no-such/folder/x.json", "")).toThrow(OutputError);
    expect(() => writeOutput("/proc/x.json", "")).toThrow(OutputError);
  });
});
