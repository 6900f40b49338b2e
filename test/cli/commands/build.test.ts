// @module-tag posix
// These tests need no Go. Those that compile are in test/wasi/builds/.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { pattern, saying } from "../../support/saying.ts";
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
  expect(await refusalOf(".")).toMatch(
    pattern`^error: ${saying("go-missing")}\n {2}${saying("go-install", { oldest: "1.24" })}`,
  );
});

test.each([
  ["go1.19.8", saying("go-too-old", { version: "1.19.8" })],
  ["devel go1.99-abc", saying("go-unsupported", { version: "1.99" })],
])("%s, whose standard library does not fit, is refused", async (GOVERSION, reason) => {
  const settings = JSON.stringify({ GOVERSION, GOROOT: home, GOMODCACHE: "", GOFLAGS: "" });
  writeFileSync(join(home, "go"), `#!/bin/sh\necho '${settings}'\n`, { mode: 0o755 });
  const refusal = await refusalOf(".");
  expect(refusal).toMatch(reason);
  expect(refusal).toMatch(saying("go-install"));
});

test.each([
  ["is ignored if the go on the PATH finds its own files", "go1.19.8", "1.19.8"],
  ["counts if the go on the PATH cannot do without it", "", "1.20.1"],
])("GOROOT %s", async (_, ownVersion, version) => {
  vi.stubEnv("GOROOT", "go1.20.1");
  // This go reports its root as its version, so that the refusal shows which root it had.
  const script = `root=\${GOROOT:-${ownVersion}}\n[ -n "$root" ] && printf '{"GOVERSION": "%s"}' "$root"`;
  writeFileSync(join(home, "go"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  expect(await refusalOf(".")).toMatch(saying("go-too-old", { version }));
});

test("a misspelt folder is named", async () => {
  expect(await refusalOf("./cmd/sever")).toMatch(saying("go-no-such-path", { path: "./cmd/sever" }));
  expect(await refusalOf("--platform _platfrom")).toMatch(saying("go-platform-empty", { folder: "_platfrom" }));
});

test("the output cannot overwrite a source file", async () => {
  expect((await answer(`build --out ${home}/main.go`)).err).toMatch(saying("go-output-name"));
});
