// @module-tag posix
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "vite";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { createNodeHost, type NodeHost } from "../../../host/nodejs/node-host.ts";
import type { FileSystem } from "../../../host/file-system.ts";

let program: string;
let directory: string;
let host: NodeHost;
let disk: FileSystem;

beforeAll(async () => {
  program = mkdtempSync(join(tmpdir(), "faultline-lock-holder-"));
  await build({
    configFile: false,
    logLevel: "error",
    build: {
      ssr: join(import.meta.dirname, "lock-holder.ts"),
      outDir: program,
      rolldownOptions: { output: { entryFileNames: "[name].mjs" } },
    },
  });
});

afterAll(() => rmSync(program, { recursive: true }));

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "faultline-host-"));
  host = createNodeHost({ mounts: { local: directory } });
  disk = host.fs("local");
});

afterEach(async () => {
  await host.end();
  rmSync(directory, { recursive: true });
});

/** Starts a process that asks for the lock, and waits for its answer: "taken" or an error code. */
async function otherProcess(): Promise<{ child: ChildProcess; answer: string }> {
  const child = spawn(process.execPath, [join(program, "lock-holder.mjs"), directory, "/LOCK"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [answer] = (await once(child.stdout, "data")) as [Buffer];
  return { child, answer: answer.toString().trim() };
}

async function codeOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => "none",
    (error: unknown) => (error as { code: string }).code,
  );
}

describe("a lock on a real file", () => {
  it("excludes other processes", { tags: ["slow"] }, async () => {
    await disk.lock("/LOCK");
    expect((await otherProcess()).answer).toBe("EAGAIN");
  });

  it("is held by another process until that process is killed", { tags: ["slow"] }, async () => {
    const { child, answer } = await otherProcess();
    expect(answer).toBe("taken");
    expect(await codeOf(disk.lock("/LOCK"))).toBe("EAGAIN");
    child.kill("SIGKILL");
    await once(child, "exit");
    expect(await codeOf(disk.lock("/LOCK"))).toBe("none");
  });

  it("does not look held if no process can be started to take it", async () => {
    writeFileSync(join(directory, "flock"), "not executable");
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv("PATH", directory);
    await expect(disk.lock("/LOCK")).rejects.toMatchObject({ code: "ENOLCK", cause: { code: "EACCES" } });
  });
});
