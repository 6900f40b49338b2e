import { expect, test } from "vitest";
import { OpenFlag } from "../../../host/file-system.ts";
import { codeOf, onDisk } from "./support/world.ts";

const CREATE = OpenFlag.READ_WRITE | OpenFlag.CREATE;

test("an open file is traced under its present name, and keeps its inode", async () => {
  const { world } = await onDisk(async (fs) => {
    await fs.mkdir("/a");
    const file = await fs.open("/a/log.new", CREATE);
    for (const change of [
      () => fs.rename("/a/log.new", "/a/log"),
      () => fs.rename("/a", "/b"),
      () => fs.unlink("/b/log"),
    ]) {
      await change();
      await file.sync();
    }
  });
  const syncs = world.traced("file-synced");
  expect(syncs.map(({ path }) => path)).toEqual(["/a/log", "/b/log", "/b/log"]);
  expect(new Set(syncs.map(({ inode }) => inode))).toEqual(new Set([expect.any(Number)]));
});

test.each([
  [/log$/, "EIO"],
  [/new$/, "ok"],
])("a fault for %s ends the sync of a renamed file with %s", (path, code) =>
  onDisk(async (fs, _host, _world, disk) => {
    const file = await fs.open("/log.new", CREATE);
    await fs.rename("/log.new", "/log");
    disk.faults.add({ fault: { kind: "error", code: "EIO", when: "before" }, path });
    expect(await codeOf(file.sync())).toBe(code);
  }),
);
