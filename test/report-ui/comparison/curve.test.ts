import { expect, test } from "vitest";
import { noMeasurements } from "../../../evaluation/saved/measurements.ts";
import { DEFAULT_SYSTEM as system } from "../../../evaluation/system.ts";
import { SECOND } from "../../../host/time.ts";
import { formatCurve, listMissingSeries, readCurve, type Curve } from "../../../report-ui/comparison/curve.ts";

const DESIGN = "wal-stream:semi:supervised";

test("an address gives five variants, and each gets the run of a lost machine before any other", () => {
  const curve = readCurve(formatCurve(DESIGN, "leaseTerm", "1s..16s"), system) as Curve;
  expect(curve.points.map(({ value }) => value / SECOND)).toEqual([1, 2, 4, 8, 16]);
  expect(listMissingSeries(curve, noMeasurements(system, "quick")).slice(0, 5)).toEqual(
    curve.points.map(({ variant }) => ({ design: variant.id, experiment: "machine" })),
  );
});

test.each(["paxos;tick=1..2", `${DESIGN};leaseTerm=9s..1s`, `${DESIGN};lease=1s..9s`, "raft;tick=0ms..9ms", "?"])(
  "the address %s gives a message instead of a curve",
  (given) => expect(readCurve(given, system)).toHaveProperty("id"),
);
