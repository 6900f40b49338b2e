import fc from "fast-check";
import { expect, test } from "vitest";
import { OpenFlag } from "../../../host/file-system.ts";
import { drawOutcome } from "../../../sim/fs/power-loss/crash-choice.ts";
import { PAGE_BYTES } from "../../../sim/fs/page.ts";
import { NamedStream } from "../../../sim/random.ts";
import { codeOf, contentOf, onDisk, text, World } from "./support/world.ts";

const PAGES = 5;
const step = fc.record({
  kind: fc.constantFrom("write", "write", "sync", "truncate"),
  position: fc.nat(PAGES * PAGE_BYTES),
  length: fc.integer({ min: 1, max: 3 * PAGE_BYTES }),
});

test.each(["strict", "ordered"] as const)(
  "a synced page survives every power loss, and reads do not change (%s)",
  { tags: ["slow"] },
  (crashModel) => {
    const random = new NamedStream("outcomes");
    const property = fc.property(fc.array(step, { minLength: 4 }), fc.nat(PAGES), (steps, page) => {
      const disk = new World("seed", false).disk("disk", { crashModel });
      const { volume } = disk;
      const file = volume.create(volume.root, "log");
      volume.syncDirectory(volume.root, volume.order);
      const from = page * PAGE_BYTES;
      let expected = Buffer.alloc(0);
      for (const [index, { kind, position, length }] of [
        ...steps,
        { kind: "sync", position: from, length: 1 },
      ].entries()) {
        if (kind === "write") {
          const slab = volume.slabs.copy(Buffer.alloc(length, index + 1), 0, length);
          volume.write(file, slab, volume.slabs.start, length, position, false);
          expected = Buffer.concat([expected], Math.max(expected.length, position + length));
          expected.fill(index + 1, position, position + length);
        } else if (kind === "truncate") {
          volume.truncate(file, position);
          expected = Buffer.concat([expected], position);
        } else volume.syncFile(file, file.unsynced.end, volume.order, file.unsynced.findPartialRange(position, length));
        expect(expected.equals(contentOf(disk, "/log"))).toBe(true);
      }
      const copy = disk.snapshot();
      for (const dirty of copy.dirtyFiles) copy.settleFile(dirty, dirty.unsynced.end);
      expect(expected.equals(contentOf({ volume: copy }, "/log"))).toBe(true);
      disk.crash(drawOutcome(disk.crashChoices(), random));
      const pageOf = (content: Uint8Array): Buffer => Buffer.concat([content.subarray(from)], PAGE_BYTES);
      expect(pageOf(contentOf(disk, "/log")).equals(pageOf(expected))).toBe(true);
    });
    fc.assert(property);
  },
);

test("a failed sync of a range drops only the pages of that range", async () => {
  const { disk } = await onDisk(async (fs, _host, _world, { faults }) => {
    const file = await fs.open("/log", OpenFlag.WRITE | OpenFlag.CREATE);
    await file.write(text("a"), 0, 1, 0);
    await file.write(text("b"), 0, 1, PAGE_BYTES);
    faults.add({ fault: { kind: "sync-failure", mode: "marked-clean" } });
    expect(await codeOf(file.syncRange?.(0, 1) as Promise<void>)).toBe("EIO");
    faults.clear();
  });
  disk.crash();
  const content = contentOf(disk, "/log");
  expect([content[0], content[PAGE_BYTES]]).toEqual([0, 98]);
});
