// @module-tag slow
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { EngineOptions } from "../../engine/index.ts";
import { TINY } from "./support/bytes.ts";
import { type DiskProvider, MEMORY_DISK, REAL_DISK, STANDALONE_MEMORY_DISK } from "./support/disks.ts";
import { historyOf, Model, operation } from "./support/metamorphic.ts";
import { Tested } from "./support/tested-database.ts";

const NO_CACHES: Partial<EngineOptions> = { blockCacheBytes: 0, maxOpenTables: 1 };

/** A database must give the same answers under each of these options. */
const OPTION_SETS: readonly (readonly [string, Partial<EngineOptions>])[] = [
  ["the defaults", {}],
  ["everything tiny", { ...TINY, writeBufferBytes: 400, walBytesPerSync: 60 }],
  ["a table a write", { ...TINY, writeBufferBytes: 1, level0StopTrigger: 4, slowdownDelay: 0 }],
  ["no caches and no filter", { ...TINY, ...NO_CACHES, bloomBitsPerKey: 0, writeBufferBytes: 300 }],
  ["an entry a block", { ...TINY, blockBytes: 1, blockRestartInterval: 1, tableBytes: 200, writeBufferBytes: 600 }],
  ["compressed", { ...TINY, compression: "deflate", blockBytes: 400, writeBufferBytes: 1_000 }],
  ["compressed fast", { ...TINY, compression: "snappy", blockBytes: 400, writeBufferBytes: 1_000 }],
  ["two levels", { ...TINY, levelCount: 2, level0CompactionTrigger: 2, writeBufferBytes: 500 }],
  ["many small tables", { ...TINY, tableBytes: 1, level1Bytes: 1, levelSizeMultiplier: 2, writeBufferBytes: 800 }],
];

const RUNS = Number(process.env["METAMORPHIC_RUNS"] ?? 12);

async function compareWithModel(provider: DiskProvider, sets: typeof OPTION_SETS, numRuns: number): Promise<void> {
  await fc.assert(
    fc.asyncProperty(fc.array(operation, { maxLength: 120, size: "max" }), async (operations) => {
      const expected = await historyOf(new Model(), operations);
      for (const [name, options] of sets) {
        const disk = provider.create();
        try {
          const tested = await new Tested(disk, options).start();
          expect(await historyOf(tested, operations), name).toEqual(expected);
          await tested.end();
        } finally {
          await disk.dispose();
        }
      }
    }),
    { numRuns },
  );
}

describe("the same operations", () => {
  it("give the same results with every set of options, and the same as a sorted list", { tags: ["long"] }, async () => {
    await compareWithModel(MEMORY_DISK, OPTION_SETS, RUNS);
  });

  it("give these results in the engine as a library", async () => {
    await compareWithModel(STANDALONE_MEMORY_DISK, OPTION_SETS, RUNS);
  });

  it("give these results on a real disk too", async () => {
    await compareWithModel(REAL_DISK, [["tiny", TINY]], Math.ceil(RUNS / 3));
  });
});
