// @module-tag posix
import { expect, test } from "vitest";
import type { FileSystem } from "../../../host/file-system.ts";
import { FileSystemError } from "../../../host/file-system-error.ts";
import { FaultlineLevel } from "../../../library/abstract-level/faultline-level.ts";
import { onDisk } from "../../../library/engine/on-disk.ts";
import { SimulatedMachine } from "../../../library/engine/simulated-machine.ts";

test("a level whose close() fails can be closed and opened again", async () => {
  const place = new SimulatedMachine().onDisk("/people");
  let fails = false;
  const fs = Object.create(place.fs, {
    open: {
      value: async (path: string, flags: number) => {
        const handle = await place.fs.open(path, flags);
        const { datasync } = handle;
        return Object.assign(handle, {
          datasync: () =>
            fails ? Promise.reject(new FileSystemError("EIO", "fdatasync", path)) : datasync.call(handle),
        });
      },
    },
  }) as FileSystem;
  const level = new FaultlineLevel({ ...place, fs });
  await level.put("ada", "1815");
  fails = true;
  await expect(level.close()).rejects.toMatchObject({
    code: "LEVEL_DATABASE_NOT_CLOSED",
    cause: { code: "LEVEL_IO_ERROR", cause: { code: "EIO" } },
  });
  fails = false;
  await level.close();
  await level.open();
  expect(await level.get("ada")).toBe("1815");
  await level.close();
});

test("a path that is missing or empty is refused, and does not mean the current directory", () => {
  for (const path of ["", undefined as unknown as string]) {
    expect(() => new FaultlineLevel(path)).toThrow("a level needs a path");
    expect(() => onDisk(path)).toThrow(TypeError);
  }
});

test("nextv() stops at its limit in bytes, and all() still returns everything", async () => {
  const level = new FaultlineLevel(new SimulatedMachine().onDisk("/photos"), { sync: false });
  await level.batch(["a", "b", "c", "d"].map((key) => ({ type: "put", key, value: "v".repeat(10_000) })));
  expect(await level.iterator().nextv(1_000)).toHaveLength(2);
  expect(await level.iterator({ highWaterMarkBytes: 0 }).nextv(1_000)).toHaveLength(1);
  expect(await level.keys().nextv(1_000)).toHaveLength(4);
  expect(await level.values().all()).toHaveLength(4);
  await level.close();
});
