// @module-tag posix
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { explainGoFailure } from "../../../programs/go/explain-failure.ts";

const Dir = mkdtempSync(join(tmpdir(), "faultline-hints-"));
afterAll(() => rmSync(Dir, { recursive: true }));
writeFileSync(join(Dir, "lock_unix.go"), "package sys\nfunc Lock() {}\nfunc Unlock() {}\n");
writeFileSync(join(Dir, "size_linux.go"), "package sys\nconst Size = 1\n");

const library = {
  ImportPath: "example.com/sys",
  Name: "sys",
  Dir,
  GoFiles: ["doc.go"],
  IgnoredGoFiles: ["lock_unix.go", "size_linux.go"],
};
const caller = { ImportPath: "example.com/app", Name: "main", GoFiles: ["main.go"], Imports: [library.ImportPath] };

test.each([
  ["the library itself", library, ""],
  ["a package that imports it", caller, "sys."],
  ["a package that imports it under another name", caller, "alias."],
])("each missing file gets a name of its own in the library's folder, if %s fails", (_, failed, prefix) => {
  const errors = ["Lock", "Unlock", "Size"].map((name) => `a.go:1:1: undefined: ${prefix}${name}\n`).join("");
  const error = explainGoFailure(`# ${failed.ImportPath}\n${errors}`, failed, [library, caller]);
  expect(JSON.stringify(error).match(/\w+_wasip1.go/g)).toEqual(["lock_unix_wasip1.go", "size_linux_wasip1.go"]);
  expect(JSON.stringify(error).match(/"path":"[^"]*"/g)).toEqual(Array(2).fill('"path":"example.com/sys"'));
});
