import { expect, test } from "vitest";
import { concurrencyOf } from "../../../evaluation/figures/concurrency.ts";
import { STANDARD_SYSTEMS } from "../../../evaluation/standard-systems.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { measured, named } from "../support/measured.ts";

function acrossRegions(design: string, writeP50: number): number | undefined {
  const changes = { rate: { rate: 40_000 }, rest: { writeP50 } };
  return concurrencyOf(named(design), measured({ [design]: changes }, STANDARD_SYSTEMS["three-regions"]));
}

test("distance raises the requests in progress only for a design whose writes wait for it", () => {
  expect(acrossRegions("shared-disk:careful", 2 * MILLISECOND)).toBe(512);
  expect(acrossRegions("raft:read-index", 71 * MILLISECOND)).toBeGreaterThan(10_000);
});

test("a design whose writes wait for uploads needs the requests of two of them", () => {
  expect(acrossRegions("object-store:writer", 200 * MILLISECOND)).toBe(2 * 8_000);
});

test("every machine that accepts writes needs requests of its own", () => {
  expect(acrossRegions("sharded:read-index", MILLISECOND)).toBe(3 * 512);
});

test("a design without measurements has no concurrency", () => {
  expect(concurrencyOf(named("raft:lease"), measured({ single: {} }))).toBeUndefined();
});
