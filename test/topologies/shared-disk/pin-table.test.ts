import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { PinTable } from "../../../topologies/shared-disk/pin-table.ts";

const LEASE = 100;
const everything = (): boolean => true;

describe("pins", () => {
  test("end exactly after the duration of a lease", () => {
    const pins = new PinTable(LEASE);
    pins.state({ holder: "r", number: 1, tables: [4, 5] }, 10, everything);
    expect(pins.isPinned(4, 10)).toBe(true);
    expect(pins.isPinned(4, 109)).toBe(true);
    expect(pins.isPinned(4, 110)).toBe(false);
    expect(pins.pinned(109)).toEqual([4, 5]);
    expect(pins.pinned(110)).toEqual([]);
  });

  test("follow the holder's latest statement, even if an older one arrives later", () => {
    const pins = new PinTable(LEASE);
    pins.state({ holder: "r", number: 2, tables: [5] }, 0, everything);
    expect(pins.state({ holder: "r", number: 1, tables: [4] }, 1, everything)).toEqual({ granted: false });
    expect(pins.state({ holder: "r", number: 2, tables: [4] }, 1, everything)).toEqual({ granted: false });
    expect(pins.pinned(1)).toEqual([5]);
  });

  test("are granted only for tables that exist", () => {
    const pins = new PinTable(LEASE);
    const grant = pins.state({ holder: "r", number: 1, tables: [4, 5, 6] }, 0, (table) => table !== 5);
    expect(grant).toEqual({ granted: true, missing: [5] });
    expect(pins.pinned(1)).toEqual([4, 6]);
  });

  // Seed 20261225037 of ranked-failover: a compaction had removed the table from the version, but it did not count as obsolete yet.
  test("are renewed for a table that is pinned, even if nothing else says that it exists", () => {
    const pins = new PinTable(LEASE);
    pins.state({ holder: "r", number: 1, tables: [4] }, 0, everything);
    const nothing = (): boolean => false;
    expect(pins.state({ holder: "r", number: 2, tables: [4] }, 50, nothing)).toEqual({ granted: true, missing: [] });
    expect(pins.isPinned(4, 120)).toBe(true);
    expect(pins.state({ holder: "r", number: 3, tables: [4] }, 150, nothing)).toEqual({ granted: true, missing: [4] });
  });

  test("match a simple model that remembers every statement", () => {
    const step = fc.record({
      wait: fc.integer({ min: 0, max: 60 }),
      holder: fc.constantFrom("a", "b", "c"),
      number: fc.integer({ min: 1, max: 8 }),
      tables: fc.uniqueArray(fc.integer({ min: 1, max: 5 }), { maxLength: 4 }),
      forgets: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const pins = new PinTable(LEASE);
        const sentence: { holder: string; tables: readonly number[]; at: number }[] = [];
        let now = 0;
        for (const { wait, holder, number, tables, forgets } of steps) {
          now += wait;
          if (forgets) pins.forgetExpired(now);
          const { granted } = pins.state({ holder, number, tables }, now, everything);
          if (granted) sentence.push({ holder, tables, at: now });
          const latest = ["a", "b", "c"].flatMap((each) => sentence.findLast((one) => one.holder === each) ?? []);
          const expected = new Set(latest.flatMap((one) => (now - one.at < LEASE ? one.tables : [])));
          expect(pins.pinned(now)).toEqual([...expected].sort((x, y) => x - y));
          for (let table = 1; table <= 5; table++) expect(pins.isPinned(table, now)).toBe(expected.has(table));
        }
      }),
    );
  });
});
