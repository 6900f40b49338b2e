import { expect, test } from "vitest";
import { writeImage } from "../../../sim/fs/disk-image.ts";
import type { FileInode } from "../../../sim/fs/inode.ts";
import { restoreFiles, saveFiles } from "../../../sim/fs/saved-files.ts";
import { volumeOptions } from "../../../sim/fs/virtual-disk.ts";
import { Volume } from "../../../sim/fs/volume.ts";
import { Kernel } from "../../../sim/kernel.ts";

const createVolume = (age = 0): Volume => new Volume(new Kernel({ seed: "", age }), volumeOptions({}));

test("a copy of saved files replaces a disk's content, with their inodes, modes, times, links, holes and final zeros", () => {
  const original = writeImage(createVolume(), [
    { path: "/db", mode: 0o700 },
    { path: "/db/log", mode: 0o600, content: Uint8Array.of(1, 0, 2, 0, 0) },
    { path: "/db/map", mode: 0o644, content: new Uint8Array() },
    { path: "/latest", mode: 0o777, target: "db/log" },
  ]);
  original.link(original.resolve("/db/log"), original.root, "twin");
  original.truncate(original.resolve("/db/map") as FileInode, 2 ** 30);
  const saved = saveFiles(original);
  const copy = writeImage(createVolume(1e9), [
    { path: "/db", mode: 0o755 },
    { path: "/db/old", mode: 0o755 },
  ]);
  restoreFiles(structuredClone(saved), copy, true);
  expect(saveFiles(copy)).toEqual(saved);
  expect(copy.resolve("/twin")).toBe(copy.resolve("/db/log"));
  expect([...copy.inodes.values()].filter(({ links }) => links > 0)).toHaveLength(5);
  expect(copy.usedBytes).toBe(original.usedBytes);
  const bytes = new Uint8Array(8).fill(9);
  copy.read(copy.resolve("/twin") as FileInode, bytes, 0, 8, 0);
  expect([...bytes]).toEqual([1, 0, 2, 0, 0, 9, 9, 9]);
});
