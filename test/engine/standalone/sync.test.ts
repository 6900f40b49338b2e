// @module-tag posix
import { join } from "node:path";
import { expect, it } from "vitest";
import { openDatabase, WriteBatch } from "../../../engine/index.ts";
import { temporaryFolder } from "../../library/engine/support/folder.ts";
import { MemoryDisk } from "../support/memory-disk.ts";
import { MemoryHost } from "../support/memory-host.ts";
import { key, open } from "./databases.ts";

it.each([
  [undefined, undefined, 4],
  [undefined, false, 0],
  [false, undefined, 0],
  [false, true, 4],
])("with sync %s at opening and %s for each write, four writes make %i syncs", async (atOpening, sync, syncs) => {
  const fs = new MemoryDisk().mount();
  const options = atOpening === undefined ? {} : { sync: atOpening };
  const database = await openDatabase({ host: new MemoryHost(fs, 1), fs, directory: "/db", options });
  const each = sync === undefined ? undefined : { sync };
  await database.put(key(0), key(0), each);
  await database.delete(key(0), each);
  await database.deleteRange(key(0), key(1), each);
  await database.write(new WriteBatch().delete(key(0)), each);
  expect(database.metrics().logSyncs).toBe(syncs);
});

it("64 writers share each sync", { tags: ["slow"] }, async () => {
  // A write for which the reserve must grow begins a group of its own.
  const database = await open(join(temporaryFolder(), "db"), { reserveSpace: false });
  const writers = Array.from({ length: 64 }, async (_, writer) => {
    for (let round = 0; round < 10; round++) await database.put(key(writer), key(round));
  });
  await Promise.all(writers);
  expect(database.metrics().logSyncs).toBe(10);
});
