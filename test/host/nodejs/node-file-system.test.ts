// @module-tag posix
import { existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OpenFlag } from "../../../host/file-system.ts";
import { FileSystemError } from "../../../host/file-system-error.ts";
import { Lifetime } from "../../../host/nodejs/lifetime.ts";
import { DEFAULT_BLOCKING_BYTES, NodeFileSystem } from "../../../host/nodejs/node-file-system.ts";

const { READ, WRITE, READ_WRITE, CREATE, EXCLUSIVE, TRUNCATE } = OpenFlag;

let directory: string;
let lifetime: Lifetime;
let watchFailures: unknown[];
let disk: NodeFileSystem;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "faultline-host-"));
  lifetime = new Lifetime();
  watchFailures = [];
  disk = new NodeFileSystem(directory, lifetime, (error) => watchFailures.push(error));
});

afterEach(async () => {
  await lifetime.end();
  rmSync(directory, { recursive: true });
  expect(watchFailures).toEqual([]);
});

/** The same disk with another limit for transfers on the caller's thread. */
function withBlockingBytes(bytes: number): NodeFileSystem {
  return new NodeFileSystem(directory, lifetime, (error) => watchFailures.push(error), bytes);
}

const bytes = (content: string): Uint8Array => new TextEncoder().encode(content);

async function put(path: string, content: string): Promise<void> {
  const file = await disk.open(path, WRITE | CREATE | TRUNCATE);
  await file.write(bytes(content), 0, bytes(content).length, 0);
  await file.close();
}

async function codeOf(call: Promise<unknown>): Promise<string> {
  const error = await call.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (error === undefined) return "none";
  expect(error).toBeInstanceOf(FileSystemError);
  return (error as FileSystemError).code;
}

function openDescriptors(): string[] {
  return existsSync("/proc/self/fd") ? readdirSync("/proc/self/fd") : [];
}

describe("files", () => {
  it("behaves like a byte array for reads, writes and truncation", { tags: ["slow"] }, async () => {
    const position = fc.integer({ min: 0, max: 5000 });
    const length = fc.integer({ min: 0, max: 5000 });
    const operation = fc.oneof(
      fc.record({ kind: fc.constant("write" as const), position, length, fill: fc.integer({ min: 1, max: 255 }) }),
      fc.record({ kind: fc.constant("read" as const), position, length }),
      fc.record({ kind: fc.constant("truncate" as const), length }),
    );
    // Transfers on the caller's thread, in the thread pool, or some on each.
    const blockingBytes = fc.constantFrom(DEFAULT_BLOCKING_BYTES, 0, 2500);
    let run = 0;
    await fc.assert(
      fc.asyncProperty(fc.array(operation, { maxLength: 20 }), blockingBytes, async (operations, atMost) => {
        const file = await withBlockingBytes(atMost).open(`/file-${run++}`, READ_WRITE | CREATE | EXCLUSIVE);
        let model = new Uint8Array(0);
        const resize = (size: number): void => {
          const grown = new Uint8Array(size);
          grown.set(model.subarray(0, size));
          model = grown;
        };
        for (const operation of operations) {
          if (operation.kind === "truncate") {
            await file.truncate(operation.length);
            resize(operation.length);
          } else if (operation.kind === "write") {
            const { position, length, fill } = operation;
            const buffer = new Uint8Array(length + 7).fill(fill);
            expect(await file.write(buffer, 7, length, position)).toBe(length);
            if (length > 0 && position + length > model.length) resize(position + length);
            model.fill(fill, position, position + length);
          } else {
            const { position, length } = operation;
            const buffer = new Uint8Array(length + 3).fill(0xee);
            const read = await file.read(buffer, 3, length, position);
            const expected = model.subarray(position, position + length);
            expect(read).toBe(expected.length);
            expect(buffer.subarray(3, 3 + read)).toEqual(expected);
            expect(buffer.subarray(0, 3)).toEqual(new Uint8Array(3).fill(0xee));
          }
        }
        expect((await file.stat()).size).toBe(model.length);
        await file.close();
      }),
      { numRuns: 60 },
    );
  });

  it("closes a file after the operations in progress, and refuses new ones", async () => {
    await put("/file", "");
    const file = await withBlockingBytes(0).open("/file", READ_WRITE);
    const block = new Uint8Array(1 << 16).fill(7);
    const writes = Array.from({ length: 32 }, (_, index) => file.write(block, 0, block.length, index * block.length));
    const closing = file.close();
    expect(await codeOf(file.sync())).toBe("EBADF");
    // Files opened meanwhile must not be given a descriptor that writes still use.
    const others = await Promise.all(Array.from({ length: 8 }, (_, n) => disk.open(`/other-${n}`, WRITE | CREATE)));
    expect(await Promise.all(writes)).toEqual(writes.map(() => block.length));
    await closing;
    expect((await disk.stat("/file")).size).toBe(32 * block.length);
    for (const other of others) expect((await other.stat()).size).toBe(0);
    for (const call of [
      file.read(block, 0, 1, 0),
      file.write(block, 0, 1, 0),
      file.datasync(),
      file.truncate(0),
      file.stat(),
      file.close(),
    ]) {
      expect(await codeOf(call)).toBe("EBADF");
    }
  });

  it("reports when the content last changed, in microseconds", async () => {
    await put("/file", "a");
    const before = (await disk.stat("/file")).modified;
    expect(Math.abs(before - Date.now() * 1000)).toBeLessThan(60e6);
    expect(Number.isSafeInteger(before)).toBe(true);
  });
});

describe("names", () => {
  it("errors contain the call, the paths within the mount, and the cause", async () => {
    const error = await disk.rename("/none", "/other").catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: "ENOENT", syscall: "rename", path: "/none", destination: "/other" });
    expect((error as Error).message).not.toContain(directory);
    expect((error as Error).cause).toMatchObject({ code: "ENOENT" });
  });

  it("converts unknown error codes to the closest known one", async () => {
    symlinkSync(join(directory, "loop"), join(directory, "loop"));
    expect(await codeOf(disk.open("/loop", READ))).toBe("EINVAL");
  });

  it("mounts only existing directories", () => {
    expect(() => new NodeFileSystem(join(directory, "none"), lifetime, () => undefined)).toThrow(/ENOENT/);
    writeFileSync(join(directory, "file"), "");
    expect(() => new NodeFileSystem(join(directory, "file"), lifetime, () => undefined)).toThrow(/ENOTDIR/);
  });
});

describe("the end of an incarnation", () => {
  it("closes every descriptor, and completes no further call", async () => {
    const before = openDescriptors().length;
    const completed: string[] = [];
    const file = await disk.open("/file", READ_WRITE | CREATE);
    const note = (call: Promise<unknown>, name: string): void => {
      call.then(
        () => completed.push(name),
        () => completed.push(`${name} failed`),
      );
    };
    const block = new Uint8Array(1 << 20);
    note(file.write(block, 0, block.length, 0), "write");
    note(disk.open("/other", WRITE | CREATE), "open");
    note(disk.syncDirectory("/"), "syncDirectory");
    note(disk.lock("/lock"), "lock");
    note(file.close(), "close");
    await lifetime.end();
    note(file.read(block, 0, 1, 0), "read after");
    note(file.read(block, 0, -1, 0), "bad read after");
    note(file.close(), "close after");
    note(disk.stat("/none"), "stat after");
    note(disk.open("/later", WRITE | CREATE), "open after");
    note(disk.lock("/later"), "lock after");

    const next = new Lifetime();
    const sameDisk = new NodeFileSystem(realpathSync(directory), next, () => undefined);
    const lock = await sameDisk.lock("/lock");
    await lock.release();
    await sameDisk.stat("/");
    expect(completed).toEqual([]);
    expect(await sameDisk.readdir("/")).not.toContain("later");
    expect(openDescriptors().length).toBe(before);
  });
});
