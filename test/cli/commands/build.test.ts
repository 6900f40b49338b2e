// These tests need no Go. Those that compile are in test/wasi/builds/.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { answer } from "../support/faultline.ts";

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "faultline-build-"));
  vi.stubEnv("PATH", home);
  vi.stubEnv("TMPDIR", home);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

async function refusalOf(words: string): Promise<string> {
  const { code, err } = await answer(`build ${words} --out ${home}/store.wasm`);
  expect(code).toBe(254);
  expect(readdirSync(home).filter((name) => name !== "go")).toEqual([]);
  return err;
}

test("without Go, it says which versions to install", async () => {
  expect(await refusalOf(".")).toMatch(/^error: the command 'go' was not found\n {2}install a Go from 1\.24/);
});

test.each([
  ["go1.19.8", "Go 1.19.8 is too old"],
  ["devel go1.99-abc", "Go 1.99 is not supported"],
])("%s, whose standard library does not fit, is refused", async (GOVERSION, reason) => {
  const settings = JSON.stringify({ GOVERSION, GOROOT: home, GOMODCACHE: "", GOFLAGS: "" });
  writeFileSync(join(home, "go"), `#!/bin/sh\necho '${settings}'\n`, { mode: 0o755 });
  const refusal = await refusalOf(".");
  expect(refusal).toContain(reason);
  expect(refusal).toContain("install a Go from");
});

test("a misspelt folder is named", async () => {
  expect(await refusalOf("./cmd/sever")).toContain("./cmd/sever does not exist");
  expect(await refusalOf("--platform _platfrom")).toContain("_platfrom is not a folder with Go files");
});

test("the output cannot overwrite a source file", async () => {
  expect((await answer(`build --out ${home}/main.go`)).err).toContain("a name that ends in .wasm");
});
