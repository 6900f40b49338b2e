import fc from "fast-check";
import { expect, it } from "vitest";
import { FileBytes } from "../../../sim/fs/file-bytes.ts";

const call = fc.record({
  file: fc.nat({ max: 5 }),
  call: fc.constantFrom("write", "truncate", "copy", "clear"),
  position: fc.nat({ max: 1_500 }),
  length: fc.integer({ min: 1, max: 700 }),
  fill: fc.integer({ min: 1, max: 255 }),
});

/** Cuts a list of bytes, or extends it with zeros. */
function sized(content: readonly number[], length: number): number[] {
  return Array.from({ length }, (_, at) => content[at] ?? 0);
}

it("keeps its content when copies of it are modified", { tags: ["slow"] }, () => {
  fc.assert(
    fc.property(fc.array(call, { maxLength: 40 }), (calls) => {
      const files = Array.from({ length: 6 }, () => ({ bytes: new FileBytes(), expected: [] as number[] }));
      for (const { file, call: what, position, length, fill } of calls) {
        const target = files[file] as (typeof files)[number];
        if (what === "write") {
          // Write from the middle of a larger buffer, as slabs do.
          target.bytes.write(new Uint8Array(length + 2).fill(fill, 1, length + 1), 1, length, position);
          target.expected = sized(target.expected, Math.max(target.expected.length, position + length));
          target.expected.fill(fill, position, position + length);
        } else if (what === "truncate") {
          target.bytes.truncate(position);
          target.expected = sized(target.expected, position);
        } else if (what === "copy") {
          files[(file + 1) % 6] = { bytes: target.bytes.copy(position), expected: target.expected.slice(0, position) };
        } else {
          target.bytes.clear();
          target.expected = [];
        }
      }
      for (const { bytes, expected } of files) {
        const content = new Uint8Array(3_000);
        const count = bytes.read(content, 0, 3_000, 0);
        expect([...content.subarray(0, count)]).toEqual(expected);
      }
    }),
    { numRuns: 200, seed: 5 },
  );
});
