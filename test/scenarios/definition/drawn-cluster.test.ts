import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { drawCluster } from "../../../scenarios/definition/drawn-cluster.ts";
import { NamedStream } from "../../../sim/random.ts";

test("half of the drawn clusters have locks with a lease, of 200 ms", () => {
  const random = new NamedStream("clusters");
  const leases = Array.from({ length: 1_000 }, () => drawCluster(random).mount.leaseTime ?? []).flat();
  expect(new Set(leases)).toEqual(new Set([200 * MILLISECOND]));
  expect(Math.abs(leases.length - 500)).toBeLessThan(50);
});
