// @module-tag posix
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packInts, packWords } from "../../../programs/linux/abi/words.ts";
import { readImage, type Image } from "../../../programs/linux/elf/image.ts";

const X86_64 = 62;
const ARM_64 = 183;

/** A static executable whose only segment is the file itself. */
function createExecutable(processor: number): Buffer {
  return Buffer.concat([
    Buffer.concat([Buffer.from("\u007FELF\u0002\u0001\u0001")], 16),
    packInts(2 | (processor << 16), 1),
    packWords(0x40_0078, 64, 0, 0, 1),
    packInts(1, 5),
    packWords(0, 0x40_0000, 0x40_0000, 128, 128, 4096, 0),
  ]);
}

function save(bytes: Buffer): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-image-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "program"), bytes);
  return join(folder, "program");
}

test("an executable is read without being run, and a later change is noticed", () => {
  const path = save(createExecutable(X86_64));
  const image = readImage(path) as Image;
  expect(image).toMatchObject({ entry: 0x40_0078, isRelocatable: false, interpreter: undefined, needed: [] });
  expect(image.file.hasChanged()).toBe(false);
  writeFileSync(path, "another");
  expect(image.file.hasChanged()).toBe(true);
});

test("a file for another processor is no image", () => {
  expect(readImage(save(createExecutable(ARM_64)))).toBeUndefined();
});

test.each([4, 20, 70, 127])("a file that is cut off after %i bytes is no image", (length) => {
  expect(readImage(save(createExecutable(X86_64).subarray(0, length)))).toBeUndefined();
});
