// @module-tag posix
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { choosePlatformFiles, readPlatformFolder } from "../../../programs/go/platform-files.ts";
import { saying } from "../../support/saying.ts";

const home = mkdtempSync(join(tmpdir(), "faultline-platform-"));
afterAll(() => rmSync(home, { recursive: true }));

function writeFolder(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(home, "folder-"));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

const LIMIT = "package db\nconst maxMapSize = 1\n";
const fork = {
  ImportPath: "example.com/app/vendor/example.com/db.go",
  Dir: writeFolder({
    "bolt_amd64.go": `//go:build amd64\n// +build amd64\n${LIMIT}`,
    "db.go": "package db\nfunc size() int {\n\treturn maxMapSize\n}\n",
    "bolt_wasm.go": "package db\nconst (\n\tmaxMapSize = 2\n)\n",
  }),
  GoFiles: ["db.go"],
  IgnoredGoFiles: ["bolt_amd64.go"],
};

test("a fork of a known library gets its own file for another platform, with the same line numbers", () => {
  expect(choosePlatformFiles(fork, [])).toMatchObject([{ name: "bolt_amd64_wasip1.go", content: `\n\n${LIMIT}` }]);
});

test("a version that supports WASI itself gets nothing", () => {
  expect(choosePlatformFiles({ ...fork, GoFiles: ["db.go", "bolt_wasm.go"] }, [])).toEqual([]);
});

test("the user's file takes the place of the one that declares the same name", () => {
  const own = readPlatformFolder(writeFolder({ "example.com/db.go/own.go": LIMIT }));
  expect(choosePlatformFiles(fork, [own])).toMatchObject([{ name: "own.go" }]);
});

test("a file outside the folder of an import path is refused, because it would have no effect", () => {
  expect(() => readPlatformFolder(writeFolder({ "own.go": LIMIT }))).toThrow(
    saying("go-platform-loose", { file: /\S*own\.go/ }),
  );
});
