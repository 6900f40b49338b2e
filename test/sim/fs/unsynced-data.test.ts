// @module-tag slow
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TRUNCATION } from "../../../sim/fs/data-entry.ts";
import { FileBytes } from "../../../sim/fs/file-bytes.ts";
import { Slab } from "../../../sim/fs/slab.ts";
import { UnsyncedData } from "../../../sim/fs/unsynced-data.ts";

const MAX_SIZE = 20_000;
const place = fc.nat(MAX_SIZE);
const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constant("write" as const), at: place, length: fc.integer({ min: 1, max: 9_000 }) }),
  },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("truncate" as const), at: place, length: fc.constant(0) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("settle" as const), at: fc.nat(25), length: fc.constant(0) }) },
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constant("read" as const), at: place, length: fc.integer({ min: 1, max: 12_000 }) }),
  },
);

function extended(content: Uint8Array, length: number): Uint8Array {
  const longer = new Uint8Array(Math.max(content.length, length));
  longer.set(content);
  return longer;
}

/** Compares bytes natively: the test runner's matchers compare them one by one. */
function same(a: Uint8Array, b: Uint8Array | undefined): boolean {
  return b !== undefined && Buffer.compare(a, b) === 0;
}

describe("the unsynced data of a file", () => {
  it(
    "gives the durable content with all changes applied, for logs of any length, and is made durable in order",
    { tags: ["long"] },
    () => {
      fc.assert(
        fc.property(fc.array(step, { minLength: 1, maxLength: 150, size: "max" }), (steps) => {
          const bytes = new FileBytes();
          const data = new UnsyncedData(bytes);
          let live: Uint8Array = new Uint8Array(0);
          const images: Uint8Array[] = [live];
          let fill = 0;
          for (const { do: what, at, length } of steps) {
            if (what === "write") {
              const slab = new Slab(length + 3);
              slab.bytes.fill(++fill);
              live = extended(live, at + length).fill(fill, at, at + length);
              data.append({ position: at, length, slab, start: 3, sizeAfter: live.length, direct: false });
              images.push(live);
            } else if (what === "truncate") {
              live = extended(live, at).slice(0, at);
              data.append({
                position: at,
                length: TRUNCATION,
                slab: undefined,
                start: 0,
                sizeAfter: at,
                direct: false,
              });
              images.push(live);
            } else if (what === "settle") {
              const position = Math.min(data.end, data.base + at);
              data.settle(position);
              const durable = new Uint8Array(data.durableSize);
              expect(bytes.read(durable, 0, MAX_SIZE * 2, 0)).toBe(durable.length);
              expect(same(durable, images[position])).toBe(true);
            } else if (at < live.length) {
              const count = Math.min(length, live.length - at);
              const buffer = new Uint8Array(count + 2).fill(0xee);
              data.read(buffer, 1, count, at);
              expect(same(buffer.subarray(1, count + 1), live.subarray(at, at + count))).toBe(true);
              expect([buffer[0], buffer[count + 1]]).toEqual([0xee, 0xee]);
            }
          }
        }),
        { numRuns: 300 },
      );
    },
  );
});
