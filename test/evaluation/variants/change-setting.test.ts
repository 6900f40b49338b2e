import { expect, test } from "vitest";
import { DEFAULT_SYSTEM as system } from "../../../evaluation/system.ts";
import { changeSetting, parseRange } from "../../../evaluation/variants/change-setting.ts";
import { listDeployed } from "../../../evaluation/variants/deployed.ts";
import { spreadValues } from "../../../evaluation/variants/steps.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { VariantError } from "../../../scenarios/definition/parameters.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { named } from "../support/measured.ts";

const supervised = named("wal-stream:semi:supervised");

const valuesOf = (variant: Topology) =>
  Object.fromEntries(listDeployed(variant, system).map(({ name, value }) => [name, value]));

test("the timers of a lease keep their proportion to its term, and no other setting changes", () => {
  expect(valuesOf(changeSetting(supervised, system, "leaseTerm", 30 * SECOND))).toEqual({
    ...valuesOf(supervised),
    leaseTerm: 30 * SECOND,
    leaseInterval: 10 * SECOND,
    leasePatience: 10 * SECOND,
  });
});

test("a range takes durations, and is refused if it is reversed or has an impossible end", () => {
  expect(parseRange(supervised, system, "leaseTerm", "1s..30s")).toEqual({ from: SECOND, to: 30 * SECOND });
  expect(parseRange(supervised, system, "leaseTerm", "30s..1s")).toBeUndefined();
  expect(() => parseRange(named("raft:read-index"), system, "tick", "0ms..50ms")).toThrow(VariantError);
});

test("a curve has even steps over a narrow range, and equal factors over a wide one", () => {
  expect(spreadValues({ from: 20 * MILLISECOND, to: 60 * MILLISECOND })).toEqual(
    [20, 30, 40, 50, 60].map((each) => each * MILLISECOND),
  );
  expect(spreadValues({ from: SECOND, to: 16 * SECOND })).toEqual([1, 2, 4, 8, 16].map((each) => each * SECOND));
});
