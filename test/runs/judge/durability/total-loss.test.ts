import { expect, test } from "vitest";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { primaryDiskLost } from "../../../../scenarios/hazards/primary-reads.ts";
import { runPlan } from "../../../../scenarios/definition/run-plan.ts";

async function lossOn(topology: string) {
  const { data } = await runPlan(drawPlan(primaryDiskLost, topology, 1), { drain: new NodeDrain(), unmeasured: true });
  return data.harms.find(({ harm }) => harm === "lost-writes");
}

test("a node that returns with an empty disk has lost all", async () => {
  expect(await lossOn("single")).toMatchObject({ all: true });
});

test("so has a cluster that never works again, whose reads are not said to have returned anything", async () => {
  const evidence = { finding: { message: { id: "finding-lost-unreadable" } } };
  expect(await lossOn("shared-disk:as-written")).toMatchObject({ all: true, evidence });
});

test("a replica that lacks only the last writes has not", { tags: ["slow"] }, async () => {
  const loss = await lossOn("wal-stream:async");
  expect([loss?.harm, loss?.all]).toEqual(["lost-writes", undefined]);
});
