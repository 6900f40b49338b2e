import { expect, test } from "vitest";
import type { FileInode } from "../../../sim/fs/inode.ts";
import { PAGE_BYTES } from "../../../sim/fs/page.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import { text, World } from "./support/world.ts";

const MAX_FILE_BYTES = 2 * PAGE_BYTES;
const SPARSE_BYTES = 2 ** 40;

function createSparseFile(): { volume: Volume; file: FileInode } {
  const { volume } = new World("seed", false).disk("disk", { maxFileBytes: MAX_FILE_BYTES });
  volume.maxSparseBytes = SPARSE_BYTES;
  const file = volume.create(volume.root, "sparse");
  volume.truncate(file, SPARSE_BYTES);
  return { volume, file };
}

function write(volume: Volume, file: FileInode, content: string, position: number): number {
  const slab = volume.slabs.copy(text(content), 0, content.length);
  return volume.write(file, slab, volume.slabs.start, content.length, position, false);
}

/** Returns the two bytes before the limit for data, and the two bytes after it. */
function readAroundLimit(volume: Volume, file: FileInode): string {
  const buffer = Buffer.alloc(4, "?");
  volume.read(file, buffer, 0, buffer.length, MAX_FILE_BYTES - 2);
  return buffer.toString().replaceAll("\0", "_");
}

test("a sparse file takes no data beyond the largest size of other files", () => {
  const { volume, file } = createSparseFile();
  const tooLarge = expect.objectContaining({ code: "EFBIG" }) as Error;
  expect(write(volume, file, "abcd", MAX_FILE_BYTES - 2)).toBe(2);
  expect(() => write(volume, file, "cd", MAX_FILE_BYTES)).toThrow(tooLarge);
  expect(() => volume.allocate(file, MAX_FILE_BYTES, 1, { clears: "zero" })).toThrow(tooLarge);
  expect(readAroundLimit(volume, file)).toBe("ab__");
});

test("a hole that is punched through a whole sparse file clears its last data, and keeps its size", () => {
  const { volume, file } = createSparseFile();
  write(volume, file, "abcd", MAX_FILE_BYTES - 2);
  volume.allocate(file, 0, SPARSE_BYTES, { keepsSize: true, clears: "punch" });
  expect(readAroundLimit(volume, file)).toBe("____");
  expect(file.size).toBe(SPARSE_BYTES);
});
