import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ReadPoints } from "../../../engine/base/read-points.ts";
import { type RangeTombstone, RangeTombstoneList, RangeTombstones } from "../../../engine/table/range-tombstones.ts";
import { bytes, text } from "../support/bytes.ts";

const key = fc.nat(12).map((n) => bytes(String.fromCharCode(97 + n)));
const tombstone = fc.record({ from: key, to: key, sequence: fc.integer({ min: 1, max: 30 }) });

function naiveCover(tombstones: readonly RangeTombstone[], k: string, limit: number): number {
  const covering = tombstones.filter(
    ({ from, to, sequence }) => (text(from) as string) <= k && k < (text(to) as string) && sequence <= limit,
  );
  return Math.max(0, ...covering.map(({ sequence }) => sequence));
}

describe("range tombstones", () => {
  const list = fc.uniqueArray(tombstone, { selector: ({ sequence }) => sequence, maxLength: 30 });

  it("find the newest range delete that covers a key, as a search through all of them does", () => {
    fc.assert(
      fc.property(list, fc.nat(31), (tombstones, limit) => {
        const fragments = new RangeTombstones(tombstones);
        const growing = new RangeTombstoneList();
        for (const [i, each] of tombstones.entries()) {
          growing.add(each);
          const k = bytes("e");
          expect(growing.find(k, 0, 1, limit)?.sequence ?? 0).toBe(naiveCover(tombstones.slice(0, i + 1), "e", limit));
        }
        for (let n = 0; n < 14; n++) {
          const k = String.fromCharCode(97 + n);
          expect(fragments.cover(bytes(`.${k}.`), 1, 2, limit)).toBe(naiveCover(tombstones, k, limit));
          expect(growing.find(bytes(k), 0, 1, limit)?.sequence ?? 0).toBe(naiveCover(tombstones, k, limit));
        }
      }),
    );
  });

  it("give the same answers after they are split, and joining their fragments restores their number", () => {
    fc.assert(
      fc.property(list, key, (tombstones, cut) => {
        const whole = new RangeTombstones(tombstones);
        const pieces = whole.within();
        expect(pieces.length).toBe(
          tombstones.filter(({ from, to }) => (text(from) as string) < (text(to) as string)).length,
        );
        const halves = [whole.within(undefined, cut), whole.within(cut)];
        for (const [i, half] of halves.entries()) {
          for (let n = 0; n < 14; n++) {
            const k = String.fromCharCode(97 + n);
            const inside = i === 0 ? k < (text(cut) as string) : k >= (text(cut) as string);
            expect(naiveCover(half, k, 31)).toBe(inside ? naiveCover(tombstones, k, 31) : 0);
          }
        }
      }),
    );
  });

  it("take little time when a queue deletes everything up to its head again and again", { tags: ["slow"] }, () => {
    const count = 20_000;
    const keyAt = (n: number): Uint8Array => bytes(String(n).padStart(6, "0"));
    const heads = Array.from({ length: count }, (_, i) => ({ from: keyAt(0), to: keyAt(i + 1), sequence: i + 1 }));
    const all = new RangeTombstones(heads);
    expect(all.cover(keyAt(100), 0, 6, count)).toBe(count);
    expect(all.cover(keyAt(100), 0, 6, 200)).toBe(200);
    expect(all.cover(keyAt(100), 0, 6, 100)).toBe(0);
    expect(all.within()).toHaveLength(count);
    const last = { from: keyAt(0), to: keyAt(count), sequence: count };
    expect(all.needed(new ReadPoints([], count), () => true).within()).toEqual([last]);
  });
});
