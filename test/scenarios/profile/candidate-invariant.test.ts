// @module-tag slow
import { expect, test } from "vitest";
import failover from "../../../cli/project/templates/designs/failover.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { completeTopology, oneLeaderPerEpoch, type Design, type ReportState } from "../../../topologies/index.ts";

async function fittingInvariantsOf(design: Design): Promise<readonly string[]> {
  return (await profileDesign(completeTopology(design), { drain: new NodeDrain() })).fittingInvariants;
}

/** Returns the template without invariants, whose reports are changed. */
function reporting(change: (fields: Parameters<ReportState>[0]) => object): Design {
  return {
    ...failover,
    invariants: [],
    serve: (host, config, report) => failover.serve!(host, config, (fields) => report({ ...change(fields) })),
  };
}

test("the ready-made invariants that a design lacks fit it, if they hold for what its nodes report", async () => {
  expect(await fittingInvariantsOf({ ...failover, invariants: [oneLeaderPerEpoch] })).toEqual(["oneEntryPerIndex"]);
});

test("an invariant does not fit if it is broken, or if it has nothing to compare", async () => {
  expect(await fittingInvariantsOf(reporting((fields) => ({ ...fields, epoch: 1, commit: 0 })))).toEqual([]);
});

test("an invariant that refuses a report does not fit, and does not disturb the profile", async () => {
  const design = reporting((fields) => ({ ...fields, commit: "many" }));
  expect(await fittingInvariantsOf(design)).toEqual(["oneLeaderPerEpoch"]);
});
