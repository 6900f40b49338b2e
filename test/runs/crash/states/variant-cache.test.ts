import { expect, test } from "vitest";
import { CrashStates, VariantCache } from "../../../../runs/crash/states/crash-states.ts";
import { copyVolume } from "../../../../sim/fs/copy-volume.ts";
import { PAGE_BYTES } from "../../../../sim/fs/page.ts";
import { NamedStream } from "../../../../sim/random.ts";
import { World } from "../../../sim/fs/support/world.ts";

test("the states of a file from before the sync of a range are not used after it", () => {
  const { volume } = new World("seed", false).disk("disk", {});
  const random = new NamedStream("states");
  const listStates = (cache: VariantCache): unknown[] => [
    ...new CrashStates(copyVolume(volume, volume.kernel), cache, random).states(100, random),
  ];
  const file = volume.create(volume.root, "log");
  for (const position of [0, PAGE_BYTES]) {
    const slab = volume.slabs.copy(Uint8Array.of(1), 0, 1);
    volume.write(file, slab, volume.slabs.start, 1, position, false);
  }
  const cache = new VariantCache(random);
  listStates(cache);
  volume.syncFile(file, file.unsynced.end, volume.order, file.unsynced.findPartialRange(PAGE_BYTES, 1));
  expect(listStates(cache)).toEqual(listStates(new VariantCache(random)));
});
