// @module-tag posix
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { listCompiledSources } from "../../hunt/compiled-sources.ts";
import { findSourceExcerpt } from "../../hunt/source-excerpt.ts";

const project = mkdtempSync(join(tmpdir(), "faultline-source-"));
afterAll(() => rmSync(project, { recursive: true }));
const [store, vendored] = ["src", "vendor"].map((folder) => {
  const path = join(project, folder, "store.go");
  mkdirSync(join(project, folder));
  writeFileSync(path, "func load() {\n\topen()\n\tif torn {\n\t\tpanic(1)\n\t}\n}\n");
  utimesSync(path, new Date(1000), new Date(1000));
  return path;
});
const LATER = new Date(2000);
const FRAME = "main.load (store.go:4)";

test("a crash shows the innermost line whose file is at hand", () => {
  expect(findSourceExcerpt(["log.Panic (log.go:9)", FRAME], [store], LATER)).toEqual({
    file: "store.go",
    line: 4,
    lines: ["open()", "if torn {", "\tpanic(1)"],
  });
});

test.each([
  ["the file was edited since", FRAME, [store], new Date(0)],
  ["two files have the name", FRAME, [store, vendored], LATER],
  ["the file lacks the function", "bolt.commit (store.go:4)", [store], LATER],
  ["the file lacks the line", "main.load (store.go:40)", [store], LATER],
])("a crash shows no line if %s", (_, frame, paths, since) => {
  expect(findSourceExcerpt([frame], paths, since)).toBeUndefined();
});

test("only a program inside the project has its sources there", () => {
  expect(listCompiledSources(join(project, "store.wasm"), project)).toEqual([store]);
  expect(listCompiledSources("/usr/bin/store", project)).toEqual([]);
});
