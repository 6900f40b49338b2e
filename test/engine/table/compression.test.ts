import fc from "fast-check";
import { snappyCompress, snappyUncompress } from "hysnappy";
import { describe, expect, it } from "vitest";
import { MalformedBytesError, putFixed32 } from "../../../engine/base/coding.ts";
import { type Codec, CODECS, compressBlock, decompressBlock } from "../../../engine/table/compression.ts";
import { type Database, type EngineOptions, InvalidOptionError, openDatabase } from "../../../engine/index.ts";
import { NamedStream } from "../../../sim/random.ts";
import { bytes } from "../support/bytes.ts";
import { contentOf } from "../support/ledger.ts";
import { MemoryDisk } from "../support/memory-disk.ts";
import { MemoryHost } from "../support/memory-host.ts";

function withLength(length: number, compressed: ArrayLike<number>): Uint8Array {
  const stored = new Uint8Array(4 + compressed.length);
  putFixed32(stored, 0, length);
  stored.set(compressed, 4);
  return stored;
}

const restore = (codec: Codec, stored: Uint8Array): Uint8Array => decompressBlock(codec, stored, 0, stored.length);

const SAMPLE = bytes("the same bytes, the same bytes, the same bytes on every machine. ".repeat(3));
const COMPRESSED_SAMPLE = {
  deflate: "wwAAACvJSFUoTsxNVUiqLEkt1lHAz1fIz1NILUstqlTITUzOyMxL1SOgAZ1PCwMA",
  snappy: "wwAAAMMBPHRoZSBzYW1lIGJ5dGVzLCB2EABEIG9uIGV2ZXJ5IG1hY2hpbmUuejEAPlEA/kEATkEA",
};

describe.each(["snappy", "deflate"] as const)("compression of blocks with %s", (method) => {
  const codec = CODECS[method];
  const store = (block: Uint8Array): Uint8Array | undefined => {
    const compressed = compressBlock(codec, block);
    return compressed && withLength(block.length, compressed);
  };

  it("restores the original, and is skipped if it saves less than an eighth", () => {
    const repetitive = fc
      .tuple(fc.uint8Array({ minLength: 1, maxLength: 20 }), fc.integer({ min: 1, max: 300 }))
      .map(([piece, times]) => new Uint8Array(piece.length * times).map((_, i) => piece[i % piece.length] as number));
    let compressed = 0;
    fc.assert(
      fc.property(fc.oneof(repetitive, fc.uint8Array({ maxLength: 2_000 })), (block) => {
        const stored = store(block);
        if (stored === undefined) return;
        compressed++;
        expect(stored.length).toBeLessThanOrEqual(block.length - block.length / 8);
        expect(restore(codec, stored)).toEqual(block);
        const wrong = stored.slice();
        wrong[0] = (wrong[0] as number) ^ 1;
        expect(() => restore(codec, wrong)).toThrow(MalformedBytesError);
        expect(() => restore(codec, stored.subarray(0, 3))).toThrow(MalformedBytesError);
      }),
    );
    expect(compressed).toBeGreaterThan(20);
    expect(store(new Uint8Array(0))).toBeUndefined();
    expect(store(new Uint8Array(500).map((_, i) => (i * i * 131) >> 3))).toBeUndefined();
  });

  it("is skipped for blocks so large that they would count as damaged", () => {
    expect(store(new Uint8Array(codec.maxBytes + 1))).toBeUndefined();
  });

  it("gives the same bytes on every machine, whatever was compressed before", () => {
    fc.assert(
      fc.property(fc.nat(SAMPLE.length), (start) => {
        store(SAMPLE.subarray(start));
        expect(Buffer.from(store(SAMPLE) as Uint8Array).toString("base64")).toBe(COMPRESSED_SAMPLE[method]);
      }),
    );
  });

  it("throws only its own error for any bytes, and reads sound blocks afterwards", () => {
    const sound = store(SAMPLE) as Uint8Array;
    fc.assert(
      fc.property(fc.integer({ min: 4, max: sound.length - 1 }), fc.uint8Array({ maxLength: 6 }), (at, noise) => {
        const damaged = Uint8Array.of(...sound.subarray(0, at), ...noise, ...sound.subarray(at + 1));
        let outcome: unknown;
        try {
          outcome = restore(codec, damaged).length;
        } catch (error) {
          outcome = (error as Error).constructor;
        }
        expect([SAMPLE.length, MalformedBytesError]).toContain(outcome);
        expect(restore(codec, sound)).toEqual(SAMPLE);
      }),
      { numRuns: 200 },
    );
  });

  it("makes tables smaller, and all settings can read them", { tags: ["slow"] }, async () => {
    const disk = new MemoryDisk();
    const open = (compression: EngineOptions["compression"]): Promise<Database> => {
      const fs = disk.mount();
      return openDatabase({ host: new MemoryHost(fs, 1), fs, directory: "/db", options: { compression } });
    };
    const sizes: number[] = [];
    for (const compression of ["none", method, "none"] as const) {
      const database = await open(compression);
      for (let i = 0; i < 500; i++) await database.put(bytes(`key${i}`), bytes(`a value that repeats itself ${i % 7}`));
      await database.flush();
      sizes.push(database.version.level(0)[0]?.size as number);
      expect((await contentOf(database)).size).toBe(500);
      await database.verify();
      await database.close();
    }
    expect((sizes[1] as number) * 3).toBeLessThan(sizes[0] as number);
    expect(sizes[2]).toBe(sizes[0]);
    await expect(open("zip" as "none")).rejects.toThrow(InvalidOptionError);
  });
});

it("Snappy restores blocks of every size as hysnappy does, also into a used buffer", { tags: ["slow"] }, () => {
  const room = new Uint8Array(1 << 16);
  const sizes = fc.oneof(fc.integer({ min: 1, max: 5_000 }), fc.integer({ min: 20_000, max: 300_000 }));
  fc.assert(
    fc.property(sizes, fc.constantFrom(3, 70, 400, 70_000), fc.nat(), (size, longest, seed) => {
      const random = new NamedStream(`block/${seed}`);
      const block = new Uint8Array(size);
      for (let at = 0; at < size;) {
        const distance = random.below(2) * Math.min(at, 1 + random.below(longest));
        const end = Math.min(size, at + 1 + random.below(longest));
        for (; at < end; at++) block[at] = distance === 0 ? random.below(256) : (block[at - distance] as number);
      }
      const compressed = CODECS.snappy.compress(block);
      // This function takes a new instance, which has no earlier blocks in its memory.
      expect(Buffer.compare(compressed, snappyCompress(block))).toBe(0);
      const stored = withLength(size, compressed);
      expect(Buffer.compare(decompressBlock(CODECS.snappy, stored, 0, stored.length, room), block)).toBe(0);
      expect(Buffer.compare(snappyUncompress(compressed, size), block)).toBe(0);
    }),
  );
});

it("Snappy's output does not depend on the blocks that it has compressed before", () => {
  const random = new NamedStream("few different bytes");
  const blocks = Array.from({ length: 20 }, () => Uint8Array.from({ length: 2_000 }, () => random.below(3)));
  const compress = (block: Uint8Array): string => Buffer.from(CODECS.snappy.compress(block)).toString("hex");
  expect(blocks.toReversed().map(compress).toReversed()).toEqual(blocks.map(compress));
});

it.each([0, 1, 4, 5, 60, 61, 255, 256, 257])("Snappy encodes %i random or equal bytes as hysnappy does", (length) => {
  const random = new NamedStream("literal");
  for (const block of [Uint8Array.from({ length }, () => random.below(256)), new Uint8Array(length)]) {
    expect(CODECS.snappy.compress(block)).toEqual(snappyCompress(block));
  }
});

it("Snappy reads a copy whose distance has four bytes", () => {
  const stored = withLength(5, [5, 1 << 2, 1, 2, (2 << 2) | 3, 2, 0, 0, 0]);
  expect([...restore(CODECS.snappy, stored)]).toEqual([1, 2, 1, 2, 1]);
});

it.each([
  ["ends within a literal", [8, 7 << 2, 1, 2, 3]],
  ["ends too early", [8, 3 << 2, 1, 2, 3, 4]],
  ["goes on too long", [8, 3 << 2, 1, 2, 3, 4, 0b1_1101, 4]],
  ["copies from before its beginning", [8, 3 << 2, 1, 2, 3, 4, 1, 5]],
  ["copies from no distance", [8, 3 << 2, 1, 2, 3, 4, 1, 0]],
  ["states another length", [4, 3 << 2, 1, 2, 3, 4]],
])("a block of Snappy that %s is malformed", (_, compressed) => {
  expect([...restore(CODECS.snappy, withLength(8, [8, 3 << 2, 1, 2, 3, 4, 1, 4]))]).toEqual([1, 2, 3, 4, 1, 2, 3, 4]);
  expect(() => restore(CODECS.snappy, withLength(8, compressed))).toThrow(MalformedBytesError);
});
