import { expect, test } from "vitest";
import { colourOf, FAMILIES, familyOf } from "../../topologies/families.ts";

test("a variant and a planted bug belong to the family of their mode", () => {
  expect(["raft:lease+tick=5ms", "raft:lease+RF-15", "upgrade:raft"].map(familyOf)).toEqual([
    "raft",
    "raft",
    "upgrade",
  ]);
});

test.each(["raft:removed", "raft", "./raft:lease.mjs", "constructor"])(
  "%s is of no family, whatever it sounds like",
  (id) => {
    expect([familyOf(id), colourOf(id)]).toEqual(["other", "olive"]);
  },
);

test("a family offers only its own modes, and no two groups of rows have the same place", () => {
  for (const { modes, defaultMode = [], flawed = [], playground = [], compared = [] } of FAMILIES) {
    const offered = [defaultMode, flawed, playground, ...compared.map((rows) => rows.modes)].flat();
    expect(offered.filter((mode) => !modes.includes(mode))).toEqual([]);
  }
  const places = FAMILIES.flatMap(({ compared = [] }) => compared.map(({ place }) => place));
  expect([...new Set(places)]).toEqual(places);
});
