import { expect, test } from "vitest";
import { changeSource } from "../../bench/flaws/designs.ts";
import { FLAWS } from "../../bench/flaws/flaws.ts";
import { TUNED_STORAGE_FLAWS, UNSEEN_STORAGE_FLAWS } from "../../bench/flaws/storage-flaws.ts";

test.each([...FLAWS, ...TUNED_STORAGE_FLAWS, ...UNSEEN_STORAGE_FLAWS])(
  "$design $name changes one line of today's design",
  ({ design, change }) => {
    const correct = changeSource(design, []).split("\n");
    const flawed = changeSource(design, [change]).split("\n");
    expect(flawed.filter((line, place) => line !== correct[place])).toHaveLength(1);
  },
);
