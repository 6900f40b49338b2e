// @module-tag posix
import { cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { contentHash } from "../../../files/content-hash.ts";
import { wasiDesign } from "../../../programs/server/maelstrom/index.ts";
import { appendSources, recordSources } from "../../../programs/wasi/source-record.ts";
import { saying } from "../../support/saying.ts";
import { assemble, storeSource } from "./programs.ts";

const home = mkdtempSync(join(tmpdir(), "faultline-sources-"));
afterAll(() => rmSync(home, { recursive: true }));
const code = readFileSync(assemble(join(home, "plain.wasm"), storeSource({})));

/** Builds a module, and returns a function for the paths in a copy of its folder. */
function buildAndMove(): (path: string) => string {
  const folder = mkdtempSync(join(home, "module-"));
  for (const name of ["bin", "wal"]) mkdirSync(join(folder, name));
  for (const name of ["go.mod", "main.go", "wal/wal.go", "wal/crc.go"]) writeFileSync(join(folder, name), name);
  const program = join(folder, "bin/store.wasm");
  const record = recordSources(program, [folder, join(folder, "wal")], [join(folder, "go.mod")]);
  writeFileSync(program, appendSources(code, record));
  cpSync(folder, `${folder}-moved`, { recursive: true });
  return (path) => join(`${folder}-moved`, path);
}

test.each(["main.go", "wal/wal.go", "wal/added.go", "go.mod"])("a program is refused after an edit of %s", (name) => {
  const at = buildAndMove();
  writeFileSync(at(name), "edited");
  expect(() => wasiDesign(at("bin/store.wasm"))).toThrow(saying("wasi-outdated", { source: name }));
  expect(wasiDesign(at("bin/store.wasm"), { oldBuild: true }).wasiProgram?.hash).toBe(contentHash(code));
});

test("a program is refused after one file of a package is removed", () => {
  const at = buildAndMove();
  rmSync(at("wal/crc.go"));
  expect(() => wasiDesign(at("bin/store.wasm"))).toThrow(saying("wasi-outdated", { source: "crc.go" }));
});

test("a program is refused after the only file of a package is renamed", () => {
  const at = buildAndMove();
  renameSync(at("main.go"), at("server.go"));
  expect(() => wasiDesign(at("bin/store.wasm"))).toThrow(saying("wasi-outdated", { source: "server.go" }));
});

test("a program runs after an edit of a test, and without its sources", () => {
  const at = buildAndMove();
  for (const name of ["main_test.go", ".#main.go", "README.md"]) writeFileSync(at(name), "edited");
  expect(() => wasiDesign(at("bin/store.wasm"))).not.toThrow();
  for (const name of ["main.go", "wal"]) rmSync(at(name), { recursive: true });
  for (const name of ["go.mod", "other.go"]) writeFileSync(at(name), "of another project");
  expect(() => wasiDesign(at("bin/store.wasm"))).not.toThrow();
});
